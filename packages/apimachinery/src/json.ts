/**
 * Reads a value from a JSON object. The keys of objects from clients can be `__proto__`, `constructor` or `toString`.
 * getOwn() and setOwn() treat them as data: inherited properties are ignored, and prototypes are never changed.
 */
export function getOwn<T>(object: Readonly<Record<string, T>> | undefined, key: string): T | undefined {
  return object !== undefined && Object.hasOwn(object, key) ? object[key] : undefined;
}

export function setOwn<T>(object: Record<string, T>, key: string, value: NoInfer<T>): void {
  if (key === '__proto__') {
    Object.defineProperty(object, key, { value, enumerable: true, configurable: true, writable: true });
  } else {
    object[key] = value;
  }
}

export type JsonMap = Record<string, unknown>;

export function isMap(value: unknown): value is JsonMap {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/**
 * Changes a copy of a JSON object. The copy is made at the first change, so that unchanged objects are shared with the
 * input.
 */
export class CopyOnWriteMap {
  result: JsonMap;
  readonly #original: JsonMap;
  constructor(original: JsonMap) {
    this.#original = original;
    this.result = original;
  }
  set(key: string, value: unknown): void {
    if (value === undefined) return this.remove(key);
    if (this.result === this.#original) {
      if (Object.hasOwn(this.#original, key) && this.#original[key] === value) return;
      this.result = { ...this.#original };
    }
    setOwn(this.result, key, value);
  }
  remove(key: string): void {
    if (!Object.hasOwn(this.result, key)) return;
    if (this.result === this.#original) this.result = { ...this.#original };
    delete this.result[key];
  }
}

/** Returns a deep copy of JSON data. Keys with the value undefined are kept. */
export function clone<T>(value: T): T {
  return cloneValue(value) as T;
}

function cloneValue(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) {
    const list: unknown[] = new Array(value.length);
    for (let i = 0; i < value.length; i++) list[i] = cloneValue(value[i]);
    return list;
  }
  // A spread copies `__proto__` as an own property. Later assignments to that key therefore cannot change a prototype.
  const object = { ...(value as Record<string, unknown>) };
  for (const key in object) {
    const inner = object[key];
    if (typeof inner === 'object' && inner !== null) object[key] = cloneValue(inner);
  }
  return object;
}

/**
 * Compares JSON data. A key with the value undefined equals an absent key, but an empty list or map does not.
 * @param unequal remembers the lists and maps that differ. A caller that compares two values and then their parts
 * passes the same map each time. Otherwise the innermost parts would be compared once for each level above them.
 */
export function deepEqual(a: unknown, b: unknown, unequal?: UnequalParts): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return equalNumbers(a, b);
  if (unequal?.get(a) === b) return false;
  const isEqual = Array.isArray(a)
    ? Array.isArray(b) && equalLists(a, b, unequal)
    : !Array.isArray(b) && equalMaps(a as JsonMap, b as JsonMap, unequal);
  if (!isEqual) unequal?.set(a, b);
  return isEqual;
}

export type UnequalParts = Map<object, object>;

function equalLists(a: unknown[], b: unknown[], unequal: UnequalParts | undefined): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (!deepEqual(a[i], b[i], unequal)) return false;
  return true;
}

/** A large number such as 1e18 equals the bigint that parseExactJson() returns for its JSON. */
function equalNumbers(a: unknown, b: unknown): boolean {
  if (typeof a === 'bigint') return typeof b === 'number' && String(a) === String(b);
  return typeof b === 'bigint' ? equalNumbers(b, a) : Number.isNaN(a) && Number.isNaN(b);
}

function equalMaps(a: JsonMap, b: JsonMap, unequal: UnequalParts | undefined): boolean {
  let count = 0;
  for (const key in a) {
    const value = a[key];
    if (value === undefined) continue;
    count++;
    if (!Object.hasOwn(b, key) || !deepEqual(value, b[key], unequal)) return false;
  }
  for (const key in b) if (b[key] !== undefined) count--;
  return count === 0;
}

/** Compares like upstream's apiequality.Semantic: absent values, empty lists and empty maps are equal. */
export function semanticEqual(a: unknown, b: unknown): boolean {
  return deepEqual(withoutEmptyValues(a), withoutEmptyValues(b));
}

function withoutEmptyValues(value: unknown): unknown {
  if (typeof value !== 'object' || value === null) return value === null ? undefined : value;
  if (Array.isArray(value)) return value.length === 0 ? undefined : value.map((item) => withoutEmptyValues(item) ?? {});
  const object = { ...(value as Record<string, unknown>) };
  let hasValue = false;
  for (const key in object) {
    object[key] = withoutEmptyValues(object[key]);
    if (object[key] !== undefined) hasValue = true;
  }
  return hasValue ? object : undefined;
}

/** Compares strings by their code units, so that the order does not depend on the locale. */
export function compareText(a: string, b: string): number {
  if (a < b) return -1;
  return a > b ? 1 : 0;
}
