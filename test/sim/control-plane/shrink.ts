import type { Outcome } from './run/run.ts';
import type { Simulator } from './simulator.ts';

/**
 * Removes steps from a failed run for as long as the same rule is broken: first halves, and at last single steps. The
 * other steps keep their times.
 */
export async function shrink(simulate: Simulator, failed: Outcome, maxRuns = 80): Promise<Outcome> {
  let smallest = failed;
  let runs = 0;
  for (let size = Math.ceil(failed.steps.length / 2); size >= 1; size = Math.floor(size / 2)) {
    let start = 0;
    while (start < smallest.steps.length && runs < maxRuns) {
      runs++;
      const steps = smallest.steps.toSpliced(start, size).map(({ index }) => index);
      const outcome = await simulate({ seed: failed.seed, kinds: failed.kinds, steps });
      if (outcome.failure?.rule === failed.failure?.rule) smallest = outcome;
      else start += size;
    }
  }
  return smallest;
}

/** Returns the broken rule, the steps and the writes of a failed run, and the command that repeats it. */
export function describeFailure({ seed, kinds, failure, steps, writes }: Outcome): string {
  const indexes = steps.map(({ index }) => index).join();
  return [
    `Seed ${seed} breaks the rule "${failure?.rule}": ${failure?.detail}`,
    'Steps:',
    ...steps.map(({ text }) => text),
    'Writes that led to it:',
    ...writes,
    `Repeat it with: npm run sim:control-plane -- --seed ${seed}${kinds ? ` --kinds ${kinds.join()}` : ''} --steps=${indexes}`,
  ].join('\n');
}
