import {
  type DecodeErrors,
  type FieldPath,
  formatFieldPath,
  maxReportedErrors,
  reportError,
  reportTypeMismatch,
  goStructName,
} from './decode-errors.ts';
import { decodeScalar } from './decode-scalar.ts';
import { fieldInvalid, formatFieldError } from '../field-error.ts';
import { CopyOnWriteMap, getOwn, isMap, type JsonMap } from '../json.ts';
import { exceedsDepth } from './depth.ts';
import { type ObjectSchema, type Schema, type Typed } from '../schema.ts';
import { fillZeroValues, isOmitted, zeroValueOfItem } from './zero-values.ts';

export interface Decoded<T> {
  /**
   * The decoded object, without unknown fields and nulls. Missing fields that are required, or that upstream always
   * stores, have the zero value of their Go type.
   */
  object: T;
  /** Messages of Go's JSON decoder for wrong types. The apiserver responds with status 400 if there are any. */
  errors: string[];
  /**
   * Unknown fields, such as `unknown field "spec.foo"`. The parameter fieldValidation decides whether they are errors,
   * warnings or ignored.
   */
  strict: string[];
}

/**
 * Converts parsed JSON to an object of the schema, in one pass. The input is not changed, but the result shares
 * unchanged parts with it. Defaulting changes the result in place, so the caller must own the input. Quantities get
 * their canonical form (`1000m` becomes `1`).
 */
export function decode<T>(schema: ObjectSchema & Typed<T>, json: unknown): Decoded<T>;
export function decode(schema: ObjectSchema, json: unknown): Decoded<unknown> {
  if (exceedsDepth(json)) return { ...decode<unknown>(schema as never, {}), errors: ['exceeded max depth'] };
  const findings: DecodeErrors = { errors: [], strict: [] };
  const object = decodeValue(schema, json ?? {}, undefined, findings);
  const strict = schema.unknown === undefined ? findings.strict : sortUnknownFields(findings.strict);
  return { object, errors: findings.errors, strict };
}

/**
 * Sorts the messages for unknown fields of a custom resource like upstream: first those of the metadata, then the
 * others by name.
 */
function sortUnknownFields(messages: readonly string[]): string[] {
  const isMeta = (message: string): boolean => message.startsWith('unknown field "metadata.');
  return [...messages.filter(isMeta), ...messages.filter((message) => !isMeta(message)).sort()];
}

function decodeValue(
  schema: Schema,
  value: unknown,
  fieldPath: FieldPath | undefined,
  findings: DecodeErrors,
): unknown {
  switch (schema.type) {
    case 'object':
      if (schema.unknown !== undefined) return pruneValue(schema, value, fieldPath, findings);
      return isMap(value)
        ? decodeObject(schema, value, fieldPath, findings)
        : reportTypeMismatch(schema, value, fieldPath, findings);
    case 'list':
      return Array.isArray(value)
        ? decodeList(schema.items, value as unknown[], fieldPath, findings)
        : reportTypeMismatch(schema, value, fieldPath, findings);
    case 'map':
      return isMap(value)
        ? decodeMap(schema.values, value, fieldPath, findings)
        : reportTypeMismatch(schema, value, fieldPath, findings);
    case 'any':
      return schema.oneOf === undefined ? value : decodeOneOf(schema.oneOf(), value, fieldPath, findings);
    default:
      return decodeScalar(schema, value, fieldPath, findings);
  }
}

function decodeObject(
  schema: ObjectSchema,
  value: JsonMap,
  fieldPath: FieldPath | undefined,
  findings: DecodeErrors,
): JsonMap {
  const copy = new CopyOnWriteMap(value);
  const struct = goStructName(schema);
  for (const key in value) {
    const item = value[key];
    const field = getOwn(schema.fields, key);
    if (field === undefined) {
      if (findings.strict.length < maxReportedErrors)
        findings.strict.push(`unknown field ${JSON.stringify(formatFieldPath(fieldPath, key))}`);
      copy.remove(key);
    } else if (item === null || item === undefined) {
      copy.remove(key);
    } else {
      const decoded = decodeValue(field.schema, item, { parent: fieldPath, struct, step: key }, findings);
      copy.set(key, isOmitted(field, decoded) ? undefined : decoded);
    }
  }
  fillZeroValues(schema, copy);
  return copy.result;
}

function decodeList(
  items: Schema,
  value: unknown[],
  fieldPath: FieldPath | undefined,
  findings: DecodeErrors,
): unknown[] {
  let result = value;
  for (let i = 0; i < value.length; i++) {
    const item = value[i];
    const inner = { parent: fieldPath, struct: undefined, step: i };
    const decoded =
      item === null && items.type !== 'any' ? zeroValueOfItem(items) : decodeValue(items, item, inner, findings);
    if (decoded === item) continue;
    if (result === value) result = [...value];
    result[i] = decoded;
  }
  return result;
}

function decodeMap(values: Schema, value: JsonMap, fieldPath: FieldPath | undefined, findings: DecodeErrors): JsonMap {
  const copy = new CopyOnWriteMap(value);
  for (const key in value) {
    const item = value[key];
    const inner = { parent: fieldPath, struct: undefined, step: key };
    copy.set(key, item === null ? zeroValueOfItem(values) : decodeValue(values, item, inner, findings));
  }
  return copy.result;
}

function decodeOneOf(
  schemas: readonly Schema[],
  value: unknown,
  fieldPath: FieldPath | undefined,
  findings: DecodeErrors,
): unknown {
  // The other types have the same names in schemas and in JavaScript.
  const type = Array.isArray(value) ? 'list' : typeof value;
  const fitting = schemas.find((schema) => schema.type === type);
  return decodeValue(fitting ?? schemas[0]!, value, fieldPath, findings);
}

/**
 * Removes the unknown fields of a custom resource. The types of its values are checked later, by validation. Only its
 * metadata is decoded as in built-in kinds.
 */
function pruneValue(schema: Schema, value: unknown, fieldPath: FieldPath | undefined, findings: DecodeErrors): unknown {
  if (schema.type === 'any') return value;
  if (schema.type === 'object' && schema.unknown === undefined)
    return value === null ? value : decodeValue(schema, value, fieldPath, findings);
  if (isMap(value)) {
    if (schema.type === 'object') return pruneObject(schema, value, fieldPath, findings);
    return schema.type === 'map'
      ? pruneMap(schema.values, value, fieldPath, findings)
      : pruneObject(noFields, value, fieldPath, findings);
  }
  if (!Array.isArray(value)) return value;
  const keepsUnknown =
    schema.type === 'object' ? schema.unknown === 'keep' : schema.type === 'map' && schema.keepsUnknown;
  if (keepsUnknown) return value;
  return pruneList(schema.type === 'list' ? schema.items : noFields, value as unknown[], fieldPath, findings);
}

/**
 * The schema for an object in a place where the custom resource's schema allows none. As in upstream, all fields of
 * such an object are unknown.
 */
const noFields: ObjectSchema = { type: 'object', id: '', fields: {}, unknown: 'prune' };

function pruneObject(
  schema: ObjectSchema,
  value: JsonMap,
  fieldPath: FieldPath | undefined,
  findings: DecodeErrors,
): JsonMap {
  const copy = new CopyOnWriteMap(value);
  if (schema.isEmbeddedResource) checkEmbeddedType(value, fieldPath, findings);
  for (const key in value) {
    const field = getOwn(schema.fields, key);
    if (field !== undefined) {
      copy.set(
        key,
        pruneValue(field.schema, value[key], { parent: fieldPath, struct: undefined, step: key }, findings),
      );
    } else if (schema.unknown === 'prune') {
      if (findings.strict.length < maxReportedErrors)
        findings.strict.push(`unknown field "${formatFieldPath(fieldPath, key)}"`);
      copy.remove(key);
    }
  }
  if (copy.result['metadata'] === null && hasObjectMeta(schema)) copy.remove('metadata');
  fillZeroValues(schema, copy);
  return copy.result;
}

/** Whether the field `metadata` is that of an API object. In other objects, it is a field like any other. */
function hasObjectMeta(schema: ObjectSchema): boolean {
  const metadata = getOwn(schema.fields, 'metadata')?.schema;
  return metadata?.type === 'object' && metadata.unknown === undefined;
}

/**
 * Reports an apiVersion or kind that is not a string. As in upstream, this is an error of decoding, not of validation.
 */
function checkEmbeddedType(value: JsonMap, fieldPath: FieldPath | undefined, findings: DecodeErrors): void {
  for (const key of ['apiVersion', 'kind']) {
    const item = getOwn(value, key);
    if (item === undefined || typeof item === 'string' || findings.errors.length > 0) continue;
    reportError(findings, formatFieldError(fieldInvalid(formatFieldPath(fieldPath, key), item, 'must be a string')));
  }
}

function pruneList(
  items: Schema,
  value: unknown[],
  fieldPath: FieldPath | undefined,
  findings: DecodeErrors,
): unknown[] {
  let result = value;
  for (let i = 0; i < value.length; i++) {
    const item = value[i];
    const pruned = pruneValue(items, item, { parent: fieldPath, struct: undefined, step: i }, findings);
    if (pruned === item) continue;
    if (result === value) result = [...value];
    result[i] = pruned;
  }
  return result;
}

function pruneMap(values: Schema, value: JsonMap, fieldPath: FieldPath | undefined, findings: DecodeErrors): JsonMap {
  const copy = new CopyOnWriteMap(value);
  for (const key in value)
    copy.set(key, pruneValue(values, value[key], { parent: fieldPath, struct: undefined, step: key }, findings));
  return copy.result;
}
