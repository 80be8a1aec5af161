import {
  accumulatorName,
  newCall,
  newIdent,
  newList,
  newLiteral,
  newMethodCall,
  type Comprehension,
  type Expr,
} from './syntax.ts';

/** Thrown if a macro has invalid arguments. */
export class MacroError extends Error {
  readonly at: number;
  constructor({ at }: Expr, message: string) {
    super(message);
    this.at = at;
  }
}

type Macro = (target: Expr, args: readonly Expr[], at: number) => Expr;

/**
 * Expands a method call that is a macro, such as `items.all(i, i > 0)`. Returns undefined for other calls.
 * @throws {MacroError} if the arguments are invalid
 */
export function expandMacro(target: Expr, name: string, args: readonly Expr[], at: number): Expr | undefined {
  if (target.op === 'ident' && target.name === 'cel' && name === 'bind' && args.length === 3)
    return expandBinding(at, variableOf(args[0]!), args[1]!, args[2]!);
  return macros[`${name}/${args.length}`]?.(target, args, at);
}

function variableOf(arg: Expr): string {
  if (arg.op !== 'ident') throw new MacroError(arg, 'argument must be a simple name');
  return arg.name;
}

/** Returns the expanded form of `cel.bind(variable, value, body)`. */
export function expandBinding(at: number, variable: string, value: Expr, body: Expr): Comprehension {
  return {
    op: 'fold',
    at,
    range: newList(at),
    variable: '#unused',
    variable2: undefined,
    accumulator: variable,
    init: value,
    condition: newLiteral(at, false),
    step: newIdent(at, variable),
    result: body,
  };
}

interface Fold {
  readonly init: Expr;
  readonly condition?: Expr;
  readonly step: Expr;
  readonly result?: Expr;
}

function fold(at: number, range: Expr, variables: readonly Expr[], { init, condition, step, result }: Fold): Expr {
  const [variable, variable2] = variables.map(variableOf);
  if (variable === variable2) throw new MacroError(variables[1]!, `duplicate variable name: ${variable}`);
  return {
    op: 'fold',
    at,
    range,
    variable: variable!,
    variable2,
    accumulator: accumulatorName,
    init,
    condition: condition ?? newLiteral(at, true),
    step,
    result: result ?? newIdent(at, accumulatorName),
  };
}

const accumulator = (at: number): Expr => newIdent(at, accumulatorName);
const onlyIf = (at: number, filter: Expr | undefined, step: Expr): Expr =>
  filter === undefined ? step : newCall(at, '_?_:_', filter, step, accumulator(at));

/**
 * Expands the macro `all()`.
 * @param count the number of variables
 */
const all =
  (count: number): Macro =>
  (range, args, at) =>
    fold(at, range, args.slice(0, count), {
      init: newLiteral(at, true),
      condition: newCall(at, '@not_strictly_false', accumulator(at)),
      step: newCall(at, '_&&_', accumulator(at), args[count]!),
    });

const exists =
  (count: number): Macro =>
  (range, args, at) =>
    fold(at, range, args.slice(0, count), {
      init: newLiteral(at, false),
      condition: newCall(at, '@not_strictly_false', newCall(at, '!_', accumulator(at))),
      step: newCall(at, '_||_', accumulator(at), args[count]!),
    });

const existsOne =
  (count: number): Macro =>
  (range, args, at) =>
    fold(at, range, args.slice(0, count), {
      init: newLiteral(at, 0n),
      step: onlyIf(at, args[count], newCall(at, '_+_', accumulator(at), newLiteral(at, 1n))),
      result: newCall(at, '_==_', accumulator(at), newLiteral(at, 1n)),
    });

/**
 * Expands the macros `map()` and `transformList()`.
 * @param count the number of variables
 * @param hasFilter whether there is a condition before the last argument
 */
const toList =
  (count: number, hasFilter: boolean): Macro =>
  (range, args, at) =>
    fold(at, range, args.slice(0, count), {
      init: newList(at),
      step: onlyIf(
        at,
        hasFilter ? args[count] : undefined,
        newCall(at, '_+_', accumulator(at), newList(at, args.at(-1)!)),
      ),
    });

const filter: Macro = (range, args, at) =>
  fold(at, range, args.slice(0, 1), {
    init: newList(at),
    step: onlyIf(at, args[1], newCall(at, '_+_', accumulator(at), newList(at, args[0]!))),
  });

/**
 * Expands the macros `transformMap()` and `transformMapEntry()`.
 * @param isEntry true for `transformMapEntry()`, whose last argument is a map with the new entries. The last argument
 * of `transformMap()` is only the new value for the same key.
 */
const toMap =
  (isEntry: boolean, hasFilter: boolean): Macro =>
  (range, args, at) => {
    const added = isEntry ? [args.at(-1)!] : [args[0]!, args.at(-1)!];
    return fold(at, range, args.slice(0, 2), {
      init: { op: 'map', at, entries: [] },
      step: onlyIf(at, hasFilter ? args[2] : undefined, newCall(at, 'cel.@mapInsert', accumulator(at), ...added)),
    });
  };

const sorted = '@sorted';

const sortBy: Macro = (range, args, at) => {
  const keys = toList(1, false)(newIdent(at, sorted), args, at);
  return expandBinding(at, sorted, range, newMethodCall(at, newIdent(at, sorted), '@sortByAssociatedKeys', keys));
};

const optionalMap =
  (isFlat: boolean): Macro =>
  (optional, [variable, body], at) => {
    const value = expandBinding(at, variableOf(variable!), newMethodCall(at, optional, 'value'), body!);
    return newCall(
      at,
      '_?_:_',
      newMethodCall(at, optional, 'hasValue'),
      isFlat ? value : newCall(at, 'optional.of', value),
      newCall(at, 'optional.none'),
    );
  };

const macros: Readonly<Record<string, Macro>> = {
  'all/2': all(1),
  'all/3': all(2),
  'exists/2': exists(1),
  'exists/3': exists(2),
  'exists_one/2': existsOne(1),
  'existsOne/2': existsOne(1),
  'existsOne/3': existsOne(2),
  'map/2': toList(1, false),
  'map/3': toList(1, true),
  'filter/2': filter,
  'sortBy/2': sortBy,
  'transformList/3': toList(2, false),
  'transformList/4': toList(2, true),
  'transformMap/3': toMap(false, false),
  'transformMap/4': toMap(false, true),
  'transformMapEntry/3': toMap(true, false),
  'transformMapEntry/4': toMap(true, true),
  'optMap/2': optionalMap(false),
  'optFlatMap/2': optionalMap(true),
};
