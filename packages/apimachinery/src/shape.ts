import { getOwn, isMap } from './json.ts';
import { any, rawExtension, type Field, type ListSchema, type Schema } from './schema.ts';

/**
 * The merge behaviour of a value: that of a scalar, a list or a map, as in upstream's structured-merge-diff. Atomic
 * values have one owner and are replaced as a whole.
 */
export type Shape =
  | { readonly kind: 'scalar' }
  | { readonly kind: 'list'; readonly list: ListSchema | undefined; readonly atomic: boolean }
  | { readonly kind: 'map'; readonly schema: Schema; readonly atomic: boolean };

const scalarShape: Shape = { kind: 'scalar' };
/** Merge behaviour of lists and maps without a schema: lists are atomic, and maps are merged field by field. */
const deducedList: Shape = { kind: 'list', list: undefined, atomic: true };
const deducedMap: Shape = { kind: 'map', schema: any, atomic: false };
const rawMap: Shape = { kind: 'map', schema: any, atomic: true };

const shapes = new WeakMap<Schema, Shape>();
const fieldSchemas = new WeakMap<Field, Schema>();

/**
 * Returns the merge behaviour of a value. Without a schema, it depends on the type of the JSON value. Missing and null
 * values match every schema.
 */
export function shapeOf(schema: Schema, value: unknown): Shape {
  if (schema.type === 'any') {
    if (Array.isArray(value)) return deducedList;
    if (!isMap(value)) return scalarShape;
    return schema === rawExtension ? rawMap : deducedMap;
  }
  if (schema.type !== 'list' && schema.type !== 'object' && schema.type !== 'map') return scalarShape;
  let shape = shapes.get(schema);
  if (shape === undefined) {
    shape =
      schema.type === 'list'
        ? { kind: 'list', list: schema, atomic: !isAssociative(schema) }
        : { kind: 'map', schema, atomic: schema.mapType === 'atomic' };
    shapes.set(schema, shape);
  }
  return shape;
}

/**
 * Whether the items of a list are merged one by one. As in upstream, this depends on the patch strategy if the schema
 * has no list type.
 */
function isAssociative(list: ListSchema): boolean {
  if (list.listType !== undefined) return list.listType !== 'atomic';
  return list.patchStrategy?.split(',').includes('merge') ?? false;
}

/**
 * Returns the schema of a field.
 * @returns undefined if the struct has no such field
 */
export function childSchema(schema: Schema, name: string): Schema | undefined {
  if (schema.type !== 'object') return schema.type === 'map' ? schema.values : any;
  const field = getOwn(schema.fields, name);
  if (field !== undefined) return schemaOfField(field);
  return schema.unknown === 'keep' ? any : undefined;
}

/** The map type of a field has precedence over that of its struct. */
function schemaOfField(field: Field): Schema {
  const { schema, mapType } = field;
  if (mapType === undefined || schema.type !== 'object') return schema;
  if (!fieldSchemas.has(field)) fieldSchemas.set(field, { ...schema, mapType });
  return fieldSchemas.get(field)!;
}

/** Whether the schema declares this field. That is the case for fields of structs, but not for map keys. */
export function isNamedField(schema: Schema, name: string): boolean {
  return schema.type === 'object' && Object.hasOwn(schema.fields, name);
}
