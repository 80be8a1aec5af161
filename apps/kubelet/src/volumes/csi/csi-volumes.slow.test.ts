import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { csiNodes, nodes, persistentVolumeClaims, persistentVolumes, secrets, serviceAccounts } from '@wherry/api';
import { GrpcError } from '@wherry/grpc';
import { expect, test } from 'vitest';
import { damages } from '@wherry/harness/file-damage';
import { eventually } from '@wherry/harness/wait';
import { CsiScene, driverName, namespace } from '../../testing/csi-scene.ts';
import { csiStateFolder } from '../disk/pod-paths.ts';
import { VolumePendingError } from '../disk/volume-error.ts';

const attached = { attachRequired: true };
const fail =
  (...error: ConstructorParameters<typeof GrpcError>) =>
  () =>
    Promise.reject(new GrpcError(...error));

async function startWithPod(...driver: Parameters<typeof CsiScene.start>) {
  const scene = await CsiScene.start(...driver);
  await scene.createClaim();
  const pod = await scene.createPod('a');
  return { scene, pod, uid: pod.metadata.uid! };
}

test('a driver is listed in the CSINode while its socket exists, and its topology becomes labels', async () => {
  const scene = await CsiScene.start();
  const listed = async () => (await scene.admin.resource(csiNodes).get('n')).spec.drivers ?? [];
  const { server, error } = await scene.startDriver();

  expect(error).toBe('');
  expect(await listed()).toEqual([
    { name: driverName, nodeID: 'id-of-n', topologyKeys: ['rack'], allocatable: { count: 3 } },
  ]);
  expect((await scene.admin.resource(nodes).get('n')).metadata).toMatchObject({
    labels: { rack: 'a' },
    annotations: { 'csi.volume.kubernetes.io/nodeid': `{"${driverName}":"id-of-n"}` },
  });

  await scene.admin.resource(nodes).delete('n');
  await scene.admin.resource(nodes).create({ metadata: { name: 'n' }, spec: {} });
  await eventually(async () =>
    expect((await scene.admin.resource(nodes).get('n')).metadata.labels).toMatchObject({ rack: 'a' }),
  );
  await eventually(async () => expect(await listed()).toHaveLength(1));

  server[Symbol.dispose]();
  await eventually(async () => expect(await listed()).toEqual([]));
});

test('a driver is refused if its topology contradicts a label of the node', async () => {
  const scene = await CsiScene.start();
  await scene.admin.resource(nodes).patch('n', { metadata: { labels: { rack: 'b' } } }, { type: 'merge' });
  expect((await scene.startDriver()).error).toContain('driver reported "rack":"a" but existing label is "rack":"b"');
});

test('a volume is in use before it is staged, is staged once for two pods, and is in use until it is unstaged', async () => {
  const { scene, pod, uid } = await startWithPod(attached);
  const second = await scene.createPod('b');
  await scene.startDriver();
  const ready = eventually(() => scene.setUp(pod));
  await eventually(async () => expect(await scene.volumesInUse()).toEqual([`kubernetes.io/csi/${driverName}^handle`]));
  expect(scene.calls).toEqual([]);

  await scene.attach('/dev/x');
  expect((await ready).get('v')).toBe(join(scene.rootDir, `pods/${uid}/volumes/kubernetes.io~csi/pv/mount`));
  await eventually(() => scene.setUp(second));
  expect(scene.calls[1]?.request).toMatchObject({
    publishContext: { device: '/dev/x' },
    targetPath: `/var/lib/kubelet/pods/${uid}/volumes/kubernetes.io~csi/pv/mount`,
  });

  await scene.volumes.remove(uid);
  scene.faults['NodeUnstageVolume'] = fail('Internal', 'busy');
  await scene.volumes.remove(second.metadata.uid!);
  await eventually(() =>
    expect(scene.callNames.slice(0, 7)).toEqual([
      'Stage',
      'Publish',
      'Publish',
      'Unpublish',
      'Unpublish',
      'Unstage',
      'Unstage',
    ]),
  );
  expect(await scene.volumesInUse()).toHaveLength(1);
  delete scene.faults['NodeUnstageVolume'];
  await eventually(async () => expect(await scene.volumesInUse()).toEqual([]));
  expect(await readdir(join(scene.rootDir, csiStateFolder))).toEqual([]);
});

test('a volume that was detached by force is staged anew, and only after its old pod has ended', async () => {
  const { scene, pod, uid } = await startWithPod(attached);
  await Promise.all([scene.startDriver(), scene.attach('/dev/old')]);
  await eventually(() => scene.setUp(pod));
  await scene.attach('/dev/new');
  const second = await scene.createPod('b');

  const ready = eventually(() => scene.setUp(second));
  await eventually(async () =>
    expect(await scene.events()).toContain('detached while another pod on this node used it'),
  );
  await scene.volumes.remove(uid);
  await ready;

  expect(scene.callNames).toEqual(['Stage', 'Publish', 'Unpublish', 'Unstage', 'Stage', 'Publish']);
  expect(scene.calls[4]?.request).toMatchObject({ publishContext: { device: '/dev/new' } });
});

test('a restarted kubelet undoes a call that was not answered, although a state file is damaged and the pod has no directory', async () => {
  const { scene, pod, uid } = await startWithPod();
  await scene.startDriver();
  scene.faults['NodePublishVolume'] = () => new Promise(() => undefined);
  const attempt = Promise.allSettled([scene.setUp(pod)]);
  await eventually(() => expect(scene.callNames).toEqual(['Stage', 'Publish']));
  await writeFile(join(scene.rootDir, csiStateFolder, 'damaged.json'), '{');
  await rm(join(scene.rootDir, 'pods'), { recursive: true });

  await scene.restartKubelet();
  expect(await scene.volumes.podUids()).toEqual([uid]);
  await scene.volumes.remove(uid);

  await eventually(() => expect(scene.callNames).toEqual(['Stage', 'Publish', 'Unpublish', 'Unstage']));
  expect(await attempt).toMatchObject([{ reason: expect.any(VolumePendingError) }]);
});

test.each(Object.entries(damages))(
  'a volume whose state file is %s stays in use, and its driver removes it',
  async (_, damage) => {
    const { scene, pod, uid } = await startWithPod(attached);
    await scene.startDriver();
    await scene.attach('/dev/x');
    await mkdir((await eventually(() => scene.setUp(pod))).get('v')!, { recursive: true });
    const restartWithDamage = async (): Promise<void> => {
      const folder = join(scene.rootDir, csiStateFolder);
      for (const name of await readdir(folder)) damage(join(folder, name));
      await scene.restartKubelet();
    };

    await restartWithDamage();
    await eventually(() => scene.setUp(pod));
    expect(scene.calls.at(-1)?.request).toMatchObject({ publishContext: { device: '/dev/x' } });
    await restartWithDamage();
    await scene.volumes.remove(uid);

    expect(scene.callNames.slice(0, 5)).toEqual(['Stage', 'Publish', 'Stage', 'Publish', 'Unpublish']);
    await eventually(() => expect(scene.callNames.at(-1)).toBe('Unstage'));
  },
);

test('a call that the driver has refused is not undone, and the handle never becomes part of a path', async () => {
  const scene = await CsiScene.start();
  await scene.createClaim({}, '../../../x');
  const pod = await scene.createPod('a');
  await scene.startDriver();
  scene.faults['NodeStageVolume'] = fail('NotFound', 'no such volume');

  await expect(scene.setUp(pod)).rejects.toThrow(VolumePendingError);
  const message =
    'FailedMount: MountVolume.MountDevice failed for volume "pv" : rpc error: code = NotFound desc = no such volume';
  await eventually(async () => expect(await scene.events()).toContain(message));
  await scene.volumes.remove(pod.metadata.uid!);

  expect(new Set(scene.callNames)).toEqual(new Set(['Stage']));
  expect(scene.calls[0]?.request['stagingTargetPath']).toMatch(
    /^\/var\/lib\/kubelet\/plugins\/kubernetes.io\/csi\/test.example.com\/[0-9a-f]{64}\/globalmount$/,
  );
});

test('a volume that its driver no longer knows is released', async () => {
  const { scene, pod, uid } = await startWithPod(attached);
  await Promise.all([scene.startDriver(), scene.attach('/dev/x')]);
  await eventually(() => scene.setUp(pod));
  scene.faults['NodeUnpublishVolume'] = scene.faults['NodeUnstageVolume'] = fail('NotFound', 'no such volume');

  await scene.volumes.remove(uid);

  await eventually(async () => expect(await scene.volumesInUse()).toEqual([]));
});

test('the other volumes of a pod are freed while its driver cannot unpublish', async () => {
  const { scene, pod, uid } = await startWithPod();
  await scene.startDriver();
  const volumes = [...(pod.spec?.volumes ?? []), { name: 'scratch', emptyDir: {} }];
  const paths = await eventually(() => scene.setUp({ ...pod, spec: { ...pod.spec!, volumes } }));
  const file = join(paths.get('scratch')!, 'large');
  await writeFile(file, 'x');
  scene.faults['NodeUnpublishVolume'] = fail('Internal', 'busy');

  const released = scene.volumes.release(uid);
  await eventually(() => expect(scene.callNames).toContain('Unpublish'));

  expect(existsSync(file)).toBe(false);
  delete scene.faults['NodeUnpublishVolume'];
  await released;
});

test('a pod waits for a missing driver, and gets its volume when the driver registers', async () => {
  const { scene, pod } = await startWithPod();
  await expect(scene.setUp(pod)).rejects.toThrow(VolumePendingError);
  await eventually(async () =>
    expect(await scene.events()).toContain(`driver name ${driverName} not found in the list of registered CSI drivers`),
  );
  await scene.startDriver([]);
  await eventually(() => scene.setUp(pod));
  expect(scene.calls).toMatchObject([{ name: 'NodePublishVolume', request: { stagingTargetPath: '' } }]);
});

test('files that remain at the target after unpublishing are not deleted, and a missing mount is reported', async () => {
  const { scene, pod, uid } = await startWithPod();
  await scene.startDriver();
  const target = join(scene.rootDir, `pods/${uid}/volumes/kubernetes.io~csi/pv/mount`);
  scene.faults['NodePublishVolume'] = () => mkdir(target).then(() => ({}));
  await eventually(() => scene.setUp(pod));
  await writeFile(join(target, 'data'), 'precious');

  const removed = scene.volumes.remove(uid);
  await eventually(async () =>
    expect(await scene.events()).toMatch(/FailedUnmount: UnmountVolume.TearDown failed for volume "pv" : ENOTEMPTY/),
  );
  expect(await scene.events()).toContain('VolumeNotMounted');
  expect(await readFile(join(target, 'data'), 'utf8')).toBe('precious');

  await rm(join(target, 'data'));
  await removed;
  expect(existsSync(join(scene.rootDir, 'pods', uid))).toBe(false);
});

test('a second pod on the node does not get a volume with the access mode ReadWriteOncePod', async () => {
  const scene = await CsiScene.start();
  await Promise.all([
    scene.createClaim({ accessModes: ['ReadWriteOncePod'] }),
    scene.startDriver(['SINGLE_NODE_MULTI_WRITER']),
  ]);
  const [first, second] = [await scene.createPod('a'), await scene.createPod('b')];
  await eventually(() => scene.setUp(first));

  await expect(scene.setUp(second)).rejects.toThrow(VolumePendingError);

  await eventually(async () =>
    expect(await scene.events()).toContain('ReadWriteOncePod access mode and is already in use by another pod'),
  );
  expect(scene.calls).toMatchObject([
    { request: { volumeCapability: { accessMode: { mode: 'SINGLE_NODE_SINGLE_WRITER' } } } },
  ]);
});

test('a raw block volume becomes a device of the container, and cannot be mounted', async () => {
  const scene = await CsiScene.start();
  await Promise.all([scene.createClaim({ volumeMode: 'Block' }), scene.startDriver()]);
  const container = { name: 'c', image: 'i', volumeDevices: [{ name: 'v', devicePath: '/dev/data' }] };
  const pod = await scene.createPod('a', { containers: [container] });
  const wrong = await scene.createPod('b', {
    containers: [{ name: 'c', image: 'i', volumeMounts: [{ name: 'v', mountPath: '/v' }] }],
  });

  await eventually(() => scene.setUp(pod));

  const hostPath = join(scene.rootDir, `plugins/kubernetes.io/csi/volumeDevices/publish/pv/${pod.metadata.uid}`);
  expect(scene.volumes.devices(pod, container)).toEqual([{ hostPath, containerPath: '/dev/data', permissions: 'mrw' }]);
  expect(scene.calls[1]?.request).toMatchObject({ volumeCapability: { block: {}, mount: null } });
  await eventually(() =>
    expect(scene.setUp(wrong)).rejects.toThrow('volume v has volumeMode Block, but is specified in volumeMounts'),
  );
});

test('an inline volume is published again with its secret, a token and the group, if the driver asks for them', async () => {
  const scene = await CsiScene.start({
    volumeLifecycleModes: ['Ephemeral'],
    podInfoOnMount: true,
    requiresRepublish: true,
    serviceAccountTokenInSecrets: true,
    tokenRequests: [{ audience: 'vault' }],
  });
  await scene.startDriver(['STAGE_UNSTAGE_VOLUME', 'VOLUME_MOUNT_GROUP']);
  await scene.admin.resource(secrets).create({ metadata: { name: 's', namespace }, stringData: { password: 'p' } });
  await scene.admin.resource(serviceAccounts).create({ metadata: { name: 'app', namespace } });
  const volumes = [{ name: 'v', csi: { driver: driverName, nodePublishSecretRef: { name: 's' } } }];
  const pod = await scene.createPod('a', { volumes, serviceAccountName: 'app', securityContext: { fsGroup: 7 } });

  await eventually(() => scene.setUp(pod));
  await scene.setUp(pod);

  await eventually(() => expect(scene.callNames.slice(0, 2)).toEqual(['Publish', 'Publish']));
  expect(scene.calls[1]?.request).toMatchObject({
    volumeCapability: { mount: { volumeMountGroup: '7' } },
    volumeContext: { 'csi.storage.k8s.io/ephemeral': 'true', 'csi.storage.k8s.io/pod.name': 'a' },
    secrets: {
      password: 'p',
      'csi.storage.k8s.io/serviceAccount.tokens': expect.stringMatching(/^{"vault":{"token":"ey/),
    },
  });
});

test('an inline volume is refused if its driver serves only persistent volumes', async () => {
  const scene = await CsiScene.start();
  await scene.startDriver();
  const pod = await scene.createPod('a', { volumes: [{ name: 'v', csi: { driver: driverName } }] });
  await expect(scene.setUp(pod)).rejects.toThrow(VolumePendingError);
  const message = `volume mode "Ephemeral" not supported by driver ${driverName} (only supports ["Persistent"])`;
  await eventually(async () => expect(await scene.events()).toContain(message));
  expect(scene.calls).toEqual([]);
});

test('a claim shows the error of an expansion, and its new capacity after the next attempt', async () => {
  const { scene, pod } = await startWithPod();
  await scene.startDriver(['EXPAND_VOLUME']);
  const claims = scene.admin.resource(persistentVolumeClaims);
  const status = async () => (await claims.get('data', { namespace })).status;
  await scene.admin
    .resource(persistentVolumes)
    .patch('pv', { spec: { capacity: { storage: '2Gi' } } }, { type: 'merge' });
  const pending = {
    allocatedResourceStatuses: { storage: 'NodeResizePending' },
    conditions: [{ type: 'FileSystemResizePending', status: 'True' }],
  };
  await claims.patch('data', { status: pending }, { namespace, type: 'merge', subresource: 'status' });
  scene.faults['NodeExpandVolume'] = fail('Internal', 'no room');

  await eventually(() => scene.setUp(pod));
  expect((await status())?.conditions?.at(-1)).toMatchObject({
    type: 'NodeResizeError',
    message: expect.stringContaining('no room'),
  });
  delete scene.faults['NodeExpandVolume'];

  await eventually(async () => expect(await status()).toEqual({ phase: 'Bound', capacity: { storage: '2Gi' } }));
  expect(scene.calls.at(-1)?.request).toMatchObject({ capacityRange: { requiredBytes: 2 ** 31 } });
  await eventually(async () => expect(await scene.events()).toMatch(/FileSystemResizeSuccessful: .* "pv" n/));
});

test('the usage of a volume comes from its driver', async () => {
  const { scene, pod, uid } = await startWithPod();
  await scene.startDriver(['GET_VOLUME_STATS'], {
    NodeGetVolumeStats: () => ({ usage: [{ unit: 'BYTES', total: 9, used: 4, available: 3 }] }),
  });
  await eventually(() => scene.setUp(pod));
  const { plugin, path } = scene.volumes.readyVolumes(uid).get('v')!;
  expect(await plugin.usage?.(path)).toMatchObject({
    usedBytes: 4,
    filesystem: { capacityBytes: 9, availableBytes: 3 },
  });
});
