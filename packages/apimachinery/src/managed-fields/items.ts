import { getOwn, isMap, type JsonMap } from '../json.ts';
import type { ListSchema, Schema } from '../schema.ts';
import { keyElement } from './parse.ts';

/**
 * Returns the names of the keys that identify an item of a list.
 * @returns undefined for sets, whose items are scalars
 */
function associativeKeys(list: ListSchema): readonly string[] | undefined {
  if (list.listType === undefined) return list.patchMergeKey === undefined ? undefined : [list.patchMergeKey];
  return list.listType === 'map' ? (list.mapKeys ?? []) : undefined;
}

/** The error for a list item that cannot be identified, because it lacks all keys or has the wrong type. */
export class ListItemError extends Error {}

/**
 * Returns the path element of an item in a list of type `map` or `set`.
 * @throws ListItemError with upstream's message if the item lacks all keys
 */
export function listItemElement(list: ListSchema, item: unknown): string {
  const keys = associativeKeys(list);
  if (keys === undefined) return setItemElement(item);
  if (item === null || item === undefined)
    throw new ListItemError('associative list with keys may not have a null element');
  if (!isMap(item)) throw new ListItemError('associative list with keys may not have non-map elements');
  const values = keys.map((key): [string, unknown] => [key, keyValue(list, item, key)]);
  const present = values.filter(([, value]) => value !== undefined);
  if (present.length > 0 || keys.length === 0) return keyElement(present);
  const names = keys.map((key) => JSON.stringify(key)).join(' ');
  const missing = `associative list with keys has an element that omits all key fields [${names}]`;
  throw new ListItemError(`${missing} (and doesn't have default values for any key fields)`);
}

function keyValue(list: ListSchema, item: JsonMap, key: string): unknown {
  return getOwn(item, key) ?? getOwn(list.mapKeyDefaults, key) ?? publishedDefault(list.items, key);
}

/**
 * Returns the default value of a key. For required fields of built-in kinds, upstream publishes Go's zero value as the
 * default.
 */
function publishedDefault(items: Schema, key: string): string | number | undefined {
  if (items.type !== 'object' || items.unknown !== undefined) return undefined;
  const field = getOwn(items.fields, key);
  if (field?.presence !== 'required') return undefined;
  if (field.schema.type === 'string') return '';
  return field.schema.type === 'integer' ? 0 : undefined;
}

function setItemElement(item: unknown): string {
  if (item === null || item === undefined)
    throw new ListItemError("associative list without keys has an element that's an explicit null");
  if (Array.isArray(item)) throw new ListItemError('not supported: associative list with lists as elements');
  if (typeof item === 'object')
    throw new ListItemError("associative list without keys has an element that's a map type");
  return `v:${JSON.stringify(item)}`;
}

/** Returns the list items by path element. An element has several items only if the list has duplicates. */
export function indexItems(list: ListSchema, items: readonly unknown[]): Map<string, unknown[]> {
  const index = new Map<string, unknown[]>();
  for (const item of items) {
    const element = listItemElement(list, item);
    const sameItems = index.get(element);
    if (sameItems === undefined) index.set(element, [item]);
    else sameItems.push(item);
  }
  return index;
}

export function asMap(value: unknown): JsonMap | undefined {
  return isMap(value) ? value : undefined;
}

export function asList(value: unknown): unknown[] | undefined {
  return Array.isArray(value) ? (value as unknown[]) : undefined;
}

export function isEmptyMap(map: JsonMap | undefined): boolean {
  for (const key in map) if (map[key] !== undefined) return false;
  return true;
}
