import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { compileFunction } from 'node:vm';
import { build, type Plugin } from 'esbuild';
import { applyEdit, type Edit } from '../mutations/mutation.ts';
import { Random } from '../world/random.ts';
import { Scheduler } from '../world/scheduler.ts';
import type { Outcome, Run, RunOptions } from './run/run.ts';
import { createGlobals, type World } from './virtual-world.ts';

/** Runs one seed. The result depends only on the options. Only one run at a time is possible in a process. */
export type Simulator = (options: RunOptions) => Promise<Outcome>;

const root = join(import.meta.dirname, '../../..');
/** A loop that never waits would stop the virtual time. */
const maxEventsOfInstant = 20_000;
/** Usual runs have less than a fifth of this. */
const maxEvents = 500_000;

/** Work takes no virtual time. These functions would only carry times from one run over to the next. */
const withoutTimeSlices: Edit[] = [
  ['time-slices', 'isTimeSliceOver'],
  ['time-slices', 'isBlocking'],
  ['request-bursts', 'isRequestTimeUsedUp'],
].map(([module, name]) => {
  const find = `function ${name}(): boolean {`;
  return { file: `apps/apiserver/src/event-loop/${module}.ts`, find, replace: `${find} return false;` };
});

/** The times in the names of Events never go back in a process, but the clock of each run starts anew. */
const withFreshEventNames: Edit = {
  file: 'packages/client/src/events/event-correlator.ts',
  find: 'let lastNanoseconds = 0n;',
  replace: 'let lastNanoseconds = 0n; beforeEachRun.push(() => (lastNanoseconds = 0n));',
};

/** Bundles the control plane, so that `import()` reads no file during a run. The edits apply only to the bundle. */
export async function createSimulator(edits: readonly Edit[] = []): Promise<Simulator> {
  const { outputFiles } = await build({
    entryPoints: [join(import.meta.dirname, 'run/run.ts')],
    bundle: true,
    platform: 'node',
    format: 'cjs',
    banner: { js: "'use strict';" },
    supported: { 'dynamic-import': false },
    define: { 'import.meta.url': JSON.stringify(import.meta.url), 'import.meta.dirname': JSON.stringify(root) },
    external: ['level', '@grpc/*', '@opentelemetry/*', 'pino', 'yaml', 'ws', 'ajv'],
    plugins: [editSources([...withoutTimeSlices, withFreshEventNames, ...edits])],
    write: false,
  });
  const world = createWorld(0);
  const module = {} as { exports: { Run: typeof Run } };
  const beforeEachRun: (() => void)[] = [];
  const globals = { module, beforeEachRun, ...createGlobals(world) };
  const load = compileFunction(outputFiles[0]!.text, Object.keys(globals), { filename: 'control-plane' });
  load(...Object.values(globals));
  return (options) => {
    for (const reset of beforeEachRun) reset();
    Object.assign(world, createWorld(options.seed));
    return drive(world.scheduler, new module.exports.Run(options));
  };
}

function createWorld(seed: number): World {
  return { scheduler: new Scheduler(), random: new Random(seed, 1) };
}

/** Executes one event in each real setImmediate, so that its promises and `process.nextTick` finish before the next. */
async function drive(scheduler: Scheduler, run: Run): Promise<Outcome> {
  const crash = (error: unknown): void => run.crash(error);
  process.on('unhandledRejection', crash).on('uncaughtException', crash);
  let instantMs = 0;
  let eventsBefore = 0;
  await new Promise<void>((resolve) => {
    const next = (): void => {
      if (run.hasEnded) return resolve();
      setImmediate(next);
      scheduler.step();
      if (scheduler.nowMs > instantMs) {
        instantMs = scheduler.nowMs;
        eventsBefore = scheduler.events;
      }
      if (scheduler.events - eventsBefore > maxEventsOfInstant || scheduler.events > maxEvents)
        run.fail({
          rule: 'the cluster comes to rest',
          detail: `it is busy after ${scheduler.events} events`,
          about: [],
        });
    };
    setImmediate(next);
    run.start();
  });
  process.off('unhandledRejection', crash).off('uncaughtException', crash);
  return run.outcome();
}

function editSources(edits: readonly Edit[]): Plugin {
  return {
    name: 'edit-sources',
    setup(builder) {
      for (const [file, own] of Map.groupBy(edits, (edit) => edit.file)) {
        const contents = own.reduce(applyEdit, readFileSync(join(root, file), 'utf8'));
        builder.onLoad({ filter: new RegExp(`/${file}$`) }, () => ({ contents, loader: 'ts' }));
      }
    },
  };
}
