import { expect, test } from 'vitest';
import { describeUncovered, orderPlans, planKinds, type PlanKind } from './coverage.ts';

const steps = ['the start', 'step 1', 'step 2', 'step 3'].map((title) => ({ title }));
const plansOf = (kind: PlanKind, step: number, length = 1) => Array.from({ length }, () => ({ kind, step }));

test('each step comes early, then each kind of fault, and then each kind in each step', () => {
  const plans = [1, 2, 3].flatMap((step) => planKinds.flatMap((kind) => plansOf(kind, step, step === 1 ? 20 : 2)));
  const ordered = orderPlans(plans);
  const names = ordered.map(({ kind, step }) => `${kind}:${step}`);
  expect(names.slice(0, 6)).toEqual(['kill:1', 'kill:2', 'kill:3', 'lost-answer:1', 'timeout:2', 'conflict:3']);
  expect(ordered.slice(2, 2 + planKinds.length).map(({ kind }) => kind)).toEqual(planKinds);
  expect(new Set(names.slice(0, 3 * planKinds.length)).size).toBe(3 * planKinds.length);
  expect([ordered.length, new Set(ordered).size]).toEqual([plans.length, plans.length]);
});

test('a step without writes comes early too', () => {
  const plans = [...plansOf('kill', 1, 5), ...plansOf('error', 1, 5), ...plansOf('lost-events', 2)];
  expect(orderPlans(plans)[1]).toEqual({ kind: 'lost-events', step: 2 });
});

test('the plans that did not finish are counted by step, without their repetitions', () => {
  const plans = [...plansOf('kill', 1), ...plansOf('kill', 2, 2), ...plansOf('error', 2), ...plansOf('old-list', 3)];
  const uncoveredAfter = (count: number) => describeUncovered([...plans, ...plans], (index) => index < count, steps);
  expect(uncoveredAfter(2)).toEqual([
    'Not covered, because these plans did not finish:',
    '    step 2: 2 of 3 (kill, error)',
    '    step 3: 1 of 1 (old-list)',
    '  Faults that were tried in no step: error, old-list.',
    '  Raise --budget, or run a part, such as --plan=kill:2',
  ]);
  expect(uncoveredAfter(5)).toEqual(['Not covered: some runs of --repeat. Each plan has run at least once.']);
  expect(uncoveredAfter(10)).toEqual([]);
});
