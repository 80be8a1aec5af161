import type { ContainerStatus, Pod, PodStatus } from '@wherry/api';
import { expect, test, vi } from 'vitest';
import type { ImageStatus } from '../runtime/image-service.ts';
import { DamagedImages, withImageDamage } from './damaged-images.ts';

const pod: Pod = { metadata: { name: 'web' }, spec: { containers: [{ name: 'app', image: 'web:1' }] } };
const statusWith = (state: object): PodStatus => ({ containerStatuses: [{ name: 'app', state } as ContainerStatus] });
const crashing = statusWith({ waiting: { reason: 'CrashLoopBackOff', message: 'back-off' } });

test('the image of a failing container is checked until it is intact', async () => {
  const isDamaged = vi.fn().mockResolvedValueOnce(true).mockResolvedValue(false);
  const images = new DamagedImages({ status: async () => ({ id: 'a' }) as ImageStatus, isDamaged });
  expect(await images.findContainers(pod, statusWith({ terminated: { exitCode: 255 } }))).toEqual([]);
  expect(await images.findContainers(pod, crashing)).toEqual(['app']);
  expect(await images.findContainers(pod, crashing)).toEqual([]);
  expect(await images.findContainers(pod, crashing)).toEqual([]);
  expect(isDamaged).toHaveBeenCalledTimes(2);
});

test('a status names the damage once, and only while the container fails', () => {
  const { containerStatuses } = withImageDamage(withImageDamage(crashing, ['app']), ['app']);
  expect(containerStatuses?.[0]?.state?.waiting?.message).toBe('the image is damaged on this node: back-off');
  const pulling = statusWith({ waiting: { reason: 'ErrImagePull' } });
  expect(withImageDamage(pulling, ['app'])).toEqual(pulling);
});
