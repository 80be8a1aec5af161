import { endpointSlices, ipAddresses, serviceCidrs, services } from '@wherry/api';
import { openMemoryStore } from '@wherry/store';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { refusal, service } from '../../testing/objects.ts';

const inDefault = { namespace: 'default' };
const required = { ipFamilyPolicy: 'RequireDualStack' };
const ipv4 = expect.stringMatching(/^10\.9\.0\.\d$/);
const ipv6 = expect.stringMatching(/^fd00:9::[\da-f:]+$/);

let cluster: TestApiserver;
beforeAll(async () => {
  // The IPv4 range has six addresses, and the IPv6 range more than a number can count.
  cluster = await startTestApiserver({
    serviceClusterIpRange: 'fd00:9::/64,10.9.0.0/29',
    advertiseAddress: '2001:db8::1',
  });
});
afterAll(() => cluster.close());

const create = (name: string, spec: object = {}, { client } = cluster) =>
  client.resource(services).create(service(name, spec));
const patch = (name: string, spec: object, { client } = cluster) =>
  client.resource(services).patch(name, { spec }, { ...inDefault, type: 'merge' });
const remove = (name: string) => cluster.client.resource(services).delete(name, inDefault);

async function allocatedTo(name: string, { client } = cluster): Promise<string[]> {
  const { items } = await client.resource(ipAddresses).list();
  return items.filter(({ spec }) => spec.parentRef.name === name).map(({ metadata }) => metadata.name);
}

test('default/kubernetes and its endpoints have only the primary family', async () => {
  const { spec } = await cluster.client.resource(services).get('kubernetes', inDefault);
  expect(spec).toMatchObject({ clusterIPs: ['fd00:9::1'], ipFamilies: ['IPv6'], ipFamilyPolicy: 'SingleStack' });
  const slice = await cluster.client.resource(endpointSlices).get('kubernetes', inDefault);
  expect(slice).toMatchObject({ addressType: 'IPv6', endpoints: [{ addresses: ['2001:db8::1'] }] });
});

test.each([
  [{}, ['IPv6'], [ipv6]],
  [{ ipFamilies: ['IPv4'] }, ['IPv4'], [ipv4]],
  [{ ipFamilyPolicy: 'PreferDualStack' }, ['IPv6', 'IPv4'], [ipv6, ipv4]],
  [{ ...required, clusterIP: '10.9.0.3' }, ['IPv4', 'IPv6'], ['10.9.0.3', ipv6]],
  [{ clusterIP: 'fd00:9::ffff:ffff:ffff:ffff' }, ['IPv6'], ['fd00:9::ffff:ffff:ffff:ffff']],
])('a Service gets one address for each of its families: %j', async (given, ipFamilies, clusterIPs) => {
  const { spec } = await create('web', given);
  expect(spec).toMatchObject({ ipFamilies, clusterIPs, clusterIP: clusterIPs[0] });
  expect(await allocatedTo('web')).toEqual(spec.clusterIPs!.toSorted());
  await remove('web');
  expect(await allocatedTo('web')).toEqual([]);
});

test('the policy adds and releases the second address, which cannot be replaced', async () => {
  const { clusterIP } = (await create('changed')).spec;
  const { clusterIPs } = (await patch('changed', required)).spec;
  expect(clusterIPs).toEqual([clusterIP, ipv4]);
  expect(await allocatedTo('changed')).toHaveLength(2);
  const refused = async (spec: object) => (await refusal(patch('changed', spec))).message;
  expect(await refused({ clusterIPs: [clusterIP, '10.9.0.99'] })).toMatch(/clusterIPs\[1\].*may not change once set/);
  expect(await refused({ clusterIPs: [clusterIP] })).toContain("'SingleStack' to release the secondary cluster IP");
  expect(await refused({ ipFamilies: ['IPv6'] })).toContain("'SingleStack' to release the secondary IP family");
  const { spec } = await patch('changed', { ipFamilyPolicy: 'SingleStack' });
  expect(spec).toMatchObject({ clusterIPs: [clusterIP], ipFamilies: ['IPv6'] });
  expect(await allocatedTo('changed')).toEqual([clusterIP]);
  await patch('changed', required);
  await patch('changed', { type: 'ExternalName', externalName: 'example.com' });
  expect(await allocatedTo('changed')).toEqual([]);
});

test('two spellings of an IPv6 address are one address', async () => {
  await create('long', { clusterIP: 'FD00:9:0::0A' });
  expect(await allocatedTo('long')).toEqual(['fd00:9::a']);
  expect((await refusal(create('short', { clusterIP: 'fd00:9::a' }))).message).toContain('already allocated');
  await remove('long');
  expect(await allocatedTo('long')).toEqual([]);
});

test('a Service holds no address if its second range is full, until a ServiceCIDR adds more', async () => {
  for (let i = 0; i < 6; i++) await create(`full-${i}`, { ipFamilies: ['IPv4'] });
  expect((await refusal(create('late', required))).message).toContain('range is full');
  expect(await allocatedTo('late')).toEqual([]);
  const more = { metadata: { name: 'more' }, spec: { cidrs: ['10.8.0.0/30', 'fd00:8::/48'] } };
  await cluster.client.resource(serviceCidrs).create(more);
  const { spec } = await create('late', { ...required, clusterIP: 'fd00:8:0:ffff::1' });
  expect(spec.clusterIPs).toEqual(['fd00:8:0:ffff::1', expect.stringMatching(/^10\.8\.0\.[12]$/)]);
});

test('a change of the ranges changes no Service, and leaves all of them writable', async () => {
  await using storage = await openMemoryStore();
  async function run(ranges: string, steps: (server: TestApiserver) => Promise<unknown>): Promise<void> {
    const advertiseAddress = ranges.startsWith('fd') ? '2001:db8::1' : '192.0.2.1';
    const server = await startTestApiserver({ storage, serviceClusterIpRange: ranges, advertiseAddress });
    try {
      await steps(server);
    } finally {
      await server.close();
    }
  }
  const selector = { app: 'other' };
  await run('10.9.0.0/29', (server) => create('old', { ipFamilyPolicy: 'PreferDualStack' }, server));
  await run('10.9.0.0/29,fd00:9::/112', async (server) => {
    const { spec } = await server.client.resource(serviceCidrs).get('kubernetes');
    expect(spec.cidrs).toEqual(['10.9.0.0/29', 'fd00:9::/112']);
    expect((await patch('old', { selector }, server)).spec.clusterIPs).toEqual([ipv4]);
    const { clusterIPs = [] } = (await create('both', required, server)).spec;
    await server.client.resource(ipAddresses).delete(clusterIPs[1]!);
  });
  await run('fd00:9::/112', async (server) => {
    expect(await allocatedTo('both', server)).toEqual([ipv4, ipv6]);
    expect((await patch('both', { selector }, server)).spec.clusterIPs).toEqual([ipv4, ipv6]);
    expect((await server.client.resource(endpointSlices).get('kubernetes', inDefault)).addressType).toBe('IPv6');
  });
});
