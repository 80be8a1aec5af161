import { configMaps, jobs, namespaces, resourceQuotas } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

const keys = Array.from({ length: 150 }, (_, index) => `k${index}`);
const api = () => cluster.client.resource(configMaps);
const quotas = () => cluster.client.resource(resourceQuotas);
const patchAll = (name: string) =>
  keys.map((key) => api().patch(name, { data: { [key]: 'v' } }, { type: 'merge', namespace: 'default' }));

/** Returns the distinct errors of requests. */
async function errorsOf(requests: Promise<unknown>[]): Promise<string[]> {
  const results = await Promise.allSettled(requests);
  return [...new Set(results.flatMap((one) => (one.status === 'rejected' ? [(one.reason as Error).message] : [])))];
}

async function createQuota(namespace: string, hard: Record<string, string>): Promise<void> {
  await cluster.client.resource(namespaces).create({ metadata: { name: namespace }, spec: {} });
  await quotas().create({ metadata: { name: 'count', namespace }, spec: { hard } });
  const used = Object.fromEntries(Object.keys(hard).map((name) => [name, '0']));
  await quotas().patch('count', { status: { hard, used } }, { type: 'merge', namespace, subresource: 'status' });
}

test('all concurrent patches of one object succeed', async () => {
  await api().create({ metadata: { name: 'patched', namespace: 'default' } });
  expect(await errorsOf(patchAll('patched'))).toEqual([]);
  const { data = {} } = await api().get('patched', { namespace: 'default' });
  expect(Object.keys(data).sort()).toEqual(keys.toSorted());
});

test('concurrent patches keep the change of a deletion among them', async () => {
  await api().create({ metadata: { name: 'deleted', namespace: 'default', finalizers: ['example.com/keep'] } });
  expect(await errorsOf([...patchAll('deleted'), api().delete('deleted', { namespace: 'default' })])).toEqual([]);
  const { metadata, data = {} } = await api().get('deleted', { namespace: 'default' });
  expect(metadata.deletionTimestamp).toBeDefined();
  expect(Object.keys(data)).toHaveLength(keys.length);
});

test('only one of many concurrent updates of the same resourceVersion succeeds', async () => {
  const created = await api().create({ metadata: { name: 'updated', namespace: 'default' } });
  const codes = keys.map((key) =>
    api()
      .update({ ...created, data: { key } })
      .then(
        () => 200,
        (error) => error.status.code,
      ),
  );
  expect((await Promise.all(codes)).sort((a, b) => a - b)).toEqual([200, ...keys.slice(1).map(() => 409)]);
});

test('concurrent creates fill a quota exactly, and the others are told that it is exceeded', async () => {
  const namespace = 'limited';
  const hard = { configmaps: '140' };
  await createQuota(namespace, hard);
  const errors = await errorsOf(
    keys.map(() => api().create({ metadata: { name: '', generateName: 'a-', namespace } })),
  );
  expect(errors.find((error) => !error.includes('exceeded quota'))).toBeUndefined();
  expect((await api().list({ namespace })).items).toHaveLength(140);
  expect((await quotas().get('count', { namespace })).status?.used).toEqual(hard);
});

test('Jobs that compete for a quota keep the generated name that their labels have', async () => {
  const namespace = 'jobs';
  await createQuota(namespace, { 'count/jobs.batch': '1000' });
  const create = () =>
    cluster.client.resource(jobs).create({
      metadata: { name: '', generateName: 'a-', namespace },
      spec: { template: { spec: { restartPolicy: 'Never', containers: [{ name: 'app', image: 'app:1' }] } } },
    });
  for (const { metadata, spec } of await Promise.all(Array.from({ length: 10 }, create)))
    expect(spec.template.metadata?.labels?.['job-name']).toBe(metadata.name);
});
