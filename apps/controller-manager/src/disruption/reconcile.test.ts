import { expect, test } from 'vitest';
import type { ObjectMeta } from '@wherry/apimachinery';
import type { Pod, PodDisruptionBudget, PodDisruptionBudgetSpec } from '@wherry/api';
import { formatTime } from '@wherry/client';
import type { Plan } from '../runner/plan.ts';
import { golden } from '../testing/print-plan.ts';
import { reconcileDisruption, type DisruptionView } from './reconcile.ts';
import { reconcileStaleTarget } from './stale-target.ts';

const now = Date.parse('2026-01-01T12:00:00Z');
const at = (secondsAgo: number): string => formatTime(now - secondsAgo * 1000);

function pod(name: string, ready: boolean, metadata: Partial<ObjectMeta> = {}): Pod {
  return {
    metadata: { name, namespace: 'ns', uid: `uid-${name}`, ...metadata },
    spec: { containers: [] },
    status: { phase: 'Running', conditions: [{ type: 'Ready', status: ready ? 'True' : 'False' }] },
  };
}

const pods = [
  pod('a', true),
  pod('b', true),
  pod('c', true),
  pod('d-not-ready', false),
  pod('e-leaving', true, { deletionTimestamp: at(1) }),
];

function plan(
  spec: Partial<PodDisruptionBudgetSpec>,
  more: Partial<DisruptionView> = {},
  status?: PodDisruptionBudget['status'],
): Plan {
  const budget: PodDisruptionBudget = {
    metadata: { name: 'web', namespace: 'ns', generation: 2 },
    spec: { selector: { matchLabels: { app: 'web' } }, ...spec },
    status,
  };
  return reconcileDisruption({ budget, pods, expected: { count: 5, unmanaged: false }, ...more }, now);
}

test('the plans for PodDisruptionBudgets match the golden file', async () => {
  const disrupted = { disruptedPods: { a: at(20), 'e-leaving': at(20), gone: at(20) } };
  const overdue = { disruptedPods: { a: at(120), constructor: at(20) } };
  const scenarios = {
    'minAvailable as a number': plan({ minAvailable: 2 }),
    'minAvailable as a percentage is rounded up': plan({ minAvailable: '41%' }),
    'maxUnavailable as a number': plan({ maxUnavailable: 3 }),
    'maxUnavailable as a percentage is rounded up': plan({ maxUnavailable: '41%' }),
    'maxUnavailable is above the number of pods': plan({ maxUnavailable: 9 }),
    'an evicted pod is not healthy, and leaves disruptedPods when it is deleted': plan(
      { minAvailable: 1 },
      {},
      disrupted,
    ),
    'an evicted pod that is not deleted in time counts again': plan({ minAvailable: 1 }, {}, overdue),
    'no pods: nothing is allowed': plan({ minAvailable: 0 }, { pods: [], expected: { count: 0, unmanaged: false } }),
    'pods without a controller': plan({ maxUnavailable: 1 }, { expected: { count: 0, unmanaged: true } }),
    'an unknown scale allows no disruptions': plan(
      { maxUnavailable: 1 },
      { expected: { error: 'jobs.batch does not implement the scale subresource' } },
      { currentHealthy: 5, desiredHealthy: 4, expectedPods: 5, disruptionsAllowed: 1, observedGeneration: 2 },
    ),
  };
  await golden('disruption', scenarios);
});

test('an unchanged status is not written again', () => {
  const first = reconcileDisruption(
    { budget: { metadata: { name: 'web' }, spec: { minAvailable: 1 } }, pods, expected: { count: 5, unmanaged: true } },
    now,
  );
  const budget = first.status?.[0]?.object as PodDisruptionBudget;
  expect(reconcileDisruption({ budget, pods, expected: { count: 5, unmanaged: true } }, now + 60_000)).toEqual({});
});

test('the DisruptionTarget condition is reset if the pod is not deleted within two minutes', () => {
  const target = (secondsAgo: number, reason = 'EvictionByEvictionAPI'): Pod => {
    const condition = { type: 'DisruptionTarget', status: 'True', reason, lastTransitionTime: at(secondsAgo) };
    return { ...pod('a', true), status: { phase: 'Running', conditions: [condition] } };
  };
  expect(reconcileStaleTarget(target(30), now)).toEqual({ requeueAfterMs: 90_000 });
  expect(reconcileStaleTarget(target(120), now).patch?.[0]?.patch).toMatchObject({
    status: { conditions: [{ type: 'DisruptionTarget', status: 'False', lastTransitionTime: at(0) }] },
  });
  expect(reconcileStaleTarget(target(120, 'TerminationByKubelet'), now)).toEqual({});
});
