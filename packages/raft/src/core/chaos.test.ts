import { expect, test } from 'vitest';
import { ChaosCluster } from '../testing/chaos.ts';
import { cases } from '@wherry/harness/cases';

/**
 * RAFT_SEEDS sets the number of seeds, RAFT_FIRST_SEED the first one. RAFT_FIRST_SEED=n RAFT_SEEDS=1 repeats a single
 * seed.
 */
const seeds = Number(process.env['RAFT_SEEDS'] ?? cases(300));
const first = Number(process.env['RAFT_FIRST_SEED'] ?? 1);
const steps = 2000;

test(`keeps the safety properties of raft under random faults (seeds from ${first}, ${seeds} of them)`, {
  timeout: 600_000,
}, () => {
  const sums = { applied: 0, terms: 0, answered: 0 };
  for (let seed = first; seed < first + seeds; seed++) {
    const chaos = new ChaosCluster(seed);
    try {
      chaos.run(steps);
    } catch (error) {
      throw new Error(`seed ${seed}: ${String(error)}`, { cause: error });
    }
    sums.applied += chaos.checker.applied;
    sums.terms += chaos.checker.terms;
    sums.answered += chaos.checker.answered;
  }
  // The test proves something only if entries are applied in spite of the faults.
  expect(sums.applied / seeds).toBeGreaterThan(20);
  expect(sums.terms / seeds).toBeGreaterThan(1);
  expect(sums.answered / seeds).toBeGreaterThan(5);
});
