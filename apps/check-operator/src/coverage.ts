import { section } from './report.ts';

/** The kinds of fault, in the order in which they are tried. */
export const planKinds = [
  'kill',
  'lost-answer',
  'timeout',
  'conflict',
  'error',
  'late-events',
  'lost-events',
  'recreate',
  'old-list',
] as const;
export type PlanKind = (typeof planKinds)[number];

interface PlanPosition {
  readonly kind: PlanKind;
  readonly step: number;
}

/**
 * Orders plans so that a short budget covers the whole scenario:
 *
 * 1. One plan for each step, which is a kill if the step has one.
 * 2. One plan for each remaining kind of fault, in alternating steps.
 * 3. The first plan of each kind in each step, then the second, and so on.
 */
export function orderPlans<T extends PlanPosition>(plans: readonly T[]): T[] {
  const sorted = plans.toSorted((a, b) => planKinds.indexOf(a.kind) - planKinds.indexOf(b.kind) || a.step - b.step);
  const groups = [...Map.groupBy(sorted, selectorOf).values()];
  const firsts = groups.map((group) => group[0]!);
  const early = [...Map.groupBy(firsts, ({ step }) => step).values()].map((ofStep) => ofStep[0]!);
  for (const [kind, ofKind] of Map.groupBy(firsts, (plan) => plan.kind)) {
    if (!early.some((plan) => plan.kind === kind)) early.push(ofKind[early.length % ofKind.length]!);
  }
  const rounds = groups.flatMap((group) => group.map((plan, round) => ({ plan, round })));
  rounds.sort((a, b) => a.round - b.round);
  return [...new Set([...early, ...rounds.map(({ plan }) => plan)])];
}

/**
 * Describes the plans that the budget has cut off. Returns no lines if all have finished.
 * @param runs the plans, each as often as it was to run
 */
export function describeUncovered(
  runs: readonly PlanPosition[],
  hasFinished: (index: number) => boolean,
  steps: readonly { readonly title: string }[],
): string[] {
  const finished = runs.filter((_plan, index) => hasFinished(index));
  if (finished.length === runs.length) return [];
  const plans = [...new Set(runs)];
  const missing = [...new Set(runs).difference(new Set(finished))];
  const [next] = missing;
  if (next === undefined) return ['Not covered: some runs of --repeat. Each plan has run at least once.'];
  const ofSteps = steps.flatMap(({ title }, step) => {
    const ofStep = missing.filter((plan) => plan.step === step);
    const total = plans.filter((plan) => plan.step === step).length;
    return ofStep.length === 0 ? [] : `${title}: ${ofStep.length} of ${total} (${kindsOf(ofStep).join(', ')})`;
  });
  const lines = section('Not covered, because these plans did not finish:', ofSteps);
  const untried = kindsOf(missing).filter((kind) => !finished.some((plan) => plan.kind === kind));
  if (untried.length > 0) lines.push(`  Faults that were tried in no step: ${untried.join(', ')}.`);
  return [...lines, `  Raise --budget, or run a part, such as --plan=${selectorOf(next)}`];
}

function kindsOf(plans: readonly PlanPosition[]): string[] {
  return planKinds.filter((kind) => plans.some((plan) => plan.kind === kind));
}

function selectorOf({ kind, step }: PlanPosition): string {
  return `${kind}:${step}`;
}
