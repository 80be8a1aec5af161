import {
  type InjectedFault,
  conflict,
  lateEvents,
  lostEvents,
  oldList,
  serverError,
  type Manifest,
} from '@wherry/standalone/for-check-operator';
import { briefMs, Undecided, type Run } from './run.ts';
import { emptyStep, type Step } from './scenario.ts';
import type { Write } from './traffic.ts';

/**
 * Performs a step with a fault, and sets `run.faultAt` if the fault happens. The fault has ended when the promise
 * resolves. `reachExpected` waits for the state that the step has without faults, or for the fault.
 */
export type Disturbance = (run: Run, step: Step, reachExpected: () => Promise<void>) => Promise<void>;
export type WriteFault = 'kill' | 'lost-answer' | 'timeout' | 'conflict' | 'error';

/** Disturbs the first matching write after `earlier` matching changes. */
export function disturbWrite(fault: WriteFault, matches: (write: Write) => boolean, earlier: number): Disturbance {
  const rejection = rejectionFor(fault);
  return async (run, step, reachExpected) => {
    const { traffic } = run;
    let held: InjectedFault | undefined;
    traffic.onWrite = (write, request) => {
      if (run.faultAt !== undefined || !matches(write)) return undefined;
      // Writes that are sent together have not been counted yet.
      const sent = [...run.changes, ...traffic.pending.values().map((one) => one.write)].filter(matches);
      if (sent.length <= earlier || (fault === 'conflict' && !write.canConflict)) return undefined;
      if (rejection?.type === 'error') {
        run.faultAt = traffic.writes.length;
        throw rejection.error(request);
      }
      const late = fault === 'lost-answer' ? traffic.faults.inject({ kind: write.kind }, lateEvents()) : undefined;
      return () => {
        if (write.revision === undefined || run.faultAt !== undefined) {
          late?.end();
          return undefined;
        }
        run.faultAt = traffic.writes.length;
        held = late;
        if (fault === 'kill') run.kill();
        return fault === 'timeout' ? 'timeout-after' : 'reset-after';
      };
    };
    await run.perform(step);
    await reachExpected();
    await run.wait((idleMs) => run.faultAt !== undefined || idleMs >= run.setup.settleMs);
    traffic.onWrite = undefined;
    if (held) await waitForReaction(run);
    held?.end();
  };
}

/** Delays or drops the watch events of a kind during a step. */
export function disturbEvents(kind: string, how: 'late' | 'lost'): Disturbance {
  return async (run, step) => {
    using fault = run.traffic.faults.inject({ kind }, how === 'late' ? lateEvents() : lostEvents());
    await untilHit(run, fault, () => run.perform(step));
    await waitForReaction(run);
  };
}

/** Restarts the operator after a step, and answers its list of a kind with the state from before that step. */
export function restartWithOldList(kind: string): Disturbance {
  return async (run, step, reachExpected) => {
    const resourceVersion = String(run.state.revision);
    await run.perform(step);
    await reachExpected();
    run.kill();
    using list = run.traffic.faults.inject({ kind }, oldList({ resourceVersion }));
    using _late = run.traffic.faults.inject({ kind }, lateEvents());
    await untilHit(run, list);
    await waitForReaction(run);
  };
}

/** Deletes an object after a step and creates it again, while the operator's watches see this or miss it. */
export function recreate(manifest: Manifest, how: 'seen' | 'unseen'): Disturbance {
  return async (run, step, reachExpected) => {
    await run.perform(step);
    await reachExpected();
    using lost = how === 'unseen' ? run.traffic.faults.inject({}, lostEvents()) : undefined;
    const replace = async (): Promise<void> => {
      await run.perform({ ...emptyStep, delete: [manifest] });
      await waitForReaction(run, lost ? briefMs : run.setup.settleMs);
      const left = await run.settle(0, () => run.state.find(manifest)[0]);
      if (left) throw new Undecided(`${left.kind} ${left.metadata.name} could not be deleted`);
      await run.perform({ ...emptyStep, apply: [manifest] });
    };
    if (lost) await untilHit(run, lost, replace);
    else await replace();
  };
}

/** Returns undefined for the faults that let the write happen. */
function rejectionFor(fault: WriteFault) {
  if (fault === 'conflict') return conflict();
  if (fault === 'error') return serverError();
  return undefined;
}

/** The fault counts from the start of the action, so that the operator is restarted if it exits in between. */
async function untilHit(run: Run, fault: InjectedFault, action?: () => Promise<void>): Promise<void> {
  run.faultAt = run.traffic.writes.length;
  try {
    await action?.();
    await run.wait((idleMs) => fault.hits > 0 || idleMs >= run.setup.patienceMs);
  } finally {
    if (fault.hits === 0) run.faultAt = undefined;
  }
}

/** A correct operator may repeat its writes or exit as long as its cache is behind, so idleness is not the only end. */
async function waitForReaction(run: Run, quietMs = run.setup.settleMs): Promise<void> {
  const deadline = performance.now() + 5 * run.setup.settleMs;
  const enoughWrites = run.traffic.writes.length + 50;
  const { exits } = run;
  await run.wait(
    (idleMs) =>
      idleMs >= quietMs ||
      performance.now() > deadline ||
      run.traffic.writes.length > enoughWrites ||
      run.exits > exits,
  );
}
