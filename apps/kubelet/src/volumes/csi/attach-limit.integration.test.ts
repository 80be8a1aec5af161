import { csiDrivers, csiNodes } from '@wherry/api';
import { expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { CsiScene, driverName } from '../../testing/csi-scene.ts';
import { isLimitExceeded } from './attach-limit.ts';
import type { PodVolume } from './pod-volume.ts';

const driver = { nodeAllocatableUpdatePeriodSeconds: 300 };

test('a pod is rejected if the node has no slot for its volume, and the limit is read again', async () => {
  const scene = await CsiScene.start(driver);
  let maxVolumesPerNode = 3;
  await scene.startDriver([], { NodeGetInfo: () => ({ nodeId: 'id', maxVolumesPerNode }) });
  await scene.createClaim();
  await scene.failAttachment(8);
  const pod = await scene.createPod('a');
  maxVolumesPerNode = 2;
  await eventually(() => expect(scene.setUp(pod)).rejects.toThrow('not ready yet'));
  await eventually(() => expect(scene.rejections.get(pod.metadata.uid)).toBe('VolumeAttachmentLimitExceeded'));
  await eventually(async () =>
    expect((await scene.admin.resource(csiNodes).get('n')).spec.drivers).toMatchObject([{ allocatable: { count: 2 } }]),
  );
});

test('a pod keeps waiting without an attachment, after other errors, and if the limit is never read again', async () => {
  const scene = await CsiScene.start(driver);
  const volume = { source: { driver: driverName, volumeHandle: 'handle' } } as PodVolume;
  const isExceeded = () => isLimitExceeded({ client: scene.admin, nodeName: 'n' }, volume);
  expect(await isExceeded()).toBe(false);
  await scene.failAttachment(13);
  expect(await isExceeded()).toBe(false);
  await scene.failAttachment(8);
  expect(await isExceeded()).toBe(true);
  const patch = { spec: { nodeAllocatableUpdatePeriodSeconds: null } };
  await scene.admin.resource(csiDrivers).patch(driverName, patch, { type: 'merge' });
  expect(await isExceeded()).toBe(false);
});
