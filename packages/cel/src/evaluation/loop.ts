import { CpuLimitError } from '../limits/cpu-limit.ts';
import { CostLimitError, EvaluationError } from '../language/errors.ts';
import {
  addTimedCost,
  saveProgress,
  mustPauseLoop,
  EvaluationPause,
  resumeLoop,
  runStepOnce,
  type LoopState,
  type EvaluationState,
  type EvaluationStep,
} from './state.ts';
import { findMapEntry, isMapValue, typeNameOf } from '../language/values.ts';

/** The compiled parts of a comprehension, and the indexes of its variables in `EvaluationState.locals`. */
export interface LoopParts {
  readonly items: EvaluationStep;
  /** Returns the first value of the accumulator. */
  readonly start: EvaluationStep;
  readonly goesOn: EvaluationStep;
  /** Returns the next value of the accumulator. */
  readonly next: EvaluationStep;
  readonly end: EvaluationStep;
  readonly accumulator: number;
  readonly first: number;
  /** The index of the second variable. Undefined in loops with one variable. */
  readonly second: number | undefined;
  /** Whether a later iteration can still decide the result after one has failed, as in `all()` and `exists()`. */
  readonly absorbsErrors: boolean;
}

/** The value of an accumulator after an iteration has failed. */
export class FailedAccumulator {
  readonly error: unknown;
  constructor(error: unknown) {
    this.error = error;
  }
}

/**
 * Whether an error ends the evaluation or its time slice. All other errors are ignored if another term decides the
 * result.
 */
export function endsEvaluation(error: unknown): boolean {
  return error instanceof CostLimitError || error instanceof CpuLimitError || error instanceof EvaluationPause;
}

/** Returns the step that runs a loop. An evaluation pauses only here and in a PausableCall. */
export function createLoopStep(parts: LoopParts): EvaluationStep {
  const { items, start, accumulator, end } = parts;
  const loop: EvaluationStep = (state) =>
    runStepOnce(state, loop, () => {
      const saved = state.progress?.get(loop) as LoopState | undefined;
      const range = saved ?? rangeOf(items(state));
      addTimedCost(state, 0);
      if (saved === undefined) state.locals[accumulator] = copyOf(start(state));
      iterate(state, loop, parts, range, saved);
      return end(state);
    });
  return loop;
}

function iterate(
  state: EvaluationState,
  loop: EvaluationStep,
  { goesOn, next, accumulator, first, second, absorbsErrors }: LoopParts,
  { values, map }: Range,
  saved: LoopState | undefined,
): void {
  const { locals, progress } = state;
  if (saved === undefined) state.progress = undefined;
  else resumeLoop(state, saved);
  let index = saved?.index ?? 0;
  let { cost } = state;
  try {
    for (; index < values.length; index++) {
      ({ cost } = state);
      if (mustPauseLoop(state)) throw new EvaluationPause();
      const value = values[index];
      locals[first] = second === undefined || map !== undefined ? value : BigInt(index);
      if (second !== undefined) locals[second] = map === undefined ? value : findMapEntry(map, value)?.value;
      if (goesOn(state) !== true) break;
      try {
        locals[accumulator] = next(state);
      } catch (error) {
        if (!absorbsErrors || endsEvaluation(error)) throw error;
        locals[accumulator] = new FailedAccumulator(error);
      }
      state.progress = undefined;
    }
  } catch (error) {
    const iteration = state.progress;
    state.progress = progress;
    if (error instanceof EvaluationPause)
      saveProgress(state, loop, { cost, values, map, index, locals: [...locals], progress: iteration });
    throw error;
  }
  state.progress = progress;
}

type Range = Pick<LoopState, 'values' | 'map'>;

function rangeOf(range: unknown): Range {
  if (Array.isArray(range)) return { values: range, map: undefined };
  if (isMapValue(range)) return { values: range instanceof Map ? [...range.keys()] : Object.keys(range), map: range };
  throw new EvaluationError(`got '${typeNameOf(range)}', expected iterable type`);
}

/** Copies the first value of an accumulator, because accumulators are changed in place. */
function copyOf(value: unknown): unknown {
  if (Array.isArray(value)) return [...(value as unknown[])];
  return value instanceof Map ? new Map(value) : value;
}
