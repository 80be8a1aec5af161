import { moreGeneralType, TypeSubstitutions } from './assignability.ts';
import type { Environment, Overload } from './environment.ts';
import { CompilationError, type CompilationIssue } from './errors.ts';
import { parseExpression } from './parser.ts';
import type { Call, Comprehension, Expr, ListExpr, MapExpr, Select, Struct } from './syntax.ts';
import {
  boolType,
  bytesType,
  doubleType,
  dynType,
  errorType,
  formatType,
  intType,
  isDynType,
  isOptionalType,
  isSameType,
  listTypeOf,
  mapTypeOf,
  nullType,
  optionalTypeOf,
  paramType,
  splitArguments,
  stringType,
  typeOfType,
  uintType,
  type CelType,
} from './types.ts';
import { UnsignedInt } from './values.ts';

/** An expression with the results of the type check. */
export interface CheckedExpression {
  readonly text: string;
  readonly root: Expr;
  readonly type: CelType;
  readonly typeOf: (expr: Expr) => CelType;
  /** The possible overloads of a call. There are several if the types of its arguments are known only at run time. */
  readonly overloadsOf: (expr: Expr) => readonly Overload[];
  /** The type that a name like `int` stands for. */
  readonly namedTypeOf: (expr: Expr) => CelType | undefined;
  /** Whether the expression uses a variable. */
  readonly uses: (variable: string) => boolean;
  /** Whether the expression contains `variable.field` or `variable.?field`. */
  readonly selects: (variable: string, field: string) => boolean;
}

/** Parses an expression and checks its types. Throws a CompilationError with upstream's messages. */
export function checkExpression(text: string, environment: Environment): CheckedExpression {
  const root = parseExpression(text);
  const checker = new Checker(environment, text);
  checker.check(root);
  if (checker.issues.length > 0) throw new CompilationError(text, checker.issues);
  const { types, overloads, names, variables, selections, substitutions } = checker;
  const finalTypeOf = (expr: Expr): CelType => substitutions.apply(types.get(expr) ?? dynType, dynType);
  return {
    text,
    root,
    type: finalTypeOf(root),
    typeOf: finalTypeOf,
    overloadsOf: (expr) => overloads.get(expr) ?? [],
    namedTypeOf: (expr) => names.get(expr),
    uses: (variable) => variables.has(variable),
    selects: (variable, field) => selections.has(`${variable}.${field}`),
  };
}

/**
 * Limits for the expanded tree. Each `optMap()` in a chain doubles its nodes, and each `map(x, {x: x})` doubles a type.
 * The limits also protect all later steps, which visit the same nodes and types.
 */
const minNodes = 2_000;
const nodesPerCharacter = 2;
const maxDepth = 750;
const maxTypeSize = 300;

/** Counts the parts of a type, and stops above the limit. */
function typeSize({ params }: CelType, limit: number): number {
  let size = 1;
  for (const param of params) if (size <= limit) size += typeSize(param, limit - size);
  return size;
}

class Checker {
  readonly issues: CompilationIssue[] = [];
  readonly types = new Map<Expr, CelType>();
  readonly overloads = new Map<Expr, readonly Overload[]>();
  readonly names = new Map<Expr, CelType>();
  readonly variables = new Set<string>();
  readonly selections = new Set<string>();
  readonly substitutions = new TypeSubstitutions();
  readonly #environment: Environment;
  /** Variables of macros, the innermost last. */
  readonly #scopes: (readonly [name: string, type: CelType])[] = [];
  #params = 0;

  readonly #text: string;
  #nodes = 0;
  #depth = 0;

  constructor(environment: Environment, text: string) {
    this.#text = text;
    this.#environment = environment;
  }

  check(expr: Expr): CelType {
    if (++this.#nodes > minNodes + nodesPerCharacter * this.#text.length || ++this.#depth > maxDepth)
      throw new CompilationError(this.#text, [{ at: expr.at, message: 'expression is too complex' }]);
    const type = this.#typeOf(expr);
    this.#depth--;
    if (typeSize(type, maxTypeSize) > maxTypeSize)
      throw new CompilationError(this.#text, [{ at: expr.at, message: 'type is too complex' }]);
    this.types.set(expr, type);
    return type;
  }

  #typeOf(expr: Expr): CelType {
    switch (expr.op) {
      case 'literal':
        return typeOfLiteral(expr.value);
      case 'ident':
        return this.#identifier(expr, expr.name) ?? this.#undeclared(expr.at, expr.name);
      case 'select':
        return this.#select(expr);
      case 'call':
        return this.#call(expr);
      case 'list':
        return this.#list(expr);
      case 'map':
        return this.#map(expr);
      case 'struct':
        return this.#struct(expr);
      case 'fold':
        return this.#fold(expr);
    }
  }

  #report(at: number, message: string): CelType {
    this.issues.push({ at, message });
    return errorType;
  }

  #undeclared(at: number, name: string): CelType {
    return this.#report(at, `undeclared reference to '${name}' (in container '')`);
  }

  #mismatch(at: number, expected: CelType, found: CelType): CelType {
    return this.#report(at, `expected type '${formatType(expected)}' but found '${formatType(found)}'`);
  }

  /** Returns the type of a variable, or of the name of a type, such as `int` or `net.IP`. */
  #identifier(expr: Expr, name: string): CelType | undefined {
    const local = this.#scopes.findLast(([known]) => known === name);
    if (local !== undefined) return local[1];
    const plain = name.replace(/^\./, '');
    const variable = this.#environment.variableNamed(plain);
    if (variable !== undefined) {
      this.variables.add(plain);
      return variable;
    }
    const named = this.#environment.typeNamed(plain);
    if (named === undefined) return undefined;
    this.names.set(expr, named);
    return typeOfType(named);
  }

  #select(expr: Select): CelType {
    const qualified = expr.isTest ? undefined : qualifiedName(expr);
    if (qualified?.includes('.') && !this.#isLocal(qualified)) {
      const type = this.#environment.typeNamed(qualified.replace(/^\./, ''));
      if (type !== undefined) {
        this.names.set(expr, type);
        return typeOfType(type);
      }
    }
    if (expr.operand.op === 'ident') this.selections.add(`${expr.operand.name}.${expr.field}`);
    const type = this.#field(expr.at, this.check(expr.operand), expr.field, false);
    return expr.isTest ? boolType : type;
  }

  #isLocal(qualified: string): boolean {
    const [first] = qualified.split('.', 1);
    return this.#scopes.some(([name]) => name === first);
  }

  /** Returns the type of a field. Fields of an optional value are optional. */
  #field(at: number, operand: CelType, name: string, isOptionalField: boolean): CelType {
    const type = this.substitutions.apply(operand);
    const target = isOptionalType(type) ? type.params[0]! : type;
    let result = dynType;
    if (target.kind === 'map') result = target.params[1]!;
    else if (target.kind === 'struct') {
      result = target.field?.(name) ?? this.#report(at, `undefined field '${name}'`);
    } else if (target.kind === 'param') this.substitutions.assign([dynType], [target]);
    else if (!isDynType(target) && target.kind !== 'error')
      this.#report(at, `type '${formatType(target)}' does not support field selection`);
    return isOptionalType(type) || isOptionalField ? optionalTypeOf(result) : result;
  }

  #call(expr: Call): CelType {
    const { name, target, args, at } = expr;
    if (name === '_?._') {
      const [operand, field] = args as [Expr, Expr];
      const fieldName = field.op === 'literal' ? String(field.value) : '';
      if (operand.op === 'ident') this.selections.add(`${operand.name}.${fieldName}`);
      return this.#field(at, this.check(operand), fieldName, true);
    }
    const types = args.map((arg) => this.check(arg));
    if (name === '_&&_' || name === '_||_') return this.#logical(expr, types);
    if (target === undefined) return this.#resolve(expr, name, types, false);
    const prefix = qualifiedName(target);
    const qualified = `${prefix?.replace(/^\./, '')}.${name}`;
    if (prefix !== undefined && !this.#isLocal(prefix) && this.#environment.overloads(qualified).length > 0)
      return this.#resolve(expr, qualified, types, false);
    return this.#resolve(expr, name, [this.check(target), ...types], true);
  }

  #logical(expr: Call, types: readonly CelType[]): CelType {
    this.overloads.set(expr, this.#environment.overloads(expr.name));
    let result = boolType;
    for (const [i, type] of types.entries()) {
      if (this.substitutions.assign([type], [boolType])) continue;
      result = this.#mismatch(expr.args[i]!.at, boolType, this.substitutions.apply(type, dynType));
    }
    return result;
  }

  #resolve(expr: Call, name: string, args: readonly CelType[], isMethod: boolean): CelType {
    const declared = this.#environment.overloads(name);
    if (declared.length === 0) return this.#undeclared(expr.at, name);
    const matching: Overload[] = [];
    let result: CelType | undefined;
    for (const overload of declared) {
      if (overload.isMethod !== isMethod) continue;
      const fresh = overload.isGeneric ? this.#freshParams() : undefined;
      const params = fresh === undefined ? overload.params : overload.params.map((type) => fresh.apply(type));
      if (!this.substitutions.assign(args, params)) continue;
      matching.push(overload);
      const own = this.substitutions.apply(fresh === undefined ? overload.result : fresh.apply(overload.result));
      if (result === undefined) result = own;
      else if (!isDynType(result) && !isSameType(result, own)) result = dynType;
    }
    if (result === undefined) {
      const found = args.map((type) => formatType(this.substitutions.apply(type, dynType))).join(', ');
      return this.#report(
        expr.at,
        `found no matching overload for '${name}' applied to '${signatureOf(found, isMethod)}'`,
      );
    }
    this.overloads.set(expr, matching);
    return result;
  }

  /** Returns new type parameters. Each call of a generic function has its own. */
  #freshParams(): TypeSubstitutions {
    const letters = ['A', 'B', 'K', 'T', 'V'].map((letter) => [letter, this.#newParam()] as const);
    return new TypeSubstitutions(new Map(letters));
  }

  #newParam(): CelType {
    return paramType(`_var${this.#params++}`);
  }

  /** Returns the common type of the elements of a list or map. */
  #join(expr: Expr, previous: CelType | undefined, type: CelType): CelType {
    if (previous === undefined) return type;
    if (this.substitutions.assign([previous], [type])) return moreGeneralType(previous, type);
    return dynType;
  }

  #optionalElement(expr: Expr, isOptionalElement: boolean): CelType {
    const type = this.check(expr);
    if (!isOptionalElement || isDynType(type)) return type;
    return isOptionalType(type) ? type.params[0]! : this.#mismatch(expr.at, optionalTypeOf(type), type);
  }

  #list({ items }: ListExpr): CelType {
    let common: CelType | undefined;
    for (const { value, isOptional: optional } of items)
      common = this.#join(value, common, this.#optionalElement(value, optional));
    return listTypeOf(common ?? this.#newParam());
  }

  #map({ entries }: MapExpr): CelType {
    let keys: CelType | undefined;
    let values: CelType | undefined;
    for (const { key, value, isOptional: optional } of entries) {
      keys = this.#join(key, keys, this.check(key));
      values = this.#join(value, values, this.#optionalElement(value, optional));
    }
    return mapTypeOf(keys ?? this.#newParam(), values ?? this.#newParam());
  }

  #struct({ name, at, fields }: Struct): CelType {
    const definition = this.#environment.structNamed(name);
    for (const { value, isOptional: optional, at: colon, name: field } of fields) {
      const type = this.#optionalElement(value, optional);
      if (definition === undefined) continue;
      const expected = definition.type.field?.(field) ?? this.#report(colon, `undefined field '${field}'`);
      if (this.substitutions.assign([expected], [type])) continue;
      const [wanted, found] = [expected, type].map((each) => formatType(this.substitutions.apply(each, dynType)));
      this.#report(colon, `expected type of field '${field}' is '${wanted}' but provided type is '${found}'`);
    }
    return definition?.type ?? this.#undeclared(at, name);
  }

  #fold(expr: Comprehension): CelType {
    const { range, variable, variable2, accumulator, init, condition, step, result } = expr;
    const rangeType = this.substitutions.apply(this.check(range));
    const initial = this.check(init);
    const depth = this.#scopes.length;
    this.#scopes.push([accumulator, initial]);
    const [first, second] = this.#elementTypes(range, rangeType, variable2 !== undefined);
    this.#scopes.push([variable, first]);
    if (variable2 !== undefined) this.#scopes.push([variable2, second]);
    this.#assert(condition, boolType);
    this.#assert(step, initial);
    this.#scopes.length = depth + 1;
    const type = this.check(result);
    this.#scopes.length = depth;
    return this.substitutions.apply(type);
  }

  #assert(expr: Expr, expected: CelType): void {
    const type = this.check(expr);
    if (!this.substitutions.assign([expected], [type]))
      this.#mismatch(expr.at, this.substitutions.apply(expected, dynType), this.substitutions.apply(type, dynType));
  }

  #elementTypes(range: Expr, type: CelType, hasTwo: boolean): readonly [CelType, CelType] {
    const [first = dynType, second = dynType] = type.params;
    if (type.kind === 'list') return hasTwo ? [intType, first] : [first, dynType];
    if (type.kind === 'map') return [first, second];
    if (isDynType(type) || type.kind === 'error') return [dynType, dynType];
    if (type.kind === 'param') {
      this.substitutions.assign([dynType], [type]);
      return [dynType, dynType];
    }
    const message = `expression of type '${formatType(type)}' cannot be range of a comprehension (must be list, map, or dynamic)`;
    this.#report(range.at, message);
    return [errorType, errorType];
  }
}

function typeOfLiteral(value: unknown): CelType {
  switch (typeof value) {
    case 'boolean':
      return boolType;
    case 'bigint':
      return intType;
    case 'number':
      return doubleType;
    case 'string':
      return stringType;
    default:
      if (value === null) return nullType;
      return value instanceof UnsignedInt ? uintType : bytesType;
  }
}

/** Returns a qualified name such as `a.b.c`, or undefined if the expression is something else. */
function qualifiedName(expr: Expr): string | undefined {
  if (expr.op === 'ident') return expr.name;
  if (expr.op !== 'select' || expr.isTest) return undefined;
  const prefix = qualifiedName(expr.operand);
  return prefix && `${prefix}.${expr.field}`;
}

function signatureOf(args: string, isMethod: boolean): string {
  if (!isMethod) return `(${args})`;
  const [receiver = '', ...rest] = splitArguments(args);
  return `${receiver}.(${rest.join(', ')})`;
}
