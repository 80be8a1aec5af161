import { pods, replicaSets } from '@wherry/api';
import { expect, test } from 'vitest';
import { startCluster } from './start-cluster.ts';

test('stopped components do nothing, and catch up when they start again', async () => {
  await using cluster = await startCluster();
  const { client, clock, components } = cluster;
  const phases = async () => {
    await clock.advance('1m');
    return (await client.resource(pods).list()).items.map(({ status }) => status?.phase);
  };
  for (const name of ['scheduler', 'controllers'] as const)
    await Promise.all([components.stop(name), components.start(name), components.stop(name)]);
  const labels = { app: 'web' };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'web', image: 'web' }] } };
  const metadata = { name: 'web', namespace: 'default' };
  await client.resource(replicaSets).create({ metadata, spec: { selector: { matchLabels: labels }, template } });
  expect(await phases()).toEqual([]);
  await Promise.all([components.start('controllers'), components.start('controllers')]);
  expect(await phases()).toEqual(['Pending']);
  await components.start('scheduler');
  expect(await phases()).toEqual(['Running']);
  await cluster.stop();
  await expect(components.start('scheduler')).rejects.toThrow('has no component "scheduler"');
});

test('the trace has the time of the cluster', async () => {
  await using cluster = await startCluster();
  await cluster.clock.advance('24h');
  const { body } = await cluster.client.stream({ method: 'GET', path: '/debug/wherry/trace' });
  const [opened] = await body.take(1).toArray();
  expect(Date.parse(JSON.parse(String(opened).split('\n')[0]!).time)).toBeGreaterThan(Date.now() + 23 * 3_600_000);
});
