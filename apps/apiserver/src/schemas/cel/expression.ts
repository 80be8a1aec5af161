import { isTimeSliceOver, nextTimeSlice, pauseIfBlocking } from '../../event-loop/time-slices.ts';
import { CpuLimitError, limitCpuTime } from '../../event-loop/cpu-limit.ts';
import { PermitNeeded, type CostBudget } from './cost-budget.ts';
import { CompilationError } from './language/errors.ts';
import { checkExpression } from './language/checker.ts';
import type { Environment } from './language/environment.ts';
import { estimateCost } from './language/estimate.ts';
import { createProgram, type Program, type EvaluationResult } from './language/program.ts';
import { EvaluationPause, TimeSlices } from './language/state.ts';
import type { CelType } from './language/types.ts';
import { checkLiterals } from './literals.ts';

/** A compiled expression. */
export interface Expression {
  /** The static type of the result. */
  readonly type: CelType;
  /** Evaluates the expression. An evaluation that costs more than the limit fails. */
  readonly run: Program;
  readonly uses: (variable: string) => boolean;
  /** Estimates the largest possible cost, from the size limits in the types of the variables. */
  readonly maxCost: () => number;
}

/**
 * Compiles an expression.
 * @throws {CompilationError} with the positions of all mistakes
 */
export function compileExpression(text: string, environment: Environment): Expression {
  return createExpression(text, environment, true);
}

/** Compiles an expression that has been accepted before, perhaps by a release that had fewer checks. */
export function compileStoredExpression(text: string, environment: Environment): Expression {
  return createExpression(text, environment, false);
}

function createExpression(text: string, environment: Environment, isNew: boolean): Expression {
  const checked = withinTime(text, () => {
    const result = checkExpression(text, environment);
    if (isNew) checkLiterals(result);
    return result;
  });
  let program: Program | undefined;
  return {
    type: checked.type,
    uses: checked.uses,
    maxCost: () => limitCpuTime('estimating the cost of an expression', () => estimateCost(checked, environment)),
    run: (variables, limit, slices) =>
      (program ??= createProgram(checked, (name, fields) => environment.structNamed(name)!.create(fields)))(
        variables,
        limit,
        slices,
      ),
  };
}

function withinTime<T>(text: string, compile: () => T): T {
  try {
    return limitCpuTime('compiling the expression', compile);
  } catch (error) {
    if (!(error instanceof CpuLimitError)) throw error;
    throw new CompilationError(text, [{ at: 0, message: 'expression is too complex' }]);
  }
}

/**
 * Evaluates an expression in time slices, so that other requests do not wait for it. The caller subtracts the cost from
 * the budget.
 */
export async function evaluateInSlices(
  { run }: Pick<Expression, 'run'>,
  variables: Readonly<Record<string, unknown>>,
  budget: CostBudget,
): Promise<EvaluationResult> {
  let slices = newTimeSlices();
  for (;;) {
    try {
      return budget.run((limit) => run(variables, limit, slices));
    } catch (error) {
      if (!(error instanceof EvaluationPause)) throw error;
      if (error instanceof PermitNeeded) slices = newTimeSlices();
      await (error instanceof PermitNeeded ? budget.takePermit() : nextTimeSlice());
      await pauseIfBlocking();
    }
  }
}

export function newTimeSlices(): TimeSlices {
  return new TimeSlices(isTimeSliceOver);
}
