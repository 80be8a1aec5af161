// These tests run in order: later ones use the state that earlier ones leave. Run the whole file, without -t.

import { existsSync, mkdirSync, readFileSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { events, nodes, pods, type Pod, type ResourceRequirements } from '@wherry/api';
import { quantityMilliValue, quantityValue } from '@wherry/apimachinery';
import { removeRecordedCgroups } from '@wherry/host';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { cgroupFolder, isCgroupV2 } from '../../../apps/kubelet/src/cgroups/cgroupfs.ts';
import { startKubeletNode, type KubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { eventually } from '../../harness/wait.ts';

const namespace = 'default';
const mebibyte = 2 ** 20;
const isV2 = isCgroupV2('');
const tree = '/one/kubepods';
let node: KubeletNode;

beforeAll(async () => {
  const reserved = ['--system-reserved=cpu=200m,memory=200Mi', '--kube-reserved=memory=100Mi'];
  node = await startKubeletNode(['--cgroup-root=/one', '--pod-max-pids=300', ...reserved]);
});
afterAll(() => node?.close());

const folderOf = (path: string, controller = 'pids'): string => cgroupFolder(path, controller, '');
const read = (path: string, file: string): number =>
  Number.parseInt(readFileSync(join(folderOf(path, file.split('.')[0]), file), 'utf8'), 10);
const weightOf = (path: string): number => read(path, isV2 ? 'cpu.weight' : 'cpu.shares');
const limitsOf = (path: string): number[] =>
  (isV2 ? ['cpu.max', 'memory.max'] : ['cpu.cfs_quota_us', 'memory.limit_in_bytes']).map((file) => read(path, file));
const containerOf = ({ status }: Pod): string => status?.containerStatuses?.[0]?.containerID?.split('//')[1] ?? '';
/** Returns the cgroup of a pod, or '' if its container is where the runtime puts it by default. */
const parentOf = async (pod: Pod): Promise<string> =>
  /^.*\/pod[\w-]+(?=\/)/.exec(await node.cgroupOf(containerOf(pod)))?.[0] ?? '';
const isRunning = ({ status }: Pod): boolean => status?.containerStatuses?.[0]?.state?.running !== undefined;

async function start(name: string, resources: ResourceRequirements): Promise<Pod> {
  await node.create(name, { containers: [{ name: 'app', image: node.image, command: ['sleep', '1000'], resources }] });
  return node.pod(name, isRunning);
}

async function remove(name: string): Promise<void> {
  await node.client.resource(pods).delete(name, { namespace });
  await node.gone(name);
}

async function eventTexts(): Promise<string[]> {
  return (await node.client.resource(events).list()).items.map(({ reason, message }) => `${reason} ${message}`);
}

test('pods run if the tree cannot be created, and their later containers stay outside it', async () => {
  const obstacle = join(node.rootDir, 'root/cgroups.json');
  mkdirSync(obstacle, { recursive: true });
  await node.startKubelet();
  const pod = await start('outside', { requests: { cpu: '100m' } });
  expect(await parentOf(pod)).toBe('');
  await eventually('the node has an event', async () =>
    expect((await eventTexts()).join()).toContain('FailedNodeAllocatableEnforcement Pods run without cgroups'),
  );
  await node.killKubelet();
  rmdirSync(obstacle);
  await node.kill(containerOf(pod));
  await node.startKubelet();
  const restarted = await node.pod('outside', (found) => isRunning(found) && containerOf(found) !== containerOf(pod));
  expect([await parentOf(restarted), existsSync(folderOf(tree))]).toEqual(['', true]);
  await remove('outside');
});

test('reserved resources are not allocatable, and pods cannot use them', async () => {
  const { capacity = {}, allocatable = {} } = (await node.client.resource(nodes).get('node')).status ?? {};
  const memoryBytes = quantityValue(capacity['memory']!);
  expect(quantityMilliValue(capacity['cpu']!) - quantityMilliValue(allocatable['cpu']!)).toBe(200);
  // The eviction threshold is 100Mi.
  expect(memoryBytes - quantityValue(allocatable['memory']!)).toBe(400 * mebibyte);
  expect(limitsOf(tree)[1]).toBe(memoryBytes - 300 * mebibyte);
});

test('a pod has a cgroup in its QoS class, with the weight of its requests', async () => {
  const started = await Promise.all([start('large', { requests: { cpu: '600m' } }), start('idle', {})]);
  const [large = '', idle] = await Promise.all(started.map(parentOf));
  expect([large, idle]).toEqual([
    `${tree}/burstable/pod${started[0].metadata.uid}`,
    `${tree}/besteffort/pod${started[1].metadata.uid}`,
  ]);
  expect([weightOf(large), read(large, 'pids.max')]).toEqual([isV2 ? 24 : 614, 300]);
  await eventually('the class has the weight of its pod', async () =>
    expect(weightOf(`${tree}/burstable`)).toBe(weightOf(large)),
  );
  await remove('large');
  expect([existsSync(folderOf(large)), weightOf(`${tree}/burstable`)]).toEqual([false, weightOf(`${tree}/besteffort`)]);
});

test('the limits of a pod follow a resize of its container in both directions', async () => {
  const both = (cpu: string, memory: string) => ({ requests: { cpu, memory }, limits: { cpu, memory } });
  const parent = await parentOf(await start('resized', both('333m', '64Mi')));
  expect(limitsOf(parent)).toEqual([33_300, 64 * mebibyte]);
  for (const [milli, size] of [
    [500, 96],
    [200, 48],
  ] as const) {
    const patch = { spec: { containers: [{ name: 'app', resources: both(`${milli}m`, `${size}Mi`) }] } };
    const options = { type: 'strategic', namespace, subresource: 'resize' } as const;
    const { metadata } = await node.client.resource(pods).patch('resized', patch, options);
    await node.pod('resized', ({ status }) => {
      const isResizing = status?.conditions?.some(({ type }) => type.startsWith('PodResize'));
      return status?.observedGeneration === metadata.generation && !isResizing;
    });
    expect(limitsOf(parent)).toEqual([milli * 100, size * mebibyte]);
  }
  expect((await eventTexts()).join()).not.toContain('ResizeError');
});

test('a container over its memory limit is OOMKilled, although its pod has the same limit', async () => {
  // containerd can miss a kill that comes before it has reported the start.
  const command = ['sh', '-c', 'until [ -e /dev/shm/go ]; do sleep 1; done; text=x; while :; do text=$text$text; done'];
  const resources = { limits: { memory: '32Mi' } };
  await node.create('greedy', {
    restartPolicy: 'Never',
    containers: [{ name: 'app', image: node.image, command, resources }],
  });
  await node.pod('greedy', isRunning);
  await node.exec('greedy', ['sh', '-c', ': > /dev/shm/go']);
  await node.pod('greedy', ({ status }) => status?.containerStatuses?.[0]?.state?.terminated?.reason === 'OOMKilled');
  await remove('greedy');
});

test('a kubelet with another root leaves running pods where they are, and removes the cgroups of ended ones', async () => {
  const parent = await parentOf(await node.pod('resized', isRunning));
  await node.killKubelet();
  const leftover = folderOf('/two/kubepods/burstable/pod1');
  mkdirSync(leftover, { recursive: true });
  await node.startKubelet(['--cgroup-root=/two']);
  await eventually('the leftover is removed', async () => expect(existsSync(leftover)).toBe(false));
  await remove('resized');
  expect(existsSync(folderOf(parent))).toBe(false);
});

test('the trees are removed as soon as they have no processes', async () => {
  const rootDir = join(node.rootDir, 'root');
  await node.killKubelet();
  expect(await removeRecordedCgroups(rootDir)).toEqual(['/one', tree]);
  await node.runtime.remove(...(await node.runtime.ids({ all: true })));
  await eventually('nothing is kept', async () => expect(await removeRecordedCgroups(rootDir)).toEqual([]));
  expect(await node.run('find', '/sys/fs/cgroup', '-name', 'one', '-o', '-path', '*/two/kubepods')).toBe('');
});
