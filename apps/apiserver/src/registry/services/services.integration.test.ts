import { endpointSlices, endpoints, serviceCidrs, services, type Service } from '@wherry/api';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { refusal, service } from '../../testing/objects.ts';
import { parseServiceRanges, pickFreeOffset, staticBandSize } from './ip-range.ts';

let cluster: TestApiserver;
const client = () => cluster.client.resource(services);
const inDefault = { namespace: 'default' };
beforeAll(async () => {
  cluster = await startTestApiserver({ serviceClusterIpRange: '10.9.0.0/28', serviceNodePortRange: '30000-30003' });
});
afterAll(() => cluster.close());

test('default/kubernetes has the first address and points at the server', async () => {
  expect((await client().get('kubernetes', inDefault)).spec).toMatchObject({
    clusterIP: '10.9.0.1',
    ports: [{ port: 443, targetPort: cluster.server.port }],
  });
  const addresses = await cluster.client.resource(endpoints).get('kubernetes', inDefault);
  expect(addresses.subsets).toMatchObject([
    { addresses: [{ ip: '192.0.2.1' }], ports: [{ port: cluster.server.port }] },
  ]);
  const slice = await cluster.client.resource(endpointSlices).get('kubernetes', inDefault);
  expect(slice.endpoints).toMatchObject([{ addresses: ['192.0.2.1'] }]);
});

test('a Service gets an address from the range, in clusterIP and clusterIPs', async () => {
  const { spec } = await client().create(service('plain'));
  expect(spec.clusterIP).toMatch(/^10\.9\.0\.\d+$/);
  expect(spec).toMatchObject({
    clusterIPs: [spec.clusterIP],
    ipFamilies: ['IPv4'],
    ipFamilyPolicy: 'SingleStack',
    type: 'ClusterIP',
  });
  await client().delete('plain', inDefault);
});

test('an address that is allocated or outside the range is rejected with upstream’s message', async () => {
  const taken = await refusal(client().create(service('taken', { clusterIP: '10.9.0.1' })));
  expect(taken.code).toBe(422);
  expect(taken.message).toMatch(
    /spec\.clusterIPs: Invalid value: .*10\.9\.0\.1.*: failed to allocate IP 10\.9\.0\.1: provided IP is already allocated/,
  );
  const outside = await refusal(client().create(service('outside', { clusterIP: '192.168.0.1' })));
  expect(outside.message).toContain(
    'the provided IP (192.168.0.1) is not in the valid range. The range of valid IPs is 10.9.0.0/28',
  );
});

test('only one of several concurrent requests for an address gets it', async () => {
  const made = await Promise.allSettled(
    Array.from({ length: 8 }, (_, i) => client().create(service(`race-${i}`, { clusterIP: '10.9.0.5' }))),
  );
  const winners = made.filter((outcome) => outcome.status === 'fulfilled');
  expect(winners).toHaveLength(1);
  for (const { value } of winners) await client().delete((value as Service).metadata.name, inDefault);
  const next = await client().create(service('race-next', { clusterIP: '10.9.0.5' }));
  expect(next.spec.clusterIP).toBe('10.9.0.5');
  await client().delete('race-next', inDefault);
});

test('allocation fails when the range is full, and the address of a deleted Service is reused', async () => {
  const made = await Promise.allSettled(Array.from({ length: 20 }, (_, i) => client().create(service(`full-${i}`))));
  const got = made.flatMap((outcome) => (outcome.status === 'fulfilled' ? [outcome.value] : []));
  // 14 usable addresses, of which default/kubernetes has one.
  expect(got).toHaveLength(13);
  expect(new Set(got.map(({ spec }) => spec.clusterIP)).size).toBe(13);
  const failed = made.find((outcome) => outcome.status === 'rejected');
  expect(String(failed?.reason)).toContain('failed to allocate a serviceIP: range is full');
  await client().delete(got[0]!.metadata.name, inDefault);
  expect((await client().create(service('again'))).spec.clusterIP).toBe(got[0]!.spec.clusterIP);
  await client().delete('again', inDefault);
  for (const { metadata } of got.slice(1)) await client().delete(metadata.name, inDefault);
});

describe('node ports', () => {
  test('are allocated from the range, and two protocols of a port share one', async () => {
    const ports = [
      { name: 'a', port: 53, protocol: 'TCP' },
      { name: 'b', port: 53, protocol: 'UDP' },
      { name: 'c', port: 80, protocol: 'TCP' },
    ];
    const { spec } = await client().create(service('np', { type: 'NodePort', ports }));
    const given = spec.ports!.map(({ nodePort }) => nodePort!);
    expect(given[0]).toBe(given[1]);
    expect(given[2]).not.toBe(given[0]);
    for (const port of given) expect(port >= 30_000 && port <= 30_003).toBe(true);
  });

  test('are kept by an update that omits them, and released when the type changes', async () => {
    const before = await client().get('np', inDefault);
    const ports = before.spec.ports!.map(({ nodePort: _nodePort, ...port }) => port);
    const kept = await client().update({
      ...before,
      spec: { ...before.spec, clusterIP: undefined, clusterIPs: undefined, ports },
    });
    expect(kept.spec.ports).toEqual(before.spec.ports);
    expect(kept.spec.clusterIP).toBe(before.spec.clusterIP);
    const plain = await client().update({ ...kept, spec: { ...kept.spec, type: 'ClusterIP' } });
    expect(plain.spec.ports?.every(({ nodePort }) => nodePort === undefined)).toBe(true);
    const reused = await client().create(
      service('np2', { type: 'NodePort', ports: [{ port: 1, nodePort: before.spec.ports![0]!.nodePort }] }),
    );
    const error = await refusal(
      client().create(
        service('np3', { type: 'NodePort', ports: [{ port: 1, nodePort: reused.spec.ports![0]!.nodePort }] }),
      ),
    );
    expect(error.message).toContain(
      `spec.ports[0].nodePort: Invalid value: ${reused.spec.ports![0]!.nodePort}: provided port is already allocated`,
    );
    const outside = await refusal(
      client().create(service('np4', { type: 'NodePort', ports: [{ port: 1, nodePort: 80 }] })),
    );
    expect(outside.message).toContain(
      'provided port is not in the valid range. The range of valid ports is 30000-30003',
    );
    // The port was chosen at random, and later tests request fixed ones.
    await client().delete('np2', inDefault);
  });
});

test('a LoadBalancer with externalTrafficPolicy Local holds a healthCheckNodePort', async () => {
  const ports = [{ port: 80 }];
  const local = { type: 'LoadBalancer', externalTrafficPolicy: 'Local', allocateLoadBalancerNodePorts: false, ports };
  const made = await client().create(service('local', local));
  const port = made.spec.healthCheckNodePort as number;
  expect(port >= 30_000 && port <= 30_003).toBe(true);
  // An update that omits the port keeps it.
  const kept = await client().update({ ...made, spec: { ...made.spec, healthCheckNodePort: undefined } });
  expect(kept.spec.healthCheckNodePort).toBe(port);
  const wanting = (name: string, healthCheckNodePort: number) =>
    client().create(service(name, { ...local, healthCheckNodePort }));
  expect((await refusal(wanting('taken', port))).message).toContain(
    `failed to allocate requested HealthCheck NodePort ${port}: provided port is already allocated`,
  );
  expect((await refusal(wanting('low', 80))).message).toContain('The range of valid ports is 30000-30003');
  const spread = await client().update({ ...kept, spec: { ...kept.spec, externalTrafficPolicy: 'Cluster' } });
  expect(spread.spec.healthCheckNodePort).toBeUndefined();
  // The port is free again. Deleting a Service releases it too.
  for (const name of ['again', 'and-again']) {
    expect((await wanting(name, port)).spec.healthCheckNodePort).toBe(port);
    await client().delete(name, inDefault);
  }
  await client().delete('local', inDefault);
});

test('without allocateLoadBalancerNodePorts, a Service reserves only the node ports that it requests', async () => {
  const requested = { name: 'a', port: 80, nodePort: 30_002 };
  const spec = {
    type: 'LoadBalancer',
    allocateLoadBalancerNodePorts: false,
    ports: [requested, { name: 'b', port: 81 }],
  };
  const made = await client().create(service('few', spec));
  expect(made.spec.ports?.map(({ nodePort }) => nodePort)).toEqual([30_002, undefined]);
  const rival = service('rival', { type: 'NodePort', ports: [requested] });
  expect((await refusal(client().create(rival))).message).toContain('provided port is already allocated');
  await client().delete('few', inDefault);
  await client().create(rival);
  await client().delete('rival', inDefault);
});

test('IPv6 and dual stack are rejected if a Service requires them', async () => {
  const refused = async (spec: object) => (await refusal(client().create(service('six', spec)))).message;
  expect(await refused({ ipFamilies: ['IPv6'] })).toContain('not configured on this cluster');
  expect(await refused({ ipFamilyPolicy: 'RequireDualStack' })).toContain('not configured for dual-stack services');
});

test('a headless service has no address', async () => {
  const { spec } = await client().create(service('headless', { clusterIP: 'None' }));
  expect(spec).toMatchObject({ clusterIP: 'None', clusterIPs: ['None'] });
});

test('pickFreeOffset() prefers the upper band, finds the last free offset, and returns undefined if none is free', () => {
  const [range] = parseServiceRanges('10.96.0.0/16');
  expect(range).toMatchObject({ cidr: '10.96.0.0/16', size: 65_534 });
  expect(staticBandSize(range.size)).toBe(256);
  expect(pickFreeOffset(100, 16, () => false, 0)).toBe(17);
  expect(pickFreeOffset(100, 16, (offset) => offset !== 3, 0.9)).toBe(3);
  expect(pickFreeOffset(100, 16, () => true, 0.5)).toBeUndefined();
});

test('a Service gets an address when its type changes from ExternalName to ClusterIP', async () => {
  await client().create({ ...service('outside'), spec: { type: 'ExternalName', externalName: 'example.com' } });
  const spec = { type: 'ClusterIP', externalName: null, ports: [{ port: 80 }] };
  const patched = await client().patch('outside', { spec }, { ...inDefault, type: 'merge' });
  expect(patched.spec.clusterIP).toMatch(/^10\.9\.0\.\d+$/);
  expect(patched.spec.clusterIPs).toEqual([patched.spec.clusterIP]);
  await client().delete('outside', inDefault);
});

test('Services get addresses from a second ServiceCIDR, and a headless one stays headless when it is replaced', async () => {
  const range = { metadata: { name: 'more' }, spec: { cidrs: ['10.8.0.0/24'] } };
  await cluster.client.resource(serviceCidrs).create(range);
  const { spec } = await client().create(service('elsewhere', { clusterIP: '10.8.0.7' }));
  expect(spec.clusterIP).toBe('10.8.0.7');
  const names = Array.from({ length: 16 }, (_, i) => `many-${i}`);
  const made = await Promise.all(names.map((name) => client().create(service(name))));
  expect(made.some(({ spec: { clusterIP } }) => clusterIP?.startsWith('10.8.0.'))).toBe(true);
  for (const name of [...names, 'elsewhere']) await client().delete(name, inDefault);
  const { metadata } = await client().create(service('replaced', { clusterIP: 'None' }));
  const replaced = await client().update({ ...service('replaced'), metadata });
  expect(replaced.spec.clusterIP).toBe('None');
});
