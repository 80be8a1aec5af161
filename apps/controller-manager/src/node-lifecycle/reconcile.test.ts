import type { Lease, Node } from '@wherry/api';
import { expect, test } from 'vitest';
import { type NodeMemory, reconcileNodeLifecycle } from './reconcile.ts';

const rates = { rate: 0.1, secondaryRate: 0.01, unhealthyThreshold: 0.55, largeZone: 50 };
const settings = { periodMs: 1_000, gracePeriodMs: 40_000, startupGracePeriodMs: 60_000, rates };
const nodes = ['silent', 'other'].map(
  (name) => ({ metadata: { name }, spec: {}, status: { conditions: [{ type: 'Ready', status: 'True' }] } }) as Node,
);

/** Returns the seconds for which a new leader leaves all nodes ready. The argument has the ages of the Leases. */
function secondsOfGrace(ageSeconds: Record<string, number>): number {
  const leases = new Map<string, Lease>();
  for (const [name, age] of Object.entries(ageSeconds)) {
    const spec = { leaseDurationSeconds: 40, renewTime: new Date(-age * 1_000).toISOString() };
    leases.set(name, { metadata: { name }, spec });
  }
  let memory: NodeMemory | undefined;
  for (let second = 0; second < 100; second++) {
    const view = { nodes, leases, podsOf: () => [], memory, listening: true, settings };
    const plan = reconcileNodeLifecycle(view, second * 1_000);
    if (plan.status?.length) return second - 1;
    memory = plan.remember;
  }
  return Infinity;
}

test('a new leader counts the time for which a node was silent before the election', () => {
  expect(secondsOfGrace({ silent: 18, other: 2 })).toBe(22);
});

test('a node whose clock is behind has time for two heartbeats', () => {
  expect(secondsOfGrace({ silent: 3_600, other: 2 })).toBe(20);
});

test('after an outage of the API, all nodes get the whole grace period', () => {
  expect(secondsOfGrace({ silent: 300, other: 300 })).toBe(40);
  expect(secondsOfGrace({ silent: 300, other: -300 })).toBe(40);
});
