import { CpuLimitError, limitCpuTime } from '../limits/cpu-limit.ts';
import { callCost, listCreationCost, mapCost, structCost } from './call-cost.ts';
import type { CheckedExpression } from './checker.ts';
import type { Overload } from './environment.ts';
import { CostLimitError, EvaluationError } from './errors.ts';
import { createLoopStep, FailedAccumulator, endsEvaluation } from './loop.ts';
import {
  endTimeSlice,
  newEvaluationState,
  EvaluationPause,
  PausableCall,
  runCallOnce,
  minSliceCost,
  addCost,
  addTimedCost,
  type TimeSlices,
  type EvaluationStep,
} from './state.ts';
import {
  accumulatorName,
  isBinding,
  type Call,
  type Comprehension,
  type Expr,
  type MapExpr,
  type Struct,
} from './syntax.ts';
import {
  areValuesEqual,
  isMapValue,
  isOfType,
  findMapEntry,
  noSuchOverload,
  Optional,
  setMapEntry,
  typeNameOf,
  typeValueOf,
  type CelMap,
} from './values.ts';
import { uncountedCost } from './work-cost.ts';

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
    const { stackTraceLimit } = Error;
    // An expression can ignore many errors, and their stack traces would take most of the time.
    Error.stackTraceLimit = 0;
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
      Error.stackTraceLimit = stackTraceLimit;
    }
  };
}

export type StructFactory = (name: string, fields: Readonly<Record<string, unknown>>) => unknown;

/** The value of a variable of `cel.bind()` that has not been used yet, and so has not been computed. */
class Unbound {
  readonly init: EvaluationStep;
  constructor(init: EvaluationStep) {
    this.init = init;
  }
}

/** In upstream, the cost of a list, map or struct does not depend on its size. Here, that is true up to this size. */
const freeItems = 100;

/** Functions that are evaluated during compilation if their arguments are constants. */
const conversions = new Set(['bool', 'bytes', 'double', 'duration', 'int', 'string', 'timestamp', 'uint']);

/** Compiles a syntax tree to closures. */
class Compiler {
  readonly #checked: CheckedExpression;
  readonly #createStruct: StructFactory;
  readonly #scope: { readonly name: string; readonly slot: number }[] = [];
  readonly #constants = new Map<EvaluationStep, unknown>();
  #slots = 0;

  constructor(checked: CheckedExpression, createStruct: StructFactory) {
    this.#checked = checked;
    this.#createStruct = createStruct;
  }

  compile(expr: Expr): EvaluationStep {
    switch (expr.op) {
      case 'literal':
        return this.#constant(expr.value);
      case 'ident':
        return this.#named(expr) ?? this.#identifier(expr.name);
      case 'select':
        return this.#named(expr) ?? this.#select(expr.operand, expr.field, expr.isTest);
      case 'call':
        return this.#call(expr);
      case 'list':
        return this.#list(expr.items);
      case 'map':
        return this.#map(expr);
      case 'struct':
        return this.#struct(expr);
      case 'fold':
        return isBinding(expr) ? this.#binding(expr) : this.#fold(expr);
    }
  }

  #constant(value: unknown): EvaluationStep {
    const step: EvaluationStep = () => value;
    this.#constants.set(step, value);
    return step;
  }

  /**
   * Evaluates a step during compilation if it depends only on constants. If that fails, returns the step itself, which
   * then fails in each evaluation.
   */
  #folded(step: EvaluationStep, parts: readonly EvaluationStep[]): EvaluationStep {
    if (!parts.every((part) => this.#constants.has(part))) return step;
    try {
      return this.#constant(step(newEvaluationState({}, Infinity)));
    } catch {
      return step;
    }
  }

  /** Compiles the name of a type, such as `int`. */
  #named(expr: Expr): EvaluationStep | undefined {
    const type = this.#checked.namedTypeOf(expr);
    return type && this.#constant(typeValueOf(type));
  }

  #identifier(name: string): EvaluationStep {
    const slot = this.#scope.findLast((each) => each.name === name)?.slot;
    if (slot === undefined) {
      const plain = name.replace(/^\./, '');
      return (state) => {
        addCost(state, 1);
        const value = state.variables[plain];
        if (value === undefined) throw new EvaluationError(`no such attribute(s): ${plain}`);
        return value;
      };
    }
    return (state) => {
      addCost(state, 1);
      const value = state.locals[slot];
      if (value instanceof FailedAccumulator) throw value.error;
      return value instanceof Unbound ? (state.locals[slot] = value.init(state)) : value;
    };
  }

  /**
   * Returns the cost of reading a part of a value. As in upstream, the parts of computed values cost more than those of
   * variables.
   */
  #accessCost(operand: Expr): number {
    return isPath(operand) ? 1 : 2;
  }

  #select(operand: Expr, field: string, isTest: boolean): EvaluationStep {
    const target = this.compile(operand);
    const cost = this.#accessCost(operand);
    if (isTest)
      return (state) => {
        const value = target(state);
        addCost(state, cost - 1);
        return find(value instanceof Optional && value.hasValue() ? value.value() : value, field) !== undefined;
      };
    return (state) => {
      const value = target(state);
      addCost(state, cost);
      return value instanceof Optional ? findOptional(value, field) : access(value, field);
    };
  }

  #call(expr: Call): EvaluationStep {
    const { name, target, args } = expr;
    switch (name) {
      case '_&&_':
        return this.#logical(args, false);
      case '_||_':
        return this.#logical(args, true);
      case '_?_:_':
        return this.#conditional(args);
      case '@not_strictly_false':
        return this.#notStrictlyFalse(args[0]!);
      case '_[_]':
      case '_[?_]':
      case '_?._':
        return this.#index(name, args);
    }
    if (name === '_+_' && args[0]!.op === 'ident' && args[0]!.name === accumulatorName && args[1]!.op === 'list')
      return this.#append(args[0]!, args[1]!);
    const overloads = this.#checked.overloadsOf(expr);
    const steps = (overloads[0]?.isMethod ? [target!, ...args] : args).map((arg) => this.compile(arg));
    if ((name === 'or' || name === 'orValue') && steps.length === 2) return alternative(name, steps[0]!, steps[1]!);
    if (name === '@in' && Array.isArray(this.#constants.get(steps[1]!))) return membership(steps[0]!, steps[1]!);
    const step = invocation(overloads, overloads[0]?.name ?? name, steps);
    return conversions.has(name) ? this.#folded(step, steps) : step;
  }

  /** Compiles the growth of a list in an accumulator. Nothing else reads the list, so it grows in place. */
  #append(accumulator: Expr, items: Expr): EvaluationStep {
    const [list, added] = [this.compile(accumulator), this.compile(items)];
    return (state) => {
      const grown = list(state) as unknown[];
      for (const item of added(state) as unknown[]) grown.push(item);
      addCost(state, 1);
      return grown;
    };
  }

  /** Compiles `&&` or `||`. One decisive term is enough, even if another one fails. */
  #logical(args: readonly Expr[], decisive: boolean): EvaluationStep {
    const steps = args.map((arg) => this.compile(arg));
    return (state) => {
      addTimedCost(state, 0);
      let failure: unknown;
      for (const step of steps) {
        try {
          const value = step(state);
          if (value === decisive) return decisive;
          if (typeof value !== 'boolean') failure ??= noSuchOverload(decisive ? '_||_' : '_&&_', [value]);
        } catch (error) {
          if (endsEvaluation(error)) throw error;
          failure ??= error;
        }
      }
      if (failure !== undefined) throw failure;
      return !decisive;
    };
  }

  #conditional(args: readonly Expr[]): EvaluationStep {
    const [condition, whenTrue, whenFalse] = args.map((arg, i) => {
      const step = this.compile(arg);
      return i > 0 && arg.op === 'ident' ? withoutCost(step) : step;
    }) as [EvaluationStep, EvaluationStep, EvaluationStep];
    return (state) => {
      const value = condition(state);
      if (typeof value !== 'boolean') throw new EvaluationError('no such overload');
      return value ? whenTrue(state) : whenFalse(state);
    };
  }

  #notStrictlyFalse(arg: Expr): EvaluationStep {
    const step = this.compile(arg);
    return (state) => {
      addCost(state, 1);
      try {
        return step(state) !== false;
      } catch (error) {
        if (endsEvaluation(error)) throw error;
        return true;
      }
    };
  }

  #index(name: string, args: readonly Expr[]): EvaluationStep {
    const [operand, key] = args as [Expr, Expr];
    const [target, index] = [this.compile(operand), this.compile(key)];
    // As in upstream, the access costs less if the index is a variable or a part of one, which has a cost of its own.
    const cost = this.#accessCost(operand) - (isPath(key) ? 1 : 0);
    const isOptional = name !== '_[_]';
    return (state) => {
      const value = target(state);
      const at = index(state);
      addTimedCost(state, cost);
      if (value instanceof Optional) return findOptional(value, at);
      return isOptional ? asOptional(find(value, at)) : access(value, at);
    };
  }

  #list(items: readonly { value: Expr; isOptional: boolean }[]): EvaluationStep {
    const steps = items.map(({ value }) => this.compile(value));
    const isPlain = items.every(({ isOptional }) => !isOptional);
    const step: EvaluationStep = (state) => {
      const values = steps.map((each) => each(state));
      addTimedCost(state, listCreationCost + Math.max(0, steps.length - freeItems));
      return isPlain ? values : values.flatMap((value, i) => (items[i]!.isOptional ? unwrapped(value, i) : [value]));
    };
    return isPlain ? this.#folded(step, steps) : step;
  }

  #map({ entries }: MapExpr): EvaluationStep {
    const steps = entries.map(({ key, value, isOptional }) => ({
      key: this.compile(key),
      value: this.compile(value),
      isOptional,
    }));
    const step: EvaluationStep = (state) => {
      const map = new Map<unknown, unknown>();
      for (const { key, value, isOptional } of steps) {
        const name = key(state);
        const values = isOptional ? unwrapped(value(state), name) : [value(state)];
        if (findMapEntry(map, name) !== undefined) throw new EvaluationError(`Failed with repeated key`);
        for (const each of values) setMapEntry(map, name, each);
      }
      addTimedCost(state, mapCost + Math.max(0, steps.length - freeItems));
      return map;
    };
    return this.#folded(
      step,
      steps.flatMap(({ key, value }) => [key, value]),
    );
  }

  #struct({ name, fields }: Struct): EvaluationStep {
    const steps = fields.map(({ name: field, value, isOptional }) => ({
      field,
      value: this.compile(value),
      isOptional,
    }));
    return (state) => {
      const values: Record<string, unknown> = Object.create(null) as Record<string, unknown>;
      for (const { field, value, isOptional } of steps)
        for (const each of isOptional ? unwrapped(value(state), field) : [value(state)]) values[field] = each;
      addTimedCost(state, structCost + Math.max(0, steps.length - freeItems));
      return this.#createStruct(name, values);
    };
  }

  /**
   * Returns a new index in `EvaluationState.locals`. Indexes are not reused, because the value of `cel.bind()` may be
   * computed inside other loops.
   */
  #define(name: string): number {
    const slot = this.#slots++;
    this.#scope.push({ name, slot });
    return slot;
  }

  #binding({ accumulator, init, result }: Comprehension): EvaluationStep {
    const value = this.compile(init);
    const slot = this.#define(accumulator);
    const body = this.compile(result);
    this.#scope.pop();
    return (state) => {
      state.locals[slot] = new Unbound(value);
      return body(state);
    };
  }

  #fold({ range, variable, variable2, accumulator, init, condition, step, result }: Comprehension): EvaluationStep {
    const [items, start] = [this.compile(range), this.compile(init)];
    const depth = this.#scope.length;
    const slot = this.#define(accumulator);
    const first = this.#define(variable);
    const second = variable2 === undefined ? undefined : this.#define(variable2);
    const [goesOn, next] = [this.compile(condition), this.compile(step)];
    this.#scope.length = depth + 1;
    const end = this.compile(result);
    this.#scope.length = depth;
    const absorbsErrors = condition.op !== 'literal';
    return createLoopStep({ items, start, goesOn, next, end, accumulator: slot, first, second, absorbsErrors });
  }
}

/** Makes a step free. As in upstream, a variable costs nothing if it is a whole branch of `a ? b : c`. */
function withoutCost(step: EvaluationStep): EvaluationStep {
  return (state) => {
    const { cost } = state;
    const value = step(state);
    state.cost = cost;
    return value;
  };
}

/** Compiles `optional.or(other)` and `optional.orValue(other)`. The other value is evaluated only if it is needed. */
function alternative(name: string, optional: EvaluationStep, other: EvaluationStep): EvaluationStep {
  return (state) => {
    const value = optional(state);
    if (!(value instanceof Optional)) throw noSuchOverload(name, [value]);
    if (value.hasValue()) return name === 'or' ? value : value.value();
    return other(state);
  };
}

/** Compiles `item in [1, 2]` with a list of constants. As in upstream, it costs nothing. */
function membership(item: EvaluationStep, constants: EvaluationStep): EvaluationStep {
  return (state) => {
    const value = item(state);
    const list = constants(state) as unknown[];
    addTimedCost(state, uncountedCost('@in', [value, list]));
    return list.some((each) => areValuesEqual(value, each));
  };
}

/** Compiles a call of the first overload that accepts the arguments. */
function invocation(overloads: readonly Overload[], name: string, steps: readonly EvaluationStep[]): EvaluationStep {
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

/** Whether an expression only reads a variable or a part of one. */
function isPath(expr: Expr): boolean {
  return expr.op === 'ident' || expr.op === 'select' || (expr.op === 'call' && /^_(?:\[|\?\.)/.test(expr.name));
}

/**
 * Returns a part of a value, or undefined if there is none.
 * @throws {EvaluationError} if the type of the index is wrong
 */
function find(value: unknown, key: unknown): { value: unknown } | undefined {
  if (Array.isArray(value)) {
    const index = indexOf(key);
    if (index === undefined) throw new EvaluationError(`unsupported index type '${typeNameOf(key)}' in list`);
    return index >= 0 && index < value.length ? { value: value[index] as unknown } : undefined;
  }
  if (isMapValue(value)) return findMapEntry(value, key);
  // Other objects are values of libraries, which have fields.
  return typeof value === 'object' && value !== null ? findMapEntry(value as CelMap, key) : undefined;
}

function indexOf(key: unknown): number | undefined {
  if (typeof key === 'bigint') return Number(key);
  return typeof key === 'number' && Number.isInteger(key) ? key : undefined;
}

function access(value: unknown, key: unknown): unknown {
  const found = find(value, key);
  if (found !== undefined) return found.value;
  if (Array.isArray(value)) throw new EvaluationError(`index out of bounds: ${String(key)}`);
  if (typeof value !== 'object') throw new EvaluationError('no such overload');
  throw new EvaluationError(`no such key: ${String(key)}`);
}

function findOptional(optional: Optional, key: unknown): Optional {
  return optional.hasValue() ? asOptional(find(optional.value(), key)) : Optional.none;
}

function asOptional(found: { value: unknown } | undefined): Optional {
  return found === undefined ? Optional.none : Optional.of(found.value);
}

/**
 * Returns a list with the value of an optional element, such as `?a` in `[?a]`. The list is empty if there is no value.
 */
function unwrapped(value: unknown, place: unknown): unknown[] {
  if (!(value instanceof Optional))
    throw new EvaluationError(`cannot initialize optional entry '${String(place)}' from non-optional value`);
  return value.hasValue() ? [value.value()] : [];
}
