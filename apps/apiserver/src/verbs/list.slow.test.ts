import { configMaps, namespaces, pods } from '@wherry/api';
import { isExpired, type ListMeta } from '@wherry/apimachinery';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { configMap, pod, refusal } from '../testing/objects.ts';

let cluster: TestApiserver;
const path = '/api/v1/namespaces/default/configmaps';
const inDefault = { namespace: 'default' };

beforeAll(async () => {
  cluster = await startTestApiserver();
  const client = cluster.client.resource(configMaps);
  for (const name of ['a', 'b', 'c', 'd', 'e'])
    await client.create(configMap(name, {}, { half: name < 'c' ? 'first' : 'second' }));
});
afterAll(() => cluster.close());

const names = (list: { items: { metadata: { name: string } }[] }) => list.items.map(({ metadata }) => metadata.name);

test('a page of large objects has fewer items than the limit, from the cache and from the store', async () => {
  const own = await startTestApiserver();
  const client = own.client.resource(configMaps);
  for (let i = 10; i < 50; i++) await client.create(configMap(`large-${i}`, { value: 'x'.repeat(1_000_000) }));
  const first = await client.list({ ...inDefault, limit: 500 });
  expect(first.items).toHaveLength(34);
  expect(first.metadata.remainingItemCount).toBe(6);
  await client.create(configMap('later'));
  const { resourceVersion } = first.metadata;
  const past = await client.list({ ...inDefault, limit: 500, resourceVersion, resourceVersionMatch: 'Exact' });
  expect(names(past)).toEqual(names(first));
  const rest = await client.list({ ...inDefault, limit: 500, continue: past.metadata.continue });
  expect(names(rest)).toEqual([44, 45, 46, 47, 48, 49].map((i) => `large-${i}`));
  await own.close();
});

test('all pages of a list have the same revision, even if objects change between them', async () => {
  const client = cluster.client.resource(configMaps);
  const first = await client.list({ ...inDefault, limit: 2 });
  expect(names(first)).toEqual(['a', 'b']);
  expect(first.metadata.remainingItemCount).toBe(3);
  await client.create(configMap('bb'));
  await client.delete('d', inDefault);
  const second = await client.list({ ...inDefault, limit: 2, continue: first.metadata.continue });
  expect(names(second)).toEqual(['c', 'd']);
  expect(second.metadata.remainingItemCount).toBe(1);
  const third = await client.list({ ...inDefault, limit: 2, continue: second.metadata.continue });
  expect(names(third)).toEqual(['e']);
  expect(third.metadata).toEqual({ resourceVersion: first.metadata.resourceVersion });
  await client.delete('bb', inDefault);
  await client.create(configMap('d', {}, { half: 'second' }));
});

test('a later page comes from the cache, then from the store, and after a compaction is 410 with a new token', async () => {
  const client = cluster.client.resource(configMaps);
  const first = await client.list({ ...inDefault, limit: 2 });
  const readRest = async () => names(await client.list({ ...inDefault, continue: first.metadata.continue }));
  await client.create(configMap('zz'));
  using storeList = vi.spyOn(cluster.storage, 'list');
  const storeReads = () => storeList.mock.calls.filter(([prefix]) => prefix === '/registry/configmaps/default/');
  expect(await readRest()).toEqual(['c', 'd', 'e']);
  expect(storeReads()).toHaveLength(0);
  // The cache forgets older events when these have filled its memory for them.
  for (const letter of 'abcde') await client.update(configMap('zz', { value: letter.repeat(1_000_000) }));
  expect(await readRest()).toEqual(['c', 'd', 'e']);
  expect(storeReads()).toHaveLength(1);
  await cluster.storage.compact(await cluster.storage.currentRevision());
  const error = await refusal(client.list({ ...inDefault, continue: first.metadata.continue }));
  expect(isExpired(error)).toBe(true);
  const token = error.status.metadata['continue'] as string;
  expect(names(await client.list({ ...inDefault, continue: token }))).toEqual(['c', 'd', 'e', 'zz']);
  await client.delete('zz', inDefault);
});

test('a list can be filtered by label and field selectors', async () => {
  const client = cluster.client.resource(configMaps);
  expect(names(await client.list({ ...inDefault, labelSelector: 'half=first' }))).toEqual(['a', 'b']);
  expect(names(await client.list({ ...inDefault, labelSelector: 'half in (second),half!=x', limit: 2 }))).toEqual([
    'c',
    'd',
  ]);
  expect(names(await client.list({ ...inDefault, fieldSelector: 'metadata.name=c' }))).toEqual(['c']);
  const error = await refusal(client.list({ ...inDefault, fieldSelector: 'data.x=1' }));
  expect(error.message).toBe('"data.x" is not a known field selector: only "metadata.name", "metadata.namespace"');
});

test('a table has upstream’s columns, and includeObject selects the content of its rows', async () => {
  await cluster.client.resource(pods).create(pod('shown'));
  const accept = 'application/json;as=Table;g=meta.k8s.io;v=v1,application/json';
  const podsPath = '/api/v1/namespaces/default/pods';
  const table = await cluster.client.request<{
    columnDefinitions: { name: string }[];
    rows: { cells: unknown[]; object: object }[];
  }>({ method: 'GET', path: podsPath, accept });
  expect(table.columnDefinitions.slice(0, 4).map(({ name }) => name)).toEqual(['Name', 'Ready', 'Status', 'Restarts']);
  expect(table.rows[0]?.cells.slice(0, 4)).toEqual(['shown', '0/1', 'Pending', '0']);
  expect(table.rows[0]?.object).toMatchObject({ kind: 'PartialObjectMetadata', metadata: { name: 'shown' } });
  expect(table.rows[0]?.object).not.toHaveProperty('spec');
  const whole = await cluster.client.request<typeof table>({
    method: 'GET',
    path: podsPath,
    accept,
    query: { includeObject: 'Object' },
  });
  expect(whole.rows[0]?.object).toMatchObject({ kind: 'Pod', spec: { containers: [{ name: 'app' }] } });
});

test('a list can be requested as PartialObjectMetadataList', async () => {
  const accept = 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1';
  const list = await cluster.client.request<{ kind: string; items: object[] }>({ method: 'GET', path, accept });
  expect(list.kind).toBe('PartialObjectMetadataList');
  expect(list.items[0]).not.toHaveProperty('data');
});

test('resourceVersionMatch=Exact returns the objects at that revision', async () => {
  const client = cluster.client.resource(configMaps);
  const before = await client.list(inDefault);
  await client.create(configMap('future'));
  const past = await client.list({
    ...inDefault,
    resourceVersion: before.metadata.resourceVersion,
    resourceVersionMatch: 'Exact',
  });
  expect(names(past)).toEqual(names(before));
  const query = { resourceVersion: before.metadata.resourceVersion!, resourceVersionMatch: 'Exact', limit: '1' };
  const page = await cluster.client.request<{ items: unknown[]; metadata: ListMeta }>({
    method: 'GET',
    path: '/api/v1/namespaces/default/configmaps',
    query,
  });
  expect(page.metadata.remainingItemCount).toBe(before.items.length - 1);
  await client.delete('future', inDefault);
});

test('a future resourceVersion times out with the cause ResourceVersionTooLarge', async () => {
  const error = await refusal(cluster.client.resource(configMaps).list({ ...inDefault, resourceVersion: '999999' }));
  expect(error.status).toMatchObject({
    code: 504,
    reason: 'Timeout',
    details: { causes: [{ reason: 'ResourceVersionTooLarge' }] },
  });
});

test('the parameter timeout ends a request that waits, and must be a duration', async () => {
  const ask = (query: Record<string, string>) =>
    refusal(cluster.client.request({ method: 'GET', path: '/api/v1/namespaces/default/configmaps', query }));
  expect((await ask({ resourceVersion: '999999999', timeout: '1ms' })).status).toMatchObject({
    code: 504,
    message: expect.stringContaining('request did not complete within the allotted timeout'),
  });
  expect((await ask({ timeout: 'soon' })).status).toMatchObject({
    code: 400,
    message: 'invalid timeout specified in the request URL - time: invalid duration "soon"',
  });
});

test('a list of two megabytes is returned completely', async () => {
  const client = cluster.client.resource(configMaps);
  const big = 'x'.repeat(20_000);
  await Promise.all(
    Array.from({ length: 100 }, (_, i) =>
      client.create({ ...configMap(`long-${i}`, { big }), metadata: { name: `long-${i}`, namespace: 'kube-public' } }),
    ),
  );
  const { items } = await client.list({ namespace: 'kube-public' });
  expect(items).toHaveLength(100);
  expect(items.every(({ data }) => data?.['big'] === big)).toBe(true);
});

test('pages of a namespace contain and count no objects of namespaces with similar names', async () => {
  const client = cluster.client.resource(configMaps);
  for (const namespace of ['team', 'team-a', 'team0']) {
    await cluster.client.resource(namespaces).create({ metadata: { name: namespace }, spec: {} });
    for (const name of ['a', 'b', 'c']) await client.create({ metadata: { name, namespace } });
  }
  const first = await client.list({ namespace: 'team', limit: 2 });
  expect([names(first), first.metadata.remainingItemCount]).toEqual([['a', 'b'], 1]);
  const { continue: token } = first.metadata;
  const second = await client.list({ namespace: 'team', limit: 1, continue: token });
  expect([names(second), second.metadata.continue]).toEqual([['c'], undefined]);
  const namespacesOf = async (namespace: string) =>
    (await client.list({ namespace, limit: 9, continue: token })).items.map(({ metadata }) => metadata.namespace);
  expect(await namespacesOf('team0')).toEqual(['team0', 'team0', 'team0']);
  expect(await namespacesOf('team-a')).toEqual([]);
});
