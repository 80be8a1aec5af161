import { createThreeWayPatch, deepEqual, isMap, type JsonMap } from '@wherry/apimachinery';
import { findResource } from '@wherry/api';
import type { ApiResource } from '../../resources/api-resource.ts';
import type { Unstructured } from '../../resources/unstructured.ts';

export interface ApplyPatch {
  readonly patch: JsonMap;
  readonly contentType: string;
}

/**
 * Creates the patch of a client-side apply. It sets the fields that differ between the manifest and the live object,
 * and removes the fields that only the last applied configuration contains. Built-in kinds get a strategic merge patch,
 * others a JSON merge patch.
 */
export function createApplyPatch(
  resource: ApiResource,
  original: Unstructured | undefined,
  modified: Unstructured,
  current: Unstructured,
): ApplyPatch {
  const known = findResource(resource.group, resource.version, resource.plural);
  if (known) {
    const patch = createThreeWayPatch(known.schema, original ?? {}, modified, current);
    return { patch, contentType: 'application/strategic-merge-patch+json' };
  }
  return { patch: mergeThreeWay(original ?? {}, modified, current), contentType: 'application/merge-patch+json' };
}

function mergeThreeWay(original: object, modified: object, current: object): JsonMap {
  const patch: JsonMap = {};
  const before = original as JsonMap;
  const wanted = modified as JsonMap;
  const live = current as JsonMap;
  for (const key of Object.keys(before)) {
    if (!(key in wanted) && key in live) patch[key] = null;
  }
  for (const [key, value] of Object.entries(wanted)) {
    const now = live[key];
    if (isMap(value) && isMap(now)) {
      const old = before[key];
      const inner = mergeThreeWay(isMap(old) ? old : {}, value, now);
      if (Object.keys(inner).length > 0) patch[key] = inner;
    } else if (!deepEqual(value, now)) {
      patch[key] = value;
    }
  }
  return patch;
}

/** Returns the fields that somebody else has changed since the last apply, and that this one would change again. */
export function overwrittenFields(last: unknown, wanted: unknown, live: unknown, path = ''): string[] {
  if (live === undefined || deepEqual(live, last) || deepEqual(live, wanted)) return [];
  if (typeof live !== 'object') return [path];
  const before = fieldsOf(last);
  const after = fieldsOf(wanted);
  const now = fieldsOf(live);
  return [...new Set([...before.keys(), ...after.keys()])].flatMap((key) =>
    overwrittenFields(before.get(key), after.get(key), now.get(key), `${path}.${key}`),
  );
}

/** Items of a list are identified by their names, if they have names. */
function fieldsOf(value: unknown): Map<string, unknown> {
  if (!Array.isArray(value)) return new Map(isMap(value) ? Object.entries(value) : []);
  return new Map(value.map((item: { name?: string } | null, index) => [item?.name ?? String(index), item]));
}
