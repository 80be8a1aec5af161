import { checkCpuTime } from '../limits/cpu-limit.ts';
import { toSortableText } from './bytes.ts';
import type { CelType } from './types.ts';
import { EvaluationError } from './errors.ts';

/*
 * Values of expressions: int is bigint, uint is UnsignedInt, double is number, bytes is Uint8Array,
 * a list is an array, and a map is a Map or a plain object. Structs are plain objects or instances of a class.
 */

export class UnsignedInt {
  readonly value: bigint;
  constructor(value: bigint) {
    if (value < 0n || value >= 2n ** 64n) throw new EvaluationError('unsigned integer overflow');
    this.value = value;
  }

  toString(): string {
    return String(this.value);
  }
}

export class Duration {
  readonly nanos: bigint;
  constructor(nanos: bigint) {
    if (nanos >= 2n ** 63n || nanos < -(2n ** 63n)) throw new EvaluationError('duration overflow');
    this.nanos = nanos;
  }

  toString(): string {
    const [sign, size] = this.nanos < 0n ? ['-', -this.nanos] : ['', this.nanos];
    return `${sign}${size / nanosPerSecond}${decimalsOf(size % nanosPerSecond)}s`;
  }
}

export class Timestamp {
  /** Nanoseconds since 1970. */
  readonly nanos: bigint;
  constructor(nanos: bigint) {
    this.nanos = nanos;
  }

  /** Parses the same texts as Date, but keeps nanoseconds. */
  static parse(text: string): Timestamp | undefined {
    const ms = Date.parse(text);
    const belowMs = /:\d\d\.\d{3}(\d{1,6})/.exec(text)?.[1] ?? '';
    return Number.isNaN(ms) ? undefined : new Timestamp(BigInt(ms) * 1_000_000n + BigInt(belowMs.padEnd(6, '0')));
  }

  /** Seconds since 1970, rounded down. */
  get seconds(): bigint {
    return this.nanos / nanosPerSecond - (this.nanos % nanosPerSecond < 0n ? 1n : 0n);
  }

  get #nanosOfSecond(): bigint {
    return this.nanos - this.seconds * nanosPerSecond;
  }

  toDate(): Date {
    return new Date(Number(this.seconds * 1000n + this.#nanosOfSecond / 1_000_000n));
  }

  toString(): string {
    return `${this.toDate().toISOString().slice(0, -5)}${decimalsOf(this.#nanosOfSecond)}Z`;
  }

  /** As in protobuf's JSON, there are 0, 3, 6 or 9 decimals. */
  toJSON(): string {
    return this.toString().replace(/(?<=\.)\d+/, (digits) => digits.padEnd(Math.ceil(digits.length / 3) * 3, '0'));
  }
}

export const nanosPerSecond = 1_000_000_000n;

/** The start of year 1, which is the earliest timestamp and Go's zero value for times. */
export const firstTimestamp = new Timestamp(-62_135_596_800n * nanosPerSecond);

/** Returns a fraction of a second without trailing zeros, such as `.25`. */
function decimalsOf(nanos: bigint): string {
  return nanos === 0n ? '' : `.${String(nanos).padStart(9, '0').replace(/0+$/, '')}`;
}

export class Optional {
  static readonly none = new Optional(undefined);
  readonly #content: { readonly value: unknown } | undefined;

  constructor(content: { readonly value: unknown } | undefined) {
    this.#content = content;
  }

  static of(value: unknown): Optional {
    return new Optional({ value });
  }

  hasValue(): boolean {
    return this.#content !== undefined;
  }

  value(): unknown {
    if (this.#content === undefined) throw new EvaluationError('optional.none() dereference');
    return this.#content.value;
  }
}

/** The value of an expression like `int` or `type(x)`. */
export class TypeValue {
  readonly name: string;
  constructor(name: string) {
    this.name = name;
  }
}

type Class = abstract new (...args: never[]) => object;

/** The classes of the types that CEL libraries add, such as `net.IP`, by the names of the types. */
const classes = new Map<string, Class>();

export function registerValueClass(name: string, type: Class): void {
  classes.set(name, type);
}

export type CelMap = Map<unknown, unknown> | Readonly<Record<string, unknown>>;

/** Whether a value is a map or a struct. Both can be plain objects, so only the type checker can distinguish them. */
export function isMapValue(value: unknown): value is CelMap {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  if (value instanceof Map) return true;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

/** Returns the name of the type of a value, as `type(value)` and error messages show it. */
export function typeNameOf(value: unknown): string {
  switch (typeof value) {
    case 'boolean':
      return 'bool';
    case 'bigint':
      return 'int';
    case 'number':
      return 'double';
    case 'string':
      return 'string';
  }
  if (value === null || value === undefined) return 'null_type';
  if (Array.isArray(value)) return 'list';
  if (value instanceof UnsignedInt) return 'uint';
  if (value instanceof Uint8Array) return 'bytes';
  if (value instanceof Timestamp) return 'google.protobuf.Timestamp';
  if (value instanceof Duration) return 'google.protobuf.Duration';
  if (value instanceof Optional) return 'optional_type';
  if (value instanceof TypeValue) return 'type';
  for (const [name, type] of classes) if (value instanceof type) return name;
  return 'map';
}

/** Whether a value may be passed for a parameter of a type. Elements of lists and maps are not checked. */
export function isOfType(value: unknown, { kind, name }: CelType): boolean {
  switch (kind) {
    case 'any':
    case 'dyn':
    case 'error':
    case 'param':
      return true;
    case 'bool':
      return typeof value === 'boolean';
    case 'int':
      return typeof value === 'bigint';
    case 'double':
      return typeof value === 'number';
    case 'string':
      return typeof value === 'string';
    case 'null':
      return value === null;
    case 'list':
      return Array.isArray(value);
    case 'map':
      return isMapValue(value);
    case 'struct':
    case 'opaque': {
      const type = classes.get(name);
      return type === undefined ? typeof value === 'object' : value instanceof type;
    }
    default:
      return typeNameOf(value) === name;
  }
}

registerValueClass('optional_type', Optional);

export function noSuchOverload(name: string, args: readonly unknown[]): EvaluationError {
  return new EvaluationError(`no such overload: ${name}(${args.map(typeNameOf).join(', ')})`);
}

/** Returns the number of characters, bytes, items or entries; 1 for all other values. */
export function valueSize(value: unknown): number {
  if (typeof value === 'string') return countLetters(value);
  if (Array.isArray(value) || value instanceof Uint8Array) return value.length;
  if (value instanceof Map) return value.size;
  if (value instanceof Optional) return value.hasValue() ? valueSize(value.value()) : 1;
  return isMapValue(value) ? Object.keys(value).length : 1;
}

function countLetters(text: string): number {
  if (!/[\ud800-\udbff]/.test(text)) return text.length;
  let count = text.length;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code >= 0xd800 && code < 0xdc00) count--;
  }
  return count;
}

/** Returns the value of a key, or undefined if the map does not have the key. */
export function findMapEntry(map: CelMap, key: unknown): { value: unknown } | undefined {
  if (!(map instanceof Map)) {
    if (typeof key !== 'string' || !Object.hasOwn(map, key)) return undefined;
    const value = map[key];
    return value === undefined ? undefined : { value };
  }
  if (map.has(key)) return { value: map.get(key) };
  const number = toNumber(key);
  if (number === undefined) return undefined;
  // The numbers 1, 1u and 1.0 are the same key.
  const isWhole = typeof number === 'bigint' || Number.isInteger(number);
  if (!isWhole) return undefined;
  const whole = BigInt(number);
  const same = [whole, Number(whole), unsignedKeys.get(map)?.get(whole)].find(
    (other) => map.has(other) && areValuesEqual(key, other),
  );
  return same === undefined ? undefined : { value: map.get(same) };
}

/** The keys of type uint in each map, by their amount. They are objects, which a Map finds only by identity. */
const unsignedKeys = new WeakMap<Map<unknown, unknown>, Map<bigint, UnsignedInt>>();

/** Adds an entry to a map, so that findMapEntry() finds it. */
export function setMapEntry(map: Map<unknown, unknown>, key: unknown, value: unknown): Map<unknown, unknown> {
  if (key instanceof UnsignedInt) {
    if (!unsignedKeys.has(map)) unsignedKeys.set(map, new Map());
    unsignedKeys.get(map)!.set(key.value, key);
  }
  return map.set(key, value);
}

export function mapEntries(map: CelMap): [unknown, unknown][] {
  return map instanceof Map ? [...map] : Object.entries(map);
}

export function toNumber(value: unknown): number | bigint | undefined {
  if (typeof value === 'number' || typeof value === 'bigint') return value;
  return value instanceof UnsignedInt ? value.value : undefined;
}

/**
 * Lists whose order does not matter, with the function that identifies their items: sets, and lists whose items have
 * keys.
 */
const unordered = new WeakMap<readonly unknown[], (item: unknown) => string>();

/**
 * Marks a list as one whose order does not matter.
 * @param identity returns the same text for items with the same keys
 */
export function markUnordered(list: readonly unknown[], identity: (item: unknown) => string): void {
  unordered.set(list, identity);
}

/** Returns the function that identifies the items of a list, or undefined if the order of the list matters. */
export function itemIdentityOf(list: readonly unknown[]): ((item: unknown) => string) | undefined {
  return unordered.get(list);
}

/** Whether two values are equal. Values of different types are not, except numbers of the same amount. */
export function areValuesEqual(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  checkCpuTime();
  const [left, right] = inSamePrecision(toNumber(a), toNumber(b));
  if (left !== undefined || right !== undefined) return left !== undefined && right !== undefined && left === right;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  if (Array.isArray(a)) return Array.isArray(b) && areListsEqual(a, b);
  if (a instanceof Timestamp) return b instanceof Timestamp && a.nanos === b.nanos;
  if (a instanceof Duration) return b instanceof Duration && a.nanos === b.nanos;
  if (a instanceof Uint8Array)
    return b instanceof Uint8Array && a.length === b.length && a.every((byte, at) => byte === b[at]);
  if (a instanceof TypeValue) return b instanceof TypeValue && a.name === b.name;
  if (a instanceof Optional) return b instanceof Optional && areOptionalsEqual(a, b);
  if (isMapValue(a)) return isMapValue(b) && areMapsEqual(a, b);
  return hasEquals(a) && a.constructor === b.constructor && a.equals(b);
}

/** Whether a value has its own method for comparisons, like the values of the types that CEL libraries add. */
function hasEquals(value: object): value is { equals(other: unknown): boolean } {
  return 'equals' in value && typeof value.equals === 'function';
}

function areListsEqual(a: readonly unknown[], b: readonly unknown[]): boolean {
  if (a.length !== b.length) return false;
  const identity = itemIdentityOf(a) ?? itemIdentityOf(b);
  if (identity === undefined) return a.every((item, i) => areValuesEqual(item, b[i]));
  const others = new Map(b.map((item) => [identity(item), item]));
  // Otherwise a list that repeats an item could equal a set with more items.
  if (new Set(a.map((item) => identity(item))).size !== others.size) return false;
  return a.every((item) => others.has(identity(item)) && areValuesEqual(item, others.get(identity(item))));
}

function areOptionalsEqual(a: Optional, b: Optional): boolean {
  return a.hasValue() === b.hasValue() && (!a.hasValue() || areValuesEqual(a.value(), b.value()));
}

function areMapsEqual(a: CelMap, b: CelMap): boolean {
  const entries = mapEntries(a);
  const isPart = entries.every(([key, value]) => {
    const other = findMapEntry(b, key);
    return other !== undefined && areValuesEqual(value, other.value);
  });
  return isPart && entries.length === valueSize(b);
}

/**
 * Compares two values for sorting.
 * @throws {EvaluationError} if the values have no order
 */
export function compareValues(a: unknown, b: unknown): number {
  const [left, right] = inSamePrecision(ordered(a), ordered(b));
  if (left === undefined || right === undefined) throw noSuchOverload('compare', [a, b]);
  if (Number.isNaN(left) || Number.isNaN(right)) throw new EvaluationError('NaN values cannot be ordered');
  if (left < right) return -1;
  return left > right ? 1 : 0;
}

/** As in cel-go, an integer is rounded to a double before it is compared with one. */
function inSamePrecision<T>(a: T, b: T): [T | number, T | number] {
  if (typeof a === 'bigint' && typeof b === 'number') return [Number(a), b];
  return [a, typeof a === 'number' && typeof b === 'bigint' ? Number(b) : b];
}

function ordered(value: unknown): number | bigint | string | undefined {
  const number = toNumber(value);
  if (number !== undefined) return number;
  if (typeof value === 'boolean') return Number(value);
  if (typeof value === 'string') return value;
  if (value instanceof Timestamp || value instanceof Duration) return value.nanos;
  return value instanceof Uint8Array ? toSortableText(value) : undefined;
}

/**
 * Returns a text that is the same for equal values, so that they can be found in a set. Returns undefined for values
 * that can only be compared with their method `equals`, such as IP addresses.
 */
export function identityText(value: unknown): string | undefined {
  checkCpuTime();
  if (typeof value === 'string') return JSON.stringify(value);
  const number = toNumber(value);
  if (number !== undefined) return String(Number.isInteger(number) ? BigInt(number) : number);
  if (typeof value !== 'object' || value === null) return String(value as boolean | null);
  if (Array.isArray(value) && itemIdentityOf(value) === undefined) return textOfAll('[', value.map(identityText));
  if (!isMapValue(value)) return undefined;
  const entries = mapEntries(value).map(([key, item]) => {
    const name = identityText(key);
    const text = identityText(item);
    return name === undefined || text === undefined ? undefined : `${name}:${text}`;
  });
  return textOfAll(
    '{',
    entries.toSorted((a = '', b = '') => (a < b ? -1 : 1)),
  );
}

function textOfAll(open: string, parts: readonly (string | undefined)[]): string | undefined {
  return parts.includes(undefined) ? undefined : open + parts.join(',');
}

export function typeValueOf(type: CelType): TypeValue {
  return new TypeValue(type.name);
}
