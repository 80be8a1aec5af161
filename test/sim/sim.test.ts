import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { mutations } from './mutations/index.ts';
import { regressions } from './regressions.ts';
import { type Outcome, runSeed, scenarios } from './run.ts';

/** The same seeds in every run, and further ones, which are new in each soak. */
const fixedSeeds = 40;
const furtherSeeds = 15;
const traceLines = 40;

describe.each(Object.keys(scenarios))('%s', (scenario) => {
  test(`seeds 1 to ${fixedSeeds} pass`, async () => {
    for (let seed = 1; seed <= fixedSeeds; seed++) await pass(scenario, seed);
  });

  test('further seeds pass', async () => {
    const first = fixedSeeds + Number(process.env['FUZZ_SEED']);
    console.log(`${scenario}: further seeds ${first} to ${first + furtherSeeds - 1}`);
    for (let seed = first; seed < first + furtherSeeds; seed++) await pass(scenario, seed);
  });

  test('a seed has the same result twice', async () => {
    for (let seed = 1; seed <= 5; seed++) {
      const [one, other] = [await runSeed(seed, scenario), await runSeed(seed, scenario, 10)];
      expect([other.hash, other.events]).toEqual([one.hash, one.events]);
    }
  });
});

test.each(regressions)('$scenario $seed: $was', async ({ scenario, seed }) => pass(scenario, seed));

describe('the list of deliberate bugs', () => {
  test('is long enough, and half of the bugs are based on published ones', () => {
    expect(new Set(mutations.map(({ name }) => name)).size).toBe(mutations.length);
    expect(mutations.length).toBeGreaterThanOrEqual(25);
    expect(mutations.filter(({ published }) => published).length * 2).toBeGreaterThanOrEqual(mutations.length);
  });

  test.each(mutations)('$name can be added to the source', ({ edits }) => {
    expect(edits.length).toBeGreaterThan(0);
    for (const { file, find } of edits) {
      const text = readFileSync(join(import.meta.dirname, '../..', file), 'utf8');
      expect(text.split(find).length - 1, `${file}: ${find}`).toBe(1);
    }
  });
});

async function pass(scenario: string, seed: number): Promise<void> {
  const { failure } = await runSeed(seed, scenario);
  if (failure === undefined) return;
  const again: Outcome = await runSeed(seed, scenario, traceLines);
  const lines = again.lines.slice(-traceLines).join('\n');
  expect.fail(
    `${failure}\nreplay: npm run sim -- --scenario ${scenario} --seed ${seed}\n${JSON.stringify(again.plan)}\n${lines}`,
  );
}
