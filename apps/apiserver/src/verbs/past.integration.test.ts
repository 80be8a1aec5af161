import { clusterRoleBindings, clusterRoles, configMaps, namespaces, roleBindings, secrets } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { openMemoryStore, type Store } from '@wherry/store';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { configMap, refusal, summary, take } from '../testing/objects.ts';

const minute = 60_000;
const namespace = 'reused';
const apiGroup = 'rbac.authorization.k8s.io';
const subjects = [{ apiGroup, kind: 'User', name: 'tenant' }];
let nowMs = Date.now();
let storage: Store;
let cluster: TestApiserver;
let tenant: RestClient;

async function start(): Promise<void> {
  cluster = await startTestApiserver({ storage, now: () => nowMs });
  tenant = new RestClient(await cluster.configFor('tenant'));
}
async function stop(): Promise<void> {
  await tenant[Symbol.asyncDispose]();
  await cluster.close();
}
beforeEach(async () => {
  storage = await openMemoryStore();
  await start();
  const rules = [{ apiGroups: [''], resources: ['secrets'], verbs: ['get', 'list', 'watch'] }];
  await cluster.client.resource(clusterRoles).create({ metadata: { name: 'read-secrets' }, rules });
});
afterEach(async () => {
  await stop();
  await storage[Symbol.asyncDispose]();
});

/** Creates the namespace and lets the tenant read its Secrets. Returns the resource version of the permission. */
async function handOver(): Promise<string> {
  await cluster.client.resource(namespaces).create({ metadata: { name: namespace }, spec: {} });
  const roleRef = { apiGroup, kind: 'ClusterRole', name: 'read-secrets' };
  const binding = { metadata: { name: 'tenant', namespace }, roleRef, subjects };
  return (await cluster.client.resource(roleBindings).create(binding)).metadata.resourceVersion!;
}

async function createSecret(name: string): Promise<string> {
  const created = await cluster.client.resource(secrets).create({ metadata: { name, namespace } });
  return created.metadata.resourceVersion!;
}

/** Creates a Secret and deletes it. Returns the resource version at which it existed. */
async function passingSecret(name: string): Promise<string> {
  const resourceVersion = await createSecret(name);
  await cluster.client.resource(secrets).delete(name, { namespace });
  return resourceVersion;
}

const path = `/api/v1/namespaces/${namespace}/secrets`;
type Names = { items: { metadata: { name: string } }[] };

/** All ways to read the Secrets at a revision. Each function returns their names. */
const readers: Record<string, (client: RestClient, revision: string) => Promise<string[]>> = {
  list: (client, resourceVersion) => list(client, { resourceVersion, resourceVersionMatch: 'Exact' }),
  'list by name': (client, resourceVersion) =>
    list(client, { resourceVersion, resourceVersionMatch: 'Exact', fieldSelector: 'metadata.name=db' }),
  'forged continue token': (client, revision) => {
    const token = { v: 'meta.k8s.io/v1', rv: Number(revision), start: `${namespace}/a`, listedAt: 2 ** 40 };
    return list(client, { continue: Buffer.from(JSON.stringify(token)).toString('base64url') });
  },
  watch: async (client, resourceVersion) => {
    const events = client.resource(secrets).watch({ namespace, resourceVersion });
    for await (const { object } of events) return [object.metadata.name];
    return [];
  },
};

async function list(client: RestClient, query: Record<string, string>): Promise<string[]> {
  return (await client.request<Names>({ method: 'GET', path, query })).items.map(({ metadata }) => metadata.name);
}

async function expectReadable(client: RestClient, revision: string): Promise<void> {
  for (const [way, read] of Object.entries(readers)) expect(await read(client, revision), way).toEqual(['db']);
}

async function expectHidden(revision: string): Promise<void> {
  for (const [way, read] of Object.entries(readers))
    expect((await refusal(read(tenant, revision))).code, way).toBe(410);
  await expectReadable(cluster.client, revision);
}

test('the user of a recreated namespace cannot read the history of the earlier one, also after a restart', async () => {
  await cluster.client.resource(namespaces).create({ metadata: { name: namespace }, spec: {} });
  const before = await passingSecret('db');
  await cluster.client.resource(namespaces).delete(namespace);
  const body = { metadata: { name: namespace }, spec: { finalizers: [] } };
  await cluster.client.request({ method: 'PUT', path: `/api/v1/namespaces/${namespace}/finalize`, body });
  await handOver();
  await expectHidden(before);
  const get = tenant.request({ method: 'GET', path: `${path}/db`, query: { resourceVersion: before } });
  expect((await refusal(get)).code).toBe(404);
  await expectReadable(tenant, await passingSecret('db'));
  await stop();
  await start();
  await expectHidden(before);
});

test('only users with the history role can read revisions older than the compaction interval', async () => {
  await handOver();
  const revision = await passingSecret('db');
  nowMs += 4 * minute;
  await expectReadable(tenant, revision);
  nowMs += 2 * minute;
  await expectHidden(revision);
  await stop();
  await start();
  await expectHidden(revision);
  const rules = [{ nonResourceURLs: ['/debug/wherry/history'], verbs: ['get'] }];
  await cluster.client.resource(clusterRoles).create({ metadata: { name: 'history-reader' }, rules });
  const roleRef = { apiGroup, kind: 'ClusterRole', name: 'history-reader' };
  await cluster.client.resource(clusterRoleBindings).create({ metadata: { name: 'tenant' }, roleRef, subjects });
  await expectReadable(tenant, revision);
  expect((await refusal(tenant.request({ method: 'DELETE', path: '/debug/wherry/history' }))).code).toBe(403);
});

test('a watch starts at an old revision if its objects have not changed for a long time', async () => {
  const resourceVersion = await handOver();
  await cluster.client.resource(configMaps).create(configMap('elsewhere'));
  nowMs += 30 * minute;
  await createSecret('new');
  const events = tenant.resource(secrets).watch({ namespace, resourceVersion })[Symbol.asyncIterator]();
  expect(summary(await take(events, 1))).toEqual(['ADDED new']);
  await events.return?.();
});

test.each([
  ['the listed kind changes', () => createSecret('later')],
  ['only another kind changes', () => cluster.client.resource(configMaps).create(configMap('later'))],
])('a continue token expires after one compaction interval if %s', async (_, change) => {
  await handOver();
  for (const name of ['a', 'b']) await createSecret(name);
  const token = (await cluster.client.resource(secrets).list({ namespace, limit: 1 })).metadata.continue!;
  await change();
  nowMs += 4 * minute;
  expect(await list(cluster.client, { continue: token })).toEqual(['b']);
  nowMs += 2 * minute;
  const { status } = await refusal(list(cluster.client, { continue: token }));
  expect(status).toMatchObject({ code: 410, reason: 'Expired' });
  expect(await list(cluster.client, { continue: String(status.metadata?.['continue']) })).toContain('b');
});

test('the continue token of a list at an old revision expires relative to the time of its first page', async () => {
  await handOver();
  await createSecret('a');
  const resourceVersion = await passingSecret('b');
  nowMs += 30 * minute;
  const options = { namespace, limit: 1, resourceVersion, resourceVersionMatch: 'Exact' } as const;
  const token = (await cluster.client.resource(secrets).list(options)).metadata.continue!;
  expect(await list(cluster.client, { continue: token })).toEqual(['b']);
  await createSecret('later');
  nowMs += 6 * minute;
  expect((await refusal(list(cluster.client, { continue: token }))).code).toBe(410);
});
