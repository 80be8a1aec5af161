import { afterEach, beforeEach, expect, test } from 'vitest';
import {
  endpoints,
  endpointSlices,
  events,
  nodes,
  pods,
  services,
  type Endpoints,
  type EndpointSlice,
  type Node,
  type Pod,
  type Service,
} from '@wherry/api';
import { formatTime } from '@wherry/client';
import { eventually } from '@wherry/harness/wait';
import { endpointSliceController } from '../endpoint-slice/controller.ts';
import { endpointSliceMirroringController } from '../endpoint-slice-mirroring/controller.ts';
import { reconcileMirroredSlices } from '../endpoint-slice-mirroring/reconcile.ts';
import { endpointsController } from '../endpoints/controller.ts';
import { listItems, startTestCluster, type TestCluster } from '../testing/cluster.ts';

const namespace = 'default';
let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startTestCluster();
  await cluster.client
    .resource(nodes)
    .create({ metadata: { name: 'node', labels: { 'topology.kubernetes.io/zone': 'z1' } }, spec: {} } as Node);
});
afterEach(() => cluster.close());

async function pod(name: string, ip: string, ready: boolean): Promise<Pod> {
  const containers = [{ name: 'c', image: 'i', ports: [{ name: 'http', containerPort: 8080 }] }];
  await cluster.client
    .resource(pods)
    .create({ metadata: { name, namespace, labels: { app: 'web' } }, spec: { nodeName: 'node', containers } });
  return setReady(name, ip, ready);
}

function setReady(name: string, ip: string, ready: boolean): Promise<Pod> {
  const conditions = [{ type: 'Ready', status: ready ? 'True' : 'False', lastTransitionTime: formatTime(Date.now()) }];
  const status = { phase: 'Running', podIP: ip, podIPs: [{ ip }], conditions };
  return cluster.client.resource(pods).patch(name, { status }, { namespace, type: 'merge', subresource: 'status' });
}

const service = (name: string, more: object = {}) =>
  cluster.client.resource(services).create({
    metadata: { name, namespace, labels: { team: 'blue' } },
    spec: { selector: { app: 'web' }, ports: [{ name: 'web', port: 80, targetPort: 'http' }], ...more },
  });

const slicesOf = async (name: string) =>
  (await listItems(cluster, endpointSlices, namespace)).filter(
    (slice) => slice.metadata.labels?.['kubernetes.io/service-name'] === name,
  );

test('the EndpointSlices and Endpoints of a Service track its ready, unready and terminating pods', async () => {
  await cluster.start([endpointSliceController(2, 100), endpointsController(2)]);
  await service('web');
  const one = await pod('one', '10.0.0.1', true);
  await pod('two', '10.0.0.2', false);
  const slice = await eventually(async () => {
    const [found] = await slicesOf('web');
    const states = found?.endpoints?.map((endpoint) => endpoint.conditions?.ready);
    return (states?.length === 2 && states.includes(true) && found) ?? false;
  });
  expect(slice.addressType).toBe('IPv4');
  expect(slice.ports).toEqual([{ name: 'web', port: 8080, protocol: 'TCP' }]);
  expect(slice.metadata.labels).toEqual({
    team: 'blue',
    'kubernetes.io/service-name': 'web',
    'endpointslice.kubernetes.io/managed-by': 'endpointslice-controller.k8s.io',
  });
  expect(slice.metadata.ownerReferences).toMatchObject([{ kind: 'Service', name: 'web', controller: true }]);
  expect(slice.endpoints?.find((endpoint) => endpoint.addresses[0] === '10.0.0.1')).toEqual({
    addresses: ['10.0.0.1'],
    conditions: { ready: true, serving: true, terminating: false },
    nodeName: 'node',
    zone: 'z1',
    targetRef: { kind: 'Pod', namespace, name: 'one', uid: one.metadata.uid },
  });
  const address = (name: string, ip: string) =>
    expect.objectContaining({ ip, nodeName: 'node', targetRef: expect.objectContaining({ name }) });
  const object = await eventually(async () => {
    const found = (await listItems(cluster, endpoints, namespace)).find(({ metadata }) => metadata.name === 'web');
    return found?.subsets?.[0]?.notReadyAddresses !== undefined && found.subsets[0].addresses !== undefined && found;
  });
  expect(object.subsets).toEqual([
    {
      addresses: [address('one', '10.0.0.1')],
      notReadyAddresses: [address('two', '10.0.0.2')],
      ports: [{ name: 'web', port: 8080, protocol: 'TCP' }],
    },
  ]);

  await cluster.client.resource(pods).delete('one', { namespace, gracePeriodSeconds: 30 });
  await eventually(async () => {
    const [found] = await slicesOf('web');
    const leaving = found?.endpoints?.find((endpoint) => endpoint.addresses[0] === '10.0.0.1')?.conditions;
    return leaving?.terminating === true && leaving.serving === true && leaving.ready === false;
  });
  await cluster.client.resource(pods).delete('one', { namespace, gracePeriodSeconds: 0 });
  await eventually(async () => (await slicesOf('web'))[0]?.endpoints?.length === 1);
});

test('endpoints are split into slices of limited size, and a change updates only one slice', async () => {
  await cluster.start([endpointSliceController(2, 3)]);
  for (let i = 1; i <= 8; i++) await pod(`p${i}`, `10.0.0.${i}`, true);
  await service('web');
  const full = async () => (await slicesOf('web')).flatMap((slice) => slice.endpoints ?? []).length === 8;
  await eventually(full);
  const before = await slicesOf('web');
  expect(before.map((slice) => slice.endpoints?.length ?? 0).toSorted((a, b) => a - b)).toEqual([2, 3, 3]);
  await setReady('p5', '10.0.0.5', false);
  await eventually(async () =>
    (await slicesOf('web')).some((slice) => slice.endpoints?.some((endpoint) => endpoint.conditions?.ready === false)),
  );
  const after = await slicesOf('web');
  const versions = new Map(before.map(({ metadata }) => [metadata.name, metadata.resourceVersion]));
  expect(after.filter(({ metadata }) => versions.get(metadata.name) !== metadata.resourceVersion)).toHaveLength(1);
});

test('publishNotReadyAddresses marks unready pods as ready, and a Service without pods gets an empty slice', async () => {
  await cluster.start([endpointSliceController(2, 100), endpointsController(2)]);
  await pod('one', '10.0.0.1', false);
  await service('eager', { publishNotReadyAddresses: true, clusterIP: 'None' });
  await service('lonely', { selector: { app: 'nobody' } });
  const [slice] = await eventually(async () => {
    const found = await slicesOf('eager');
    return (found[0]?.endpoints?.length ?? 0) === 1 && found;
  });
  expect(slice?.endpoints?.[0]?.conditions).toEqual({ ready: true, serving: false, terminating: false });
  expect(slice?.metadata.labels).toHaveProperty(['service.kubernetes.io/headless'], '');
  const [empty] = await eventually(async () => {
    const found = await slicesOf('lonely');
    return found.length === 1 && found;
  });
  expect(empty?.endpoints ?? []).toEqual([]);
});

test('the Endpoints of a Service without a selector are not changed', async () => {
  await service('mine', { selector: undefined });
  const subsets = [{ addresses: [{ ip: '192.0.2.7' }], ports: [{ port: 1 }] }];
  const mine = await cluster.client.resource(endpoints).create({ metadata: { name: 'mine', namespace }, subsets });
  await cluster.start([endpointSliceController(2, 100), endpointsController(2)]);
  await service('other');
  await eventually(async () =>
    (await listItems(cluster, endpoints, namespace)).some(({ metadata }) => metadata.name === 'other'),
  );
  const now = await cluster.client.resource(endpoints).get('mine', { namespace });
  expect(now.metadata.resourceVersion).toBe(mine.metadata.resourceVersion);
  await cluster.client.resource(services).delete('other', { namespace });
  await eventually(
    async () => !(await listItems(cluster, endpoints, namespace)).some(({ metadata }) => metadata.name === 'other'),
  );
});

test('the Endpoints of a Service without a selector are mirrored to slices until they are deleted', async () => {
  await cluster.start([
    endpointSliceMirroringController(2, 3),
    endpointSliceController(2, 100),
    endpointsController(2),
  ]);
  await service('db', { selector: undefined, ports: [{ port: 5432 }] });
  const client = cluster.client.resource(endpoints);
  const ips = (...last: number[]) => last.map((number) => ({ ip: `192.0.2.${number}` }));
  const ports = [{ port: 5432 }];
  const metadata = { name: 'db', namespace, labels: { tier: 'data' }, annotations: { note: 'by hand' } };
  const subsets = [{ addresses: ips(1), notReadyAddresses: [{ ip: '2001:db8::1' }], ports }];
  await client.create({ metadata, subsets });
  const slices = await eventually(async () => {
    const found = await slicesOf('db');
    return found.length === 2 && found.toSorted((a, b) => (a.addressType < b.addressType ? -1 : 1));
  });
  expect(slices).toMatchObject([
    {
      metadata: {
        labels: {
          tier: 'data',
          'kubernetes.io/service-name': 'db',
          'endpointslice.kubernetes.io/managed-by': 'endpointslicemirroring-controller.k8s.io',
        },
        annotations: { note: 'by hand' },
        ownerReferences: [{ kind: 'Endpoints', name: 'db' }],
      },
      addressType: 'IPv4',
      ports: [{ name: '', port: 5432, protocol: 'TCP' }],
      endpoints: [{ addresses: ['192.0.2.1'], conditions: { ready: true } }],
    },
    { addressType: 'IPv6', endpoints: [{ addresses: ['2001:db8::1'], conditions: { ready: false } }] },
  ]);

  await client.patch('db', { subsets: [{ addresses: ips(2, 3, 4, 5), ports }] }, { namespace, type: 'merge' });
  const [mirror] = await eventually(async () => {
    const found = await slicesOf('db');
    return found.length === 1 && found[0]?.endpoints?.length === 3 && found;
  });
  expect(mirror?.metadata.name).toBe(slices[0]?.metadata.name);
  const said = await eventually(
    async () =>
      (await listItems(cluster, events, namespace)).find(({ reason }) => reason === 'TooManyAddressesToMirror') ??
      false,
  );
  expect(said.message).toContain('1 addresses were skipped');

  await client.delete('db', { namespace });
  await eventually(async () => (await slicesOf('db')).length === 0);
});

test('Endpoints are mirrored once, unless the Service has a selector or they are a lock or have the skip-mirror label', () => {
  const mirror = (metadata: Partial<Endpoints['metadata']>, selector?: Service['spec']['selector']) => {
    const subsets = [{ addresses: [{ ip: '192.0.2.1' }], ports: [{ port: 1 }] }];
    const object: Endpoints = { metadata: { name: 's', ...metadata }, subsets };
    const service: Service = { metadata: { name: 's' }, spec: { selector } };
    const view = { service, endpoints: object, slices: [], maxPerSubset: 9 };
    const slices = reconcileMirroredSlices(view).create?.map((step) => step.object as EndpointSlice) ?? [];
    const again = reconcileMirroredSlices({ ...view, slices });
    expect([again.create ?? [], again.update ?? [], again.delete]).toEqual([[], [], []]);
    return slices.length;
  };
  expect(mirror({})).toBe(1);
  expect(mirror({}, { app: 'web' })).toBe(0);
  expect(mirror({ labels: { 'endpointslice.kubernetes.io/skip-mirror': 'true' } })).toBe(0);
  expect(mirror({ annotations: { 'control-plane.alpha.kubernetes.io/leader': '{}' } })).toBe(0);
});

test('mirrored slices keep the names, nodes and targets of addresses, and all fields of ports', () => {
  const facts = { hostname: 'db-0', nodeName: 'node', targetRef: { kind: 'Pod', name: 'db-0' } };
  const ports = ['SCTP', 'TCP', 'UDP'].map((protocol) => ({ name: protocol, port: 1, protocol, appProtocol: 'h2c' }));
  const subsets = [
    { addresses: [{ ip: '192.0.2.1', ...facts }], notReadyAddresses: [{ ip: '192.0.2.2', ...facts }], ports },
  ];
  const metadata = { name: 's' };
  const view = { service: { metadata, spec: {} }, endpoints: { metadata, subsets }, slices: [], maxPerSubset: 9 };
  expect(reconcileMirroredSlices(view).create?.[0]?.object).toMatchObject({
    ports,
    endpoints: [
      { addresses: ['192.0.2.1'], conditions: { ready: true }, ...facts },
      { addresses: ['192.0.2.2'], conditions: { ready: false }, ...facts },
    ],
  });
});
