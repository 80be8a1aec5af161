import { existsSync, readFileSync } from 'node:fs';
import { join, normalize } from 'node:path';
import { csiNodes, persistentVolumes, pods as podResource, storageClasses } from '@wherry/api';
import { expect, test } from 'vitest';
import { rootDir } from '../../harness/node/node.ts';
import { target } from '../../harness/node/suite.ts';
import { driverName } from '../../harness/node/csi-driver.ts';
import { eventually } from '../../harness/wait.ts';
import { asDevice, mounted, type Storage, useStorage, withClaim } from './csi/storage.ts';

const inline = { volumes: [{ name: 'data', csi: { driver: driverName } }] };

/** Shows that the node starts and removes other pods. */
async function runOtherPod({ cluster: { pods } }: Storage, hasVolume: boolean): Promise<void> {
  await pods.create('other', hasVolume ? inline : {}, hasVolume ? mounted : {});
  await pods.running('other');
  await pods.delete('other');
}

const current = useStorage(target);

test('a pod waits for a driver that is missing, and starts when the driver comes', async () => {
  const storage = current();
  const { pods, client, nodes } = storage.cluster;
  const driver = storage.driver.processes.get('node-1')!;
  await driver.kill('SIGTERM');
  await eventually('the driver is not registered', async () => {
    expect((await client.resource(csiNodes).get('node-1')).spec.drivers ?? []).toEqual([]);
  });
  await pods.create('early', inline, mounted);
  await pods.create('impatient', inline, mounted);
  const message = `driver name ${driverName} not found in the list of registered CSI drivers`;
  await pods.event('early', 'FailedMount', message);
  await pods.event('impatient', 'FailedMount', message);
  await pods.delete('impatient');
  await runOtherPod(storage, false);
  driver.start();
  await pods.running('early');
  await pods.delete('early');
  expect(nodes[0].mounts()).toEqual([]);
});

test.each([
  ['ControllerPublishVolume', 'FailedAttachVolume', 'AttachVolume.Attach'],
  ['NodeStageVolume', 'FailedMount', 'MountVolume.MountDevice'],
  ['NodePublishVolume', 'FailedMount', 'MountVolume.SetUp'],
])('errors of %s become the event %s, and the delays between attempts grow', async (method, reason, step) => {
  const storage = current();
  const { pods } = storage.cluster;
  const name = method.toLowerCase();
  const volume = await storage.createClaim(name);
  {
    using _ = storage.driver.proxy.fail(method, volume, 'the disk is on fire');
    await pods.create(name, withClaim(name), mounted);
    expect(await pods.event(name, reason, 'on fire')).toBe(
      `${step} failed for volume "${volume}" : rpc error: code = Internal desc = the disk is on fire`,
    );
    await runOtherPod(storage, true);
    // A busy machine only makes the delays longer. The attacher's delays begin at 5 ms, and the kubelet's at 500 ms.
    const attempts = method.startsWith('Node') ? 5 : 11;
    const calls = () => storage.driver.proxy.callsOf(volume, method);
    await eventually('the call is repeated', () => expect(calls().length).toBeGreaterThanOrEqual(attempts));
    expect(calls()[attempts - 1]!.atMs - calls()[attempts - 2]!.atMs).toBeGreaterThan(1900);
  }
  await pods.running(name);
  await pods.delete(name);
  await storage.deleteClaim(name);
  expect(storage.unsafeCallsOf(volume)).toEqual([]);
});

test('a slow call delays only its own pod, and is undone if the pod is deleted meanwhile', async () => {
  const storage = current();
  const { pods, client } = storage.cluster;
  const { proxy } = storage.driver;
  const volume = await storage.createClaim('slow');
  const answer = Promise.withResolvers<void>();
  using _ = proxy.intercept(
    (call) => call.method === 'NodePublishVolume' && call.volumeId === volume,
    (_call, forward) => answer.promise.then(() => forward()),
  );
  await pods.create('slow', withClaim('slow'), mounted);
  await eventually('the call has come', () => expect(proxy.callsOf(volume).at(-1)?.method).toBe('NodePublishVolume'));
  const count = proxy.callsOf(volume).length;
  await client.resource(podResource).delete('slow', { namespace: 'default' });
  await runOtherPod(storage, true);
  expect(proxy.callsOf(volume).slice(count)).toEqual([]);
  answer.resolve();
  await pods.gone('slow');
  await storage.deleteClaim('slow');
  expect(storage.unsafeCallsOf(volume)).toEqual([]);
});

test.each(['Filesystem', 'Block'] as const)(
  'a handle with ../ does not lead out of a folder (%s)',
  async (volumeMode) => {
    const storage = current();
    const { pods, client, nodes } = storage.cluster;
    const { proxy } = storage.driver;
    const name = `dots-${volumeMode.toLowerCase()}`;
    const handle = `../../../../../../${name}`;
    await client.resource(storageClasses).create({ metadata: { name }, provisioner: driverName });
    const real = await storage.createClaim(`${name}-real`, { volumeMode, storageClassName: name });
    await eventually('the disk exists', () => client.resource(persistentVolumes).get(real));
    const csi = { driver: driverName, volumeHandle: handle };
    const use = { volumeMode, storageClassName: '' };
    await client.resource(persistentVolumes).create({
      metadata: { name },
      spec: { ...use, csi, accessModes: ['ReadWriteOnce'], capacity: { storage: '300Mi' } },
    });
    await storage.createClaim(name, { ...use, volumeName: name });
    await pods.create(name, withClaim(name), volumeMode === 'Block' ? asDevice : mounted);
    await pods.event(name, 'FailedAttachVolume', `code = InvalidArgument desc = "${handle}" is not a valid id`);

    // Other drivers accept such handles, so the kubelet must be safe too.
    using _ = proxy.intercept(
      (call) => call.volumeId === handle,
      ({ request }, forward) => forward({ ...request, volumeId: real }),
    );
    await pods.running(name);
    const paths = proxy
      .callsOf(handle)
      .flatMap(({ request }) => [request.stagingTargetPath || [], request.targetPath ?? []].flat());
    expect(paths).not.toEqual([]);
    expect(paths.filter((path) => !normalize(path).startsWith(`${rootDir}/`) || path.includes('..'))).toEqual([]);
    expect(
      ['/', '/var', '/var/lib', rootDir].filter((folder) => existsSync(nodes[0].path(join(folder, name)))),
    ).toEqual([]);
    await pods.delete(name);
    await storage.detached(name, handle);
    await storage.deleteClaim(`${name}-real`);
  },
);

test('the kubelet deletes nothing through a mount that the driver claims to have removed', async () => {
  const storage = current();
  const { pods, client, nodes } = storage.cluster;
  const [node] = nodes;
  const { proxy } = storage.driver;
  const volume = await storage.createClaim('liar');
  await storage.runPod('liar', withClaim('liar'));
  await pods.exec('liar', 'echo precious > /data/file');
  const path = proxy.callsOf(volume, 'NodePublishVolume')[0]?.request.targetPath ?? '';
  {
    using _ = proxy.intercept(
      (call) => call.method === 'NodeUnpublishVolume' && call.volumeId === volume,
      async () => ({}),
    );
    await client.resource(podResource).delete('liar', { namespace: 'default', gracePeriodSeconds: 0 });
    await eventually('the driver has lied', () => expect(proxy.callsOf(volume, 'NodeUnpublishVolume')).not.toEqual([]));
    await runOtherPod(storage, true);
    // At its start, a kubelet removes the directories of pods that no longer exist.
    await node.kubelet.restart();
    await runOtherPod(storage, true);
    expect(readFileSync(node.path(`${path}/file`), 'utf8')).toBe('precious\n');
  }
  // Upstream's kubelet believes the driver, and never asks again.
  if (target === 'upstream') return;
  await storage.detached(volume);
  await storage.runPod('honest', withClaim('liar'));
  expect(await pods.exec('honest', 'cat /data/file')).toBe('precious');
  await pods.delete('honest');
  await storage.deleteClaim('liar');
  expect(storage.unsafeCallsOf(volume)).toEqual([]);
});
