import { clone, deepEqual, getOwn, isMap, setOwn, type JsonMap } from '../json.ts';
import { checkDepth } from '../decoding/depth.ts';
import type { ListSchema, Schema } from '../schema.ts';
import { badRequest, requestTooLarge } from '../status.ts';

type KeyOf = (item: unknown) => unknown;

/**
 * Sorts a merged list by the directive $setElementOrder. Elements that are not in the directive keep their order in the
 * live list, and stay before the elements that followed them there.
 */
function orderElements(merged: unknown[], order: unknown[], live: unknown[], keyOf: KeyOf): unknown[] {
  const orderPositions = positionsByKey(order, keyOf);
  const livePositions = positionsByKey(live, keyOf);
  const named = merged.filter((item) => orderPositions.has(keyOf(item)));
  const unnamed = merged.filter((item) => !orderPositions.has(keyOf(item)));
  const rank = (of: Map<unknown, number>, item: unknown): number => of.get(keyOf(item)) ?? Number.MAX_SAFE_INTEGER;
  named.sort((a, b) => rank(orderPositions, a) - rank(orderPositions, b));
  unnamed.sort((a, b) => rank(livePositions, a) - rank(livePositions, b));
  return interleave(unnamed, named, livePositions, keyOf);
}

function interleave(left: unknown[], right: unknown[], livePositions: Map<unknown, number>, keyOf: KeyOf): unknown[] {
  const result: unknown[] = [];
  let i = 0;
  let j = 0;
  while (i < left.length && j < right.length) {
    const a = livePositions.get(keyOf(left[i]));
    const b = livePositions.get(keyOf(right[j]));
    if (a !== undefined && b !== undefined && a < b) result.push(left[i++]);
    else result.push(right[j++]);
  }
  return [...result, ...left.slice(i), ...right.slice(j)];
}

/** Returns the position of the first element with each key. Ports with different protocols can have the same key. */
function positionsByKey(list: unknown[], keyOf: KeyOf): Map<unknown, number> {
  const positions = new Map<unknown, number>();
  for (const [index, item] of list.entries()) {
    const key = keyOf(item);
    if (!positions.has(key)) positions.set(key, index);
  }
  return positions;
}

export function sameOrder(a: unknown[], b: unknown[], keyOf: KeyOf): boolean {
  return deepEqual(a.map(keyOf), b.map(keyOf));
}

/**
 * Applies a strategic merge patch to a copy of the document. Lists are merged by the keys in the schema. The directives
 * $patch, $retainKeys, $deleteFromPrimitiveList and $setElementOrder control the merge.
 * @throws StatusError 400 for invalid directives
 */
export function strategicMergePatch(schema: Schema, document: unknown, patch: unknown): unknown {
  if (!isMap(patch)) throw badRequest('invalid strategic merge patch: the patch must be an object');
  checkDepth(patch);
  return mergeMaps(isMap(document) ? clone(document) : {}, patch, schema);
}

const deletePrefix = '$deleteFromPrimitiveList/';
const orderPrefix = '$setElementOrder/';

/**
 * Returns the schema of a field or map value.
 * @returns undefined if it is unknown
 */
export function fieldSchema(schema: Schema | undefined, key: string): Schema | undefined {
  if (schema?.type === 'object') return getOwn(schema.fields, key)?.schema;
  return schema?.type === 'map' ? schema.values : undefined;
}

export function patchStrategies(schema: Schema | undefined): readonly string[] {
  const strategy = schema?.type === 'list' || schema?.type === 'object' ? schema.patchStrategy : undefined;
  return strategy?.split(',') ?? [];
}

/** Merges a patch into a map, in place. */
function mergeMaps(original: JsonMap, patch: JsonMap, schema: Schema | undefined): JsonMap {
  const directive = getOwn(patch, '$patch');
  if (directive === 'replace') return withoutDirectives(patch);
  if (directive === 'delete') return {};
  if (directive !== undefined && directive !== 'merge') {
    throw badRequest(`unknown patch type ${JSON.stringify(directive)} in map`);
  }
  const result = retainKeys(original, patch);
  for (const key in patch) {
    const value = patch[key];
    if (key === '$patch' || key === '$retainKeys') continue;
    if (key.startsWith(orderPrefix) || key.startsWith(deletePrefix)) {
      const field = key.slice(key.indexOf('/') + 1);
      if (!Object.hasOwn(patch, field) && value !== null)
        applyList(result, field, undefined, patch, fieldSchema(schema, field));
    } else if (value === null) {
      delete result[key];
    } else {
      mergeKey(result, key, value, patch, fieldSchema(schema, key));
    }
  }
  return result;
}

function retainKeys(original: JsonMap, patch: JsonMap): JsonMap {
  const retained = getOwn(patch, '$retainKeys');
  if (retained === undefined) return original;
  if (!Array.isArray(retained)) throw badRequest('invalid patch format of $retainKeys: it must be a list of keys');
  const keys = new Set<unknown>(retained);
  for (const [key, value] of Object.entries(patch)) {
    if (!key.startsWith('$') && value !== null && !keys.has(key)) {
      throw badRequest('directives $retainKeys must be a superset of all the fields present in the patch');
    }
  }
  for (const key of Object.keys(original)) if (!keys.has(key)) delete original[key];
  return original;
}

function mergeKey(result: JsonMap, key: string, value: unknown, patch: JsonMap, schema: Schema | undefined): void {
  if (isMap(value)) {
    const existing = getOwn(result, key);
    const isReplaced = patchStrategies(schema).includes('replace');
    setOwn(result, key, isReplaced ? value : mergeMaps(isMap(existing) ? existing : {}, value, schema));
  } else if (Array.isArray(value)) {
    applyList(result, key, value, patch, schema);
  } else {
    setOwn(result, key, value);
  }
}

/** Merges a list with its directives for deletions and order. */
function applyList(result: JsonMap, key: string, value: unknown[] | undefined, patch: JsonMap, schema?: Schema): void {
  const existing = getOwn(result, key);
  const original: unknown[] = Array.isArray(existing) ? (existing as unknown[]) : [];
  const deletions = listDirective(patch, `${deletePrefix}${key}`);
  // Without the directive, the elements of the patch come first, in their order. So an added container comes before the
  // existing ones. A new list has that order already.
  const order = listDirective(patch, `${orderPrefix}${key}`) ?? (original.length > 0 ? value : undefined);
  const list = schema?.type === 'list' ? schema : undefined;
  if (!patchStrategies(list).includes('merge')) {
    if (value !== undefined) setOwn(result, key, replacingElements(value, list, Array.isArray(existing)));
    return;
  }
  const keyOf = elementKey(list?.patchMergeKey);
  let merged = list?.patchMergeKey === undefined ? mergePrimitives(original, value ?? [], deletions) : original;
  if (list?.patchMergeKey !== undefined && value !== undefined) {
    merged = mergeElements(original, value, list, list.patchMergeKey);
  }
  if (order !== undefined) merged = orderElements(merged, order, original, keyOf);
  if (existing !== undefined || value !== undefined) setOwn(result, key, merged);
}

function listDirective(patch: JsonMap, key: string): unknown[] | undefined {
  const value = getOwn(patch, key);
  if (value === undefined || value === null) return undefined;
  if (!Array.isArray(value)) throw badRequest(`invalid patch format of ${key.split('/')[0]}: it must be a list`);
  return value as unknown[];
}

export function elementKey(mergeKey: string | undefined): KeyOf {
  if (mergeKey === undefined) return (item) => item;
  return (item) => (isMap(item) ? getOwn(item, mergeKey) : undefined);
}

function mergePrimitives(original: unknown[], value: unknown[], deletions: unknown[] = []): unknown[] {
  const merged = new Set(original);
  for (const item of deletions) merged.delete(item);
  for (const item of value) merged.add(item);
  return [...merged];
}

/**
 * Maximum number of elements with lists that a patch may merge into one element. Each of them is merged with the whole
 * lists of that element.
 */
const maxMergesPerElement = 10;

function mergeElements(original: unknown[], patch: unknown[], list: ListSchema, mergeKey: string): unknown[] {
  const keyOf = elementKey(mergeKey);
  const requiredKeyOf = (item: JsonMap): unknown => {
    const key = keyOf(item);
    if (key !== undefined) return key;
    throw badRequest(`map: ${JSON.stringify(item)} does not contain declared merge key: ${mergeKey}`);
  };
  let replaced = false;
  const deleted = new Set<unknown>();
  const changes: JsonMap[] = [];
  for (const item of patch) {
    if (!isMap(item)) throw badRequest('unable to merge list of primitives with a list that merges by key');
    const directive = getOwn(item, '$patch');
    if (directive === 'replace') replaced = true;
    else if (directive !== 'delete') changes.push(item);
    else if (original.length > 0) deleted.add(requiredKeyOf(item));
  }
  // A new or replaced list may contain elements with the same merge key, such as two ports with different protocols.
  if (replaced || original.length === 0) return changes.map((item) => mergeMaps({}, item, list.items));
  const merged = original.filter((item) => !deleted.has(keyOf(item)));
  const positions = positionsByKey(merged, keyOf);
  const merges = new Map<unknown, number>();
  for (const item of changes) {
    const key = requiredKeyOf(item);
    const index = positions.get(key);
    if (index === undefined) {
      positions.set(key, merged.length);
      merged.push(addedElement(item, list));
      continue;
    }
    if (hasList(item)) merges.set(key, (merges.get(key) ?? 0) + 1);
    if ((merges.get(key) ?? 0) > maxMergesPerElement)
      throw requestTooLarge(
        `the patch changes the lists of ${mergeKey}=${JSON.stringify(key)} more than ${maxMergesPerElement} times`,
      );
    const existing = merged[index];
    merged[index] = mergeMaps(isMap(existing) ? existing : {}, item, list.items);
  }
  return merged;
}

function hasList(value: unknown): boolean {
  return Array.isArray(value) || (isMap(value) && Object.values(value).some(hasList));
}

/** Returns the elements of a list that is not merged, without directives. */
function replacingElements(value: unknown[], list: ListSchema | undefined, listExists: boolean): unknown[] {
  const toElement = (item: JsonMap) => (listExists ? addedElement(item, list) : mergeMaps({}, item, list?.items));
  return value
    .filter((item) => !(isMap(item) && Object.hasOwn(item, '$patch') && Object.keys(item).length === 1))
    .map((item) => (isMap(item) ? toElement(item) : item));
}

/**
 * Returns a new element for an existing list. As in upstream, it keeps its nulls. Decoding turns a null in a map into a
 * zero value, as it does in a new object.
 */
function addedElement(item: JsonMap, list: ListSchema | undefined): JsonMap {
  return hasDirectives(item) ? mergeMaps({}, item, list?.items) : clone(item);
}

function hasDirectives(value: unknown): boolean {
  if (Array.isArray(value)) return value.some(hasDirectives);
  return isMap(value) && Object.entries(value).some(([key, item]) => key.startsWith('$') || hasDirectives(item));
}

function withoutDirectives(patch: JsonMap): JsonMap {
  const { $patch: _, ...changes } = patch;
  return mergeMaps({}, changes, undefined);
}
