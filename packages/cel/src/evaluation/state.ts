import { cpuTimeMs } from '../limits/cpu-limit.ts';
import { CostLimitError } from '../language/errors.ts';
import type { CelMap } from '../language/values.ts';

/** The state of one evaluation, or of one time slice of it. */
export interface EvaluationState {
  readonly variables: Readonly<Record<string, unknown>>;
  readonly locals: unknown[];
  readonly limit: number;
  cost: number;
  /** The cost at which the CPU time is measured next. */
  measureAt: number;
  /** The time on the clock at which the CPU time is measured next. */
  measureAtMs: number;
  readonly startedAtMs: number;
  /** The time slices of the evaluation. Undefined if the evaluation may not pause. */
  readonly slices: TimeSlices | undefined;
  /** The cost at which a loop may pause next. */
  pauseAt: number;
  /** Results of earlier time slices for the current iteration of the innermost loop. */
  progress: EvaluationProgress | undefined;
}

/** A compiled part of an expression, which computes its value. */
export type EvaluationStep = (state: EvaluationState) => unknown;

/** Results of steps, and states of paused loops and calls, from earlier time slices, by their steps. */
export type EvaluationProgress = Map<EvaluationStep, StepResult | LoopState | PausableCall>;

/**
 * The result of a function that can take long. The evaluation may pause at each `yield` of the generator, whose return
 * value is the result of the call.
 */
export class PausableCall {
  readonly #parts: Iterator<void, unknown>;

  constructor(parts: Iterator<void, unknown>) {
    this.#parts = parts;
  }

  /**
   * Continues the call.
   * @throws {EvaluationPause} if the time slice is over
   */
  run(slices: TimeSlices | undefined): unknown {
    for (;;) {
      const { done, value } = this.#parts.next();
      if (done) return value;
      if (slices?.isOver()) throw new EvaluationPause();
    }
  }
}

/** The result of a step, and the cost of the evaluation after it. */
export interface StepResult {
  readonly cost: number;
  readonly value?: unknown;
  readonly error?: unknown;
}

/** The state of a paused loop. Loops only pause at the beginning of an iteration. */
export interface LoopState {
  readonly cost: number;
  /** The items of a list, or the keys of a map. */
  readonly values: readonly unknown[];
  /** The map, if the loop is over one. */
  readonly map: CelMap | undefined;
  readonly index: number;
  readonly locals: readonly unknown[];
  /** Results of this iteration before the pause. */
  readonly progress: EvaluationProgress | undefined;
}

/** Thrown by a loop or call whose time slice is over. It ends the whole slice, so no expression may catch it. */
export class EvaluationPause extends Error {}

/**
 * An evaluation in slices. A slice starts the evaluation again, but continues each loop where it paused and does not
 * repeat expensive steps. So evaluations remain ordinary functions, and those that never pause cost nothing more.
 */
export class TimeSlices {
  readonly isOver: () => boolean;
  progress: EvaluationProgress | undefined;
  /** The CPU time of all slices so far. */
  spentMs = 0;

  /** @param isOver returns whether the time slice is over */
  constructor(isOver: () => boolean) {
    this.isOver = isOver;
  }
}

const measuredCost = 20_000;
const measuredMs = 10;
/** The time of shorter evaluations has no cost. */
const freeMs = 50;
/** The minimum cost that is charged for a millisecond of CPU time. The regular cost of most expressions is higher. */
const costPerMs = 3_000;
/**
 * Minimum cost of the work in a time slice, so that every slice makes progress. This work takes about a millisecond at
 * most.
 */
export const minSliceCost = costPerMs;
/** Steps with at least this cost are not repeated by the next time slice. */
const minKeptCost = 100;

export function newEvaluationState(
  variables: Readonly<Record<string, unknown>>,
  limit: number,
  slices?: TimeSlices,
): EvaluationState {
  return {
    variables,
    locals: [],
    limit,
    cost: 0,
    measureAt: measuredCost,
    measureAtMs: performance.now() + measuredMs,
    startedAtMs: cpuTimeMs() - (slices?.spentMs ?? 0),
    slices,
    pauseAt: slices === undefined ? Infinity : minSliceCost,
    progress: slices?.progress,
  };
}

/**
 * Adds to the cost of an evaluation.
 * @throws {CostLimitError} if the total cost exceeds the limit
 */
export function addCost(state: EvaluationState, cost: number): void {
  state.cost += cost;
  if (state.cost > state.measureAt) chargeTime(state);
  if (state.cost <= state.limit) return;
  // A call that does not run must not use up the budget of the other expressions.
  if (cost === Infinity) state.cost = state.limit + 1;
  throw new CostLimitError();
}

/** Like addCost(), for a step that can take long although its cost is low, such as the size of a large map. */
export function addTimedCost(state: EvaluationState, cost: number): void {
  if (performance.now() >= state.measureAtMs) chargeTime(state);
  addCost(state, cost);
}

/**
 * Raises the cost to at least that of the CPU time. Some functions take longer here than their cost in upstream
 * suggests, and no expression may block the server.
 */
function chargeTime(state: EvaluationState): void {
  const spentMs = cpuTimeMs() - state.startedAtMs;
  if (spentMs >= freeMs) state.cost = Math.max(state.cost, Math.floor(spentMs * costPerMs));
  state.measureAt = state.cost + measuredCost;
  state.measureAtMs = performance.now() + measuredMs;
}

/** Saves the results that the next time slice needs. */
export function endTimeSlice(state: EvaluationState): void {
  const { slices } = state;
  if (slices === undefined) return;
  slices.progress = state.progress;
  slices.spentMs = cpuTimeMs() - state.startedAtMs;
}

/** Whether a loop must pause. Called between two iterations, where no step is incomplete. */
export function mustPauseLoop(state: EvaluationState): boolean {
  if (state.cost < state.pauseAt) return false;
  state.pauseAt = state.cost + minSliceCost;
  return state.slices!.isOver();
}

/** Restores the state of a paused loop. The innermost loop is restored last, and can run for a whole time slice. */
export function resumeLoop(state: EvaluationState, { cost, locals, progress }: LoopState): void {
  continueAt(state, cost);
  Object.assign(state.locals, locals);
  state.progress = progress;
}

function continueAt(state: EvaluationState, cost: number): void {
  state.cost = cost;
  state.measureAt = cost + measuredCost;
  state.pauseAt = cost + minSliceCost;
}

/**
 * Runs a step, or returns its result from an earlier slice.
 * @param keptCost the cost from which on the result is kept for later slices
 */
export function runStepOnce(
  state: EvaluationState,
  step: EvaluationStep,
  run: () => unknown,
  keptCost = minKeptCost,
): unknown {
  if (state.slices === undefined) return run();
  const known = state.progress?.get(step);
  if (known !== undefined && !('values' in known) && !(known instanceof PausableCall)) {
    continueAt(state, known.cost);
    if ('error' in known) throw known.error;
    return known.value;
  }
  const before = state.cost;
  try {
    const value = run();
    if (state.cost - before >= keptCost) saveProgress(state, step, { cost: state.cost, value });
    return value;
  } catch (error) {
    if (!(error instanceof EvaluationPause)) saveProgress(state, step, { cost: state.cost, error });
    throw error;
  }
}

/** Runs an expensive call, whose cost has been added before. The next time slice continues it if it pauses. */
export function runCallOnce(state: EvaluationState, step: EvaluationStep, call: () => unknown): unknown {
  const run = (): unknown => {
    const paused = state.progress?.get(step);
    const result = paused instanceof PausableCall ? paused : call();
    if (!(result instanceof PausableCall)) return result;
    if (state.slices !== undefined) saveProgress(state, step, result);
    return result.run(state.slices);
  };
  return runStepOnce(state, step, run, 0);
}

/** Saves the result of a step, or the state of a loop or call, for the next time slice. */
export function saveProgress(
  state: EvaluationState,
  step: EvaluationStep,
  result: StepResult | LoopState | PausableCall,
): void {
  (state.progress ??= new Map()).set(step, result);
}
