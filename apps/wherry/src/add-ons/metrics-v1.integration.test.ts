import { apiServices, deployments, nodes } from '@wherry/api';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { expect, onTestFinished, test } from 'vitest';
import { addOns } from './add-on-list.ts';
import { readAddOnRecords } from './add-on-record.ts';
import { applyAddOn } from './keep-add-ons-current.ts';

test('metrics.k8s.io/v1 is registered only if no node is too old and the image is that of the add-on', async () => {
  const cluster = await startTestApiserver();
  onTestFinished(() => cluster.close());
  const { client } = cluster;
  const addOn = addOns.find(({ name }) => name === 'metrics')!;
  async function update(force = false) {
    const record = (await readAddOnRecords(client))(addOn.name);
    const { messages } = await applyAddOn(client, addOn, { record, values: {}, force });
    const { items } = await client.resource(apiServices).list({ labelSelector: 'k8s-app=metrics-server' });
    return { messages, versions: items.map(({ spec }) => spec.version) };
  }
  async function reportVersion(kubeletVersion: string): Promise<void> {
    const patch = { status: { nodeInfo: { kubeletVersion } } };
    await client.resource(nodes).patch('worker', patch, { type: 'merge', subresource: 'status' });
  }

  await client.resource(nodes).create({ metadata: { name: 'worker' }, spec: {} });
  await reportVersion('v1.36.0');
  expect(await update()).toEqual({ versions: ['v1beta1'], messages: [expect.stringContaining('node worker')] });
  await reportVersion('v1.37.0');
  expect(await update()).toEqual({ versions: ['v1', 'v1beta1'], messages: [] });

  const name = 'metrics-server';
  const spec = { template: { spec: { containers: [{ name, image: 'example.com/metrics-server:1' }] } } };
  await client.resource(deployments).patch(name, { spec }, { type: 'strategic', namespace: 'kube-system' });
  expect((await update()).versions).toEqual(['v1beta1']);
  expect((await update(true)).versions).toEqual(['v1', 'v1beta1']);
});
