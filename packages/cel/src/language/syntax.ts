/** The syntax tree of an expression, in which macros are expanded as in cel-go. Cost estimates depend on that form. */
export type Expr = Literal | Ident | Select | Call | ListExpr | MapExpr | Struct | Comprehension;

interface Located {
  /** The offset in the text, in UTF-16 units. */
  readonly at: number;
}

export interface Literal extends Located {
  readonly op: 'literal';
  readonly value: unknown;
}

export interface Ident extends Located {
  readonly op: 'ident';
  readonly name: string;
}

export interface Select extends Located {
  readonly op: 'select';
  readonly operand: Expr;
  readonly field: string;
  /** True for `has(operand.field)`. */
  readonly isTest: boolean;
}

/** The call of a function, a method or an operator. The name of `a + b` is `_+_`. */
export interface Call extends Located {
  readonly op: 'call';
  readonly name: string;
  readonly target: Expr | undefined;
  readonly args: readonly Expr[];
}

export interface ListExpr extends Located {
  readonly op: 'list';
  readonly items: readonly { readonly value: Expr; readonly isOptional: boolean }[];
}

export interface MapExpr extends Located {
  readonly op: 'map';
  readonly entries: readonly { readonly key: Expr; readonly value: Expr; readonly isOptional: boolean }[];
}

export interface Struct extends Located {
  readonly op: 'struct';
  readonly name: string;
  readonly fields: readonly (Located & { readonly name: string; readonly value: Expr; readonly isOptional: boolean })[];
}

/**
 * Iterates over a list or map and accumulates a result. The macros `all`, `exists`, `map` and `filter` expand to it.
 */
export interface Comprehension extends Located {
  readonly op: 'fold';
  readonly range: Expr;
  readonly variable: string;
  /** The second variable, if there is one. The first variable is then the key or index, and this one the value. */
  readonly variable2: string | undefined;
  readonly accumulator: string;
  readonly init: Expr;
  /** The loop ends when this expression is false. */
  readonly condition: Expr;
  readonly step: Expr;
  readonly result: Expr;
}

/** The name of the accumulator in macros. It is not a valid identifier, so expressions cannot use it. */
export const accumulatorName = '@result';

/**
 * Whether a comprehension has no loop and only defines a variable, as `cel.bind()`, `optMap()` and `optFlatMap()` do.
 */
export function isBinding({ variable }: Comprehension): boolean {
  return variable === '#unused';
}

export const newLiteral = (at: number, value: unknown): Literal => ({ op: 'literal', at, value });
export const newIdent = (at: number, name: string): Ident => ({ op: 'ident', at, name });
export const newCall = (at: number, name: string, ...args: Expr[]): Call => ({
  op: 'call',
  at,
  name,
  target: undefined,
  args,
});
export const newMethodCall = (at: number, target: Expr, name: string, ...args: Expr[]): Call => ({
  op: 'call',
  at,
  name,
  target,
  args,
});
export const newList = (at: number, ...values: Expr[]): ListExpr => ({
  op: 'list',
  at,
  items: values.map((value) => ({ value, isOptional: false })),
});
