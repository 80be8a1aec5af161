import { expect, test } from 'vitest';
import { reconcileEndpoints } from './reconcile.ts';

const creationTimestamp = '2026-02-01T00:00:00Z';

function planWithoutService(lastChange: string, ageMs: number) {
  const labels = { 'endpoints.kubernetes.io/managed-by': 'endpoint-controller' };
  const annotations = { 'endpoints.kubernetes.io/last-change-trigger-time': lastChange };
  const current = { metadata: { name: 'web', creationTimestamp, labels, annotations } };
  return reconcileEndpoints({ service: undefined, pods: [], current }, Date.parse(creationTimestamp) + ageMs);
}

test('Endpoints that the controller has just created are deleted at once if their Service is gone', () => {
  expect(planWithoutService('2026-01-31T23:59:59Z', 0).delete).toHaveLength(1);
});

test('Endpoints from a backup wait ten minutes for their Service', () => {
  expect(planWithoutService('2026-01-01T00:00:00Z', 0)).toEqual({ requeueAfterMs: 600_000 });
  expect(planWithoutService('2026-01-01T00:00:00Z', 600_000).delete).toHaveLength(1);
});
