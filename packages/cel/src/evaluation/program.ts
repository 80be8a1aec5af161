import type { CheckedExpression } from '../language/checker.ts';
import { CostLimitError, EvaluationError } from '../language/errors.ts';
import { CpuLimitError, limitCpuTime } from '../limits/cpu-limit.ts';
import { Compiler, type StructFactory } from './compiler.ts';
import { endTimeSlice, EvaluationPause, newEvaluationState, type TimeSlices } from './state.ts';

/** The types for browsers lack this setting of V8. */
const errorSettings = Error as unknown as { stackTraceLimit: number };

export interface EvaluationResult {
  /** The cost of the evaluation, even if it has failed. */
  readonly cost: number;
  readonly value?: unknown;
  readonly error?: EvaluationError;
}

/**
 * Evaluates a compiled expression. With `slices`, it throws an EvaluationPause at the end of each time slice, and
 * calling it again with the same `slices` continues the evaluation.
 */
export type Program = (
  variables: Readonly<Record<string, unknown>>,
  limit: number,
  slices?: TimeSlices,
) => EvaluationResult;

/**
 * Compiles a checked expression.
 * @param createStruct creates the value of a struct in the expression
 */
export function createProgram(checked: CheckedExpression, createStruct: StructFactory): Program {
  const run = new Compiler(checked, createStruct).compile(checked.root);
  return (variables, limit, slices) => {
    const state = newEvaluationState(variables, limit, slices);
    const { stackTraceLimit } = errorSettings;
    // An expression can ignore many errors, and their stack traces would take most of the time.
    errorSettings.stackTraceLimit = 0;
    try {
      // The cost cannot end a call that has begun, such as a comparison.
      return { value: limitCpuTime('the expression', () => run(state)), cost: state.cost };
    } catch (error) {
      if (error instanceof CpuLimitError) return { error: new CostLimitError(), cost: limit + 1 };
      if (error instanceof EvaluationError) return { error, cost: state.cost };
      if (error instanceof EvaluationPause) {
        endTimeSlice(state);
        throw error;
      }
      // Functions of libraries throw ordinary errors, which are converted here.
      const { message } = error as Error;
      return { error: new EvaluationError(message, { cause: error }), cost: state.cost };
    } finally {
      errorSettings.stackTraceLimit = stackTraceLimit;
    }
  };
}
