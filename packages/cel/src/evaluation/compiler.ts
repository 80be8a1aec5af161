import { listCreationCost, mapCost, structCost } from '../language/call-cost.ts';
import type { CheckedExpression } from '../language/checker.ts';
import { EvaluationError } from '../language/errors.ts';
import {
  accumulatorName,
  isBinding,
  type Call,
  type Comprehension,
  type Expr,
  type MapExpr,
  type Struct,
} from '../language/syntax.ts';
import { findMapEntry, noSuchOverload, Optional, setMapEntry, typeValueOf } from '../language/values.ts';
import { access, asOptional, find, findOptional } from './access.ts';
import { alternative, invocation, membership } from './calls.ts';
import { createLoopStep, FailedAccumulator, endsEvaluation } from './loop.ts';
import { newEvaluationState, addCost, addTimedCost, type EvaluationStep } from './state.ts';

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
export class Compiler {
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
    const list = this.compile(accumulator);
    const added = this.compile(items);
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
    const target = this.compile(operand);
    const index = this.compile(key);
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
    const items = this.compile(range);
    const start = this.compile(init);
    const depth = this.#scope.length;
    const slot = this.#define(accumulator);
    const first = this.#define(variable);
    const second = variable2 === undefined ? undefined : this.#define(variable2);
    const goesOn = this.compile(condition);
    const next = this.compile(step);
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

/** Whether an expression only reads a variable or a part of one. */
function isPath(expr: Expr): boolean {
  return expr.op === 'ident' || expr.op === 'select' || (expr.op === 'call' && /^_(?:\[|\?\.)/.test(expr.name));
}

/**
 * Returns a list with the value of an optional element, such as `?a` in `[?a]`. The list is empty if there is no value.
 */
function unwrapped(value: unknown, place: unknown): unknown[] {
  if (!(value instanceof Optional))
    throw new EvaluationError(`cannot initialize optional entry '${String(place)}' from non-optional value`);
  return value.hasValue() ? [value.value()] : [];
}
