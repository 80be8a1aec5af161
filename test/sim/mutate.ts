import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { type Mutation, mutations } from './mutations/index.ts';
import { applyEdit } from './mutations/mutation.ts';

/**
 * Adds one bug after another to a copy of the source, and runs seeds from 1 on until the simulation detects it. Prints
 * a table, and fails if a bug is not detected.
 */
const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '1000' },
    /** Names of the bugs to test; by default all. */
    only: { type: 'string', multiple: true },
    /** As in main.ts. */
    scenario: { type: 'string', multiple: true },
    jobs: { type: 'string', default: String(availableParallelism()) },
  },
});

const root = join(import.meta.dirname, '../..');

interface Result {
  mutation: Mutation;
  /** The seed that detected the bug, or undefined. */
  caught: { seed: number; scenario: string; check: string } | undefined;
}

const chosen = choose();
await checkUnharmed();
const results: Result[] = [];
const queue = [...chosen];
await Promise.all(Array.from({ length: Number(values.jobs) }, work));
const order = new Map(chosen.map((mutation, i) => [mutation, i]));
results.sort((a, b) => (order.get(a.mutation) ?? 0) - (order.get(b.mutation) ?? 0));
console.log('\n| bug | where | first seed | caught by |\n|---|---|---|---|');
for (const { mutation, caught } of results) {
  const by = caught ? `${caught.seed} (${caught.scenario}) | ${caught.check}` : `none of ${values.seeds} | SURVIVES`;
  console.log(`| ${mutation.name}${mutation.published ? ' *' : ''} | ${mutation.part} | ${by} |`);
}
const survivors = results.filter(({ caught }) => !caught);
console.log(`\n${results.length - survivors.length} of ${results.length} bugs caught; * from a published one`);
if (survivors.length > 0) process.exitCode = 1;

function choose(): Mutation[] {
  if (values.only) {
    return values.only.map((name) => {
      const mutation = mutations.find((one) => one.name === name);
      if (!mutation) throw new Error(`no mutation ${name}`);
      return mutation;
    });
  }
  return mutations;
}

/**
 * Checks that the unchanged source passes and that all bugs can be added. Otherwise, the table would be meaningless.
 */
async function checkUnharmed(): Promise<void> {
  const copy = copySource();
  try {
    for (const mutation of chosen) plant(copy, mutation)();
    const failed = await play(copy, Math.min(50, Number(values.seeds)));
    if (failed) throw new Error(`without any bug, ${failed.scenario} ${failed.seed} fails: ${failed.check}`);
  } finally {
    rmSync(copy, { recursive: true });
  }
}

async function work(): Promise<void> {
  const copy = copySource();
  try {
    for (let mutation = queue.shift(); mutation; mutation = queue.shift()) {
      const undo = plant(copy, mutation);
      const result = { mutation, caught: await play(copy, Number(values.seeds)) };
      undo();
      results.push(result);
      const { caught } = result;
      console.log(`${mutation.name}: ${caught ? `${caught.scenario} ${caught.seed}: ${caught.check}` : 'SURVIVES'}`);
    }
  } finally {
    rmSync(copy, { recursive: true });
  }
}

/** Copies raft, the store and the simulation, and links everything else. */
function copySource(): string {
  const copy = mkdtempSync(join(tmpdir(), 'wherry-mutation-'));
  for (const part of ['packages/raft', 'packages/store', 'test/sim', 'test/harness']) {
    cpSync(join(root, part), join(copy, part), { recursive: true, filter: (path) => !path.endsWith('node_modules') });
  }
  writeFileSync(join(copy, 'package.json'), '{ "type": "module" }');
  const modules = join(copy, 'node_modules');
  mkdirSync(join(modules, '@wherry'), { recursive: true });
  for (const name of readdirSync(join(root, 'node_modules'))) {
    if (name !== '@wherry') symlinkSync(join(root, 'node_modules', name), join(modules, name));
  }
  for (const name of ['raft', 'store']) symlinkSync(join(copy, 'packages', name), join(modules, '@wherry', name));
  symlinkSync(join(copy, 'test/harness'), join(modules, '@wherry/harness'));
  for (const name of ['basics', 'host']) symlinkSync(join(root, 'packages', name), join(modules, '@wherry', name));
  return copy;
}

/** Adds a bug to the copy, and returns a function that removes it. */
function plant(copy: string, mutation: Mutation): () => void {
  if (mutation.edits.length === 0) throw new Error(`${mutation.name} has no edits`);
  const originals = new Map<string, string>();
  for (const edit of mutation.edits) {
    const path = join(copy, edit.file);
    const text = readFileSync(path, 'utf8');
    if (!originals.has(path)) originals.set(path, text);
    writeFileSync(path, applyEdit(text, edit));
  }
  return () => {
    for (const [path, text] of originals) writeFileSync(path, text);
  };
}

function play(copy: string, seeds: number): Promise<Result['caught']> {
  const args = [join(copy, 'test/sim/main.ts'), '--seeds', String(seeds), '--bail', '--trace', '0'];
  for (const scenario of values.scenario ?? []) args.push('--scenario', scenario);
  return new Promise((resolve, reject) => {
    execFile(process.execPath, args, { cwd: dirname(copy), maxBuffer: 1 << 26 }, (error, stdout, stderr) => {
      const found = /--scenario (\S+) --seed (\d+) {2}(.*)/.exec(stdout);
      if (found)
        resolve({ scenario: found[1] as string, seed: Number(found[2]), check: (found[3] as string).slice(0, 110) });
      else if (error) reject(new Error(`${error.message}\n${stderr}`));
      else resolve(undefined);
    });
  });
}
