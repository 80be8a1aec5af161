import { compareText } from '../json.ts';

/**
 * A set of field paths in the format of metadata.managedFields (FieldsV1). Each key is a path element: `f:name` for a
 * field, `k:{...}` for a list item by its keys, `v:...` for a value in a set, `i:0` for an index. A path is in the set
 * if its node is empty or has the key `.`. Field sets are immutable, so unchanged sets can be recognized by identity.
 */
export interface FieldSet {
  readonly [element: string]: FieldSet;
}

type MutableFieldSet = Record<string, FieldSet>;

export const emptyFieldSet: FieldSet = Object.freeze({});
/** The node of a path without children in a field set. */
export const leafNode: FieldSet = Object.freeze({});

/** Nodes with many children. V8 collects all keys of such an object before it returns the first one. */
const largeNodes = new WeakSet<FieldSet>();
const largeNodeSize = 32;

export function isEmptyFieldSet(set: FieldSet): boolean {
  if (set === leafNode) return true;
  if (largeNodes.has(set)) return false;
  const size = Object.keys(set).length;
  if (size >= largeNodeSize) largeNodes.add(set);
  return size === 0;
}

/** Whether the set contains the path of this node itself, and not only paths below it. */
export function isMember(node: FieldSet): boolean {
  return '.' in node || isEmptyFieldSet(node);
}

/**
 * Creates a node. `member` is whether the set contains the path of the node itself.
 * @returns undefined if the node would be empty
 */
function buildNode(member: boolean, children: FieldSet): FieldSet | undefined {
  const result: MutableFieldSet = member ? { '.': leafNode } : {};
  let hasChildren = false;
  for (const element in children) {
    if (element === '.') continue;
    result[element] = children[element]!;
    hasChildren = true;
  }
  if (hasChildren) return result;
  return member ? leafNode : undefined;
}

/** Returns the union of many field sets. It joins halves, so that no field is copied once for each set. */
export function unionOfAll(sets: readonly FieldSet[]): FieldSet {
  if (sets.length <= 1) return sets[0] ?? emptyFieldSet;
  const half = sets.length >> 1;
  return union(unionOfAll(sets.slice(0, half)), unionOfAll(sets.slice(half)));
}

/** Returns the union of two field sets. It is `a` or `b` itself if the other set adds nothing. */
export function union(a: FieldSet, b: FieldSet): FieldSet {
  if (isEmptyFieldSet(a) && !isEmptyFieldSet(b)) return b;
  let result: MutableFieldSet | undefined;
  for (const element in b) {
    if (element === '.') continue;
    const left = a[element];
    const merged = left === undefined ? b[element]! : unionNode(left, b[element]!);
    if (merged === left) continue;
    result ??= { ...a };
    result[element] = merged;
  }
  return result ?? a;
}

function unionNode(a: FieldSet, b: FieldSet): FieldSet {
  const member = isMember(a);
  const children = union(a, b);
  if (member && isEmptyFieldSet(children)) return a;
  if ('.' in children || !(member || isMember(b))) return children;
  return { '.': leafNode, ...children };
}

/** Removes the paths in `b` from `a`, but not the paths below them. Returns `a` itself if nothing is removed. */
export function difference(a: FieldSet, b: FieldSet): FieldSet {
  return subtract(a, b, false);
}

/** Removes the paths in `b` from `a`, together with all paths below them. */
export function recursiveDifference(a: FieldSet, b: FieldSet): FieldSet {
  return subtract(a, b, true);
}

function subtract(a: FieldSet, b: FieldSet, recursive: boolean): FieldSet {
  let result: MutableFieldSet | undefined;
  for (const element in a) {
    const left = a[element]!;
    const right = element === '.' ? undefined : b[element];
    const rest = right === undefined ? left : subtractNode(left, right, recursive);
    if (rest !== left) result ??= elementsBefore(a, element);
    if (result !== undefined && rest !== undefined) result[element] = rest;
  }
  return result ?? a;
}

function elementsBefore(set: FieldSet, end: string): MutableFieldSet {
  const result: MutableFieldSet = {};
  for (const element in set) {
    if (element === end) break;
    result[element] = set[element]!;
  }
  return result;
}

function subtractNode(a: FieldSet, b: FieldSet, recursive: boolean): FieldSet | undefined {
  const removed = isMember(b);
  if (removed && recursive) return undefined;
  const member = isMember(a);
  const children = subtract(a, b, recursive);
  if (children === a && !(member && removed)) return a;
  return buildNode(member && !removed, children);
}

/** Returns the paths that both sets contain. The time depends only on the size of `a`. */
export function intersection(a: FieldSet, b: FieldSet): FieldSet {
  let result: MutableFieldSet | undefined;
  for (const element in a) {
    const right = b[element];
    if (right === undefined || element === '.') continue;
    const left = a[element]!;
    const merged = buildNode(isMember(left) && isMember(right), intersection(left, right));
    if (merged !== undefined) (result ??= {})[element] = merged;
  }
  return result ?? emptyFieldSet;
}

export function countPaths(set: FieldSet): number {
  let count = 0;
  for (const element in set) if (element !== '.') count += Number(isMember(set[element]!)) + countPaths(set[element]!);
  return count;
}

/** Lists all paths in upstream's order, parents before their children. */
export function* fieldPaths(set: FieldSet, prefix: readonly string[] = []): Generator<readonly string[]> {
  const elements = sortElements(Object.keys(set).filter((element) => element !== '.'));
  for (const element of elements) if (isMember(set[element]!)) yield [...prefix, element];
  for (const element of elements) yield* fieldPaths(set[element]!, [...prefix, element]);
}

/** Returns the paths of a field set that have no other path below them. */
export function leafFields(set: FieldSet): FieldSet {
  const result: MutableFieldSet = {};
  for (const element in set) if (element !== '.') result[element] = leafFields(set[element]!);
  return result;
}

/** Sorts a field set in upstream's order. Returns the set itself if it is already sorted. */
export function sortFieldSet(set: FieldSet): FieldSet {
  if (set === leafNode) return set;
  const keys = Object.keys(set);
  if (keys.length === 0) return set;
  const elements = sortElements(keys);
  const isSorted = elements.every((element, i) => element === keys[i]);
  const children = elements.map((element) => sortFieldSet(set[element]!));
  // Most field sets are already sorted and can be returned unchanged.
  if (isSorted && elements.every((element, i) => set[element] === children[i])) return set;
  const result: MutableFieldSet = {};
  for (const [i, element] of elements.entries()) result[element] = children[i]!;
  return result;
}

export function equalFieldSets(a: FieldSet, b: FieldSet): boolean {
  if (a === b) return true;
  let count = 0;
  for (const element in a) {
    const other = b[element];
    if (other === undefined || !equalFieldSets(a[element]!, other)) return false;
    count++;
  }
  for (const _ in b) count--;
  return count === 0;
}

const elementKindOrder = '.fkvi';
const numberPattern = /:-?\d/;

/**
 * Returns path elements in upstream's order: fields, list items by key, values, then indexes. Numbers are compared
 * numerically.
 */
export function sortElements(elements: readonly string[]): readonly string[] {
  if (elements.length < 2) return elements;
  // Apart from indexes, the kinds of elements are in alphabetical order.
  if (elements.every((element) => element[0] === 'f' || (element[0] !== 'i' && !numberPattern.test(element))))
    return elements.toSorted();
  return elements
    .map((element) => ({ element, kind: elementKindOrder.indexOf(element[0]!), parts: numericParts(element) }))
    .sort(
      (a, b) =>
        a.kind - b.kind || (a.parts && b.parts ? compareParts(a.parts, b.parts) : compareText(a.element, b.element)),
    )
    .map(({ element }) => element);
}

/** Returns the names and values in a path element, or undefined if it has no numbers and is compared as text. */
function numericParts(element: string): (string | number)[] | undefined {
  if (element[0] === 'f' || !numberPattern.test(element)) return undefined;
  const parts: (string | number)[] = [];
  const add = (value: unknown): void => {
    if (typeof value !== 'object' || value === null)
      return void parts.push(typeof value === 'number' ? value : String(value));
    for (const key in value) {
      parts.push(key);
      add(value[key as keyof object]);
    }
  };
  add(JSON.parse(element.slice(2)));
  return parts;
}

function compareParts(a: readonly (string | number)[], b: readonly (string | number)[]): number {
  for (let i = 0; i < a.length && i < b.length; i++) {
    const left = a[i]!;
    const right = b[i]!;
    if (left === right) continue;
    const order =
      typeof left === 'number' && typeof right === 'number' ? left - right : compareText(String(left), String(right));
    if (order !== 0) return order;
  }
  return a.length - b.length;
}

/** Builds a field set during a walk over a value. Each step takes the same time at any depth. */
export class FieldSetBuilder {
  /** The nodes of the current path and its parents, from the root. Nodes exist only as far as they contain a path. */
  readonly #nodes: MutableFieldSet[] = [{}];
  readonly #path: string[] = [];

  /** Extends the current path. Each path may be entered only once. */
  enter(element: string): void {
    this.#path.push(element);
  }

  leave(): void {
    if (this.#nodes.length > this.#path.length) this.#nodes.pop();
    this.#path.pop();
  }

  /** Adds the current path and, if `below` is given, the paths below it. Call it after all other calls for these paths. */
  insert(below: FieldSet = leafNode): void {
    const nodes = this.#nodes;
    const path = this.#path;
    if (path.length === 0) return;
    // The key `.` marks a node that has children and is also in the set itself.
    if (nodes.length > path.length) return void (nodes.at(-1)!['.'] = leafNode);
    while (nodes.length < path.length) nodes.push((nodes.at(-1)![path[nodes.length - 1]!] = {}));
    nodes.at(-1)![path.at(-1)!] ??= below;
  }

  get set(): FieldSet {
    return this.#nodes[0]!;
  }
}
