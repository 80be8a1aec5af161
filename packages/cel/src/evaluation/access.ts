import { EvaluationError } from '../language/errors.ts';
import { findMapEntry, isMapValue, Optional, toNumber, typeNameOf, type CelMap } from '../language/values.ts';

/**
 * Returns a part of a value, or undefined if there is none.
 * @throws {EvaluationError} if the type of the index is wrong
 */
export function find(value: unknown, key: unknown): { value: unknown } | undefined {
  if (Array.isArray(value)) {
    const index = indexOf(key);
    if (index === undefined) throw new EvaluationError(`unsupported index type '${typeNameOf(key)}' in list`);
    return index >= 0 && index < value.length ? { value: value[index] as unknown } : undefined;
  }
  if (isMapValue(value)) return findMapEntry(value, key);
  // Other objects are values of libraries, which have fields.
  return typeof value === 'object' && value !== null ? findMapEntry(value as CelMap, key) : undefined;
}

function indexOf(key: unknown): number | undefined {
  const index = Number(toNumber(key));
  return Number.isInteger(index) ? index : undefined;
}

export function access(value: unknown, key: unknown): unknown {
  const found = find(value, key);
  if (found !== undefined) return found.value;
  if (Array.isArray(value)) throw new EvaluationError(`index out of bounds: ${String(key)}`);
  if (typeof value !== 'object') throw new EvaluationError('no such overload');
  throw new EvaluationError(`no such key: ${String(key)}`);
}

export function findOptional(optional: Optional, key: unknown): Optional {
  return optional.hasValue() ? asOptional(find(optional.value(), key)) : Optional.none;
}

export function asOptional(found: { value: unknown } | undefined): Optional {
  return found === undefined ? Optional.none : Optional.of(found.value);
}
