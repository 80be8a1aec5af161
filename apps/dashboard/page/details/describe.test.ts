import { expect, test } from 'vitest';
import { describeObject } from './describe.ts';
import { labelOf } from './label-of.ts';

const metadata = { name: 'web' };

test('a Service has its selector as a fact, and its ports as a table', () => {
  const ports = [
    { port: 80, targetPort: 'http' },
    { name: 'dns', port: 53 },
  ];
  const spec = { clusterIP: '10.96.0.10', clusterIPs: ['10.96.0.10'], selector: { app: 'web' }, ports };
  expect(describeObject({ kind: 'Service', metadata, spec, status: { loadBalancer: {} } })).toEqual({
    facts: [
      ['Cluster IP', '10.96.0.10'],
      ['Selector', 'app=web'],
    ],
    sections: [
      {
        title: 'Ports',
        columns: ['Name', 'Port', 'Target port'],
        rows: [
          ['', '80', 'http'],
          ['dns', '53', ''],
        ],
      },
    ],
  });
});

test('a workload has the fields of its pod template, and both numbers of replicas', () => {
  const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [], nodeSelector: { disk: 'ssd' } } };
  const spec = { replicas: 3, selector: { matchLabels: { app: 'web' } }, template };
  expect(describeObject({ kind: 'Deployment', metadata, spec, status: { replicas: 2 } }).facts).toEqual([
    ['Replicas', '3'],
    ['Selector', 'app=web'],
    ['Pod labels', 'app=web'],
    ['Node selector', 'disk=ssd'],
    ['Replicas (status)', '2'],
  ]);
});

test('fields outside of spec and status are described, except for the values of a Secret', () => {
  const rules = [{ apiGroups: [''], resources: ['pods'], verbs: ['get', 'list'] }];
  expect(describeObject({ kind: 'Role', metadata, rules }).sections).toEqual([
    { title: 'Rules', columns: ['API groups', 'Resources', 'Verbs'], rows: [['""', 'pods', 'get, list']] },
  ]);
  expect(describeObject({ kind: 'Secret', metadata, type: 'Opaque', data: { word: 'eA==' } })).toEqual({
    facts: [['Type', 'Opaque']],
    sections: [],
  });
});

test('the empty fields of a NetworkPolicy are explained', () => {
  const ingress = [{ from: [{ podSelector: { matchLabels: { role: 'front' } } }, { namespaceSelector: {} }] }];
  const spec = { podSelector: {}, policyTypes: ['Ingress', 'Egress'], ingress };
  const { facts, sections } = describeObject({ kind: 'NetworkPolicy', metadata, spec });
  expect(facts).toContainEqual(['Pod selector', 'all']);
  expect(sections.map(({ title, rows }) => [title, ...rows.flat()])).toEqual([
    ['Allowed ingress', 'pods with role=front in this namespace\nall pods in all namespaces', 'all'],
    ['Allowed egress', 'nothing', 'none'],
  ]);
});

test.for([
  ['podIP', 'Pod IP'],
  ['restartPolicy', 'Restart policy'],
  ['hostIPs', 'Host IPs'],
  ['qosClass', 'QoS class'],
] as const)('the field %s has the label %s', ([field, label]) => {
  expect(labelOf(field)).toBe(label);
});
