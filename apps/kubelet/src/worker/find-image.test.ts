import type { Pod } from '@wherry/api';
import { expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { newPodHistory } from '../pod/state/pod-history.ts';
import { findImage } from './core/find-image.ts';
import { hostSteps } from './host-steps.ts';
import type { PodHandle } from './pod-handle.ts';

/** Looks for the image of a pod whose Secrets cannot be read. */
async function findWith(images: object) {
  const history = newPodHistory(0);
  const events: string[] = [];
  const parts = {
    images: { findLocally: async () => ({ outcome: 'pull' }), ...images },
    objects: { fetch: () => Promise.reject(new Error('forbidden')) },
    recorder: { event: (...event: string[]) => events.push(event.slice(2).join(': ')) },
    log: { error: () => undefined, warn: () => undefined },
    rootDir: '/absent',
    credentialProviders: [],
    now: () => 0,
  };
  const worker = {
    history,
    parts,
    wake: () => undefined,
    whileNeeding: () => new AbortController().signal,
  } as unknown as PodHandle;
  Object.assign(worker, { steps: hostSteps(worker) });
  const imagePullSecrets = [{ name: 's' }, { name: '' }];
  const pod: Pod = { metadata: { name: 'p' }, spec: { containers: [], imagePullSecrets } };
  await findImage(worker, pod, { key: 'app', image: 'web:1', pullPolicy: 'Always', record: () => undefined });
  await eventually(() => history.pulling['app'] === undefined);
  return { history, events };
}

test('a pull goes on without the Secrets that cannot be read or have no name', async () => {
  const { history, events } = await findWith({ pull: async () => undefined, inspect: async () => ({ id: 'id' }) });
  expect(history.pulled['app']).toBe('id');
  expect(events).toEqual([]);
});

test('a failed pull reports the Secrets that could not be read', async () => {
  const { events } = await findWith({ pull: async () => ({ error: 'denied' }) });
  expect(events).toEqual([expect.stringMatching(/^FailedToRetrieveImagePullSecret: .* secrets \(s\);/)]);
});

test('a pull that throws is repeated only after a delay', async () => {
  const { history } = await findWith({ pull: () => Promise.reject(new Error('broken')) });
  expect(history.holds['app']).toMatchObject({ reason: 'ErrImagePull', message: 'broken', untilMs: 10_000 });
});

test('an image that cannot be inspected does not count as missing', async () => {
  const { history } = await findWith({ findLocally: () => Promise.reject(new Error('broken')) });
  const message = 'Failed to inspect image "web:1": broken';
  expect(history.holds['app']).toMatchObject({ reason: 'ImageInspectError', message });
});
