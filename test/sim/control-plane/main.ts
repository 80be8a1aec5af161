import { parseArgs } from 'node:util';
import { describeFailure, shrink } from './shrink.ts';
import { createSimulator } from './simulator.ts';

const { values } = parseArgs({
  options: {
    /** The first seed. Without `seeds` and `minutes`, it is the only one. */
    seed: { type: 'string' },
    /** Number of seeds. */
    seeds: { type: 'string' },
    /** Runs seeds for this long, by default from a random one on. */
    minutes: { type: 'string' },
    /** The kinds that the user creates, such as Job,Service. By default, each seed chooses some. */
    kinds: { type: 'string' },
    /** The steps to run, as a failure prints them; by default all. */
    steps: { type: 'string' },
    /** Maximum number of runs that shrink one failure. */
    shrink: { type: 'string', default: '80' },
    /** A failure prints the writes and log messages that match this pattern, instead of those of its objects. */
    show: { type: 'string' },
    /** Print the hash of each run. */
    hashes: { type: 'boolean', default: false },
    /** Print how often steps, faults and writes occurred. */
    counts: { type: 'boolean', default: false },
  },
});

const minutes = readNumber('minutes', values.minutes);
const first = readNumber('seed', values.seed) ?? (minutes === undefined ? 1 : Math.floor(Math.random() * 2 ** 31));
const seeds = readNumber('seeds', values.seeds) ?? defaultSeedCount();
const steps = values.steps?.split(',').flatMap((text) => readNumber('steps', text || undefined) ?? []);
const maxShrinkRuns = steps !== undefined || values.show !== undefined ? 0 : readNumber('shrink', values.shrink);

const simulate = await createSimulator();
const counts = new Map<string, number>();
let runs = 0;
let failures = 0;
let virtualMs = 0;
for (; runs < seeds && performance.now() < (minutes ?? Infinity) * 60_000; runs++) {
  const outcome = await simulate({ seed: first + runs, kinds: values.kinds?.split(','), steps, show: values.show });
  virtualMs += outcome.virtualMs;
  for (const [what, times] of outcome.counts) counts.set(what, (counts.get(what) ?? 0) + times);
  if (values.hashes) console.log(`seed ${outcome.seed}: ${outcome.hash}`);
  if (outcome.failure === undefined) continue;
  failures++;
  console.log(`${describeFailure(await shrink(simulate, outcome, maxShrinkRuns))}\n`);
}
if (values.counts) for (const what of [...counts.keys()].sort()) console.log(`  ${what}: ${counts.get(what)}`);
const times = `${(virtualMs / 3_600_000).toFixed(1)} simulated hours in ${Math.round(performance.now() / 1000)} s`;
console.log(`${runs - failures} of ${runs} seeds from ${first} on pass: ${times}`);
if (failures > 0) process.exitCode = 1;

function defaultSeedCount(): number {
  if (minutes !== undefined) return Infinity;
  return values.seed ? 1 : 20;
}

function readNumber(flag: string, text: string | undefined): number | undefined {
  if (text !== undefined && !/^\d+$/.test(text)) throw new Error(`--${flag} needs whole numbers, not "${text}"`);
  return text === undefined ? undefined : Number(text);
}
