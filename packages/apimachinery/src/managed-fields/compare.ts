import { deepEqual, getOwn, type UnequalParts } from '../json.ts';
import { any, type ListSchema, type Schema } from '../schema.ts';
import { type Shape, shapeOf, childSchema } from '../shape.ts';
import {
  FieldSetBuilder,
  isEmptyFieldSet,
  leafNode,
  recursiveDifference,
  sortElements,
  union,
  type FieldSet,
} from './field-set.ts';
import { asList, asMap, indexItems, isEmptyMap } from './items.ts';

/** The fields by which two objects differ. */
export interface Comparison {
  readonly added: FieldSet;
  readonly modified: FieldSet;
  readonly removed: FieldSet;
}

/**
 * Compares two objects field by field.
 * @throws ListItemError for list items without the keys of the list
 */
export function compareObjects(schema: Schema, before: unknown, after: unknown): Comparison {
  const comparer = new Comparer();
  comparer.compare(schema, before, after);
  return { added: comparer.added.set, modified: comparer.modified.set, removed: comparer.removed.set };
}

/** Returns the added and modified fields. The writer of the new object becomes their owner. */
export function changedFields(comparison: Comparison): FieldSet {
  return union(comparison.added, comparison.modified);
}

export function excludeFields(comparison: Comparison, ignored: FieldSet): Comparison {
  if (isEmptyFieldSet(ignored)) return comparison;
  return {
    added: recursiveDifference(comparison.added, ignored),
    modified: recursiveDifference(comparison.modified, ignored),
    removed: recursiveDifference(comparison.removed, ignored),
  };
}

class Comparer {
  readonly added = new FieldSetBuilder();
  readonly modified = new FieldSetBuilder();
  readonly removed = new FieldSetBuilder();
  readonly #builders = [this.added, this.modified, this.removed];
  readonly #unequal: UnequalParts = new Map();
  #depth = 0;

  /** Compares the values at the current path. Undefined means that there is no value. Null is a value. */
  compare(schema: Schema, before: unknown, after: unknown): void {
    if (before === undefined && this.#depth > 0) return this.added.insert(addedFieldSet(schema, after));
    if (deepEqual(before, after, this.#unequal)) return;
    const shape = shapeOf(schema, after ?? before);
    const other = shapeOf(schema, before ?? after);
    // Without a schema, the type of a value can change, for example from a map to a list. Its old fields are then
    // removed, and the new ones are added.
    const isLeaf =
      shape.kind === other.kind ? this.#compareAs(shape, before, after) : this.#replace(other, shape, before, after);
    if (isLeaf) return;
    if (before === undefined) this.added.insert();
    else if (after === undefined) this.removed.insert();
  }

  /**
   * Compares two values with the same merge behaviour.
   * @returns true if the values are compared as a whole, false if their fields or items are compared one by one
   */
  #compareAs(shape: Shape, before: unknown, after: unknown): boolean {
    if (shape.kind === 'scalar' || shape.atomic) return this.#leaf(before, after);
    if (shape.kind === 'map') {
      const from = asMap(before);
      const to = asMap(after);
      // An empty map differs from an absent one.
      if (isEmptyMap(from) && isEmptyMap(to)) return this.#leaf(before, after);
      this.#compareMaps(shape.schema, from ?? {}, to ?? {});
      return false;
    }
    const from = asList(before) ?? [];
    const to = asList(after) ?? [];
    if (from.length === 0 && to.length === 0) return this.#leaf(before, after);
    this.#compareLists(shape.list!, from, to);
    return false;
  }

  #enter(element: string): void {
    this.#depth++;
    for (const builder of this.#builders) builder.enter(element);
  }

  #leave(): void {
    this.#depth--;
    for (const builder of this.#builders) builder.leave();
  }

  #replace(was: Shape, is: Shape, before: unknown, after: unknown): boolean {
    if (was.kind === 'map' && !was.atomic) this.#compareAs(was, before, undefined);
    if (is.kind === 'map' && !is.atomic) this.#compareAs(is, undefined, after);
    return this.#leaf(before, after);
  }

  #leaf(before: unknown, after: unknown): true {
    if (before === undefined) this.added.insert();
    else if (after === undefined) this.removed.insert();
    else this.modified.insert();
    return true;
  }

  /**
   * Compares two maps. The fields are visited in the order in which field sets are stored, so that the results need no
   * sorting.
   */
  #compareMaps(schema: Schema, before: Record<string, unknown>, after: Record<string, unknown>): void {
    const names = Object.keys(after);
    for (const name in before) if (!Object.hasOwn(after, name)) names.push(name);
    if (names.length > 1) names.sort();
    for (const name of names) this.#field(schema, name, getOwn(before, name), getOwn(after, name));
  }

  #field(schema: Schema, name: string, before: unknown, after: unknown): void {
    if (before === after) return;
    this.#enter(`f:${name}`);
    this.compare(childSchema(schema, name) ?? any, before, after);
    this.#leave();
  }

  #compareLists(list: ListSchema, before: unknown[], after: unknown[]): void {
    const from = indexItems(list, before);
    const to = indexItems(list, after);
    for (const element of sortElements([...new Set([...from.keys(), ...to.keys()])])) {
      this.#enter(element);
      this.#items(list, from.get(element) ?? [], to.get(element) ?? []);
      this.#leave();
    }
  }

  /**
   * Compares the list items at the current path. If the list has several items with the same key, they are compared as
   * a group.
   */
  #items(list: ListSchema, before: unknown[], after: unknown[]): void {
    if (before.length <= 1 && after.length <= 1) this.compare(list.items, before[0], after[0]);
    else if (before.length > 1 && after.length > 1) {
      if (!deepEqual(before, after, this.#unequal)) this.modified.insert();
    } else if (before.length > 1) {
      if (after.length === 1) this.compare(list.items, undefined, after[0]);
      this.removed.insert();
    } else {
      if (before.length === 1) this.compare(list.items, before[0], undefined);
      this.added.insert();
    }
  }
}

/**
 * Returns the field set of an added value, with all of its fields and items, in the order in which field sets are
 * stored.
 */
function addedFieldSet(schema: Schema, value: unknown): FieldSet {
  const shape = shapeOf(schema, value);
  if (shape.kind === 'scalar' || shape.atomic) return leafNode;
  const node: Record<string, FieldSet> = { '.': leafNode };
  if (shape.kind === 'map') {
    const map = asMap(value) ?? {};
    const names = Object.keys(map);
    if (names.length > 1) names.sort();
    for (const name of names) {
      if (map[name] === undefined) continue;
      node[`f:${name}`] = addedFieldSet(childSchema(shape.schema, name) ?? any, map[name]);
    }
  } else {
    const items = indexItems(shape.list!, asList(value) ?? []);
    for (const element of sortElements([...items.keys()])) {
      const sameItems = items.get(element)!;
      node[element] = sameItems.length > 1 ? leafNode : addedFieldSet(shape.list!.items, sameItems[0]);
    }
  }
  for (const element in node) if (element !== '.') return node;
  return leafNode;
}
