import { PassThrough } from 'node:stream';
import { deployments, isPodReady, nodes, pods } from '@wherry/api';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Cluster, startCluster } from '@wherry/harness/control-plane/simulated-cluster';
import { eventually } from '@wherry/harness/wait';
import { Progress } from '../host/progress.ts';
import { keepAddOnsCurrent } from './keep-add-ons-current.ts';

const namespace = 'kube-system';
const progress = new Progress(new PassThrough().resume() as unknown as NodeJS.WriteStream);

let cluster: Cluster;
beforeEach(async () => {
  cluster = await startCluster({ nodes: 1 });
  await update();
  await expectDnsOn(['node-0']);
});
afterEach(() => cluster.stop());

const update = () => keepAddOnsCurrent(cluster.client, { names: ['dns'], progress });
const listPods = async () => (await cluster.client.resource(pods).list({ namespace })).items;
const cordon = (name: string, unschedulable: boolean) =>
  cluster.client.resource(nodes).patch(name, { spec: { unschedulable } }, { type: 'merge' });

async function expectDnsOn(names: string[]): Promise<void> {
  await eventually(async () => {
    const found = (await listPods()).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    expect(found.map(({ spec }) => spec.nodeName ?? '').toSorted()).toEqual(names);
    expect(found.every(isPodReady)).toBe(true);
  });
}

test('a second node brings a second DNS pod, which stays after an update and goes with the node', async () => {
  await cluster.nodes.add(['node-1']);
  await expectDnsOn(['node-0', 'node-1']);
  expect(await update()).toEqual([{ name: 'dns', state: 'updated', messages: [] }]);
  expect((await cluster.client.resource(deployments).get('cluster-dns', { namespace })).spec.replicas).toBe(2);
  await cluster.nodes.remove('node-0');
  await expectDnsOn(['node-1']);
});

test('the DNS pods are on different nodes again after each node was drained', async () => {
  await cluster.nodes.add(['node-1']);
  await expectDnsOn(['node-0', 'node-1']);
  for (const { drained, other } of [
    { drained: 'node-0', other: 'node-1' },
    { drained: 'node-1', other: 'node-0' },
  ]) {
    await cordon(drained, true);
    await eventually(async () => {
      const left = (await listPods()).filter(({ spec }) => spec.nodeName !== other);
      for (const { metadata } of left) await cluster.client.resource(pods).delete(metadata.name, { namespace });
      expect(left).toEqual([]);
    });
    await expectDnsOn([other, other]);
    await cordon(drained, false);
    await expectDnsOn(['node-0', 'node-1']);
  }
});
