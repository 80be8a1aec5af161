// The items in a list of a built-in kind have neither apiVersion nor kind.
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestCluster, type TestCluster } from './testing/test-cluster.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster();
  await cluster.wherry('create configmap listed');
});
afterAll(() => cluster.close());

test.each([
  ['DaemonSet', {}, 'daemon set "agent" successfully rolled out\n'],
  ['StatefulSet', { replicas: 0 }, 'partitioned roll out complete: 0 new pods have been updated...\n'],
])('rollout status judges a %s by the rules of its kind', async (kind, fields, out) => {
  const labels = { app: 'agent' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image: 'agent' }] } };
  const spec = { ...fields, selector: { matchLabels: labels }, template };
  await cluster.create(JSON.stringify({ apiVersion: 'apps/v1', kind, metadata: { name: 'agent' }, spec }));
  await cluster.wherry(`patch ${kind}/agent --subresource=status -p {"status":{"observedGeneration":1}}`);
  expect(await cluster.wherry(`rollout status ${kind}/agent --timeout=30s`)).toEqual({ code: 0, out, err: '' });
});

test('a list that was saved from the API is a manifest', async () => {
  const list = await cluster.wherry('get --raw /api/v1/namespaces/default/configmaps');
  const { out, err } = await cluster.wherry('replace -f -', { stdin: list.out });
  expect(err + out).toBe('configmap/listed replaced\n');
});
