import type { PersistentVolume } from '@wherry/api';
import { expect, test } from 'vitest';
import { preparePersistentVolume } from './local.ts';

test('a volume with the mode Block is rejected', async () => {
  const volume: PersistentVolume = {
    metadata: { name: 'v' },
    spec: { volumeMode: 'Block', local: { path: '/dev/x' } },
  };
  await expect(preparePersistentVolume(volume)).rejects.toThrow('volumes of volumeMode Block are not supported');
});
