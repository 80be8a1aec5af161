import { callCost } from '../language/call-cost.ts';
import type { Overload } from '../language/environment.ts';
import { areValuesEqual, isOfType, noSuchOverload, Optional } from '../language/values.ts';
import { uncountedCost } from '../language/work-cost.ts';
import { addTimedCost, minSliceCost, PausableCall, runCallOnce, type EvaluationStep } from './state.ts';

/** Compiles `optional.or(other)` and `optional.orValue(other)`. The other value is evaluated only if it is needed. */
export function alternative(name: string, optional: EvaluationStep, other: EvaluationStep): EvaluationStep {
  return (state) => {
    const value = optional(state);
    if (!(value instanceof Optional)) throw noSuchOverload(name, [value]);
    if (value.hasValue()) return name === 'or' ? value : value.value();
    return other(state);
  };
}

/** Compiles `item in [1, 2]` with a list of constants. As in upstream, it costs nothing. */
export function membership(item: EvaluationStep, constants: EvaluationStep): EvaluationStep {
  return (state) => {
    const value = item(state);
    const list = constants(state) as unknown[];
    addTimedCost(state, uncountedCost('@in', [value, list]));
    return list.some((each) => areValuesEqual(value, each));
  };
}

/** Compiles a call of the first overload that accepts the arguments. */
export function invocation(
  overloads: readonly Overload[],
  name: string,
  steps: readonly EvaluationStep[],
): EvaluationStep {
  if (name === '_==_' || name === '_!=_') {
    const [left, right] = steps as [EvaluationStep, EvaluationStep];
    return (state) => {
      const values = [left(state), right(state)];
      addTimedCost(state, callCost(name, overloads[0]!, values));
      return areValuesEqual(values[0], values[1]) === (name === '_==_');
    };
  }
  const step: EvaluationStep = (state) => {
    const values = steps.map((arg) => arg(state));
    const overload = overloads.find(({ params }) => params.every((type, i) => isOfType(values[i], type)));
    if (overload === undefined) throw noSuchOverload(name, values);
    // The cost is charged before the call, so that the limit also limits the time.
    const call = overload.handler as (...args: unknown[]) => unknown;
    const cost = callCost(name, overload, values);
    addTimedCost(state, cost);
    return cost < minSliceCost ? complete(call(...values)) : runCallOnce(state, step, () => call(...values));
  };
  return step;
}

/**
 * Returns the result of a call. A PausableCall runs to its end without a pause, because this function is only used for
 * calls with a low cost.
 */
function complete(result: unknown): unknown {
  return result instanceof PausableCall ? result.run(undefined) : result;
}
