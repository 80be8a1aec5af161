import { configMaps, customResourceDefinitions, endpoints, type CustomResourceDefinition } from '@wherry/api';
import { RestClient, type ClientConfig } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from '../harness/wait.ts';
import { median, rounds } from './amount.ts';
import { faults } from '../harness/store/faults.ts';
import { Follower, storeHistory } from './history.ts';
import { ObjectLoad } from './object-load.ts';
import { RestLoad } from './rest-load.ts';
import { StoreCluster } from '../harness/store/store-cluster.ts';

let cluster: StoreCluster;
let client: RestClient;
beforeAll(async () => {
  cluster = await StoreCluster.create({ hosts: 3, flags: ['--etcd-compaction-interval=0'] });
  await cluster.start();
  client = new RestClient(configFrom(0));
  for (const { index } of cluster.hosts) await ready(index);
});
afterAll(async () => {
  client?.close();
  await cluster?.[Symbol.asyncDispose]();
});

/** Returns a configuration with all servers. The client tries the server with the index `first` first. */
function configFrom(first: number): ClientConfig {
  const urls = cluster.hosts.map(({ url }) => url);
  return { servers: [...urls.slice(first), ...urls.slice(0, first)], ...cluster.admin };
}

async function ready(index: number): Promise<void> {
  await using alone = new RestClient({ servers: [cluster.hosts[index]!.url], ...cluster.admin });
  await eventually(`m${index} is ready`, async () => {
    await alone.request({ method: 'GET', path: '/readyz', timeoutMs: 3_000 });
  });
}

test('lists all apiservers as endpoints of default/kubernetes', async () => {
  await eventually('all three are listed', async () => {
    const { subsets } = await client.resource(endpoints).get('kubernetes', { namespace: 'default' });
    return subsets?.[0]?.addresses?.length === 3;
  });
});

test('a read from any server returns the latest write to another one', async () => {
  const clients = cluster.hosts.map(({ url }) => new RestClient({ servers: [url], ...cluster.admin }));
  const at = { namespace: 'default' };
  let { metadata } = await clients[0]!
    .resource(configMaps)
    .create({ metadata: { name: 'written', namespace: 'default' }, data: { n: '-1' } });
  for (let n = 0; n < 60; n++) {
    const written = await clients[n % 3]!.resource(configMaps).update({
      metadata: { ...metadata },
      data: { n: String(n) },
    });
    metadata = written.metadata;
    const reads = await Promise.all(clients.map((one) => one.resource(configMaps).get('written', at)));
    expect(reads.map(({ data }) => data?.['n'])).toEqual([String(n), String(n), String(n)]);
    // A cache that is behind must not answer a request for a newer revision either.
    const list = await clients[(n + 1) % 3]!.resource(configMaps).list({
      ...at,
      resourceVersion: metadata.resourceVersion,
      fieldSelector: 'metadata.name=written',
    });
    expect(list.items[0]?.data?.['n']).toBe(String(n));
  }
  for (const one of clients) one.close();
});

test('all servers serve a custom resource as soon as it is established', async () => {
  const clients = cluster.hosts.map(({ url }) => new RestClient({ servers: [url], ...cluster.admin }));
  const group = 'ha.example.com';
  const path = `/apis/${group}/v1/namespaces/default/things`;
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const definition = {
    metadata: { name: `things.${group}` },
    spec: {
      group,
      scope: 'Namespaced',
      names: { plural: 'things', singular: 'thing', kind: 'Thing', listKind: 'ThingList' },
      versions: [{ name: 'v1', served: true, storage: true, schema }],
    },
  } as CustomResourceDefinition;
  await clients[0]!.resource(customResourceDefinitions).create(definition);
  await eventually('it is established', async () => {
    const { status } = await clients[0]!.resource(customResourceDefinitions).get(`things.${group}`);
    return status?.conditions?.some(({ type, status: is }) => type === 'Established' && is === 'True') === true;
  });
  for (const [i, one] of clients.entries()) {
    const body = { apiVersion: `${group}/v1`, kind: 'Thing', metadata: { name: `thing-${i}` } };
    await one.request({ method: 'POST', path, body });
  }
  const { items } = await clients[1]!.request<{ items: unknown[] }>({ method: 'GET', path });
  expect(items).toHaveLength(3);
  for (const one of clients) one.close();
});

test.each(Object.entries(faults))(
  '%s: clients continue, their results are linearizable, and informers receive each change once',
  async (name, fault) => {
    const followers = cluster.hosts.map(({ index }) => new Follower(configFrom(index), configMaps, 'default'));
    for (const follower of followers) await follower.start();
    const from = Math.min(...followers.map(({ informer }) => Number(informer.lastResourceVersion))) + 1;
    for (const follower of followers) follower.changes.length = 0;
    const load = new RestLoad([0, 1, 2, 0].map(configFrom));
    load.start();
    const resumed: number[] = [];
    let operations = 0;
    for (let round = 0; round < rounds(name); round++) {
      const objects = new ObjectLoad([0, 1, 2].map(configFrom), `${name.replaceAll(/\W+/g, '-')}-${round}`);
      objects.start();
      const beforeMs = performance.now();
      await eventually('clients write', async () => load.writes.since(beforeMs) > 20);
      const leader = await cluster.leader();
      await fault.strike(cluster, leader);
      const struckMs = performance.now();
      await eventually('clients write again', async () => load.writes.since(struckMs) > 20);
      resumed.push(Math.min(load.writes.resumedAfterMs(struckMs), objects.writes.resumedAfterMs(struckMs)));
      await fault.mend(cluster, leader);
      await ready(leader.index);
      await objects.stop();
      expect(objects.unexpected).toEqual([]);
      expect(objects.firstContradiction()).toBeUndefined();
      operations += objects.operations;
    }
    await load.stop();
    expect(load.unexpected).toEqual([]);

    const { items, metadata } = await client.resource(configMaps).list({ namespace: 'default' });
    const there = new Map(items.map((item) => [item.metadata.name, item.data?.['value']]));
    expect([...load.acknowledged].filter(([name, value]) => there.get(name) !== value)).toEqual([]);

    const { client: etcd } = await cluster.leader();
    const prefix = '/registry/configmaps/default/';
    const history = await storeHistory(etcd, prefix, from, Number(metadata.resourceVersion));
    for (const follower of followers) {
      await follower.reach(history.length);
      expect(follower.changes).toEqual(history);
      // The informer resumes at another server from its last revision, without a new list.
      expect(follower.lists).toBe(1);
      await follower[Symbol.asyncDispose]();
    }
    console.log(
      `${name}, over REST: ${resumed.length} rounds, ${load.retries} retries, ${operations} operations in order, writes resumed after ${median(resumed).toFixed(0)} ms (median), ${Math.max(...resumed).toFixed(0)} ms (worst)`,
    );
  },
);

test('clients of a disconnected apiserver continue at another one', async () => {
  const leader = await cluster.leader();
  const cutOff = cluster.hosts[(leader.index + 1) % 3]!;
  await using follower = new Follower(configFrom(cutOff.index), configMaps, 'default');
  await follower.start();
  await cluster.setMuted(cutOff, true);
  await using direct = new RestClient({ servers: [cutOff.url], ...cluster.admin });
  await using elsewhere = new RestClient({ servers: [leader.url], ...cluster.admin });
  const probe = (path: string) =>
    direct.request({ method: 'GET', path, timeoutMs: 5_000 }).then(
      () => 'ok',
      () => 'failed',
    );
  await eventually('it is not ready', async () => (await probe('/readyz')) === 'failed');
  expect(await probe('/livez')).toBe('ok');
  // The disconnected server could not report the outcome.
  const made = await elsewhere.resource(configMaps).create({
    metadata: { name: 'while-cut-off', namespace: 'default' },
  });
  await eventually('the informer uses another apiserver', async () =>
    follower.changes.includes(`put while-cut-off ${made.metadata.resourceVersion}`),
  );
  await cluster.setMuted(cutOff, false);
  await ready(cutOff.index);
  await cluster.agree();
});

test('the check for linearizability detects a stale read', async () => {
  const cutOff = await cluster.leader();
  const objects = new ObjectLoad([], 'stale');
  await using behind = new RestClient({ servers: [cutOff.url], ...cluster.admin });
  await using ahead = new RestClient(configFrom((cutOff.index + 1) % 3));
  await objects.write(ahead, 'stale-0', { type: 'create', value: 'old' });
  await eventually('the cache has it', async () => {
    const { data } = await behind.resource(configMaps).get('stale-0', { namespace: 'default', resourceVersion: '0' });
    return data?.['value'] === 'old';
  });
  await cluster.setMuted(cutOff, true);
  await eventually('the other members accept a write', async () => {
    const written = await objects.write(ahead, 'stale-0', { type: 'update', value: 'new' });
    return written.outcome === 'done';
  });
  expect(objects.firstContradiction()).toBeUndefined();
  // With resourceVersion 0, a cache may answer with old data.
  const seen = await objects.read(behind, 'stale-0', { resourceVersion: '0' });
  await cluster.setMuted(cutOff, false);
  await ready(cutOff.index);
  expect(seen).toMatchObject({ outcome: 'read', value: 'old' });
  expect(objects.firstContradiction()).toMatch(/no order of them is possible/);
});

test('the endpoints of a dead apiserver are removed, and added when it returns', async () => {
  const gone = cluster.hosts[2]!;
  const addresses = async (): Promise<string[]> => {
    const { subsets } = await client.resource(endpoints).get('kubernetes', { namespace: 'default' });
    return (subsets ?? []).flatMap((subset) => subset.addresses?.map(({ ip }) => ip) ?? []);
  };
  await gone.process.kill();
  await eventually('it is off the list', async () => !(await addresses()).includes(gone.address));
  gone.process.start();
  await ready(gone.index);
  await eventually('it is on the list', async () => (await addresses()).includes(gone.address));
});
