import type { Disturbance } from './disturbances.ts';
import { common, ExpectedState } from './expected-state.ts';
import type { StepRecord } from './reference.ts';
import { describeDifference, type PlanResult, type StateDifference } from './report.ts';
import { briefMs, RunFailure, startRun, Undecided, type Run, type Setup } from './run.ts';
import type { Step } from './scenario.ts';
import { describeWrites } from './write-log.ts';

/** The result of a step in all runs without faults. */
export interface Expectation {
  readonly step: Step;
  readonly state: ExpectedState;
  readonly records: readonly StepRecord[];
}

/** The result of one run of a plan. `step` is the step in which the run has ended. */
export type Attempt = Omit<PlanResult, 'plan' | 'fault' | 'durationMs'> & { readonly step: number };

class WrongState extends RunFailure {
  readonly differences: readonly StateDifference[];

  constructor(message: string, differences: readonly StateDifference[]) {
    super(message);
    this.differences = differences;
  }
}

export const noDetails = { differences: [], writes: [], output: [], warnings: [] } as const;

export function expectationsOf(steps: readonly Step[], references: readonly (readonly StepRecord[])[]): Expectation[] {
  return steps.map((step, index) => {
    const records = references.map((reference) => reference[index]!);
    return { step, records, state: new ExpectedState(records.map(({ snapshot }) => snapshot)) };
  });
}

/**
 * Runs the scenario, and compares the state after each step.
 * @param quietMs the idle time that ends the steps without a fault, once they have the expected state
 */
export async function attempt(
  setup: Setup,
  expectations: readonly Expectation[],
  plan: { step: number; disturb: Disturbance },
  quietMs: number = briefMs,
): Promise<Attempt> {
  await using run = await startRun(setup);
  const begun: { title: string; start: number }[] = [];
  let step = 0;
  try {
    for (const expected of expectations) {
      run.countFrom = run.traffic.writes.length;
      begun.push({ title: expected.step.title, start: run.countFrom });
      run.maxChanges = 300 + 10 * expected.records[0]!.changes.length;
      const hasFault = step === plan.step;
      if (hasFault) {
        const hasFaultHappened = (): boolean => run.faultAt !== undefined;
        await plan.disturb(run, expected.step, () => reach(run, expected, quietMs, hasFaultHappened));
      } else {
        await run.perform(expected.step);
      }
      await reach(run, expected, hasFault ? setup.settleMs : quietMs);
      if (hasFault && run.faultAt === undefined) {
        throw new Undecided('the fault did not happen, because the operator did not send this request');
      }
      step++;
    }
    step--;
    if (run.missingPermissions) throw new RunFailure(run.missingPermissions);
    return { ...noDetails, step, outcome: 'passed', message: '', warnings: extraCreations(run, expectations.at(-1)!) };
  } catch (error) {
    if (error instanceof Undecided) return { ...noDetails, step, outcome: 'undecided', message: error.message };
    if (!(error instanceof RunFailure)) throw error;
    const message = run.missingPermissions ?? error.message;
    const details = {
      ...noDetails,
      step,
      differences: error instanceof WrongState ? error.differences : [],
      output: run.output,
    };
    if (run.faultAt === undefined) {
      return { ...details, outcome: 'undecided', message: `the run failed before the fault: ${message}` };
    }
    const writes = describeWrites({
      writes: run.traffic.writes,
      changes: run.state.changes,
      steps: begun,
      fault: { step: plan.step, at: run.faultAt },
      wrongObjects: new Set(details.differences.map(({ object }) => object)),
    });
    return { ...details, outcome: 'finding', message, writes };
  }
}

/** Waits for the expected state, and for the operator's watches, because a new list may change the state again. */
async function reach(
  run: Run,
  { step, state, records }: Expectation,
  quietMs: number,
  isOver?: () => boolean,
): Promise<void> {
  const kinds = common(records.map(({ watchedKinds }) => watchedKinds));
  const findProblem = (): WrongState | undefined => {
    const differences = state.compare(run.snapshot());
    differences.sort((a, b) => rank(a, records) - rank(b, records));
    const [first] = differences;
    // A stuck deletion or a missing owner explains more than the differences that follow from it.
    let message = run.state.findProblem([]);
    message ??= first ? describeDifference(first) : run.state.findProblem(step.expect);
    return message === undefined ? undefined : new WrongState(`after ${step.title}, ${message}`, differences);
  };
  const isWatching = (): boolean => kinds.isSubsetOf(run.traffic.watchedKinds);
  if (!isWatching()) await run.wait((idleMs) => isOver?.() || isWatching() || idleMs >= run.setup.patienceMs);
  const problem = await run.settle(quietMs, findProblem, isOver);
  if (problem && !isOver?.()) throw problem;
}

/** The objects that the operator writes are nearer to the cause than their pods. Whole objects precede fields. */
function rank({ object, field }: StateDifference, [record]: readonly StepRecord[]): number {
  const isWritten = record?.changes.some(({ kind }) => object.startsWith(`${kind} `));
  if (isWritten) return field ? 1 : 0;
  return field ? 3 : 2;
}

/** Returns a warning for each kind of which the run has created more objects than any run without faults. */
function extraCreations(run: Run, { records }: Expectation): string[] {
  return [...run.state.creations].flatMap(([kind, count]) => {
    const usual = Math.max(...records.map(({ creations }) => creations.get(kind) ?? 0));
    return count > usual ? [`the number of created ${kind}s was ${count} instead of ${usual}`] : [];
  });
}
