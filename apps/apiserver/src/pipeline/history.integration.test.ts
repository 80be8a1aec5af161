import { clusterRoleBindings, clusterRoles, configMaps } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { openMemoryStore } from '@wherry/store';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { configMap, refusal } from '../testing/objects.ts';
import { historyPath } from '../verbs/past.ts';

const minute = 60_000;
let cluster: TestApiserver;
let nowMs = Date.now();
beforeAll(async () => {
  cluster = await startTestApiserver({ now: () => nowMs });
});
afterAll(() => cluster.close());

interface Point {
  time: string;
  resourceVersion: string;
}
const ask = <T = Point>(at?: string, client = cluster.client): Promise<T> =>
  client.request<T>({ method: 'GET', path: historyPath, query: at === undefined ? {} : { at } });

const create = async (name: string): Promise<Point> => {
  const { metadata } = await cluster.client.resource(configMaps).create(configMap(name));
  return { time: new Date(nowMs).toISOString(), resourceVersion: metadata.resourceVersion! };
};

test('a time or a duration has the resource version of the last write before it', async () => {
  nowMs += minute;
  const first = await create('first');
  nowMs += 5 * minute;
  const second = await create('second');
  nowMs += minute;
  for (const at of ['-6m', '-2m', first.time, first.time.replace('Z', '+00:00')]) expect(await ask(at)).toEqual(first);
  for (const at of ['-1m', '-0s', '2100-01-01T00:00:00Z']) expect(await ask(at)).toEqual(second);
  const bounds = await ask<{ earliest: Point; latest: Point }>();
  expect(bounds.latest).toEqual(second);
  expect(Date.parse(bounds.earliest.time)).toBeLessThan(Date.parse(first.time));
  const { items } = await cluster.client.resource(configMaps).list({
    namespace: 'default',
    resourceVersion: first.resourceVersion,
    resourceVersionMatch: 'Exact',
  });
  expect(items.map(({ metadata }) => metadata.name)).toEqual(['first']);
});

test('a time before the history is 410, and anything else 400', async () => {
  expect((await refusal(ask('-2h'))).status).toMatchObject({
    code: 410,
    reason: 'Expired',
    message: 'The resourceVersion for the provided list is too old.',
  });
  for (const at of ['', '5m', '-5', '-5 m', 'yesterday', '2026-12-24', '2026-12-24T25:00:00Z', '-', '--5m']) {
    const { status } = await refusal(ask(at));
    expect(status).toMatchObject({ code: 400, message: expect.stringContaining(JSON.stringify(at)) as unknown });
  }
  const error = await refusal(cluster.client.request({ method: 'POST', path: historyPath }));
  expect(error.status.code).toBe(405);
});

test('the history needs a permission of its own', async () => {
  await using client = new RestClient(await cluster.configFor('reader'));
  expect((await refusal(ask('-1m', client))).status).toMatchObject({
    code: 403,
    message: `forbidden: User "reader" cannot get path "${historyPath}"`,
  });
  await cluster.client.resource(clusterRoles).create({
    metadata: { name: 'history-reader' },
    rules: [{ nonResourceURLs: [historyPath], verbs: ['get'] }],
  });
  await cluster.client.resource(clusterRoleBindings).create({
    metadata: { name: 'history-reader' },
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'history-reader' },
    subjects: [{ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name: 'reader' }],
  });
  expect(await ask('-0s', client)).toHaveProperty('resourceVersion');
});

test('the times survive a restart of the apiserver', async () => {
  await using storage = await openMemoryStore();
  const start = () => startTestApiserver({ storage, now: () => nowMs });
  const first = await start();
  nowMs += minute;
  const { metadata } = await first.client.resource(configMaps).create(configMap('kept'));
  nowMs += minute;
  await first.close();
  nowMs += minute;
  const second = await start();
  expect(await ask('-2m', second.client)).toMatchObject({ resourceVersion: metadata.resourceVersion });
  await second.close();
});

test('above its size, the history loses its oldest part first', async () => {
  const size = { compactionIntervalMs: 200, compactionRetentionBytes: 50_000 };
  const small = await startTestApiserver({ ...size, now: () => nowMs });
  const maps = small.client.resource(configMaps);
  await maps.create(configMap('changing'));
  const [startMs, big] = [nowMs, 'x'.repeat(10_000)];
  const oldestReadable = async (): Promise<number> => {
    for (let ms = startMs; ms < nowMs; ms += minute) {
      const found = await ask(new Date(ms).toISOString(), small.client).catch(() => undefined);
      if (found !== undefined) return (nowMs - ms) / minute;
    }
    return 0;
  };
  for (let i = 0; i < 20; i++) {
    nowMs += minute;
    await maps.patch('changing', { data: { big, i: String(i) } }, { type: 'merge', namespace: 'default' });
  }
  // 50 kB are four versions of this object, and the current one is not a part of the history.
  await eventually(async () => expect(await oldestReadable()).toBe(4));
  const { resourceVersion } = await ask('-4m', small.client);
  const past = await maps.list({ namespace: 'default', resourceVersion, resourceVersionMatch: 'Exact' });
  expect(past.items[0]?.data?.['i']).toBe('15');
  await small.close();
});
