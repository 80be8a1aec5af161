import type { PodCertificateRequest } from '@wherry/api';
import { expect, test } from 'vitest';
import { podCertificateRequestCleaner } from './clean-pod-requests.ts';

const identity = { namespace: 'a', name: 'web', uid: '1' };
const creationTimestamp = '2026-01-01T00:00:00Z';

function planAfter(minutes: number, deletionTimestamp?: string) {
  const request = { metadata: { ...identity, creationTimestamp, deletionTimestamp } } as PodCertificateRequest;
  return podCertificateRequestCleaner().reconcile(request, Date.parse(creationTimestamp) + minutes * 60_000);
}

test('a request is deleted after 15 minutes', () => {
  expect(planAfter(14)).toEqual({ requeueAfterMs: 60_000 });
  expect(planAfter(15)).toEqual({ delete: [{ resource: 'podcertificaterequests.certificates.k8s.io', ...identity }] });
});

test('a request that waits for a finalizer is not deleted again', () => {
  expect(planAfter(20, creationTimestamp)).toEqual({});
});
