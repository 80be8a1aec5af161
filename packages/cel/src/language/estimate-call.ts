import {
  authorizerCost,
  formatPatternSize,
  characterCost,
  listCreationCost,
  patternCharacterCost,
  selectorCost,
} from './call-cost.ts';
import type { Overload } from './environment.ts';
import type { CelType } from './types.ts';

/** The smallest and largest possible size of a value. */
export interface SizeRange {
  readonly min: number;
  readonly max: number;
}

/** An argument of a call, as far as it is known before the evaluation. */
export interface EstimatedArgument {
  readonly type: CelType;
  readonly size: SizeRange | undefined;
  /** The type in the schema, with its size limits. */
  readonly declared: CelType | undefined;
  readonly literal: unknown;
}

export interface CallEstimate {
  /** The largest possible cost of the call, without that of its arguments. */
  readonly cost: number;
  /** The size of the result, if it is a string, bytes, a list or a map. */
  readonly size?: SizeRange;
}

const unknown: SizeRange = { min: 0, max: Infinity };
const sizeOf = (argument: EstimatedArgument | undefined): SizeRange => argument?.size ?? unknown;
const product = (a: number, b: number): number => (a === 0 || b === 0 ? 0 : a * b);
const letters = (size: number, factor = 1): number => Math.ceil(size * factor * characterCost);
const add = (a: SizeRange, b: SizeRange): SizeRange => ({ min: a.min + b.min, max: a.max + b.max });

/** Estimates the cost of a call in the same way as upstream. */
export function estimateCallCost(
  overload: Overload,
  target: EstimatedArgument | undefined,
  args: readonly EstimatedArgument[],
): CallEstimate {
  const [first, second] = args;
  const own = sizeOf(target);
  const size = sizeOf(first);
  switch (overload.name) {
    case 'check':
      return { cost: authorizerCost };
    case 'fieldSelector':
    case 'labelSelector':
      return { cost: selectorCost(size.max) };
    case 'isSorted':
    case 'sum':
    case 'max':
    case 'min':
    case 'indexOf':
    case 'lastIndexOf':
      return { cost: traversalCost(target!) };
    case 'url':
    case 'jsonpatch.escapeKey':
      return { cost: letters(size.max), size };
    case 'lowerAscii':
    case 'upperAscii':
    case 'substring':
    case 'trim':
      return { cost: letters(own.max), size: own };
    case 'replace':
      return { cost: letters(own.max, 2), size: replacedSize(own, size, sizeOf(second)) };
    case 'split': {
      const limit = typeof second?.literal === 'bigint' ? Number(second.literal) : own.max;
      // A negative limit means no limit, because upstream reads it as an unsigned number.
      return { cost: letters(own.max, 2), size: { min: 0, max: limit < 0 ? Infinity : limit } };
    }
    case 'join':
      return estimateJoin(target!, first);
    case 'find':
    case 'findAll':
      return { cost: patternCost(own, size), size: { min: 0, max: own.max } };
    case 'matches':
      // Upstream ignores the arguments of the function form, `matches(text, pattern)`.
      return { cost: overload.isMethod ? patternCost(own, size) : 1 };
    default:
      return (
        estimateParser(overload, own, args) ??
        estimateList(overload, target, args) ??
        estimateOperator(overload, own, args)
      );
  }
}

function patternCost(text: SizeRange, pattern: SizeRange): number {
  return product(letters(text.max + 1), Math.ceil(pattern.max * patternCharacterCost));
}

/** Estimates the cost of functions for IP addresses, quantities, versions and named formats. */
function estimateParser(
  { name, isMethod, params }: Overload,
  own: SizeRange,
  args: readonly EstimatedArgument[],
): CallEstimate | undefined {
  const size = sizeOf(args[0]);
  switch (name) {
    case 'cidr':
    case 'isIP':
    case 'isCIDR':
    case 'quantity':
    case 'isQuantity':
    case 'semver':
    case 'isSemver':
      return { cost: letters(size.max) };
    case 'ip':
      return { cost: isMethod ? 1 : letters(size.max) };
    case 'ip.isCanonical':
      return { cost: letters(size.max, 2) };
    case 'containsIP':
    case 'containsCIDR': {
      const parsing = params[1]?.kind === 'string' ? letters(size.max) : 0;
      const comparison = letters(addressSize, 2);
      return { cost: comparison + parsing + (name === 'containsCIDR' ? letters(addressSize) + 1 : 0) };
    }
    case 'validate':
      return { cost: Math.ceil(letters(size.max) * formatPatternSize * patternCharacterCost) };
    case 'format':
      return { cost: letters(own.max) };
    default:
      return undefined;
  }
}

/** Estimates the cost of functions that create lists or compare sets. */
function estimateList(
  { name }: Overload,
  target: EstimatedArgument | undefined,
  [first, second]: readonly EstimatedArgument[],
): CallEstimate | undefined {
  const own = sizeOf(target).max;
  const allocation = (size: number, factor = 1): CallEstimate => ({
    cost: 1 + listCreationCost + Math.ceil(product(size, factor)),
    size: { min: size, max: size },
  });
  const number = (argument: EstimatedArgument | undefined, otherwise: number): number =>
    typeof argument?.literal === 'bigint' ? Number(argument.literal) : otherwise;
  switch (name) {
    case 'sets.contains':
    case 'sets.intersects':
    case 'sets.equivalent': {
      const pairs = product(sizeOf(first).max, sizeOf(second).max);
      return { cost: 1 + (name === 'sets.equivalent' ? 2 * pairs : pairs) };
    }
    case 'lists.range':
      return allocation(number(first, Infinity));
    case 'slice':
      return allocation(Math.max(0, number(second, own) - number(first, 0)));
    case 'reverse':
      return target?.type.kind === 'string' ? { cost: 1 } : allocation(own);
    case 'flatten':
      return allocation(own, number(first, first === undefined ? 1 : Infinity));
    case 'distinct':
    case 'sort':
      return allocation(product(own, own), 2);
    case '@sortByAssociatedKeys':
      return allocation(product(sizeOf(first).max, sizeOf(first).max), 2);
    default:
      return undefined;
  }
}

/** The size of an IPv6 address in bytes. */
const addressSize = 16;

function estimateOperator(
  { name, params, result }: Overload,
  own: SizeRange,
  args: readonly EstimatedArgument[],
): CallEstimate {
  const left = sizeOf(args[0]);
  const right = sizeOf(args[1]);
  const isText = params[0]?.kind === 'string' || params[0]?.kind === 'bytes';
  switch (name) {
    case '_==_':
    case '_!=_':
      return { cost: name === '_==_' ? equalityCost(args) : letters(Math.min(left.max, right.max)) };
    case '_<_':
    case '_<=_':
    case '_>_':
    case '_>=_':
      return { cost: isText ? letters(Math.min(left.max, right.max)) : 1 };
    case '_+_': {
      const size = add(left, right);
      if (result.kind === 'list') return { cost: 1, size };
      return isText ? { cost: letters(size.max), size } : { cost: 1 };
    }
    case '@in':
      return { cost: params[1]?.kind === 'list' ? right.max : 1 };
    case 'startsWith':
    case 'endsWith':
      return { cost: letters(left.max) };
    case 'contains':
      return { cost: product(letters(own.max), letters(left.max)) };
    case 'strings.quote':
      return { cost: letters(left.max), size: { min: left.min + 2, max: left.max * 2 + 2 } };
    case 'bytes':
      return params[0]?.kind === 'string'
        ? { cost: letters(left.max), size: { min: left.min, max: left.max * 4 } }
        : { cost: 1 };
    case 'string':
      return params[0]?.kind === 'bytes'
        ? { cost: letters(left.max), size: { min: left.min / 4, max: left.max } }
        : { cost: 1 };
    default:
      return { cost: 1 };
  }
}

/** Types whose values are compared in one step. */
const comparable = /^(?:net\.|kubernetes\.(?:Quantity|Semver|authorization\.))/;

function equalityCost(args: readonly EstimatedArgument[]): number {
  const [left, right] = args as [EstimatedArgument, EstimatedArgument];
  if (left.type.name === right.type.name) {
    if (comparable.test(left.type.name)) return 1;
    if (left.type.name === 'kubernetes.NamedFormat') return letters(64);
    if (left.type.name === 'kubernetes.URL') return letters(right.size?.max ?? 1);
  }
  return letters(Math.min(sizeOf(left).max, sizeOf(right).max));
}

/** Returns the cost of reading a list: 1 for each element, and the cost of all its strings. */
function traversalCost(list: EstimatedArgument): number {
  const element = list.type.params[0];
  const count = sizeOf(list).max;
  if (element === undefined) return letters(count);
  const isText = element.kind === 'string' || element.kind === 'bytes';
  return product(count, isText ? 1 + letters(elementSize(list).max) : 1);
}

function elementSize({ declared }: EstimatedArgument): SizeRange {
  const element = declared?.params[0];
  return element === undefined ? unknown : { min: 0, max: element.maxElements ?? 0 };
}

function estimateJoin(list: EstimatedArgument, separator: EstimatedArgument | undefined): CallEstimate {
  const count = sizeOf(list);
  const element = elementSize(list);
  let size: SizeRange = { min: count.min * element.min, max: product(count.max, element.max) };
  if (separator !== undefined) {
    const own = sizeOf(separator);
    const between = { min: Math.max(0, count.min - 1), max: Math.max(0, count.max - 1) };
    size = add(size, { min: own.min * between.min, max: product(own.max, between.max) });
  }
  return { cost: letters(size.max), size };
}

/** Returns the size of a text after all occurrences of `from` are replaced by `to`. */
function replacedSize(text: SizeRange, from: SizeRange, to: SizeRange): SizeRange {
  return { min: shortestReplaced(text, from, to), max: longestReplaced(text, from, to) };
}

/** An empty `from` matches before each character and at the end. */
function longestReplaced(text: SizeRange, from: SizeRange, to: SizeRange): number {
  if (from.min === 0) return product(text.max + 1, to.max) + text.max;
  if (to.max <= from.min) return text.max;
  return product(Math.ceil(text.max / from.min), to.max);
}

function shortestReplaced(text: SizeRange, from: SizeRange, to: SizeRange): number {
  if (from.max === 0) return product(text.min + 1, to.min) + text.min;
  if (from.max <= to.min) return text.min;
  return product(Math.ceil(text.min / from.max), to.min);
}
