import { mutations, type Mutation } from './mutations.ts';
import { createSimulator } from './simulator.ts';

/** Plants the named bugs, by default all, and prints the first seed that finds each. Fails if one is not found. */
const names = process.argv.slice(2);
const unknown = names.find((name) => !mutations.some((one) => one.name === name));
if (unknown !== undefined) throw new Error(`no mutation is called ${unknown}`);
const maxSeeds = 300;

const unharmed = await createSimulator();
for (const mutation of mutations.filter(({ name }) => names.length === 0 || names.includes(name)))
  console.log(`${mutation.name}: ${await search(mutation)}`);

async function search({ edits, kinds }: Mutation): Promise<string> {
  const simulate = await createSimulator(edits);
  for (let seed = 1; seed <= maxSeeds; seed++) {
    const { failure } = await simulate({ seed, kinds });
    if (failure === undefined) continue;
    if ((await unharmed({ seed, kinds })).failure === undefined)
      return `seed ${seed} breaks the rule "${failure.rule}"`;
    process.exitCode = 1;
    return `FAILS WITHOUT THE BUG: --seed ${seed} --kinds ${kinds.join()}`;
  }
  process.exitCode = 1;
  return `SURVIVES ${maxSeeds} seeds`;
}
