import { CopyOnWriteMap, isMap, type JsonMap } from '../json.ts';
import type { Field, ObjectSchema, Schema } from '../schema.ts';

/** Adds missing fields that Go always writes, with their zero values. The static types rely on these fields. */
export function fillZeroValues(schema: ObjectSchema, copy: CopyOnWriteMap): void {
  for (const [name, zero] of zeroValuesOf(schema)) {
    if (copy.result[name] === undefined) copy.set(name, zero());
  }
}

/**
 * Whether Go's JSON encoder omits this value, because the field is not required and the value is the zero value of its
 * type.
 */
export function isOmitted({ presence, pointer, schema, isAlwaysWritten }: Field, value: unknown): boolean {
  if (presence === 'required' || isAlwaysWritten) return false;
  switch (schema.type) {
    case 'list':
      return Array.isArray(value) && value.length === 0;
    case 'map':
      return isMap(value) && isEmptyMap(value);
    case 'string':
    case 'integer':
    case 'number':
    case 'boolean':
      return pointer !== true && (value === '' || value === 0 || value === false);
    default:
      return false;
  }
}

/** Returns the value that replaces null in a list or map. */
export function zeroValueOfItem(schema: Schema): unknown {
  if (schema.type === 'object') return emptyObjectOf(schema);
  return zeroValueOf({ presence: 'required', schema })?.() ?? (schema.type === 'quantity' ? '0' : undefined);
}

function isEmptyMap(value: JsonMap): boolean {
  for (const _ in value) return false;
  return true;
}

type ZeroValue = readonly [name: string, zero: () => unknown];

const zeroValuesBySchema = new WeakMap<ObjectSchema, ZeroValue[]>();

function zeroValuesOf(schema: ObjectSchema): ZeroValue[] {
  let known = zeroValuesBySchema.get(schema);
  if (known === undefined) {
    known = [];
    for (const [name, field] of Object.entries(schema.fields)) {
      const zero = zeroValueOf(field);
      if (zero !== undefined) known.push([name, zero]);
    }
    zeroValuesBySchema.set(schema, known);
  }
  return known;
}

function emptyObjectOf(schema: ObjectSchema): JsonMap {
  const copy = new CopyOnWriteMap({});
  fillZeroValues(schema, copy);
  return copy.result;
}

function zeroValueOf({ presence, schema, isAlwaysWritten = false }: Field): (() => unknown) | undefined {
  if (isAlwaysWritten)
    return schema.type === 'object' ? () => emptyObjectOf(schema) : zeroValueOf({ presence: 'required', schema });
  if (presence === 'optional') return undefined;
  switch (schema.type) {
    case 'object':
      // In upstream, a selector is a pointer. Validation reports a missing selector, so it must not be replaced by an
      // empty one.
      if (schema.id.endsWith('.LabelSelector')) return undefined;
      return () => emptyObjectOf(schema);
    case 'list':
      return presence === 'required' ? () => [] : undefined;
    case 'map':
      return presence === 'required' ? () => ({}) : undefined;
    case 'string':
      return presence === 'required' && (schema.format === undefined || schema.format === 'byte')
        ? () => ''
        : undefined;
    case 'integer':
    case 'number':
    case 'int-or-string':
      return () => 0;
    case 'boolean':
      return () => false;
    default:
      return undefined;
  }
}
