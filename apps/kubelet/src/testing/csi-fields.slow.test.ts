import { csiNodes, persistentVolumeClaims, secrets, type PersistentVolume } from '@wherry/api';
import { expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { describeVolume, needsGroup } from '../volumes/csi/pod-volume.ts';
import { CsiScene, driverName, namespace } from './csi-scene.ts';

test('the settings and the Secrets of a PersistentVolume reach its driver', async () => {
  const scene = await CsiScene.start();
  for (const name of ['stage', 'publish', 'expand'])
    await scene.admin.resource(secrets).create({ metadata: { name, namespace }, stringData: { for: name } });
  const csi = {
    driver: driverName,
    volumeHandle: 'disk',
    fsType: 'xfs',
    readOnly: true,
    volumeAttributes: { pool: 'fast' },
    nodeStageSecretRef: { namespace, name: 'stage' },
    nodePublishSecretRef: { namespace, name: 'publish' },
  };
  await scene.createClaim({ csi, mountOptions: ['noatime'] });
  await scene.startDriver();
  const pod = await scene.createPod('a');
  await eventually(() => scene.setUp(pod));

  const volumeCapability = { mount: { fsType: 'xfs', mountFlags: ['noatime'] } };
  const common = { volumeId: 'disk', volumeCapability, volumeContext: { pool: 'fast' } };
  expect(scene.calls).toMatchObject([
    { name: 'NodeStageVolume', request: { ...common, secrets: { for: 'stage' } } },
    { name: 'NodePublishVolume', request: { ...common, secrets: { for: 'publish' }, readonly: true } },
  ]);
});

test('an expansion on the node gets its own Secret', async () => {
  const scene = await CsiScene.start();
  const nodeExpandSecretRef = { name: 'expand', namespace };
  await scene.admin.resource(secrets).create({ metadata: nodeExpandSecretRef, stringData: { for: 'expand' } });
  await scene.createClaim({
    csi: { driver: driverName, volumeHandle: 'disk', nodeExpandSecretRef },
    capacity: { storage: '2Gi' },
  });
  const status = {
    allocatedResourceStatuses: { storage: 'NodeResizePending' },
    conditions: [{ type: 'FileSystemResizePending', status: 'True' }],
  };
  await scene.admin
    .resource(persistentVolumeClaims)
    .patch('data', { status }, { namespace, type: 'merge', subresource: 'status' });
  await scene.startDriver(['EXPAND_VOLUME']);
  const pod = await scene.createPod('a');
  await eventually(() => scene.setUp(pod));
  await eventually(() =>
    expect(scene.calls.at(-1)).toMatchObject({ name: 'NodeExpandVolume', request: { secrets: { for: 'expand' } } }),
  );
});

test('the volume limit of a node is read again if the CSIDriver has a period for that', async () => {
  const scene = await CsiScene.start({ nodeAllocatableUpdatePeriodSeconds: 10 });
  let maxVolumesPerNode = 3;
  await scene.startDriver([], { NodeGetInfo: () => ({ nodeId: 'id', maxVolumesPerNode }) });
  maxVolumesPerNode = 5;
  await eventually(async () =>
    expect((await scene.admin.resource(csiNodes).get('n')).spec.drivers).toMatchObject([{ allocatable: { count: 5 } }]),
  );
});

test('fsGroupPolicy decides which volumes are given to the group of a pod', () => {
  const policiesFor = (accessMode: string, fsType?: string): string[] => {
    const spec = { accessModes: [accessMode], csi: { driver: driverName, volumeHandle: 'disk', fsType } };
    const claimed: PersistentVolume = { metadata: { name: 'pv' }, spec };
    const source = { name: 'v', persistentVolumeClaim: { claimName: 'data' } };
    const volume = describeVolume(
      { metadata: { name: 'a' }, spec: { containers: [], volumes: [source] } },
      source,
      claimed,
    )!;
    return ['File', 'None', 'ReadWriteOnceWithFSType'].filter((fsGroupPolicy) =>
      needsGroup(volume, { fsGroupPolicy }, new Set()),
    );
  };
  expect(policiesFor('ReadWriteOnce', 'xfs')).toEqual(['File', 'ReadWriteOnceWithFSType']);
  expect(policiesFor('ReadWriteOnce')).toEqual(['File']);
  expect(policiesFor('ReadWriteMany', 'xfs')).toEqual(['File']);
});
