import { getOwn, setOwn, type JsonMap } from '../json.ts';
import { any, type ListSchema, type Schema } from '../schema.ts';
import { shapeOf, childSchema } from '../shape.ts';
import { isEmptyFieldSet, isMember, type FieldSet } from './field-set.ts';
import { asList, asMap, indexItems, isEmptyMap, listItemElement } from './items.ts';

/**
 * Merges an applied configuration into the live object. The result shares parts with both arguments, which are not
 * changed. List items follow the order of the configuration.
 * @throws ListItemError for list items without the keys of the list
 */
export function mergeConfiguration(schema: Schema, live: unknown, applied: unknown): unknown {
  if (applied === undefined) return live;
  if (live === undefined || live === null) return applied;
  const shape = shapeOf(schema, applied ?? live);
  if (shape.kind !== shapeOf(schema, live).kind || shape.kind === 'scalar' || shape.atomic) return applied;
  // An empty or null collection in the configuration does not clear the live one.
  if (shape.kind === 'map') {
    const from = asMap(live);
    const to = asMap(applied);
    if (isEmptyMap(to)) return isEmptyMap(from) ? applied : live;
    return mergeMaps(shape.schema, from ?? {}, to ?? {});
  }
  const from = asList(live) ?? [];
  const to = asList(applied) ?? [];
  if (to.length === 0) return from.length === 0 ? applied : live;
  return mergeLists(shape.list!, from, to);
}

function mergeMaps(schema: Schema, live: JsonMap, applied: JsonMap): JsonMap {
  const result = { ...live };
  for (const name in applied) {
    const merged = mergeConfiguration(childSchema(schema, name) ?? any, getOwn(live, name), applied[name]);
    setOwn(result, name, merged);
  }
  return result;
}

/**
 * Merges two lists by the keys of their items. Live items that are not in the configuration keep their position
 * relative to the others as far as possible. Live items with duplicate keys are replaced by the applied item.
 */
function mergeLists(list: ListSchema, live: unknown[], applied: unknown[]): unknown[] {
  const liveItems = live.map((item) => ({ element: listItemElement(list, item), item }));
  const liveIndex = indexItems(list, live);
  const appliedElements = applied.map((item) => listItemElement(list, item));
  const appliedSet = new Set(appliedElements);
  const shared = appliedElements.filter((element) => liveIndex.has(element));
  let nextShared = 0;
  const merged = new Set<string>();
  const result: unknown[] = [];
  const take = (index: number): void => {
    const element = appliedElements[index]!;
    merged.add(element);
    const same = liveIndex.get(element) ?? [];
    result.push(mergeConfiguration(list.items, same.length === 1 ? same[0] : undefined, applied[index]));
    if (shared[nextShared] === element) nextShared++;
  };
  let livePosition = 0;
  let appliedPosition = 0;
  while (livePosition < liveItems.length || appliedPosition < applied.length) {
    const liveItem = liveItems[livePosition];
    if (liveItem !== undefined) {
      if (liveItem.element === appliedElements[appliedPosition]) {
        take(appliedPosition++);
        livePosition++;
        continue;
      }
      if (!appliedSet.has(liveItem.element)) {
        result.push(liveItem.item);
        livePosition++;
        continue;
      }
      // A live item that is also in the configuration is merged at its position in the configuration.
      if (
        merged.has(liveItem.element) ||
        (appliedPosition < applied.length && shared[nextShared] !== liveItem.element)
      ) {
        livePosition++;
        continue;
      }
    }
    if (appliedPosition < applied.length) take(appliedPosition++);
    else livePosition++;
  }
  return result;
}

/**
 * Removes the fields and list items of a field set from a value.
 * @returns undefined if nothing remains of the value
 */
export function removeFields(schema: Schema, value: unknown, set: FieldSet): unknown {
  if (isEmptyFieldSet(set)) return value;
  const shape = shapeOf(schema, value);
  if (shape.kind === 'scalar') return value;
  if (shape.kind === 'map') {
    const map = asMap(value);
    if (map === undefined || isEmptyMap(map)) return value;
    return shape.atomic ? undefined : removeFromMap(shape.schema, map, set);
  }
  const items = asList(value);
  if (items === undefined || items.length === 0) return value;
  return shape.atomic ? undefined : removeFromList(shape.list!, items, set);
}

function removeFromMap(schema: Schema, map: JsonMap, set: FieldSet): JsonMap | undefined {
  const result: JsonMap = {};
  let hasFields = false;
  for (const name in map) {
    const node = set[`f:${name}`];
    if (node !== undefined && isMember(node)) continue;
    const child = map[name];
    const rest = node === undefined ? child : removeFields(childSchema(schema, name) ?? any, child, node);
    // Null marks a field that became empty. dropEmptiedFields() removes the marks.
    setOwn(result, name, rest === undefined && child !== undefined ? null : rest);
    hasFields = true;
  }
  return hasFields ? result : undefined;
}

function removeFromList(list: ListSchema, items: unknown[], set: FieldSet): unknown[] | undefined {
  const result: unknown[] = [];
  for (const item of items) {
    const node = set[listItemElement(list, item)];
    if (node === undefined) result.push(item);
    else if (!isMember(node)) result.push(removeFields(list.items, item, node) ?? {});
  }
  return result.length > 0 ? result : undefined;
}

/** Removes the nulls with which removeFields() marked fields that became empty. */
export function dropEmptiedFields(before: unknown, pruned: unknown): unknown {
  const from = asMap(before);
  const to = asMap(pruned);
  if (from === undefined || to === undefined || from === to) return pruned;
  const result = { ...to };
  for (const name of Object.keys(to)) {
    const liveValue = getOwn(from, name) ?? null;
    if (to[name] === null && liveValue !== null) delete result[name];
    else setOwn(result, name, dropEmptiedFields(liveValue, to[name]));
  }
  return result;
}
