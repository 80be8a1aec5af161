import type { Environment } from '../language/environment.ts';
import { EvaluationError } from '../language/errors.ts';
import {
  Duration,
  mapEntries,
  findMapEntry,
  Optional,
  setMapEntry,
  firstTimestamp,
  Timestamp,
  valueSize,
  UnsignedInt,
  type CelMap,
} from '../language/values.ts';

/** Declares the functions for optional values, and the functions that macros for maps use. */
export function registerOptionals(environment: Environment): void {
  environment
    .function('optional.of(V): optional(V)', (value: unknown) => Optional.of(value))
    .function('optional.ofNonZeroValue(V): optional(V)', (value: unknown) =>
      isZero(value) ? Optional.none : Optional.of(value),
    )
    .function('optional.none(): optional(V)', () => Optional.none)
    .function('optional(V).value(): V', (optional: Optional) => optional.value())
    .function('optional(V).hasValue(): bool', (optional: Optional) => optional.hasValue())
    .function('optional(V).or(optional(V)): optional(V)', (optional: Optional, other: Optional) =>
      optional.hasValue() ? optional : other,
    )
    .function('optional(V).orValue(V): V', (optional: Optional, other: unknown) =>
      optional.hasValue() ? optional.value() : other,
    )
    .function('optional.unwrap(list(optional(V))): list(V)', unwrap)
    .function('list(optional(V)).unwrapOpt(): list(V)', unwrap)
    .function('list(V).first(): optional(V)', (list: unknown[]) => at(list, 0))
    .function('list(V).last(): optional(V)', (list: unknown[]) => at(list, list.length - 1))
    .function('cel.@mapInsert(map(K, V), K, V): map(K, V)', insert)
    .function('cel.@mapInsert(map(K, V), map(K, V)): map(K, V)', (map: Map<unknown, unknown>, more: CelMap) => {
      for (const [key, value] of mapEntries(more)) insert(map, key, value);
      return map;
    });
}

function unwrap(list: Optional[]): unknown[] {
  return list.filter((item) => item.hasValue()).map((item) => item.value());
}

function at(list: unknown[], index: number): Optional {
  return index >= 0 && index < list.length ? Optional.of(list[index]) : Optional.none;
}

/**
 * Adds an entry to the map in the accumulator of a macro. Nothing else refers to the map, so it is changed in place.
 */
function insert(map: Map<unknown, unknown>, key: unknown, value: unknown): Map<unknown, unknown> {
  if (findMapEntry(map, key) !== undefined)
    throw new EvaluationError(`insert failed: key ${String(key)} already exists`);
  return setMapEntry(map, key, value);
}

function isZero(value: unknown): boolean {
  if (value instanceof UnsignedInt) return value.value === 0n;
  if (value instanceof Duration) return value.nanos === 0n;
  if (value instanceof Timestamp) return value.nanos === firstTimestamp.nanos;
  if (typeof value === 'object' && value !== null) return valueSize(value) === 0;
  return value === null || value === '' || value === 0 || value === 0n || value === false;
}
