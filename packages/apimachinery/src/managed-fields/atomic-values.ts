import { any, type Schema } from '../schema.ts';
import { childSchema, shapeOf } from '../shape.ts';
import { isEmptyFieldSet, leafNode, type FieldSet } from './field-set.ts';

/**
 * Replaces the paths inside each atomic value by the path of the value. Stored sets have such paths after an upgrade or
 * a changed definition has made the value atomic. Returns the set itself if it has none.
 */
export function withWholeAtomicValues(set: FieldSet, schema: Schema): FieldSet {
  let result: Record<string, FieldSet> | undefined;
  for (const element in set) {
    const child = set[element]!;
    if (isEmptyFieldSet(child)) continue;
    const inner = schema.type === 'list' ? schema.items : (childSchema(schema, element.slice('f:'.length)) ?? any);
    if (inner === any) continue;
    const shape = shapeOf(inner, {});
    const next = shape.kind === 'scalar' || shape.atomic ? leafNode : withWholeAtomicValues(child, inner);
    if (next === child) continue;
    result ??= { ...set };
    result[element] = next;
  }
  return result ?? set;
}
