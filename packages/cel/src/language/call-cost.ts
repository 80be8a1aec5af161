import { encodeUtf8 } from './bytes.ts';
import type { Overload } from './environment.ts';
import { mapEntries, isMapValue, valueSize } from './values.ts';
import { uncountedCost } from './work-cost.ts';

/*
 * The costs of calls, as upstream charges them. They are part of the API: with other costs, upstream would accept
 * objects and expressions that are rejected here, or the reverse.
 */

/** The costs of creating a list, a map and a struct. */
export const listCreationCost = 10;
export const mapCost = 30;
export const structCost = 40;
/** The cost of reading one character. */
export const characterCost = 0.1;
/** The cost of one character of a regular expression. It is multiplied by the cost of reading the text. */
export const patternCharacterCost = 0.25;
/** The cost of one authorization check. The limit for an expression, 1,000,000, allows two. */
export const authorizerCost = 350_000;
/**
 * The check of a named format, such as `format.dns1123Label()`, costs as much as a match with a regular expression of
 * this length.
 */
export const formatPatternSize = 128;

const letters = (size: number, times = 1): number => Math.ceil(size * times * characterCost);
const patternCost = (text: number, pattern: number): number =>
  letters(text + 1) * Math.ceil(pattern * patternCharacterCost);

/** Returns the cost of a call. It depends only on the arguments, so that it can be charged before the call. */
export function callCost(name: string, overload: Overload, args: readonly unknown[]): number {
  // Upstream's cost reads the arguments too, so it is only calculated if they are small enough.
  const uncounted = uncountedCost(name, args);
  return uncounted === Infinity ? uncounted : uncounted + upstreamCost(name, overload, args);
}

function upstreamCost(name: string, overload: Overload, args: readonly unknown[]): number {
  const size = (i: number): number => valueSize(args[i]);
  switch (name) {
    case 'check':
      return authorizerCost;
    case 'fieldSelector':
    case 'labelSelector':
      return selectorCost(size(1));
    case 'isSorted':
    case 'sum':
    case 'max':
    case 'min':
    case 'indexOf':
    case 'lastIndexOf':
      return traversalCost(args[0]);
    case 'url':
    case 'lowerAscii':
    case 'upperAscii':
    case 'substring':
    case 'trim':
    case 'jsonpatch.escapeKey':
    case 'cidr':
    case 'isIP':
    case 'isCIDR':
    case 'quantity':
    case 'isQuantity':
    case 'semver':
    case 'isSemver':
    case 'strings.quote':
      return letters(size(0));
    case 'format':
      return letters(size(0)) + Math.max(0, countElements(args[1]) - freeElements);
    case 'startsWith':
    case 'endsWith':
      return letters(size(1));
    case 'ip':
      return overload.isMethod ? 1 : letters(size(0));
    case 'replace':
    case 'split':
    case 'ip.isCanonical':
      return letters(size(0), 2);
    case 'join':
      return letters(joinedSize(args), 2);
    case 'find':
    case 'findAll':
    case 'matches':
      return patternCost(size(0), size(1));
    case 'validate':
      return patternCost(size(1), formatPatternSize);
    case 'contains':
      return letters(size(0)) * letters(size(1));
    case '@in':
      return Array.isArray(args[1]) ? size(1) : 1;
    default:
      return listCost(name, args) ?? operatorCost(name, overload, args);
  }
}

/** The cost of functions that create lists or compare sets. */
function listCost(name: string, args: readonly unknown[]): number | undefined {
  const [first, second] = args;
  switch (name) {
    case 'sets.contains':
    case 'sets.intersects':
      return 1 + valueSize(first) * valueSize(second);
    case 'sets.equivalent':
      return 1 + 2 * valueSize(first) * valueSize(second);
    case 'lists.range':
      return 1 + listCreationCost + Math.max(0, Number(first));
    case 'slice':
      return 1 + listCreationCost + Math.max(0, Number(args[2]) - Number(second));
    case 'reverse':
      return typeof first === 'string' ? 1 : 1 + listCreationCost + valueSize(first);
    case 'flatten':
      return 1 + listCreationCost + valueSize(first) * Number(second ?? 1);
    case 'distinct':
    case 'sort':
      return comparisonCost(first as readonly unknown[]);
    case '@sortByAssociatedKeys':
      return comparisonCost(second as readonly unknown[]);
    default:
      return undefined;
  }
}

/** The cost of comparing all elements with each other. */
function comparisonCost(list: readonly unknown[]): number {
  return 1 + listCreationCost + Math.floor(list.length ** 2 * (isText(list[0]) ? 2 + characterCost : 2));
}

function operatorCost(name: string, { params }: Overload, args: readonly unknown[]): number {
  const left = () => valueSize(args[0]);
  const right = () => valueSize(args[1]);
  switch (name) {
    case 'containsIP':
    case 'containsCIDR': {
      const parsing = params[1]?.kind === 'string' ? letters(right()) : 0;
      return letters(left(), 2) + parsing + (name === 'containsCIDR' ? letters(left()) + 1 : 0);
    }
    case '_==_':
    case '_!=_':
      return letters(Math.min(left(), right()));
    case '_<_':
    case '_<=_':
    case '_>_':
    case '_>=_':
      return isText(args[0]) ? letters(Math.min(left(), right())) : 1;
    case '_+_':
      return isText(args[0]) ? letters(left() + right()) : 1;
    case 'bytes':
    case 'string':
      return isText(args[0]) && typeof args[0] !== (name === 'string' ? 'string' : 'object') ? letters(left()) : 1;
    default:
      return 1;
  }
}

function isText(value: unknown): boolean {
  return typeof value === 'string' || value instanceof Uint8Array;
}

/**
 * The number of values that `format()` writes without a cost. In upstream, all values are free, but many of them would
 * take too much time.
 */
const freeElements = 100;

function countElements(value: unknown): number {
  if (Array.isArray(value)) return value.reduce<number>((sum, item) => sum + countElements(item), 0);
  return isMapValue(value) ? mapEntries(value).reduce((sum, [, item]) => sum + countElements(item), 0) : 1;
}

/**
 * Returns the cost of parsing a label or field selector. It assumes the maximum number of requirements, which have at
 * least two characters each.
 */
export function selectorCost(size: number): number {
  return 10 + letters(size) + Math.ceil(size / 2) * 50;
}

function joinedSize([list, separator = '']: readonly unknown[]): number {
  const items = list as readonly unknown[];
  return items.reduce<number>(
    (sum, item) => sum + valueSize(item),
    Math.max(0, items.length - 1) * valueSize(separator),
  );
}

/** The cost of reading a whole value. */
function traversalCost(value: unknown): number {
  if (typeof value === 'string') return Math.floor(encodeUtf8(value).length * characterCost);
  if (value instanceof Uint8Array) return Math.floor(value.length * characterCost);
  if (Array.isArray(value)) return value.reduce<number>((sum, item) => sum + traversalCost(item), 0);
  if (isMapValue(value))
    return mapEntries(value).reduce((sum, [key, item]) => sum + traversalCost(key) + traversalCost(item), 0);
  return 1;
}
