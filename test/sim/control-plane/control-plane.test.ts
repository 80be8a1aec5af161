import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { runProgram } from '@wherry/basics';
import { checkoutRoot } from '../../harness/programs.ts';
import { applyEdit } from '../mutations/mutation.ts';
import { isSoak } from '../../harness/soak.ts';
import { mutations } from './mutations.ts';
import { describeFailure, shrink } from './shrink.ts';
import { createSimulator } from './simulator.ts';

const seeds = 20;
const repeatedSeeds = isSoak ? seeds : 5;
const timeoutMs = 900_000;

test(`${seeds} seeds pass, and ${repeatedSeeds} have the same hashes in another process and in another order`, {
  timeout: timeoutMs,
}, async () => {
  const simulate = await createSimulator();
  const lines = [];
  for (let seed = seeds; seed >= 1; seed--) {
    const outcome = await simulate({ seed });
    if (outcome.failure) expect.fail(describeFailure(await shrink(simulate, outcome)));
    lines.unshift(`seed ${seed}: ${outcome.hash}`);
  }
  const args = [`${import.meta.dirname}/main.ts`, `--seeds=${repeatedSeeds}`, '--hashes'];
  const other = await runProgram(process.execPath, args, { timeoutMs });
  expect(other.split('\n').slice(0, repeatedSeeds)).toEqual(lines.slice(0, repeatedSeeds));
  expect(new Set(lines.map((line) => line.split(': ')[1])).size).toBe(seeds);
});

test('a failure is shrunk to a few steps that repeat it, and shows its writes', { timeout: timeoutMs }, async () => {
  const { edits, kinds } = mutations.find(({ name }) => name === 'surge-is-one-too-high')!;
  const simulate = await createSimulator(edits);
  const failed = await simulate({ seed: 1, kinds });
  const report = describeFailure(await shrink(simulate, failed));
  expect(report).toContain('Seed 1 breaks the rule "a rollout keeps to its surge"');
  expect(report).toMatch(/controllers-\d creates ReplicaSet/);
  const steps = /--steps=(.*)/.exec(report)![1]!.split(',').map(Number);
  expect(steps.length).toBeLessThan(Math.min(5, failed.steps.length));
  expect(describeFailure(await simulate({ seed: 1, kinds, steps }))).toBe(report);
});

test.each(mutations)('$name can be added to the source', ({ edits }) => {
  for (const edit of edits) expect(() => applyEdit(readFileSync(checkoutRoot + edit.file, 'utf8'), edit)).not.toThrow();
});
