import type { Pod } from '@wherry/api';
import { expect, test } from 'vitest';
import { eventually } from '../../../../test/harness/wait.ts';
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
  await eventually(() => history.pulling['app'] === undefined);
  expect(history.holds['app']).toMatchObject({ reason: 'ErrImagePull', message: 'forbidden', untilMs: 10_000 });
});
