import type { Lease, Node } from '@wherry/api';
import { expect, test } from 'vitest';
import type { ViewSources } from '../runner/controller.ts';
import { nodeLifecycleController } from './controller.ts';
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
  const storedRenewals = new Map([...leases].map(([name, { spec }]) => [name, spec.renewTime]));
  let memory: NodeMemory | undefined;
  for (let second = 0; second < 100; second++) {
    const view = { nodes, leases, storedRenewals, podsOf: () => [], memory, listening: true, settings };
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

test('with an outdated cache, a node stays ready for as long as its stored Lease is renewed', async () => {
  const lastRenewalSecond = 60;
  const leaseAt = (second: number): Lease => ({
    metadata: { name: 'silent' },
    spec: { renewTime: new Date(second * 1_000).toISOString() },
  });
  const cache = {
    list: () => nodes.slice(0, 1),
    byIndex: ({ kind }: { kind: string }) => (kind === 'Lease' ? [leaseAt(0)] : []),
    isWatching: () => true,
  };
  const controller = nodeLifecycleController(settings);
  const steps: string[] = [];
  let memory: NodeMemory | undefined;
  for (let second = 0; second < 200; second++) {
    const get = async (): Promise<Lease> => {
      steps.push(`read at ${second}`);
      return leaseAt(Math.min(second, lastRenewalSecond));
    };
    const view = await controller.view('nodes', { cache, live: { get }, memory } as unknown as ViewSources<NodeMemory>);
    const plan = controller.reconcile(view!, second * 1_000);
    memory = plan.remember;
    if (!plan.status?.length) continue;
    steps.push(`marked at ${second}`);
    break;
  }
  expect(steps).toEqual(['read at 42', 'read at 84', 'read at 126', 'marked at 126']);
});
