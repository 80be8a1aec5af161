import { configMaps, jobs, namespaces, nodes, pods, type Namespace } from '@wherry/api';
import { isNotFound } from '@wherry/apimachinery';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { configMap, pod, refusal } from '../testing/objects.ts';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
  await cluster.client.resource(nodes).create({ metadata: { name: 'n1' }, spec: {} });
});
afterAll(() => cluster.close());

const inDefault = { namespace: 'default' };

async function isGone(name: string): Promise<boolean> {
  return cluster.client
    .resource(pods)
    .get(name, inDefault)
    .then(() => false, isNotFound);
}

test('an unscheduled pod is removed immediately, and the response has its deletionTimestamp', async () => {
  await cluster.client.resource(pods).create(pod('unscheduled'));
  const { metadata } = await cluster.client.resource(pods).delete('unscheduled', inDefault);
  expect(metadata).toMatchObject({
    deletionTimestamp: expect.any(String),
    deletionGracePeriodSeconds: 0,
    generation: 2,
  });
  expect(await isGone('unscheduled')).toBe(true);
});

test('a scheduled pod gets a grace period, which can be shortened, and is removed with a grace period of zero', async () => {
  const client = cluster.client.resource(pods);
  await client.create(pod('graceful', { nodeName: 'n1', terminationGracePeriodSeconds: 20 }));
  await client.delete('graceful', inDefault);
  const first = await client.get('graceful', inDefault);
  expect(first.metadata).toMatchObject({ deletionGracePeriodSeconds: 20, generation: 2 });
  const due = Date.parse(first.metadata.deletionTimestamp!);
  expect(due).toBeGreaterThan(Date.parse(first.metadata.creationTimestamp!) + 15_000);
  await client.delete('graceful', { ...inDefault, gracePeriodSeconds: 5 });
  const second = await client.get('graceful', inDefault);
  expect(second.metadata.deletionGracePeriodSeconds).toBe(5);
  expect(Date.parse(second.metadata.deletionTimestamp!)).toBeLessThan(due);
  await client.delete('graceful', { ...inDefault, gracePeriodSeconds: 0 });
  expect(await isGone('graceful')).toBe(true);
});

test('a deleted object is kept until its finalizers are removed', async () => {
  const client = cluster.client.resource(configMaps);
  await client.create({
    ...configMap('held'),
    metadata: { name: 'held', namespace: 'default', finalizers: ['test.io/hold'] },
  });
  await client.delete('held', inDefault);
  const held = await client.get('held', inDefault);
  expect(held.metadata.deletionTimestamp).toBeDefined();
  const released = await client.patch('held', { metadata: { finalizers: null } }, { type: 'merge', ...inDefault });
  expect(released.metadata).toMatchObject({ name: 'held', deletionTimestamp: expect.any(String) });
  expect(released.metadata.finalizers).toBeUndefined();
  expect(isNotFound(await refusal(client.get('held', inDefault)))).toBe(true);
});

test.each([
  ['Foreground', 'foregroundDeletion'],
  ['Orphan', 'orphan'],
] as const)(
  'the propagation policy %s adds a finalizer for the garbage collector',
  async (propagationPolicy, finalizer) => {
    const client = cluster.client.resource(configMaps);
    const name = `policy-${finalizer.toLowerCase()}`;
    await client.create(configMap(name));
    await client.delete(name, { ...inDefault, propagationPolicy });
    expect((await client.get(name, inDefault)).metadata.finalizers).toEqual([finalizer]);
  },
);

test('deleting a Job without a propagation policy orphans its pods, with a warning', async () => {
  const client = cluster.client.resource(jobs);
  const template = { spec: { containers: [{ name: 'a', image: 'i' }], restartPolicy: 'Never' } };
  for (const name of ['left', 'complete']) {
    await client.create({ metadata: { name, namespace: 'default' }, spec: { template } });
  }
  const path = '/apis/batch/v1/namespaces/default/jobs/left';
  const { headers } = await cluster.client.stream({ method: 'DELETE', path });
  expect(headers.warning).toContain('child pods are preserved by default when jobs are deleted');
  expect((await client.get('left', inDefault)).metadata.finalizers).toEqual(['orphan']);
  await client.delete('complete', { ...inDefault, propagationPolicy: 'Background' });
  expect(isNotFound(await refusal(client.get('complete', inDefault)))).toBe(true);
});

test('a failed precondition is a conflict', async () => {
  const client = cluster.client.resource(configMaps);
  const created = await client.create(configMap('conditional'));
  const error = await refusal(client.delete('conditional', { ...inDefault, preconditions: { uid: 'other' } }));
  expect(error.code).toBe(409);
  expect(error.message).toContain(
    `the UID in the precondition (other) does not match the UID in record (${created.metadata.uid})`,
  );
  await client.delete('conditional', { ...inDefault, preconditions: { uid: created.metadata.uid } });
});

test('preconditions can also be parameters of the query', async () => {
  const { metadata } = await cluster.client.resource(configMaps).create(configMap('guarded'));
  const remove = (query: Record<string, string | undefined>) =>
    cluster.client.request({ method: 'DELETE', path: '/api/v1/namespaces/default/configmaps/guarded', query });
  expect((await refusal(remove({ uid: 'another' }))).code).toBe(409);
  expect((await refusal(remove({ resourceVersion: '1' }))).code).toBe(409);
  await remove({ uid: metadata.uid, resourceVersion: metadata.resourceVersion });
});

test('a deletion with dryRun changes nothing, and orphanDependents selects the policy Orphan', async () => {
  const client = cluster.client.resource(configMaps);
  const made = await client.create(configMap('owner'));
  const path = '/api/v1/namespaces/default/configmaps/owner';
  await cluster.client.request({ method: 'DELETE', path, query: { dryRun: 'All' } });
  await cluster.client.request({ method: 'DELETE', path, body: { dryRun: ['All'] } });
  expect(await client.get('owner', inDefault)).toEqual(made);
  await cluster.client.request({ method: 'DELETE', path, query: { orphanDependents: 'true' } });
  expect((await client.get('owner', inDefault)).metadata.finalizers).toEqual(['orphan']);
});

test('deletecollection deletes only the page that limit and continue select', async () => {
  const client = cluster.client.resource(configMaps);
  for (const name of ['page-a', 'page-b', 'page-c']) await client.create(configMap(name, {}, { paged: 'yes' }));
  const selection = { labelSelector: 'paged', limit: '1' };
  const remove = (query: Record<string, string | undefined>) =>
    cluster.client.request<{ metadata: { continue?: string } }>({
      method: 'DELETE',
      path: '/api/v1/namespaces/default/configmaps',
      query,
    });
  const left = async () =>
    (await client.list({ ...inDefault, labelSelector: 'paged' })).items.map(({ metadata }) => metadata.name);
  const { metadata } = await remove(selection);
  expect(await left()).toEqual(['page-b', 'page-c']);
  await remove({ ...selection, continue: metadata.continue });
  expect(await left()).toEqual(['page-c']);
});

test('a body of another kind deletes nothing', async () => {
  const client = cluster.client.resource(configMaps);
  const body = await client.create(configMap('kept'));
  const path = '/api/v1/namespaces/default/configmaps/kept';
  const error = await refusal(cluster.client.request({ method: 'DELETE', path, body }));
  expect(error).toMatchObject({ code: 400, message: 'no kind "ConfigMap" is registered for version "v1"' });
  expect((await client.get('kept', inDefault)).metadata.uid).toBe(body.metadata.uid);
});

test('deletecollection deletes the objects that match the selector', async () => {
  const client = cluster.client.resource(configMaps);
  await client.create(configMap('c1', {}, { set: 'a' }));
  await client.create(configMap('c2', {}, { set: 'a' }));
  await client.create(configMap('c3', {}, { set: 'b' }));
  const path = '/api/v1/namespaces/default/configmaps';
  await cluster.client.request({ method: 'DELETE', path, query: { labelSelector: 'set=a' } });
  const { items } = await client.list({ ...inDefault, labelSelector: 'set' });
  expect(items.map(({ metadata }) => metadata.name)).toEqual(['c3']);
});

test('a terminating namespace rejects new objects, and is removed when it is finalized', async () => {
  const client = cluster.client.resource(namespaces);
  await client.create({ metadata: { name: 'going' }, spec: {} });
  await client.delete('going');
  const going = await client.get('going');
  expect(going).toMatchObject({ status: { phase: 'Terminating' }, spec: { finalizers: ['kubernetes'] } });
  const error = await refusal(
    cluster.client.resource(configMaps).create({ metadata: { name: 'late', namespace: 'going' } }),
  );
  expect(error.status).toMatchObject({ code: 403, details: { causes: [{ reason: 'NamespaceTerminating' }] } });
  expect(error.message).toBe(
    'configmaps "late" is forbidden: unable to create new content in namespace going because it is being terminated',
  );
  await cluster.client.request<Namespace>({
    method: 'PUT',
    path: '/api/v1/namespaces/going/finalize',
    body: { ...going, spec: { finalizers: [] } },
  });
  expect(isNotFound(await refusal(client.get('going')))).toBe(true);
});

test('the namespace kube-system cannot be deleted', async () => {
  const error = await refusal(cluster.client.resource(namespaces).delete('kube-system'));
  expect(error.message).toBe('namespaces "kube-system" is forbidden: this namespace may not be deleted');
});

test('an eviction deletes the pod', async () => {
  await cluster.client.resource(pods).create(pod('evicted'));
  const path = '/api/v1/namespaces/default/pods/evicted/eviction';
  await cluster.client.request({
    method: 'POST',
    path,
    body: { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: 'evicted' } },
  });
  expect(await isGone('evicted')).toBe(true);
});
