import type { Pod } from '@wherry/api';
import { statusError } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';
import { expect, test } from 'vitest';
import type { Logger } from '../logger.ts';
import { StatusWriter } from './status-writer.ts';

test('a status that the apiserver rejects does not keep a pod from being removed', async () => {
  const patch = () => Promise.reject(statusError(413, 'RequestEntityTooLarge', 'too large'));
  const warnings: unknown[] = [];
  const log = { warn: (_: unknown, message: string) => warnings.push(message) } as unknown as Logger;
  const writer = new StatusWriter({ resource: () => ({ patch }) } as unknown as RestClient, log);
  const pod: Pod = { metadata: { name: 'p', uid: 'u' }, spec: { containers: [] } };
  writer.set(pod, { phase: 'Failed' });
  await writer.flush(pod);
  writer.forget('u');
  expect(warnings).toEqual(['pod status not written']);
});

test('the status from the informer counts when revisions go back, but not while it lags behind a write', async () => {
  const podAt = (resourceVersion: string, phase: 'Pending' | 'Running'): Pod => ({
    metadata: { name: 'p', uid: 'u', resourceVersion },
    spec: { containers: [] },
    status: { phase },
  });
  const patch = async () => podAt('902', 'Running');
  const writer = new StatusWriter({ resource: () => ({ patch }) } as unknown as RestClient, {} as Logger);
  const pod = podAt('900', 'Pending');
  writer.set(pod, { phase: 'Running' });
  await writer.flush(pod);
  writer.observe(podAt('901', 'Pending'));
  expect(writer.stored(pod)?.phase).toBe('Running');
  writer.observe(podAt('5', 'Pending'));
  expect(writer.stored(pod)?.phase).toBe('Pending');
});
