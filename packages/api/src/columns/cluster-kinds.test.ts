import * as kinds from '../resources/index.ts';
import { expect, test } from 'vitest';
import { formatTable, metadataFixture } from '../testing/columns.ts';

test('CustomResourceDefinitions and DeviceTaintRules are printed like upstream', async () => {
  const spec = {
    group: 'example.com',
    scope: 'Cluster',
    names: { kind: 'Boat', shortNames: ['b', 'bt'] },
    versions: [{ name: 'v2', served: true }, { name: 'v1', served: true, storage: true }, { name: 'v0' }],
  };
  const status = { conditions: [{ type: 'Established', status: 'True' }] };
  const taint = { key: 'broken', value: 'fan', effect: 'NoExecute', timeAdded: '2020-01-01T00:00:00Z' };
  const text = [
    formatTable(kinds.customResourceDefinitions, [{ ...metadataFixture('boats.example.com'), spec, status }]),
    formatTable(kinds.deviceTaintRules, [{ ...metadataFixture('fan'), spec: { taint } }]),
  ];
  await expect(text.join('\n')).toMatchFileSnapshot('testdata/definitions-and-taints.txt');
});

test('networking kinds are printed like upstream', async () => {
  const rule = (host: string): object => ({ host });
  const text = [
    formatTable(kinds.ingresses, [
      metadataFixture('bare'),
      {
        ...metadataFixture('full'),
        spec: { ingressClassName: 'nginx', tls: [{}], rules: ['a.io', 'b.io', 'c.io', 'd.io'].map(rule) },
        status: { loadBalancer: { ingress: [{ hostname: 'lb.example.com' }, { ip: '1.1.1.1' }, { ip: '1.1.1.1' }] } },
      },
      { ...metadataFixture('three'), spec: { rules: ['a.io', 'b.io', 'c.io'].map(rule) } },
    ]),
    formatTable(kinds.ingressClasses, [
      { ...metadataFixture('plain'), spec: { controller: 'example.com/ic' } },
      {
        ...metadataFixture('configured'),
        spec: { controller: 'example.com/ic', parameters: { apiGroup: 'k8s.example.com', kind: 'Conf', name: 'x' } },
      },
    ]),
    formatTable(kinds.networkPolicies, [
      { ...metadataFixture('all'), spec: { podSelector: {} } },
      { ...metadataFixture('some'), spec: { podSelector: { matchLabels: { app: 'db' } } } },
    ]),
    formatTable(kinds.ipAddresses, [
      {
        ...metadataFixture('10.96.0.10'),
        spec: { parentRef: { resource: 'services', namespace: 'kube-system', name: 'dns' } },
      },
      {
        ...metadataFixture('10.96.0.11'),
        spec: { parentRef: { group: 'example.com', resource: 'Things', name: 't' } },
      },
    ]),
    formatTable(kinds.serviceCidrs, [
      { ...metadataFixture('kubernetes'), spec: { cidrs: ['10.96.0.0/16', 'fd00::/112'] } },
    ]),
  ];
  await expect(text.join('')).toMatchFileSnapshot('testdata/networking.txt');
});

test('RBAC kinds and certificate signing requests are printed like upstream', async () => {
  const subjects = [
    { kind: 'User', name: 'ann' },
    { kind: 'User', name: 'bob' },
    { kind: 'Group', name: 'ops' },
    { kind: 'ServiceAccount', name: 'bot', namespace: 'ci' },
  ];
  const request = { request: '', signerName: 'kubernetes.io/kubelet-serving', username: 'system:node:n1' };
  const conditions = (...types: string[]): object[] => types.map((type) => ({ type, status: 'True' }));
  const text = [
    formatTable(kinds.roles, [metadataFixture('reader')]),
    formatTable(kinds.clusterRoleBindings, [
      { ...metadataFixture('bound'), roleRef: { kind: 'ClusterRole', name: 'view' }, subjects },
      { ...metadataFixture('nobody'), roleRef: { kind: 'ClusterRole', name: 'view' } },
    ]),
    formatTable(kinds.certificateSigningRequests, [
      { ...metadataFixture('new'), spec: { ...request, expirationSeconds: 86_400 } },
      {
        ...metadataFixture('issued'),
        spec: request,
        status: { conditions: conditions('Approved'), certificate: 'YQ==' },
      },
      { ...metadataFixture('failed'), spec: request, status: { conditions: conditions('Approved', 'Failed') } },
      { ...metadataFixture('denied'), spec: request, status: { conditions: conditions('Denied') } },
    ]),
  ];
  await expect(text.join('')).toMatchFileSnapshot('testdata/rbac.txt');
});

test('storage and scheduling kinds are printed like upstream', async () => {
  const isDefault = { annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } };
  const text = [
    formatTable(kinds.storageClasses, [
      { ...metadataFixture('standard', isDefault), provisioner: 'example.com/disk', allowVolumeExpansion: true },
      {
        ...metadataFixture('slow'),
        provisioner: 'x/y',
        reclaimPolicy: 'Retain',
        volumeBindingMode: 'WaitForFirstConsumer',
      },
    ]),
    formatTable(kinds.volumeAttachments, [
      {
        ...metadataFixture('a'),
        spec: { attacher: 'csi.example.com', nodeName: 'n1', source: { persistentVolumeName: 'pv-1' } },
        status: { attached: true },
      },
    ]),
    formatTable(kinds.csiDrivers, [
      { ...metadataFixture('bare'), spec: {} },
      {
        ...metadataFixture('full'),
        spec: {
          attachRequired: false,
          podInfoOnMount: true,
          storageCapacity: true,
          requiresRepublish: true,
          tokenRequests: [{ audience: 'a' }, { audience: 'b' }],
          volumeLifecycleModes: ['Persistent', 'Ephemeral'],
        },
      },
    ]),
    formatTable(kinds.csiNodes, [{ ...metadataFixture('n1'), spec: { drivers: [{ name: 'd', nodeID: 'n1' }] } }]),
    formatTable(kinds.csiStorageCapacities, [
      { ...metadataFixture('c'), storageClassName: 'standard', capacity: '10Gi' },
      { ...metadataFixture('d'), storageClassName: 'standard' },
    ]),
    formatTable(kinds.volumeAttributesClasses, [{ ...metadataFixture('fast'), driverName: 'csi.example.com' }]),
    formatTable(kinds.priorityClasses, [
      { ...metadataFixture('high'), value: 1000, globalDefault: true, preemptionPolicy: 'Never' },
      metadataFixture('none'),
    ]),
    formatTable(kinds.runtimeClasses, [{ ...metadataFixture('gvisor'), handler: 'runsc' }]),
  ];
  await expect(text.join('')).toMatchFileSnapshot('testdata/storage.txt');
});

test('admission, flow control and APIService kinds are printed like upstream', async () => {
  const queuing = { queues: 64, handSize: 6, queueLengthLimit: 50 };
  const policy = { paramKind: { apiVersion: 'v1', kind: 'ConfigMap' } };
  const service = { namespace: 'kube-system', name: 'metrics' };
  const available = (status: string, reason: string): object => ({
    conditions: [{ type: 'Available', status, reason }],
  });
  const versions = { groupPriorityMinimum: 100, versionPriority: 10 };
  const text = [
    formatTable(kinds.validatingWebhookConfigurations, [
      { ...metadataFixture('hooks'), webhooks: [{ name: 'a' }, { name: 'b' }] },
      metadataFixture('none'),
    ]),
    formatTable(kinds.validatingAdmissionPolicies, [
      { ...metadataFixture('strict'), spec: { ...policy, validations: [{ expression: 'true' }] } },
      metadataFixture('empty'),
    ]),
    formatTable(kinds.mutatingAdmissionPolicies, [
      { ...metadataFixture('adds'), spec: { ...policy, mutations: [{ patchType: 'JSONPatch' }] } },
    ]),
    formatTable(kinds.validatingAdmissionPolicyBindings, [
      { ...metadataFixture('named'), spec: { policyName: 'strict', paramRef: { name: 'p', namespace: 'ns' } } },
      {
        ...metadataFixture('selected'),
        spec: { policyName: 'strict', paramRef: { selector: { matchLabels: { a: 'b' } } } },
      },
      { ...metadataFixture('bare'), spec: { policyName: 'strict' } },
    ]),
    formatTable(kinds.flowSchemas, [
      {
        ...metadataFixture('global-default'),
        spec: {
          matchingPrecedence: 9900,
          priorityLevelConfiguration: { name: 'global-default' },
          distinguisherMethod: { type: 'ByUser' },
        },
        status: { conditions: [{ type: 'Dangling', status: 'False' }] },
      },
      metadataFixture('bare'),
    ]),
    formatTable(kinds.priorityLevelConfigurations, [
      {
        ...metadataFixture('workload-low'),
        spec: {
          type: 'Limited',
          limited: { nominalConcurrencyShares: 100, limitResponse: { type: 'Queue', queuing } },
        },
      },
      { ...metadataFixture('exempt'), spec: { type: 'Exempt' } },
    ]),
    formatTable(kinds.apiServices, [
      { ...metadataFixture('v1.'), spec: versions, status: available('True', 'Local') },
      {
        ...metadataFixture('v1.metrics.k8s.io'),
        spec: { ...versions, service },
        status: available('False', 'MissingEndpoints'),
      },
      { ...metadataFixture('v1.new.io'), spec: { ...versions, service } },
    ]),
  ];
  await expect(text.join('')).toMatchFileSnapshot('testdata/admission.txt');
});

test('the attacher of a VolumeAttachment has the format of a name, as in upstream', () => {
  expect(kinds.volumeAttachments.columns[1]).toMatchObject({ name: 'Attacher', format: 'name' });
});
