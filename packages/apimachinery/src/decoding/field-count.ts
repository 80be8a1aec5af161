import { isMap } from '../json.ts';
import { any, type Schema } from '../schema.ts';
import { shapeOf, childSchema } from '../shape.ts';
import { requestTooLarge, type StatusError } from '../status.ts';

/**
 * Maximum number of fields in an object. A field costs time in each step of a write, but can be as short as two bytes,
 * so the limit for bytes is not enough. Objects with this many fields hardly fit into the store.
 */
export const maxFields = 100_000;

/** Fields in atomic lists of custom resources count a fifth, because they need no managed fields or zero values. */
const plainFieldWeight = 0.2;

/**
 * Counts the fields of objects, the keys of maps and the items of lists. Strings, numbers and booleans in atomic lists
 * are not counted, because they have neither defaults nor managers. The depth of the value must have been checked.
 * @param weight the amount for each field
 */
export function countFields(declared: Schema, value: unknown, weight = 1): number {
  const type = Array.isArray(value) ? 'list' : 'object';
  const schema = (declared.type === 'any' && declared.oneOf?.().find((each) => each.type === type)) || declared;
  let count = 0;
  if (isMap(value)) {
    const each = isBuiltIn(schema) ? 1 : weight;
    for (const key in value) {
      const inner = value[key];
      count += typeof inner === 'object' ? each + countFields(childSchema(schema, key) ?? any, inner, each) : each;
    }
  } else if (Array.isArray(value)) {
    const shape = shapeOf(schema, value);
    const isAtomic = shape.kind !== 'list' || shape.atomic;
    const items = schema.type === 'list' ? schema.items : any;
    const customWeight = isAtomic ? plainFieldWeight : weight;
    const each = isBuiltIn(items) ? 1 : customWeight;
    for (const item of value) {
      if (typeof item === 'object') count += each + countFields(items, item, each);
      else if (!isAtomic) count += each;
    }
  }
  return count;
}

function isBuiltIn(schema: Schema): boolean {
  return schema.type === 'object' && schema.unknown === undefined;
}

export function tooManyFields(): StatusError {
  return requestTooLarge(`the object has more than ${maxFields} fields and list items`);
}
