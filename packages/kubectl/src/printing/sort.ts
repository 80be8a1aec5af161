import { isNumeric } from '@wherry/apimachinery';
import { parseRelaxedJsonPath } from '@wherry/apimachinery/json-path';
import { ascending } from '@wherry/basics/compare';
import { CliError } from '@wherry/command-line';
import { formatGoValue } from '../templates/go-text.ts';
import { findJsonPathValues } from '../templates/jsonpath.ts';

/** Sorts by the field at a JSONPath: numbers and quantities by value, other text in natural order. */
export function sortByPath<T>(items: readonly T[], path: string, objectOf: (item: T) => unknown): T[] {
  const nodes = parseRelaxedJsonPath(path);
  const keyed = items.map((item) => ({ item, key: findJsonPathValues(nodes, objectOf(item))[0] }));
  return keyed.toSorted((a, b) => compareValues(a.key, b.key)).map(({ item }) => item);
}

function compareValues(a: unknown, b: unknown): number {
  if (a === undefined || a === null) return b === undefined || b === null ? 0 : -1;
  if (b === undefined || b === null) return 1;
  if (isNumeric(a) && isNumeric(b)) return ascending(a, b);
  const left = formatGoValue(a);
  const right = formatGoValue(b);
  const x = quantity(left);
  const y = quantity(right);
  return x !== undefined && y !== undefined ? x - y : naturalOrder(left, right);
}

const suffixes: Record<string, number> = {
  '': 1,
  n: 1e-9,
  u: 1e-6,
  m: 1e-3,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
  E: 1e18,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
  Ei: 2 ** 60,
};

function quantity(text: string): number | undefined {
  const match = /^([-+]?(?:\d+\.?\d*|\.\d+))([numkMGTPE]|[KMGTPE]i)?$/.exec(text);
  return match ? Number(match[1]) * (suffixes[match[2] ?? ''] ?? 1) : undefined;
}

/** Compares text in natural order, in which `pod-2` comes before `pod-10`. */
export function naturalOrder(a: string, b: string): number {
  const digitsOrOthers = /\d+|\D+/g;
  const left = a.match(digitsOrOthers) ?? [];
  const right = b.match(digitsOrOthers) ?? [];
  for (let i = 0; i < Math.min(left.length, right.length); i++) {
    const x = left[i] ?? '';
    const y = right[i] ?? '';
    const bothNumbers = /^\d/.test(x) && /^\d/.test(y);
    const difference = bothNumbers ? Number(x) - Number(y) : ascending(x, y);
    if (difference !== 0) return difference;
  }
  return left.length - right.length;
}

/** Rejects a path that none of the objects has, because it is probably mistyped. Throws CliError. */
export function requireSortField(objects: readonly unknown[], path: string): void {
  const nodes = parseRelaxedJsonPath(path);
  if (objects.length === 0 || objects.some((object) => findJsonPathValues(nodes, object).length > 0)) return;
  const dotted = path.startsWith('.') ? path : `.${path}`;
  const shown = path.startsWith('{') ? path : `{${dotted}}`;
  throw new CliError(`couldn't find any field with path ${JSON.stringify(shown)} in the list of objects`);
}
