import { clone, deepEqual, getOwn, isMap, setOwn, type JsonMap } from '../json.ts';
import { checkDepth } from '../decoding/depth.ts';

/** Applies a merge patch (RFC 7386) to a copy of the document. */
export function mergePatch(document: unknown, patch: unknown): unknown {
  checkDepth(patch);
  return mergeValue(clone(document), patch);
}

function mergeValue(target: unknown, patch: unknown): unknown {
  // As in upstream, a list that does not replace an object loses the nulls in its items.
  if (!isMap(patch)) return isMap(target) ? patch : withoutNulls(patch);
  const result: JsonMap = isMap(target) ? target : {};
  for (const key in patch) {
    const value = patch[key];
    if (value === null) delete result[key];
    else setOwn(result, key, mergeValue(getOwn(result, key), value));
  }
  return result;
}

function withoutNulls(value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => (isMap(item) ? mergeValue({}, item) : withoutNulls(item)));
  return value;
}

/**
 * Creates the merge patch (RFC 7386) that changes `from` to `to`. Nulls in `to` are treated like missing fields,
 * because a merge patch cannot set null.
 */
export function createMergePatch(from: unknown, to: unknown): unknown {
  if (!isMap(from) || !isMap(to)) return clone(to);
  const patch: JsonMap = {};
  for (const [key, value] of Object.entries(to)) {
    const oldValue = getOwn(from, key);
    if (value === undefined || deepEqual(oldValue, value)) continue;
    setOwn(patch, key, isMap(oldValue) && isMap(value) ? createMergePatch(oldValue, value) : clone(value));
  }
  for (const key of Object.keys(from)) {
    if (from[key] !== undefined && getOwn(to, key) === undefined) setOwn(patch, key, null);
  }
  return patch;
}
