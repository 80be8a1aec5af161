// test/cluster/rehearse/prevention.test.ts has the cases that a simulated cluster can show.
import type { PersistentVolume, Pod } from '@wherry/api';
import { expect, test } from 'vitest';
import { refOf, type Finding } from '../finding.ts';
import { outageExplainer, type Outage, type PlayedChange } from './explain-outage.ts';

const nodes = ['a', 'b'].map((name) => ({ kind: 'Node', metadata: { name } }));
const spec = {
  containers: [{ name: 'app' }],
  volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
};
const web = {
  kind: 'Deployment',
  metadata: { name: 'web', uid: 'web' },
  spec: { strategy: { type: 'Recreate' }, template: { spec } },
};
const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'Deployment', ...web.metadata, controller: true }];
const pod: Pod = { kind: 'Pod', metadata: { name: 'web-1', ownerReferences }, spec: { ...spec, nodeName: 'a' } };
const claim = { kind: 'PersistentVolumeClaim', metadata: { name: 'data' }, spec: { volumeName: 'disk' } };
const before = { nowMs: 0, objects: [...nodes, web, pod, claim], lists: [], logs: {}, unreadable: [] };

function explain(change: Partial<PlayedChange>, outage: Partial<Outage> = {}) {
  const explainer = outageExplainer({
    action: 'lose',
    nodes: ['a'],
    before,
    after: before,
    findings: [],
    isApiAway: false,
    ...change,
  });
  return explainer({
    object: refOf(web),
    wasAway: true,
    recovers: false,
    pods: [pod],
    preempted: [],
    lostSharedClaims: [],
    ...outage,
  });
}

test('no pod is replaced without the API', () => {
  expect(explain({ isApiAway: true })).toMatchObject({
    reason: 'ApiAway',
    prevention: expect.stringContaining('control planes'),
  });
});

test('a static pod stays with its node', () => {
  expect(explain({}, { object: { kind: 'StaticPod', name: 'etcd' } }).reason).toBe('StaticPod');
});

test('the volume of another provisioner gets no command of Wherry', () => {
  const matchFields = [{ key: 'metadata.name', operator: 'In' as const, values: ['a'] }];
  const disk: PersistentVolume = {
    metadata: { name: 'disk' },
    spec: { nodeAffinity: { required: { nodeSelectorTerms: [{ matchFields }] } } },
  };
  const { reason, prevention } = explain({ action: 'drain', before: { ...before, volumes: [disk] } });
  expect(reason).toBe('VolumeNode');
  expect(prevention).not.toContain('wherry');
});

test('a workload that writes to a claim keeps the strategy Recreate', () => {
  expect(explain({ action: 'apply', nodes: [] }, { recovers: true }).prevention).toContain('keep the strategy');
});

test('the cause is the specific finding, without the name of a pod of the copy', () => {
  const common = { chain: [], affected: [refOf(web)], evidence: [], repair: 'kubectl describe pod/web-2' };
  const findings: Finding[] = [
    { ...common, reason: 'NodeLost', cause: 'Node a has stopped reporting.' },
    { ...common, reason: 'NotReady', cause: 'Pod web-2 is not ready.' },
  ];
  const after = { ...before, objects: [...before.objects, { ...pod, metadata: { name: 'web-2', ownerReferences } }] };
  expect(explain({ findings, after })).toEqual({ reason: 'NotReady', cause: 'A new pod is not ready.' });
});

test('an outage without a finding has a reason too', () => {
  expect(explain({}).reason).toBe('NotReplaced');
});
