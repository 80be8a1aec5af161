import { configMaps, leases, namespaces, pods, roleBindings } from '@wherry/api';
import { StatusError } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';
import { createLogger } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import { openMemoryStore, type Store } from '@wherry/store';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { configMap, pod, refusal } from '../../testing/objects.ts';
import { RawClient } from '../../testing/raw-client.ts';
import { Capacity, type CapacityOptions } from './capacity.ts';

const mebibyte = 1024 * 1024;
const namespace = 'default';
const merge = { type: 'merge', namespace } as const;
const large = { value: 'x'.repeat(200_000) };
/** With this memory, the objects may use 6 MiB of it. The default quota is 24 MiB. */
const littleMemory = 72 * mebibyte;

let store: Store;
let cluster: TestApiserver | undefined;
let client: RestClient;
let metrics: Registry;
beforeEach(async () => {
  store = await openMemoryStore();
});
afterEach(async () => {
  await stop();
  await store[Symbol.asyncDispose]();
});

/** @param settings undefined for an apiserver without limits, like that of an earlier version */
async function restart(settings?: Partial<CapacityOptions>): Promise<void> {
  await stop();
  const capacity = settings && {
    member: store,
    name: 'default',
    memoryBytes: 1024 * mebibyte,
    quotaBytes: 0,
    ...settings,
  };
  metrics = new Registry();
  cluster = await startTestApiserver({ storage: store, capacity, metrics });
  ({ client } = cluster);
}

async function stop(): Promise<void> {
  await cluster?.close();
  cluster = undefined;
}

let created = 0;
const create = (data: Record<string, string>) => client.resource(configMaps).create(configMap(`m${created++}`, data));

/** Creates ConfigMaps until the apiserver rejects one, and checks the advice in the error. Returns their number. */
async function fill(data: Record<string, string>, atMost: number): Promise<number> {
  for (let count = 0; count < atMost; count += 10) {
    const results = await Promise.allSettled(Array.from({ length: 10 }, () => create(data)));
    const error: unknown = results.find((result) => result.status === 'rejected')?.reason;
    if (error === undefined) continue;
    expect(error).toBeInstanceOf(StatusError);
    expect(error).toMatchObject({
      code: 503,
      message: expect.stringMatching(/store is full.*Delete objects.*max-memory/),
    });
    return count;
  }
  throw new Error(`${atMost} objects were accepted`);
}

test('a store far above its quota starts, refuses growth, and accepts everything that deletion needs', async () => {
  await restart({});
  const maps = () => client.resource(configMaps);
  await maps().create({ metadata: { name: 'held', namespace, finalizers: ['a.io/one', 'a.io/two'] }, data: large });
  await client.resource(pods).create(pod('bound', { nodeName: 'node' }));
  await client.resource(namespaces).create({ metadata: { name: 'unused' }, spec: {} });
  await restart({ quotaBytes: 100_000 });
  expect((await refusal(create({}))).message).toContain('the quota is 100000 bytes');
  expect((await refusal(maps().patch('held', { data: { more: 'x' } }, merge))).code).toBe(503);

  const lease = { metadata: { name: 'leader', namespace: 'kube-system' }, spec: { holderIdentity: 'a' } };
  await client.resource(leases).create(lease);
  await client
    .resource(leases)
    .patch('leader', { spec: { holderIdentity: 'other' } }, { ...merge, namespace: 'kube-system' });
  await maps().create({ metadata: { name: 'wherry-config', namespace: 'kube-system' }, data: { a: 'b' } });

  await maps().delete('held', { namespace });
  expect((await refusal(maps().patch('held', { data: { more: 'x' } }, merge))).code).toBe(503);
  await maps().patch('held', { metadata: { finalizers: ['a.io/two'], labels: { cleaned: 'yes' } } }, merge);
  await maps().patch('held', { metadata: { finalizers: null } }, merge);
  expect((await refusal(maps().get('held', { namespace }))).code).toBe(404);

  await client.resource(pods).delete('bound', { namespace });
  const status = { method: 'PATCH', contentType: 'application/merge-patch+json' } as const;
  await client.request({
    ...status,
    path: '/api/v1/namespaces/default/pods/bound/status',
    body: { status: { message: 'stopped' } },
  });
  await client.resource(pods).delete('bound', { namespace, gracePeriodSeconds: 0 });
  expect((await client.resource(pods).list({ namespace })).items).toEqual([]);

  await client.resource(namespaces).delete('unused');
  const body = { metadata: { name: 'unused' }, spec: { finalizers: [] } };
  await client.request({ method: 'PUT', path: '/api/v1/namespaces/unused/finalize', body });
  expect((await refusal(client.resource(namespaces).get('unused'))).code).toBe(404);
});

test('a full store accepts small changes, and accepts growth again after deletions without any other step', async () => {
  await restart({ quotaBytes: 4 * mebibyte });
  await client.resource(configMaps).create(configMap('small'));
  await fill(large, 100);
  await client.resource(configMaps).patch('small', { data: { a: 'b' } }, merge);
  expect((await refusal(client.resource(configMaps).patch('small', { data: large }, merge))).code).toBe(503);
  await client.request({ method: 'DELETE', path: '/api/v1/namespaces/default/configmaps' });
  await eventually(() => create(large));
  expect(store.alarms()).toEqual([]);
});

test('history alone does not keep a store full', async () => {
  await restart({ quotaBytes: 4 * mebibyte });
  await client.resource(configMaps).create(configMap('busy', large));
  for (let i = 0; i < 40; i++)
    await client.resource(configMaps).patch('busy', { data: { round: String(i % 10) } }, merge);
  await eventually(() => expect(store.stats().bytes).toBeLessThan(4 * mebibyte));
  await eventually(() => create(large));
});

test.each([
  ['tiny objects, long before their bytes reach the quota', {}, 10_000],
  ['large objects, although the explicit quota is larger', large, 100],
])('the memory limit stops %s', async (_, data, atMost) => {
  await restart({ memoryBytes: littleMemory, quotaBytes: 1024 * mebibyte });
  expect(await fill(data, atMost)).toBeGreaterThan(0);
  expect(store.stats()).toMatchObject({ quotaBytes: 1024 * mebibyte });
  expect(store.stats().bytes).toBeLessThan(6 * mebibyte);
});

test('the memory estimate includes the authorizers’ data for bindings and pods', async () => {
  await restart({});
  const estimate = async (): Promise<number> =>
    (await metrics.getSingleMetric('wherry_store_memory_bytes')!.get()).values[0]!.value;
  const names = Array.from({ length: 5000 }, (_, i) => ({ name: `n${i}` }));
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' };
  const subjects = names.map(({ name }) => ({ kind: 'User', name }));
  for (const write of [
    () => client.resource(roleBindings).create({ metadata: { name: 'many', namespace }, roleRef, subjects }),
    () => client.resource(pods).create(pod('many', { nodeName: 'node', imagePullSecrets: names })),
  ]) {
    const before = await estimate();
    await write();
    await eventually(async () => expect(await estimate()).toBeGreaterThan(before + names.length * 200));
  }
});

test('after an upgrade, an oversized store accepts writes with a warning, and gets its quota when it has shrunk', async () => {
  await restart();
  for (let i = 0; i < 40; i++) await create(large);
  for (let start = 0; start < 2; start++) {
    await restart({ memoryBytes: littleMemory });
    const raw = new RawClient(cluster!.config);
    const body = JSON.stringify(configMap(`after-${start}`, large));
    const headers = { 'content-type': 'application/json' };
    const answer = await raw.send('POST', '/api/v1/namespaces/default/configmaps', { body, headers });
    raw.close();
    expect(answer.status).toBe(201);
    expect(String(answer.headers['warning'])).toContain('too large for the memory');
  }
  await client.request({ method: 'DELETE', path: '/api/v1/namespaces/default/configmaps' });
  await store.compactTo(await store.currentRevision(), { physical: true });
  await eventually(() => expect(store.stats().quotaBytes).toBe(littleMemory / 3));
});

test('a store that this version has filled is still full after a restart', async () => {
  await restart({ memoryBytes: littleMemory });
  await fill(large, 100);
  await restart({ memoryBytes: littleMemory });
  expect(await fill(large, 10)).toBe(0);
  await restart({ memoryBytes: 2 * littleMemory });
  await create(large);
});

test('an apiserver starts on a store that refuses all puts, and creates its objects later', async () => {
  const alarm = { member: 1, type: 'noSpace' } as const;
  await store.raiseAlarm(alarm);
  await restart({});
  expect((await client.resource(namespaces).list()).items).toEqual([]);
  await store.clearAlarm(alarm);
  const path = '/apis/rbac.authorization.k8s.io/v1/clusterroles/view';
  await eventually(() => client.request({ method: 'GET', path }));
});

test('the smallest limits of all members apply, until that member is removed', async () => {
  const log = createLogger('capacity-test');
  log.level = 'silent';
  const [self] = store.members();
  const members = vi.spyOn(store, 'members').mockReturnValue([self!, { ...self!, id: 2, name: 'small' }]);
  const open = (name: string, mib: number) =>
    new Capacity({ member: store, name, memoryBytes: mib * mebibyte, quotaBytes: 0 }, store, () => 0, log);
  await open('small', 300).update();
  const capacity = open('default', 3000);
  await capacity.update();
  expect(capacity.limits).toEqual({ diskBytes: 100 * mebibyte, memoryBytes: 177 * mebibyte });
  expect(store.stats().quotaBytes).toBe(100 * mebibyte);
  members.mockRestore();
  await capacity.update();
  expect(store.stats().quotaBytes).toBe(1000 * mebibyte);
});
