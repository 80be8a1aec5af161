import type { Manifest } from '@wherry/standalone/for-check-operator';
import type { Snapshot } from './cluster-state.ts';
import { labelOf } from './fields.ts';
import { CheckInputError } from './options.ts';
import { section } from './report.ts';
import { RunFailure, startRun, Undecided, type Run, type Setup } from './run.ts';
import type { Step } from './scenario.ts';
import type { Write } from './traffic.ts';

/** The course and the result of a step without faults. */
export interface StepRecord {
  readonly snapshot: Snapshot;
  readonly changes: readonly Write[];
  readonly watchedKinds: ReadonlySet<string>;
  readonly kindsWithEvents: ReadonlySet<string>;
  readonly kindsOfAnyAge: ReadonlySet<string>;
  readonly creations: ReadonlyMap<string, number>;
  /** The new objects of the step whose deletion does not wait for the operator, by label. */
  readonly replaceable: ReadonlyMap<string, Manifest>;
}

export class MissingPermissions extends Error {}

/** Runs the scenario without faults. */
export async function recordReference(setup: Setup): Promise<StepRecord[]> {
  await using run = await startRun(setup);
  const records: StepRecord[] = [];
  try {
    for (const step of setup.steps) records.push(await recordStep(run, step));
  } catch (error) {
    if (!(error instanceof RunFailure || error instanceof Undecided)) throw error;
    if (run.missingPermissions) throw new MissingPermissions(run.missingPermissions);
    if (error instanceof Undecided) throw error;
    const place = records.length === 0 ? '' : `${setup.steps[records.length]!.title} fails without any fault: `;
    throw new CheckInputError(
      [place + error.message, ...section("The operator's last output:", run.output)].join('\n'),
    );
  }
  if (run.missingPermissions) throw new MissingPermissions(run.missingPermissions);
  return records;
}

async function recordStep(run: Run, step: Step): Promise<StepRecord> {
  const { state, traffic, setup } = run;
  run.countFrom = traffic.writes.length;
  traffic.kindsWithEvents.clear();
  const added = step.apply.filter((manifest) => manifest.object.metadata?.name && state.find(manifest).length === 0);
  await run.perform(step);
  const problem = await run.settle(setup.settleMs, () => {
    const found = state.findProblem(step.expect);
    if (found !== undefined) return found;
    const hasChangedNothing = !traffic.writes.some(({ revision }) => revision);
    const isUnused = step === setup.steps.at(-1) && !run.missingPermissions && hasChangedNothing;
    return isUnused ? 'the operator has changed no object, so there is nothing to check' : undefined;
  });
  if (problem !== undefined) throw new RunFailure(problem);
  const replaceable = added.flatMap((manifest) =>
    state
      .find(manifest)
      .filter(({ kind = '', metadata }) => traffic.watchedKinds.has(kind) && !metadata.finalizers?.length)
      .filter(({ kind }) => kind !== 'Namespace' && kind !== 'CustomResourceDefinition')
      .map(({ kind, metadata }) => [labelOf(kind, metadata), manifest] as const),
  );
  return {
    snapshot: run.snapshot(),
    changes: run.changes,
    watchedKinds: traffic.watchedKinds,
    kindsWithEvents: new Set(traffic.kindsWithEvents),
    kindsOfAnyAge: new Set(traffic.kindsOfAnyAge),
    creations: new Map(state.creations),
    replaceable: new Map(replaceable),
  };
}
