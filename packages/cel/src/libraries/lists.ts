import type { Environment } from '../language/environment.ts';
import { EvaluationError } from '../language/errors.ts';
import { compareValues, Duration, areValuesEqual, identityText, toNumber, UnsignedInt } from '../language/values.ts';
import { checkInt64 } from './operators.ts';

const ordered = ['int', 'uint', 'double', 'bool', 'duration', 'timestamp', 'string', 'bytes'];
const zeros: Readonly<Record<string, unknown>> = {
  int: 0n,
  uint: new UnsignedInt(0n),
  double: 0,
  duration: new Duration(0n),
};

/** Declares the functions for lists and sets. */
export function registerLists(environment: Environment): void {
  for (const type of ordered)
    environment
      .function(`list(${type}).isSorted(): bool`, (list: unknown[]) =>
        list.every((item, i) => i === 0 || compareValues(list[i - 1], item) <= 0),
      )
      .function(`list(${type}).min(): ${type}`, (list: unknown[]) => extreme(list, -1, 'min'))
      .function(`list(${type}).max(): ${type}`, (list: unknown[]) => extreme(list, 1, 'max'))
      .function(`list(${type}).sort(): list(${type})`, (list: unknown[]) => list.toSorted(compareValues));
  for (const [type, zero] of Object.entries(zeros))
    environment.function(`list(${type}).sum(): ${type}`, (list: unknown[]) =>
      list.length === 0 ? zero : list.reduce(add),
    );
  environment
    .function('list(A).indexOf(A): int', (list: unknown[], item: unknown) =>
      BigInt(list.findIndex((each) => areValuesEqual(each, item))),
    )
    .function('list(A).lastIndexOf(A): int', (list: unknown[], item: unknown) =>
      BigInt(list.findLastIndex((each) => areValuesEqual(each, item))),
    )
    .function('list(A).distinct(): list(A)', distinct)
    .function('list(A).@sortByAssociatedKeys(list(B)): list(A)', (list: unknown[], keys: unknown[]) =>
      list
        .map((item, i) => ({ item, key: keys[i] }))
        .toSorted((a, b) => compareValues(a.key, b.key))
        .map(({ item }) => item),
    )
    .function('list(A).reverse(): list(A)', (list: unknown[]) => list.toReversed())
    .function('list(A).slice(int, int): list(A)', slice)
    .function('list(list(A)).flatten(): list(A)', (list: unknown[]) => list.flat())
    .function('list(dyn).flatten(int): list(dyn)', (list: unknown[], depth: bigint) => {
      if (depth < 0n) throw new EvaluationError('level must be non-negative');
      return list.flat(Number(depth));
    })
    .function('lists.range(int): list(int)', (size: bigint) => {
      if (size > maxRange) throw new EvaluationError(`range is longer than ${maxRange}`);
      return Array.from({ length: Number(size) }, (_, i) => BigInt(i));
    })
    .function('sets.contains(list(A), list(A)): bool', (list: unknown[], part: unknown[]) => isPart(part, list))
    .function('sets.equivalent(list(A), list(A)): bool', (a: unknown[], b: unknown[]) => isPart(a, b) && isPart(b, a))
    .function('sets.intersects(list(A), list(A)): bool', (a: unknown[], b: unknown[]) => {
      const contains = membership(b);
      return a.some(contains);
    });
}

const maxRange = 1_000_000n;

function isPart(part: unknown[], whole: unknown[]): boolean {
  return part.every(membership(whole));
}

/**
 * Returns a function that reports whether a value is in the list, in a time that does not depend on the list's length.
 */
function membership(list: readonly unknown[]): (item: unknown) => boolean {
  const texts = new Set(list.map(identityText));
  // Values without a text must be compared one by one. There are few of them.
  const others = list.filter((item) => identityText(item) === undefined);
  return (item) => {
    const text = identityText(item);
    return text === undefined ? others.some((each) => areValuesEqual(item, each)) : texts.has(text);
  };
}

function distinct(list: readonly unknown[]): unknown[] {
  const seen = new Set<string>();
  const others: unknown[] = [];
  return list.filter((item) => {
    const text = identityText(item);
    const isNew = text === undefined ? !others.some((each) => areValuesEqual(item, each)) : !seen.has(text);
    if (text === undefined) others.push(item);
    else seen.add(text);
    return isNew;
  });
}

function slice(list: unknown[], from: bigint, to: bigint): unknown[] {
  if (from < 0n || to < 0n) throw new EvaluationError(`cannot slice(${from}, ${to}), negative indexes not supported`);
  if (from > to)
    throw new EvaluationError(`cannot slice(${from}, ${to}), start index must be less than or equal to end index`);
  if (to > list.length) throw new EvaluationError(`cannot slice(${from}, ${to}), list is length ${list.length}`);
  return list.slice(Number(from), Number(to));
}

function add(a: unknown, b: unknown): unknown {
  if (a instanceof Duration && b instanceof Duration) return new Duration(a.nanos + b.nanos);
  if (a instanceof UnsignedInt && b instanceof UnsignedInt) return new UnsignedInt(a.value + b.value);
  if (typeof a === 'bigint' && typeof b === 'bigint') return checkInt64(a + b);
  const left = toNumber(a);
  const right = toNumber(b);
  if (left === undefined || right === undefined) throw new EvaluationError('no such overload');
  return Number(left) + Number(right);
}

function extreme(list: unknown[], sign: number, name: string): unknown {
  if (list.length === 0) throw new EvaluationError(`${name} called on empty list`);
  return list.reduce((best, item) => (Math.sign(compareValues(item, best)) === sign ? item : best));
}
