import { nodes, type Pod } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually, nodeAddress, startKubeletNode, type KubeletNode } from './kubelet-fixture.ts';

let node: KubeletNode;
let containers: string[];

const isReady = (pod: Pod): boolean => pod.status?.containerStatuses?.[0]?.ready === true;
const health = async (path: string) => (await fetch(`http://${nodeAddress}:10248${path}`)).text();

beforeAll(async () => {
  node = await startKubeletNode([`--healthz-bind-address=${nodeAddress}`]);
  await node.startKubelet();
  const volumeMounts = [{ name: 'data', mountPath: '/data' }];
  await node.create('keep', {
    containers: [{ name: 'app', image: node.image, command: ['sleep', '10000'], volumeMounts }],
    volumes: [{ name: 'data', emptyDir: {} }],
  });
  await node.pod('keep', isReady);
  await node.exec('keep', ['sh', '-c', 'echo precious > /data/file']);
  containers = await node.runtime.ids({ pod: 'keep' });
});
afterAll(() => node?.close());

/** Shows that the kubelet works by starting another pod, and that the first pod has noticed nothing. */
async function expectNoLoss(newPod: string): Promise<void> {
  await node.create(newPod, {});
  await node.pod(newPod, isReady);
  expect(await node.runtime.ids({ pod: 'keep' })).toEqual(containers);
  expect((await node.exec('keep', ['cat', '/data/file'])).output).toBe('precious\n');
  expect(await health('/healthz')).toBe('ok');
}

test('a kubelet that meets an empty cluster, while it runs and at its start, keeps its pods', async () => {
  const refusal = () =>
    eventually('the kubelet refuses', async () =>
      expect(await health('/healthz/cluster')).toContain('another cluster'),
    );
  await node.withEmptyCluster(async () => {
    await refusal();
    await node.killKubelet();
    node.spawnKubelet();
    await refusal();
    expect(await health('/livez')).toBe('ok');
    expect((await node.client.resource(nodes).list()).items).toEqual([]);
  });
  await expectNoLoss('after-empty-cluster');
});
