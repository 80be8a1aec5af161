import { concatBytes } from '../language/bytes.ts';
import type { Environment } from '../language/environment.ts';
import { EvaluationError } from '../language/errors.ts';
import {
  compareValues,
  Duration,
  areValuesEqual,
  itemIdentityOf,
  findMapEntry,
  markUnordered,
  firstTimestamp,
  nanosPerSecond,
  Timestamp,
  valueSize,
  UnsignedInt,
  type CelMap,
} from '../language/values.ts';

const ordered = ['bool', 'int', 'uint', 'double', 'string', 'bytes', 'timestamp', 'duration'];
const numbers = ['int', 'uint', 'double'];

/**
 * Declares the operators, and the functions `size` and `dyn`. Operators for access and logic are only declared here,
 * and implemented in evaluation/compiler.ts.
 */
export function registerOperators(environment: Environment): void {
  const special = (): never => {
    throw new Error('evaluated by the program');
  };
  for (const signature of [
    '_?_:_(bool, A, A): A',
    '_&&_(bool, bool): bool',
    '_||_(bool, bool): bool',
    '@not_strictly_false(bool): bool',
    '_==_(A, A): bool',
    '_!=_(A, A): bool',
    '_[_](list(A), int): A',
    '_[_](map(A, B), A): B',
    '_[_](optional(list(V)), int): optional(V)',
    '_[_](optional(map(K, V)), K): optional(V)',
    '_[?_](list(V), int): optional(V)',
    '_[?_](optional(list(V)), int): optional(V)',
    '_[?_](map(K, V), K): optional(V)',
    '_[?_](optional(map(K, V)), K): optional(V)',
  ])
    environment.function(signature, special);
  environment
    .function('!_(bool): bool', (value: boolean) => !value)
    .function('@in(A, list(A)): bool', (item: unknown, list: unknown[]) =>
      list.some((each) => areValuesEqual(item, each)),
    )
    .function('@in(A, map(A, B)): bool', (key: unknown, map: CelMap) => findMapEntry(map, key) !== undefined)
    .function('dyn(A): dyn', (value: unknown) => value);
  for (const type of ['string', 'bytes', 'list(A)', 'map(A, B)'])
    for (const signature of [`size(${type}): int`, `${type}.size(): int`])
      environment.function(signature, (value: unknown) => BigInt(valueSize(value)));
  registerComparisons(environment);
  registerArithmetic(environment);
}

function registerComparisons(environment: Environment): void {
  const tests: Readonly<Record<string, (order: number) => boolean>> = {
    '_<_': (order) => order < 0,
    '_<=_': (order) => order <= 0,
    '_>_': (order) => order > 0,
    '_>=_': (order) => order >= 0,
  };
  for (const [name, test] of Object.entries(tests)) {
    const handler = (a: unknown, b: unknown): boolean => test(compareValues(a, b));
    for (const type of ordered) {
      const others = numbers.includes(type) ? [type, ...numbers.filter((other) => other !== type)] : [type];
      for (const other of others) environment.function(`${name}(${type}, ${other}): bool`, handler);
    }
  }
}

const maxInt = 2n ** 63n - 1n;

export function checkInt64(value: bigint): bigint {
  if (value > maxInt || value < -maxInt - 1n) throw new EvaluationError('integer overflow');
  return value;
}

type Calculation = (a: bigint, b: bigint) => bigint;

const calculations: Readonly<Record<string, readonly [Calculation, ((a: number, b: number) => number)?]>> = {
  '_+_': [(a, b) => a + b, (a, b) => a + b],
  '_-_': [(a, b) => a - b, (a, b) => a - b],
  '_*_': [(a, b) => a * b, (a, b) => a * b],
  '_/_': [(a, b) => a / nonZero(b, 'division by zero'), (a, b) => a / b],
  '_%_': [(a, b) => a % nonZero(b, 'modulus by zero')],
};

function nonZero(value: bigint, message: string): bigint {
  if (value === 0n) throw new EvaluationError(message);
  return value;
}

function registerArithmetic(environment: Environment): void {
  for (const [name, [whole, fraction]] of Object.entries(calculations)) {
    if (fraction !== undefined) environment.function(`${name}(double, double): double`, fraction);
    environment
      .function(`${name}(int, int): int`, (a: bigint, b: bigint) => checkInt64(whole(a, b)))
      .function(
        `${name}(uint, uint): uint`,
        (a: UnsignedInt, b: UnsignedInt) => new UnsignedInt(whole(a.value, b.value)),
      );
  }
  environment
    .function('-_(double): double', (value: number) => -value)
    .function('-_(int): int', (value: bigint) => checkInt64(-value))
    .function('_+_(string, string): string', (a: string, b: string) => a + b)
    .function('_+_(bytes, bytes): bytes', (a: Uint8Array, b: Uint8Array) => concatBytes([a, b]))
    .function('_+_(list(A), list(A)): list(A)', concatenate)
    .function('_+_(duration, duration): duration', (a: Duration, b: Duration) => new Duration(a.nanos + b.nanos))
    .function('_+_(duration, timestamp): timestamp', (a: Duration, b: Timestamp) => timestampAt(a.nanos + b.nanos))
    .function('_+_(timestamp, duration): timestamp', (a: Timestamp, b: Duration) => timestampAt(a.nanos + b.nanos))
    .function('_-_(duration, duration): duration', (a: Duration, b: Duration) => new Duration(a.nanos - b.nanos))
    .function('_-_(timestamp, duration): timestamp', (a: Timestamp, b: Duration) => timestampAt(a.nanos - b.nanos))
    .function('_-_(timestamp, timestamp): duration', (a: Timestamp, b: Timestamp) => new Duration(a.nanos - b.nanos));
}

/** @throws {EvaluationError} unless the time is between the years 1 and 9999 */
export function timestampAt(nanos: bigint): Timestamp {
  if (nanos >= firstTimestamp.nanos && nanos < 253_402_300_800n * nanosPerSecond) return new Timestamp(nanos);
  throw new EvaluationError('timestamp overflow');
}

/** Joins two lists. If their items have keys, only the last item with each key is kept. */
function concatenate(a: readonly unknown[], b: readonly unknown[]): unknown[] {
  const identity = itemIdentityOf(a);
  if (identity === undefined) return [...a, ...b];
  const merged = [...new Map([...a, ...b].map((item) => [identity(item), item])).values()];
  markUnordered(merged, identity);
  return merged;
}
