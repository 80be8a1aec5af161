import { apiServices, configMaps, endpointSlices, endpoints, services } from '@wherry/api';
import { Informer, RestClient } from '@wherry/client';
import { openMemoryStore, type Storage } from '@wherry/store';
import { expect, test, vi } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { parseServiceRanges } from '../registry/services/ip-range.ts';
import { createCompactor } from '../storage/compaction.ts';
import { RawClient } from '../testing/raw-client.ts';
import { kubernetesServiceObjects } from './kubernetes-service.ts';
import { LiveApiservers } from './live-apiservers.ts';

const [serviceIps] = parseServiceRanges('10.96.0.0/16');
const key = ({ ip, port }: { ip: string; port: number }) => `/registry/masterleases/${ip}:${port}`;
const inDefault = { namespace: 'default' };
const keepNothing = () => Promise.resolve(Number.POSITIVE_INFINITY);

/** Returns the endpoints as `port address,address`: those of each subset, and those of each slice after its name. */
async function shown(cluster: TestApiserver): Promise<{ subsets: string[]; slices: string[] }> {
  const found = await cluster.client.resource(endpoints).get('kubernetes', inDefault);
  const slices = await cluster.client.resource(endpointSlices).list(inDefault);
  return {
    subsets: (found.subsets ?? []).map(
      ({ ports, addresses }) => `${ports?.[0]?.port} ${addresses?.map(({ ip }) => ip).join(',')}`,
    ),
    slices: slices.items.map(
      ({ metadata, ports, endpoints: all }) =>
        `${metadata.name} ${ports?.[0]?.port} ${all?.map(({ addresses }) => addresses[0]).join(',')}`,
    ),
  };
}

test('the Service default/kubernetes lists all live apiservers, and drops one that has stopped', async () => {
  const storage = await openMemoryStore();
  const start = (advertiseAddress: string) => startTestApiserver({ storage, advertiseAddress });
  const first = await start('192.0.2.1');
  const second = await start('192.0.2.1');
  const ports = [first.server.port, second.server.port].toSorted((a, b) => a - b);
  expect(await shown(second)).toEqual({
    subsets: ports.map((port) => `${port} 192.0.2.1`),
    slices: [`kubernetes ${ports[0]} 192.0.2.1`, `kubernetes-${ports[1]} ${ports[1]} 192.0.2.1`],
  });
  await first.close();
  expect(await shown(second)).toEqual({
    subsets: [`${second.server.port} 192.0.2.1`],
    slices: [`kubernetes ${second.server.port} 192.0.2.1`],
  });
  const { spec } = await second.client.resource(services).get('kubernetes', inDefault);
  expect(spec.ports).toMatchObject([{ port: 443, targetPort: second.server.port }]);
  await second.close();
  await storage[Symbol.asyncDispose]();
});

test('several apiservers can start at the same time on an empty store', async () => {
  const storage = await openMemoryStore();
  const addresses = ['192.0.2.1', '192.0.2.2', '192.0.2.3'];
  const all = await Promise.all(addresses.map((advertiseAddress) => startTestApiserver({ storage, advertiseAddress })));
  // The last writer may not have seen the others. The next start corrects the list.
  const again = await startTestApiserver({ storage, advertiseAddress: '192.0.2.4' });
  const { subsets } = await shown(again);
  expect(subsets.map((subset) => subset.split(' ')[1] ?? '').toSorted((a, b) => a.localeCompare(b))).toEqual([
    ...addresses,
    '192.0.2.4',
  ]);
  for (const cluster of [...all, again]) await cluster.close();
  await storage[Symbol.asyncDispose]();
});

test('an apiserver ends its watches while its store has no leader, so that clients continue at another one', async () => {
  const storage = await openMemoryStore();
  let setReachable: (reachable: boolean) => void = () => undefined;
  const first = await startTestApiserver({ storage, storeReachable: (listener) => (setReachable = listener) });
  const second = await startTestApiserver({ storage });
  const servers = [...first.config.servers, ...second.config.servers];
  await using client = new RestClient({ ...first.config, servers });
  const informer = new Informer(client, configMaps, inDefault);
  const stop = new AbortController();
  const running = informer.run(stop.signal);
  await informer.waitForSync();
  setReachable(false);
  const watch = { method: 'GET', path: '/api/v1/namespaces/default/configmaps', query: { watch: 'true' } } as const;
  // RestClient would retry, and so hide the response.
  const raw = new RawClient(first.config);
  const refused = await raw.send('GET', `${watch.path}?watch=true&timeoutSeconds=1`);
  raw.close();
  expect(JSON.parse(String(refused.body))).toMatchObject({ code: 503, message: 'the store has no leader' });
  await second.client.resource(configMaps).create({ metadata: { name: 'elsewhere', namespace: 'default' } });
  await eventually(() => expect(informer.store.get('default/elsewhere')).toBeDefined());
  setReachable(true);
  const { body } = await first.client.stream(watch);
  body.destroy();
  stop.abort();
  await running;
  await first.close();
  await second.close();
  await storage[Symbol.asyncDispose]();
});

test('apiservers with the same port share one slice, and loopback addresses get none', () => {
  const at = (...ips: string[]) =>
    kubernetesServiceObjects({ serviceIps, apiservers: ips.map((ip) => ({ ip, port: 6443 })) });
  const { slices, addresses } = at('192.0.2.1', '192.0.2.2');
  expect(slices.map(({ metadata, endpoints: all }) => [metadata.name, all?.map((one) => one.addresses[0])])).toEqual([
    ['kubernetes', ['192.0.2.1', '192.0.2.2']],
  ]);
  expect(addresses.subsets).toHaveLength(1);
  const alone = at('127.0.0.1');
  expect(alone.slices).toEqual([]);
  expect(alone.service.spec.ports).toMatchObject([{ targetPort: 6443 }]);
});

test('an apiserver is removed when its lease expires, and added again when it returns', async () => {
  const storage = await openMemoryStore();
  const [a, b] = [
    { ip: '192.0.2.1', port: 6443 },
    { ip: '192.0.2.2', port: 6443 },
  ];
  const [first, second] = [new LiveApiservers(storage, a), new LiveApiservers(storage, b)];
  await first.renew();
  await second.renew();
  expect(await second.list()).toEqual([a, b]);
  const record = (await storage.get(key(a))).kv;
  await first.renew();
  expect((await storage.get(key(a))).kv?.modRevision).toBe(record?.modRevision);
  await storage.revokeLease(record!.lease);
  expect(await second.list()).toEqual([b]);
  await first.renew();
  expect(await second.list()).toEqual([a, b]);
  await first.leave();
  expect(await second.list()).toEqual([b]);
  await storage[Symbol.asyncDispose]();
});

test('the store is compacted once per interval by any number of apiservers, also after one has stopped', async () => {
  const storage = await openMemoryStore();
  const compact = vi.spyOn(storage, 'compact');
  const write = (s: Storage) => s.txn({ compares: [], success: [{ type: 'put', key: '/a', value: Buffer.from('x') }] });
  let compactors = [
    createCompactor(storage, keepNothing),
    createCompactor(storage, keepNothing),
    createCompactor(storage, keepNothing),
  ];
  const interval = async (): Promise<number> => {
    compact.mockClear();
    for (const run of compactors) await run();
    await write(storage);
    return compact.mock.calls.length;
  };
  expect(await interval()).toBe(0);
  const { revision } = await write(storage);
  for (let i = 0; i < 3; i++) expect(await interval()).toBeLessThanOrEqual(1);
  expect(await interval()).toBe(1);
  await expect(storage.list('/', { revision })).rejects.toMatchObject({ code: 'compacted' });
  compactors = compactors.slice(1);
  await interval();
  expect(await interval()).toBe(1);
  await storage[Symbol.asyncDispose]();
});

test('apiservers of different versions keep the APIServices of each other’s built-in groups', async () => {
  await using storage = await openMemoryStore();
  await using cleanUp = new AsyncDisposableStack();
  const start = async () => cleanUp.adopt(await startTestApiserver({ storage }), (api) => api.close());
  const client = (await start()).client.resource(apiServices);
  for (const [group, managed] of Object.entries({ 'newer.k8s.io': 'onstart', 'deleted.example.com': 'true' })) {
    await client.create({
      metadata: { name: `v1.${group}`, labels: { 'kube-aggregator.kubernetes.io/automanaged': managed } },
      spec: { group, version: 'v1', groupPriorityMinimum: 1, versionPriority: 1 },
    });
  }
  await start();
  const names = (await client.list()).items.map(({ metadata }) => metadata.name);
  expect(names).toContain('v1.newer.k8s.io');
  expect(names).not.toContain('v1.deleted.example.com');
  // With the label, 0.3.0 would delete this one.
  expect((await client.get('v1.storagemigration.k8s.io')).metadata.labels).toBeUndefined();
});
