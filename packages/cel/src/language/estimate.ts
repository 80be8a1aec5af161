import { listCreationCost, mapCost, structCost } from './call-cost.ts';
import type { CheckedExpression } from './checker.ts';
import type { Environment, Overload } from './environment.ts';
import { estimateCallCost, type EstimatedArgument, type SizeRange } from './estimate-call.ts';
import { isBinding, type Call, type Comprehension, type Expr, type MapExpr, type Select } from './syntax.ts';
import { isOptionalType, type CelType } from './types.ts';
import { valueSize, UnsignedInt } from './values.ts';

/**
 * Estimates the largest possible cost of an expression, from the limits of the values that it reads. Follows cel-go
 * step by step: the estimate decides which expressions are accepted. Infinity stands for a cost without limit.
 */
export function estimateCost(checked: CheckedExpression, environment: Environment): number {
  return new Estimator(checked, environment).cost(checked.root);
}

/** The sizes of the keys and values of a map, or of the items of a list. */
interface EntrySize {
  readonly key: SizeRange;
  readonly value: SizeRange;
}

/**
 * A variable or a part of one, such as `self.spec`. `type` has the size limits of the schema. It is undefined if the
 * schema does not describe this part.
 */
interface Place {
  readonly type: CelType | undefined;
}

interface Local {
  readonly name: string;
  readonly place: Place | undefined;
  readonly size: SizeRange | undefined;
  readonly entries: EntrySize | undefined;
}

const unknown: SizeRange = { min: 0, max: Infinity };
const fixed = (size: number): SizeRange => ({ min: size, max: size });
const union = (a: SizeRange, b: SizeRange): SizeRange => ({ min: Math.min(a.min, b.min), max: Math.max(a.max, b.max) });

/** Multiplies sizes. Infinity times 0 is 0, not NaN. */
function times(a: number, b: number): number {
  return a === 0 || b === 0 ? 0 : a * b;
}

class Estimator {
  readonly #checked: CheckedExpression;
  readonly #environment: Environment;
  readonly #locals: Local[] = [];
  /**
   * The type of the variable `self`, if there is one. It is then used for all variables, because `oldSelf` has the same
   * type.
   */
  readonly #root: CelType | undefined;
  readonly #places = new Map<Expr, Place>();
  readonly #sizes = new Map<Expr, SizeRange>();
  readonly #entries = new Map<Expr, EntrySize>();

  constructor(checked: CheckedExpression, environment: Environment) {
    this.#checked = checked;
    this.#environment = environment;
    this.#root = environment.variableNamed('self');
  }

  cost(expr: Expr): number {
    switch (expr.op) {
      case 'literal':
        return 0;
      case 'ident':
        this.#put(expr, this.#placeOf(expr.name));
        return 1;
      case 'select':
        return this.#select(expr);
      case 'call':
        return this.#call(expr);
      case 'list':
        return this.#list(
          expr.items.map(({ value }) => value),
          expr,
        );
      case 'map':
        return this.#map(expr);
      case 'struct':
        return expr.fields.reduce((sum, { value }) => sum + this.cost(value), structCost);
      case 'fold':
        return isBinding(expr) ? this.#binding(expr) : this.#fold(expr);
    }
  }

  #local(expr: Expr): Local | undefined {
    return expr.op === 'ident' ? this.#locals.findLast(({ name }) => name === expr.name) : undefined;
  }

  #placeOf(name: string): Place | undefined {
    const local = this.#locals.findLast((each) => each.name === name);
    return local === undefined ? { type: this.#root ?? this.#environment.variableNamed(name) } : local.place;
  }

  #put(expr: Expr, place: Place | undefined): void {
    if (place !== undefined) this.#places.set(expr, place);
  }

  /**
   * Returns the place of a part of a value, such as a field. As in upstream, a part of a computed value is treated as
   * the root object, whose size is 0. So some rules are accepted that would otherwise be too expensive.
   */
  #partOf(expr: Expr, part: (type: CelType) => CelType | undefined): Place {
    const place = this.#places.get(expr);
    return place === undefined ? { type: this.#root } : { type: place.type && part(place.type) };
  }

  #select(expr: Select): number {
    const { operand, field, isTest } = expr;
    const cost = this.cost(operand);
    if (isTest) return cost;
    this.#put(
      expr,
      this.#partOf(operand, (type) => type.field?.(field)),
    );
    return ['map', 'struct', 'param'].includes(this.#checked.typeOf(operand).kind) ? cost + 1 : cost;
  }

  #argument(expr: Expr): EstimatedArgument {
    return {
      type: this.#checked.typeOf(expr),
      size: this.#size(expr),
      declared: this.#places.get(expr)?.type,
      literal: expr.op === 'literal' ? expr.value : undefined,
    };
  }

  #call(expr: Call): number {
    const { name, target, args } = expr;
    if (name === 'dyn') {
      const cost = this.cost(args[0]!) + 1;
      this.#copySizes(expr, args[0]!);
      return cost;
    }
    const costs = args.map((arg) => this.cost(arg));
    const overloads = this.#checked.overloadsOf(expr);
    if (overloads.length === 0) return name === '_?._' ? costs[0]! + 1 : 0;
    const receiver = overloads[0]!.isMethod ? target : undefined;
    const own = receiver === undefined ? 0 : this.cost(receiver);
    let highest = 0;
    let size: SizeRange | undefined;
    for (const overload of overloads) {
      const [cost, result] = this.#overload(expr, overload, receiver, costs);
      highest = Math.max(highest, cost);
      if (result !== undefined) size = size === undefined ? result : union(size, result);
    }
    if (name === '_[_]') size = this.#element(expr, args[0]!);
    size ??= this.#size(expr);
    if (size !== undefined) this.#sizes.set(expr, size);
    return own + highest;
  }

  /** Returns the size of the element at an index. It has the limits that the schema has for all elements. */
  #element(expr: Expr, container: Expr): SizeRange | undefined {
    this.#put(expr, this.#partOf(container, valueType));
    return this.#entriesOf(container)?.value;
  }

  /** Returns the cost of a call, including its arguments, and the size of the result if it is known. */
  #overload(
    expr: Call,
    overload: Overload,
    receiver: Expr | undefined,
    costs: readonly number[],
  ): readonly [number, SizeRange | undefined] {
    const { args } = expr;
    const sum = costs.reduce((total, cost) => total + cost, 0);
    const [first, second, third] = args;
    if (overload.name === '_&&_' || overload.name === '_||_') return [sum, undefined];
    if (overload.name === '_?_:_') {
      this.#joinEntries(expr, second!, third!);
      return [
        costs[0]! + Math.max(costs[1]!, costs[2]!),
        union(this.#sizeOrUnknown(second!), this.#sizeOrUnknown(third!)),
      ];
    }
    if (overload.name === '_+_' && ['list', 'string', 'bytes'].includes(overload.result.kind))
      this.#joinEntries(expr, first!, second!);
    const target = receiver && this.#argument(receiver);
    const { cost, size } = estimateCallCost(
      overload,
      target,
      args.map((arg) => this.#argument(arg)),
    );
    return [sum + cost, size];
  }

  #joinEntries(expr: Expr, a: Expr, b: Expr): void {
    const left = this.#entriesOf(a);
    const right = this.#entriesOf(b);
    if (left === undefined || right === undefined) return;
    this.#entries.set(expr, { key: union(left.key, right.key), value: union(left.value, right.value) });
  }

  #list(items: readonly Expr[], expr: Expr): number {
    let cost = listCreationCost;
    let size = items.length === 0 ? fixed(0) : undefined;
    for (const item of items) {
      cost += this.cost(item);
      const own = this.#sizeOrUnknown(item);
      size = size === undefined ? own : union(size, own);
    }
    this.#entries.set(expr, { key: fixed(1), value: size! });
    return cost;
  }

  #map(expr: MapExpr): number {
    let cost = mapCost;
    let entries: EntrySize | undefined;
    for (const { key, value } of expr.entries) {
      cost += this.cost(key) + this.cost(value);
      const own = { key: this.#sizeOrUnknown(key), value: this.#sizeOrUnknown(value) };
      entries =
        entries === undefined ? own : { key: union(entries.key, own.key), value: union(entries.value, own.value) };
    }
    this.#entries.set(expr, entries ?? { key: fixed(0), value: fixed(0) });
    return cost;
  }

  #binding({ range, accumulator, init, result, ...expr }: Comprehension): number {
    const cost = this.cost(range) + this.cost(init);
    this.#locals.push(this.#localOf(accumulator, init));
    const whole = cost + this.cost(result);
    this.#locals.pop();
    this.#copySizes({ range, accumulator, init, result, ...expr }, result);
    return whole;
  }

  #localOf(name: string, init: Expr): Local {
    return { name, place: this.#places.get(init), size: this.#size(init), entries: this.#entriesOf(init) };
  }

  #fold(expr: Comprehension): number {
    const { range, variable, variable2, accumulator, init, condition, step, result } = expr;
    let cost = this.cost(range) + this.cost(init);
    const depth = this.#locals.length;
    this.#locals.push(this.#localOf(accumulator, init), ...this.#elementVariables(range, variable, variable2));
    const each = this.cost(condition) + this.cost(step);
    this.#locals.length = depth + 1;
    cost += this.cost(result);
    this.#locals.length = depth;
    const count = this.#sizeOrUnknown(range);
    if (init.op === 'literal') this.#sizes.set(expr, this.#sizeOrUnknown(init));
    else {
      this.#sizes.set(expr, count);
      const entries = this.#entriesOf(step);
      if (entries !== undefined) this.#entries.set(expr, entries);
    }
    return cost + times(count.max, each);
  }

  #elementVariables(range: Expr, variable: string, variable2: string | undefined): Local[] {
    const isList = this.#checked.typeOf(range).kind === 'list';
    const entries = this.#entriesOf(range);
    const value = { place: this.#partOf(range, valueType), size: entries?.value, entries: undefined };
    const key = {
      place: this.#partOf(range, (type) => (isList ? undefined : type.params[0])),
      size: entries?.key,
      entries: undefined,
    };
    if (variable2 === undefined) return [{ name: variable, ...(isList ? value : key) }];
    return [
      { name: variable, ...key },
      { name: variable2, ...value },
    ];
  }

  #entriesOf(expr: Expr): EntrySize | undefined {
    return this.#entries.get(expr) ?? this.#local(expr)?.entries;
  }

  #copySizes(to: Expr, from: Expr): void {
    const size = this.#size(from);
    const entries = this.#entriesOf(from);
    if (size !== undefined) this.#sizes.set(to, size);
    if (entries !== undefined) this.#entries.set(to, entries);
  }

  #sizeOrUnknown(expr: Expr): SizeRange {
    return this.#size(expr) ?? unknown;
  }

  #size(expr: Expr): SizeRange | undefined {
    const known = this.#sizes.get(expr) ?? literalSize(expr);
    if (known !== undefined) return known;
    const declared = this.#places.get(expr)?.type;
    if (declared !== undefined) return { min: 0, max: declared.maxElements ?? 0 };
    return isScalar(this.#checked.typeOf(expr)) ? fixed(1) : this.#local(expr)?.size;
  }
}

/** The type of the items of a list, or of the values of a map. */
function valueType({ kind, params }: CelType): CelType | undefined {
  return kind === 'map' ? params[1] : params[0];
}

function literalSize(expr: Expr): SizeRange | undefined {
  if (expr.op === 'literal') return fixed(expr.value instanceof UnsignedInt ? 1 : valueSize(expr.value));
  if (expr.op === 'list') return fixed(expr.items.length);
  return expr.op === 'map' ? fixed(expr.entries.length) : undefined;
}

function isScalar(type: CelType): boolean {
  if (isOptionalType(type)) return isScalar(type.params[0]!);
  return ['bool', 'double', 'duration', 'int', 'timestamp', 'uint'].includes(type.kind);
}
