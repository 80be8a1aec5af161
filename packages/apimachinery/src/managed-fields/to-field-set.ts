import { isMap } from '../json.ts';
import { any, type Schema } from '../schema.ts';
import { shapeOf, childSchema, isNamedField } from '../shape.ts';
import { FieldSetBuilder, isEmptyFieldSet, leafNode, type FieldSet } from './field-set.ts';
import { asList, asMap, indexItems, isEmptyMap } from './items.ts';

/** Returns the set of fields that a configuration sets: scalars, atomic values, list items, empty maps and nulls. */
export function toFieldSet(schema: Schema, value: unknown): FieldSet {
  const builder = new FieldSetBuilder();
  collectFields(schema, value, builder);
  return builder.set;
}

function collectFields(schema: Schema, value: unknown, builder: FieldSetBuilder): void {
  const shape = shapeOf(schema, value);
  if (shape.kind === 'scalar' || shape.atomic) builder.insert();
  else if (shape.kind === 'map') collectMapFields(shape.schema, value, builder);
  else if (shape.list !== undefined) {
    for (const [element, items] of indexItems(shape.list, asList(value) ?? [])) {
      builder.enter(element);
      // The fields of items with duplicate keys cannot be distinguished.
      if (items.length === 1) collectFields(shape.list.items, items[0], builder);
      builder.insert();
      builder.leave();
    }
  }
}

function collectMapFields(schema: Schema, value: unknown, builder: FieldSetBuilder): void {
  const map = asMap(value);
  for (const name in map) {
    const child = map[name];
    if (child === undefined) continue;
    builder.enter(`f:${name}`);
    collectFields(childSchema(schema, name) ?? any, child, builder);
    const isEmpty = child === null || (asMap(child) !== undefined && isEmptyMap(asMap(child)));
    if (isEmpty || !isNamedField(schema, name)) builder.insert();
    builder.leave();
  }
}

/**
 * Adds the parents of the fields in the set, if they are fields of structs. As in upstream, parents that are map keys
 * are not added.
 */
export function withNamedFields(set: FieldSet, schema: Schema): FieldSet {
  if (isEmptyFieldSet(set)) return leafNode;
  const result: Record<string, FieldSet> = {};
  for (const element in set) {
    const child = set[element]!;
    if (element === '.') {
      result[element] = child;
      continue;
    }
    const name = element.startsWith('f:') ? element.slice(2) : undefined;
    const inner = withNamedFields(child, innerSchema(schema, name));
    // The node `inner` is a new object, so no other set shares it.
    if (inner !== leafNode && name !== undefined && isNamedField(schema, name)) Object.assign(inner, { '.': leafNode });
    result[element] = inner;
  }
  return result;
}

/** Returns the schema of the field `name`, or of a list item if the name is undefined. */
function innerSchema(schema: Schema, name: string | undefined): Schema {
  if (name !== undefined) return childSchema(schema, name) ?? any;
  return schema.type === 'list' ? schema.items : any;
}

/** Returns the paths of atomic lists, maps and structs in a value. As in upstream, map values are not searched. */
export function atomicFieldPaths(schema: Schema, value: unknown, path = ''): string[] {
  if (value === null || value === undefined) return [];
  const shape = shapeOf(schema, value);
  if (shape.kind === 'map' && isMap(value)) {
    const fields = Object.keys(value).filter((name) => isNamedField(shape.schema, name));
    const below = fields.flatMap((name) =>
      atomicFieldPaths(childSchema(shape.schema, name)!, value[name], `${path}.${name}`),
    );
    return shape.atomic ? [path, ...below] : below;
  }
  if (shape.kind === 'list' && Array.isArray(value)) {
    const { list } = shape;
    const below = list ? value.flatMap((item, index) => atomicFieldPaths(list.items, item, `${path}[${index}]`)) : [];
    return shape.atomic ? [path, ...below] : below;
  }
  return [];
}
