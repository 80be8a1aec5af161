type Parts = Record<string, unknown>;

/**
 * Replaces each part of a parsed JSON value with the same part of `similar`, if both are equal. The replicas of a
 * workload differ only in a few fields, so they then need a fraction of the memory.
 * @param value is changed, so no other code may have it yet
 * @returns `similar` if the whole value is equal to it, otherwise `value`
 */
export function shareEqualParts<T>(value: T, similar: unknown): T {
  // Equal strings are separate copies too.
  if (value === similar) return similar as T;
  if (!hasParts(value) || !hasParts(similar) || Array.isArray(value) !== Array.isArray(similar)) return value;
  const parts: Parts = value;
  const keys = Object.keys(parts);
  let equal = 0;
  for (const key of keys) {
    if (!Object.hasOwn(similar, key)) continue;
    const part = shareEqualParts(parts[key], similar[key]);
    if (part !== similar[key] || mayBeRounded(part)) continue;
    parts[key] = part;
    equal++;
  }
  return equal === keys.length && equal === Object.keys(similar).length ? (similar as T) : value;
}

/** The object that contains such a number also stores its exact value, so that object cannot be shared. */
function mayBeRounded(value: unknown): boolean {
  return typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER;
}

function hasParts(value: unknown): value is Parts {
  return typeof value === 'object' && value !== null;
}
