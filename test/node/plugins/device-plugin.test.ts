// These tests run in order: later ones use the state that earlier ones leave. Run the whole file, without -t.

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type Container, type DaemonSet, daemonSets, nodes, type Pod, pods as allPods } from '@wherry/api';
import { GrpcClient, GrpcError } from '@wherry/grpc';
import { podResourcesService } from '@wherry/grpc/kubelet-plugins/pod-resources';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { testImage } from '../../harness/node/test-images.ts';
import type { Cluster } from '../../harness/node/cluster.ts';
import { rootDir } from '../../harness/node/node.ts';
import { podSpec } from '../../harness/node/pods.ts';
import { target, useCluster } from '../../harness/node/suite.ts';
import { eventually } from '../../harness/wait.ts';
import { servePlugin } from './device-test-plugin.ts';

const dice = 'example.com/dice';
const repository = resolve(import.meta.dirname, '../../..');

// Upstream's kubelet reports devices only with the periodic update of its node.
const cluster = useCluster(target, {
  kubeletFlags: target === 'upstream' ? ['--node-status-update-frequency=1s'] : [],
});
const onWherry = test.runIf(target !== 'upstream');
const setDie = (id: string, text: string): void => writeFileSync(join(cluster().folder, 'dice', id), text);
const diceOf = (pod: string): Promise<string> => cluster().pods.exec(pod, 'echo $DICE');

test('the example offers its devices, and a resource of an administrator stays', async () => {
  const patch = { status: { capacity: { 'example.com/dongle': '4' } } };
  await cluster().client.resource(nodes).patch('node-1', patch, { type: 'merge', subresource: 'status' });
  mkdirSync(join(cluster().folder, 'dice'));
  for (const id of ['red', 'green', 'blue']) setDie(id, `a ${id} die`);
  await cluster().client.resource(daemonSets).create(exampleDaemonSet(cluster()));
  await hasCounts(cluster(), dice, '3', '3');
  await hasCounts(cluster(), 'example.com/dongle', '4', '4');
});

test('a container gets the variable, the mount and the device node of its device', async () => {
  const { pods } = cluster();
  await Promise.all([pods.create('one', {}, needs(dice, 1)), pods.create('two', {}, needs(dice, 1))]);
  await Promise.all([pods.running('one'), pods.running('two')]);
  const id = await diceOf('one');
  expect(await diceOf('two')).not.toBe(id);
  const script = 'cat /etc/dice/*; echo; ls /dev/die-*; od -An -N1 -tx1 /dev/die-$DICE';
  expect(await pods.exec('one', script)).toMatch(new RegExp(`^a ${id} die\n/dev/die-${id}\n [0-9a-f]{2}$`));
  await expect(pods.exec('one', 'echo x > /etc/dice/$DICE')).rejects.toThrow('Read-only');
});

test('the pod resources API reports the devices of the node and of each container', async () => {
  const socket = cluster().nodes[0].path(`${rootDir}/pod-resources/kubelet.sock`);
  using api = new GrpcClient(`unix://${socket}`, podResourcesService, 60_000);
  const { namespace: podNamespace } = (await cluster().pods.get('one')).metadata;
  const { podResources } = await api.call('Get', { podName: 'one', podNamespace });
  expect(podResources?.containers).toMatchObject([
    { devices: [{ resourceName: dice, deviceIds: [await diceOf('one')] }] },
  ]);
  expect((await api.call('List', {})).podResources).toContainEqual(podResources);
  const { devices } = await api.call('GetAllocatableResources', {});
  expect(devices.map(({ deviceIds }) => deviceIds.join()).sort()).toEqual(['blue', 'green', 'red']);
  await expect(api.call('Get', { podName: 'a', podNamespace: 'b' })).rejects.toThrow('pod a in namespace b not found');
});

test('a pod that bypasses the scheduler is rejected if too few devices are free', async () => {
  await cluster().pods.create('greedy', { nodeName: 'node-1' }, needs(dice, 2));
  const shortage = `requested number of devices unavailable for ${dice}. Requested: 2, Available: 1`;
  await isRejected(cluster(), 'greedy', shortage);
});

test('an unhealthy device is not allocatable, and its pod keeps running', async () => {
  const { pods } = cluster();
  const id = await diceOf('one');
  setDie(id, 'broken');
  await hasCounts(cluster(), dice, '3', '2');
  // Upstream reports the health by default since 1.36.
  if (target !== 'upstream') await pods.until('one', (pod) => healthOf(pod) === `${dice} ${id} Unhealthy`);
  setDie(id, 'repaired');
  await hasCounts(cluster(), dice, '3', '3');
  if (target !== 'upstream') await pods.until('one', (pod) => healthOf(pod) === `${dice} ${id} Healthy`);
  expect(restartsOf(await pods.running('one'))).toBe(0);
});

test('pods keep their devices when the kubelet is killed, and the plugin registers again', async () => {
  const { pods, nodes: all } = cluster();
  const taken = [await diceOf('one'), await diceOf('two')];
  await all[0].kubelet.kill();
  setDie('white', '');
  all[0].kubelet.start();
  await hasCounts(cluster(), dice, '4', '4');
  await pods.create('rest', {}, needs(dice, 2));
  await pods.running('rest');
  expect([await diceOf('one'), await diceOf('two')]).toEqual(taken);
  expect([...taken, ...(await diceOf('rest')).split(',')].sort()).toEqual(['blue', 'green', 'red', 'white']);
  expect([restartsOf(await pods.get('one')), restartsOf(await pods.get('two'))]).toEqual([0, 0]);
});

onWherry('no device is given out twice after the file of allocations is lost', async () => {
  const { pods, client, nodes: all } = cluster();
  await all[0].kubelet.kill();
  writeFileSync(all[0].path(`${rootDir}/device-allocations.json`), '');
  // Only the labels of its container have the device of this pod then.
  const { namespace } = (await pods.get('one')).metadata;
  const patch = [{ op: 'remove', path: '/status/containerStatuses/0/allocatedResourcesStatus' }];
  await client.resource(allPods).patch('one', patch, { namespace, type: 'json', subresource: 'status' });
  all[0].kubelet.start();
  await pods.create('fifth', { nodeName: 'node-1' }, needs(dice, 1));
  await isRejected(
    cluster(),
    'fifth',
    `requested number of devices unavailable for ${dice}. Requested: 1, Available: 0`,
  );
});

test('the device of a deleted pod goes to a pod that waits for one', async () => {
  const { pods } = cluster();
  const id = await diceOf('two');
  await pods.create('next', {}, needs(dice, 1));
  await pods.delete('two');
  await pods.running('next');
  expect(await diceOf('next')).toBe(id);
  await Promise.all([pods.delete('next'), pods.delete('rest')]);
});

onWherry('after a reboot, a pod waits for the plugin and gets its device again', async () => {
  const { pods, client, nodes: all } = cluster();
  const [node] = all;
  const id = await diceOf('one');
  await node.kubelet.kill();
  await client.resource(daemonSets).delete('dice-plugin', { namespace: 'kube-system' });
  await eventually('the pod of the plugin is being deleted', async () => {
    const { items } = await client.resource(allPods).list({ namespace: 'kube-system' });
    expect(items.filter(({ metadata }) => metadata.deletionTimestamp === undefined)).toEqual([]);
  });
  await node.runtime.remove(...(await node.runtime.ids({ all: true })));
  const file = node.path(`${rootDir}/device-allocations.json`);
  const bootId = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll(bootId, 'earlier'));
  node.kubelet.start();
  await pods.event('one', 'Failed', `waiting for the device plugin of ${dice} to register`);
  await hasCounts(cluster(), dice, '0', '0');
  await client.resource(daemonSets).create(exampleDaemonSet(cluster()));
  await pods.until('one', (pod) => restartsOf(pod) === 1 && pod.status?.containerStatuses?.[0]?.ready === true);
  expect(await diceOf('one')).toBe(id);
});

test('later containers reuse the devices of an init container, but not those of a sidecar', async () => {
  const resource = 'example.com/choosy';
  const calls: string[] = [];
  const record = (call: string, ids: readonly string[]): void => void calls.push(`${call} ${ids.toSorted().join('')}`);
  using _ = await servePlugin(cluster().nodes[0], resource, {
    GetDevicePluginOptions: () => ({ preStartRequired: true, getPreferredAllocationAvailable: true }),
    GetPreferredAllocation({ containerRequests: [request] }) {
      const { availableDeviceIDs: available, mustIncludeDeviceIDs: included, allocationSize } = request!;
      record(`prefer ${allocationSize} with [${included.join()}] of`, available);
      const deviceIDs = [...new Set([...included, ...available.toSorted().reverse()])].slice(0, allocationSize);
      return { containerResponses: [{ deviceIDs }] };
    },
    Allocate({ containerRequests }) {
      record('allocate', containerRequests[0]!.devicesIds);
      return { containerResponses: [{}] };
    },
    PreStartContainer({ devicesIds }) {
      record('prestart', devicesIds);
      return {};
    },
  });
  await hasCounts(cluster(), resource, '4', '4');
  const container = (more: Partial<Container>): Container => podSpec({}, more).containers[0]!;
  const initContainers = [
    container({ name: 'init', command: ['sleep', '0'], ...needs(resource, 1) }),
    container({ name: 'sidecar', restartPolicy: 'Always', ...needs(resource, 2) }),
  ];
  await cluster().pods.create('stages', { initContainers }, needs(resource, 1));
  await cluster().pods.running('stages');
  expect(calls).toEqual([
    'prefer 1 with [] of abcd',
    'allocate d',
    'prefer 2 with [d] of abcd',
    'allocate cd',
    'prefer 1 with [] of ab',
    'allocate b',
    'prestart d',
    'prestart cd',
    'prestart b',
  ]);
});

test('CDI devices are applied, whether a field or an annotation names them', async () => {
  const resource = 'example.com/cdi';
  const [node] = cluster().nodes;
  writeCdiSpecs(cluster());
  const cdiDevices = [{ name: 'example.com/card=first' }];
  const annotations = { 'cdi.k8s.io/test': 'example.com/other=second' };
  using _ = await servePlugin(node, resource, {
    Allocate: () => ({ containerResponses: [{ cdiDevices, annotations }] }),
  });
  await cluster().pods.create('cdi', {}, needs(resource, 1));
  await cluster().pods.running('cdi');
  const script = 'echo $COMMON $FIRST $SECOND; cat /driver; stat -c %t:%T /dev/card; cat /proc/1/status';
  expect(await cluster().pods.exec('cdi', script)).toMatch(/^0 1 2\nversion 7\n1:5\n[\s\S]*Groups:.*\b4242\b/);
});

test.runIf(target === 'docker')('a CDI device with a hook is refused', async () => {
  const resource = 'example.com/hooked';
  using _ = await servePlugin(cluster().nodes[0], resource, {
    Allocate: () => ({ containerResponses: [{ cdiDevices: [{ name: 'example.com/card=hooked' }] }] }),
  });
  await cluster().pods.create('hooked', {}, needs(resource, 1));
  await cluster().pods.event('hooked', 'Failed', 'CDI device example.com/card=hooked needs hooks');
});

test('an error of Allocate rejects the pod, and a plugin that has gone has no healthy devices', async () => {
  const resource = 'example.com/failing';
  using plugin = await servePlugin(cluster().nodes[0], resource, {
    Allocate: () => Promise.reject(new GrpcError('Internal', 'no power')),
  });
  await cluster().pods.create('unlucky', {}, needs(resource, 1));
  await isRejected(cluster(), 'unlucky', 'rpc error: code = Internal desc = no power');
  plugin[Symbol.dispose]();
  await hasCounts(cluster(), resource, '4', '0');
  await cluster().pods.create('late', { nodeName: 'node-1' }, needs(resource, 1));
  await isRejected(cluster(), 'late', `no healthy devices present; cannot allocate unhealthy devices ${resource}`);
});

onWherry('a plugin that hangs delays neither other pods nor the deletion of its pod', async () => {
  const { pods } = cluster();
  const called = Promise.withResolvers<void>();
  using _ = await servePlugin(cluster().nodes[0], 'example.com/slow', {
    Allocate: () => new Promise(() => called.resolve()),
  });
  await pods.create('stuck', {}, needs('example.com/slow', 1));
  await called.promise;
  await pods.create('other', {}, needs(dice, 1));
  await Promise.all([pods.delete('stuck'), pods.running('other')]);
});

onWherry('a driver for dynamic resource allocation is refused', async () => {
  const [node] = cluster().nodes;
  using plugin = await servePlugin(node, 'gpu.example.com', {}, 'DRAPlugin');
  const refusal = 'Wherry has no dynamic resource allocation';
  await eventually('the driver is refused', () => expect(plugin.answers[0]).toContain(refusal));
  await eventually('the kubelet warns', () => expect(node.kubelet.log()).toContain(refusal));
});

function needs(resource: string, count: number): Partial<Container> {
  return { resources: { limits: { [resource]: String(count) } } };
}

function restartsOf({ status }: Pod): number | undefined {
  return status?.containerStatuses?.[0]?.restartCount;
}

function healthOf({ status }: Pod): string {
  const [first] = status?.containerStatuses?.[0]?.allocatedResourcesStatus ?? [];
  return `${first?.name} ${first?.resources?.map(({ resourceID, health }) => `${resourceID} ${health}`).join()}`;
}

function hasCounts({ client }: Cluster, resource: string, capacity: string, allocatable: string): Promise<void> {
  return eventually(`the node has ${allocatable} of ${capacity} ${resource}`, async () => {
    const { status } = await client.resource(nodes).get('node-1');
    expect([status?.capacity?.[resource], status?.allocatable?.[resource]]).toEqual([capacity, allocatable]);
  });
}

async function isRejected({ pods }: Cluster, name: string, cause: string): Promise<void> {
  const { status } = await pods.until(name, (pod) => pod.status?.phase === 'Failed');
  const message = `Allocate failed due to ${cause}, which is unexpected`;
  expect(status).toMatchObject({ reason: 'UnexpectedAdmissionError', message: `Pod was rejected: ${message}` });
  expect(await pods.event(name, 'UnexpectedAdmissionError')).toBe(message);
}

/** Returns the example's manifest with the paths of the test. No image can be pulled, so the pod gets the host's Node. */
function exampleDaemonSet({ folder }: Cluster): DaemonSet {
  const text = readFileSync(join(repository, 'examples/device-plugin/daemonset.yaml'), 'utf8');
  const diceDir = join(folder, 'dice');
  const manifest = parse(text.replaceAll('/opt/wherry', repository).replaceAll('/var/lib/dice', diceDir)) as DaemonSet;
  const { containers, volumes = [] } = manifest.spec.template.spec!;
  const plugin = containers[0]!;
  const paths = [process.execPath, '/lib', '/lib64'].filter((path) => existsSync(path));
  const container = {
    ...plugin,
    image: testImage,
    command: [process.execPath, ...plugin.command!.slice(1), `--dice-dir=${diceDir}`],
    volumeMounts: [...plugin.volumeMounts!, ...paths.map((mountPath, at) => ({ name: `host-${at}`, mountPath }))],
  };
  const ofHost = paths.map((path, at) => ({ name: `host-${at}`, hostPath: { path } }));
  Object.assign(manifest.spec.template.spec!, { containers: [container], volumes: [...volumes, ...ofHost] });
  return manifest;
}

function writeCdiSpecs({ nodes: [node] }: Cluster): void {
  const driver = join(node.folder, 'driver');
  writeFileSync(driver, 'version 7\n');
  const first = {
    env: ['FIRST=1'],
    deviceNodes: [{ path: '/dev/card', hostPath: '/dev/zero' }],
    mounts: [{ hostPath: driver, containerPath: '/driver', options: ['ro', 'bind'] }],
    additionalGids: [4242],
  };
  const devices = [
    { name: 'first', containerEdits: first },
    { name: 'hooked', containerEdits: { hooks: [{ hookName: 'createContainer', path: '/bin/true' }] } },
  ];
  const card = { cdiVersion: '0.7.0', kind: 'example.com/card', containerEdits: { env: ['COMMON=0'] }, devices };
  const other =
    'cdiVersion: 0.5.0\nkind: example.com/other\ndevices: [{name: second, containerEdits: {env: [SECOND=2]}}]';
  mkdirSync(node.path('/run/cdi'), { recursive: true });
  writeFileSync(node.path('/run/cdi/card.json'), JSON.stringify(card));
  writeFileSync(node.path('/run/cdi/other.yaml'), other);
}
