import type { Pod } from '@wherry/api';
import { expect, test, vi } from 'vitest';
import { newPodHistory } from '../pod/state/pod-history.ts';
import { findImage } from './find-image.ts';
import type { PodHandle } from './pod-handle.ts';

test('a pull whose Secrets cannot be read is repeated only after a delay', async () => {
  const history = newPodHistory(0);
  const parts = {
    images: { findLocally: async () => ({ outcome: 'pull' }) },
    objects: { fetch: () => Promise.reject(new Error('forbidden')) },
    log: { error: () => undefined },
    now: () => 0,
  };
  const worker = { history, parts, wake: () => undefined } as unknown as PodHandle;
  const pod: Pod = { metadata: { name: 'p' }, spec: { containers: [], imagePullSecrets: [{ name: 's' }] } };
  await findImage(worker, pod, { key: 'app', image: 'web:1', pullPolicy: 'Always', record: () => undefined });
  await vi.waitUntil(() => history.pulling['app'] === undefined, { timeout: 30_000 });
  expect(history.holds['app']).toMatchObject({ reason: 'ErrImagePull', message: 'forbidden', untilMs: 10_000 });
});
