import { isMap, type ObjectSchema, type Schema } from '@wherry/apimachinery';
import { unions } from '../maximal-unions.ts';
import { maximal, type Json } from '../maximal.ts';

type Path = readonly (string | number)[];

/** Sets the value at a path. Without a value, the field or item is removed. */
export type Change = readonly [path: Path, value?: unknown];

const strings = ['', 'other', 'Not_A name!', 'a/b', '../up', '/root', '1digit', 'x'.repeat(64), 'x'.repeat(1100)];
const addresses = ['10.9.8.7', '127.0.0.1', '010.0.0.1', '::ffff:10.9.8.7', 'fd00::1', 'FD00:0::1', 'None'];
const ranges = ['10.9.8.7/16', '010.0.0.0/8', 'fd00::/64', '::ffff:10.0.0.0/104', '10.0.0.0/33'];
const integers = [-1, 0, 2, 300, 70_000, 2 ** 31 - 1];
const quantities = ['-1', '0', '1500m', '3Gi'];
const keys = [
  '',
  'other',
  'Not_A name!',
  'example.com/a',
  'requests.example.com/a',
  'hugepages-2Mi',
  'pods',
  'storage',
];
const longList = 40;
/** Fields that identify an object or that the server sets. Conflicts and preconditions are not compared. */
const serverFields = new Set(['managedFields', 'resourceVersion', 'uid', 'selfLink', 'creationTimestamp']);

/** Returns small changes of each part of an object. Most of them make the object invalid. */
export function* changesOf(schema: Schema, value: unknown, path: Path = []): Iterable<Change> {
  if (path.length > 0) yield [path];
  if (schema.type === 'object') yield* objectChanges(schema, value as Json, path);
  else if (schema.type === 'list') yield* listChanges(schema.items, value as unknown[], path);
  else if (schema.type === 'map') {
    const [key, first] = Object.entries(value as Json)[0] ?? [];
    if (key === undefined) return;
    yield* changesOf(schema.values, first, [...path, key]);
    for (const other of keys) yield [[...path, other], first];
  } else for (const other of valuesFor(schema, value)) if (other !== value) yield [path, other];
}

function* objectChanges(schema: ObjectSchema, object: Json, path: Path): Iterable<Change> {
  if (path.length > 0) yield [path, {}];
  const examples = examplesOf(schema);
  for (const [name, field] of Object.entries(schema.fields)) {
    const isType = path.length === 0 && (name === 'kind' || name === 'apiVersion');
    if (isType || (path.join() === 'metadata' && serverFields.has(name))) continue;
    const inner = [...path, name];
    if (object[name] !== undefined) yield* changesOf(field.schema, object[name], inner);
    else {
      const values = [examples[name], ...valuesFor(field.schema, undefined).slice(0, 3)];
      for (const value of new Set(values)) if (value !== undefined) yield [inner, value];
    }
  }
}

const examplesBySchema = new Map<ObjectSchema, Json>();

/** Returns a value for each field of a schema, also for fields that exclude each other. */
function examplesOf(schema: ObjectSchema): Json {
  let examples = examplesBySchema.get(schema);
  if (examples === undefined) {
    const variants = Array.from(unions[schema.id] ?? [''], (_, variant) => maximal(schema, variant));
    examplesBySchema.set(schema, (examples = Object.assign({}, ...variants) as Json));
  }
  return examples;
}

function* listChanges(items: Schema, list: readonly unknown[], path: Path): Iterable<Change> {
  const [first] = list;
  if (first === undefined) return;
  yield [[...path, list.length], first];
  yield [path, Array.from({ length: longList }, (_, index) => numbered(structuredClone(first), index))];
  for (const [index, item] of list.entries()) yield* changesOf(items, item, [...path, index]);
}

function numbered(item: unknown, index: number): unknown {
  if (typeof item === 'string') return `${item}${index}`;
  return isMap(item) && typeof item['name'] === 'string' ? { ...item, name: `${item['name']}${index || ''}` } : item;
}

function valuesFor(schema: Schema, value: unknown): readonly unknown[] {
  switch (schema.type) {
    case 'string':
      if (schema.format === 'byte') return ['', 'YQ==', 'W10='];
      if (schema.format !== undefined) return ['2001-01-01T00:00:00.000000Z'];
      if (schema.enum !== undefined) return ['', 'other', ...schema.enum.slice(0, 8)];
      if (/^[\d.]+\.\d+$/.test(String(value))) return [...strings.slice(0, 3), ...addresses];
      return /^[\d.]+\/\d+$/.test(String(value)) ? [...strings.slice(0, 3), ...ranges] : strings;
    case 'integer':
    case 'number':
      return integers;
    case 'boolean':
      return [true, false];
    case 'quantity':
      return quantities;
    case 'int-or-string':
      return [-1, 0, 70_000, '', 'other', '0%', '101%'];
    case 'any':
      return [{}, 'text', []];
    case 'object':
      return [{}];
    default:
      return [];
  }
}

/** Returns a changed copy of an object. A change below a field that does not exist is skipped. */
export function withChanges(object: Json, changes: readonly Change[]): Json {
  const result = structuredClone(object);
  for (const [path, value] of changes) {
    const parent = valueAt(result, path.slice(0, -1));
    const last = path.at(-1)!;
    if (typeof parent !== 'object' || parent === null) continue;
    if (value !== undefined) (parent as Json)[last] = structuredClone(value);
    else if (Array.isArray(parent)) parent.splice(Number(last), 1);
    else delete (parent as Json)[last];
  }
  return result;
}

export function valueAt(object: Json, path: Path): unknown {
  return path.reduce<unknown>((inner, step) => (inner as Json | undefined)?.[step], object);
}

/** Formats a change for people, such as `spec.ports[0].port = -1`. */
export function formatChange([path, value]: Change): string {
  const field = path.map((step) => (typeof step === 'number' ? `[${step}]` : `.${step}`)).join('');
  const text =
    value === undefined ? 'removed' : `= ${JSON.stringify(value).replace(/x{65,}/, (long) => `x*${long.length}`)}`;
  return `${field.slice(1)} ${text.slice(0, 120)}`;
}
