import { jsonInteger, setOwn, type JsonMap, type JsonPatchOperation } from '@wherry/apimachinery';
import {
  dynType,
  isMapValue,
  mapEntries,
  registerValueClass,
  stringType,
  structType,
  Timestamp,
  UnsignedInt,
  type Environment,
  type StructDefinition,
} from '@wherry/cel';

/**
 * The value of the CEL expression `Object{...}`, or `Object.spec{...}` for a part of the object. Its properties are the
 * fields.
 */
class ObjectValue {
  readonly #type: string;

  constructor(type: string, fields: Readonly<JsonMap>) {
    this.#type = type;
    Object.assign(this, fields);
  }

  static typeOf(value: ObjectValue): string {
    return value.#type;
  }
}

/** The value of the CEL expression `JSONPatch{...}`: one operation of a JSON patch. */
class OperationValue {
  readonly op: string = '';
  readonly path: string = '';
  readonly from: string = '';
  readonly value: unknown;

  constructor(fields: Readonly<JsonMap>) {
    for (const [name, value] of Object.entries(fields)) {
      if (name !== 'value' && typeof value !== 'string')
        throw new Error(`unexpected type ${typeof value} for JSONPatchType '${name}' field`);
    }
    Object.assign(this, fields);
  }
}

registerValueClass('Object', ObjectValue);
registerValueClass('JSONPatch', OperationValue);

const patchFields: Readonly<Record<string, typeof dynType>> = {
  op: stringType,
  path: stringType,
  from: stringType,
  value: dynType,
};

const operation: StructDefinition = {
  type: structType('JSONPatch', (field) => (Object.hasOwn(patchFields, field) ? patchFields[field] : undefined)),
  create: (fields) => new OperationValue(fields),
};

/**
 * Returns the struct type with this name. `Object.a.b` is the type of the field `a.b` of the object. Its fields can
 * have any names and types.
 */
function findStruct(name: string): StructDefinition | undefined {
  if (name === 'JSONPatch') return operation;
  if (!/^Object(?:\.\w+)*$/.test(name)) return undefined;
  return { type: structType(name, () => dynType), create: (fields) => new ObjectValue(name, fields) };
}

/** Adds `Object`, `JSONPatch` and `jsonpatch.escapeKey` to a CEL environment. Only mutations can use them. */
export function registerMutationLibrary(environment: Environment): Environment {
  return environment
    .type('JSONPatch', OperationValue)
    .structs(findStruct)
    .function('jsonpatch.escapeKey(string): string', (key: string) => key.replaceAll('~', '~0').replaceAll('/', '~1'));
}

/** Converts the result of an `applyConfiguration` expression to JSON. Throws an Error with upstream's message. */
export function toApplyConfiguration(result: unknown): JsonMap {
  if (!(result instanceof ObjectValue))
    throw new Error('unsupported return type from ApplyConfiguration expression: the result is not an Object');
  checkTypes(result, 'Object');
  return jsonOf(result) as JsonMap;
}

/** Converts the result of a `jsonPatch` expression to JSON. Throws an Error with upstream's message. */
export function toJsonPatch(result: unknown): JsonPatchOperation[] {
  const mismatch = 'type mismatch: JSONPatchType.expression should evaluate to array';
  if (!Array.isArray(result)) throw new Error(mismatch);
  return result.map((each: unknown) => {
    if (!(each instanceof OperationValue)) throw new Error(`${mismatch} of JSONPatch`);
    const { op, path, from, value } = each;
    if (value instanceof ObjectValue) checkTypes(value, ObjectValue.typeOf(value));
    return { op, path, ...(from === '' ? {} : { from }), ...(value === undefined ? {} : { value: jsonOf(value) }) };
  });
}

/**
 * Checks that the type name of each nested value matches its field path: the value of `spec.template` must be an
 * `Object.spec.template`. List indexes and map keys are not part of the path.
 */
function checkTypes(value: ObjectValue, expected: string): void {
  const errors = misplaced(value, expected);
  if (errors.length > 0) throw new Error(`type mismatch: ${errors.join('\n')}`);
}

function misplaced(value: unknown, expected: string): string[] {
  if (typeof value !== 'object' || value === null) return [];
  if (isMapValue(value)) return mapEntries(value).flatMap(([, each]) => misplaced(each, expected));
  if (Array.isArray(value)) return value.flatMap((each) => misplaced(each, expected));
  if (!(value instanceof ObjectValue)) return [];
  const type = ObjectValue.typeOf(value);
  const own =
    type === expected
      ? []
      : [`unexpected type name "${type}", expected "${expected}", which matches field name path from root Object type`];
  return [...own, ...Object.entries(value).flatMap(([field, each]) => misplaced(each, `${expected}.${field}`))];
}

function jsonOf(value: unknown): unknown {
  if (typeof value === 'bigint') return jsonInteger(value);
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(jsonOf);
  if (value instanceof Timestamp) return value.toJSON();
  if (value instanceof UnsignedInt) return jsonInteger(value.value);
  if (!isMapValue(value) && !(value instanceof ObjectValue))
    throw new Error('expression evaluated to a type that could not marshal to JSON');
  const result: JsonMap = {};
  const entries = isMapValue(value) ? mapEntries(value) : Object.entries(value);
  for (const [key, each] of entries) setOwn(result, String(key), jsonOf(each));
  return result;
}
