import { parseExactJson, setOwn, type JsonMap, type ObjectSchema, type Schema } from '@wherry/apimachinery';
import { envelopeMagic } from './encode.ts';
import { protobufMessageForSchema, type ProtobufMessage, type ProtobufField } from './messages.ts';
import { ProtobufReader } from './protobuf-reader.ts';

const maxDepth = 250;

/** The envelope of a protobuf body (runtime.Unknown). `raw` contains the encoded object. */
export interface ProtobufEnvelope {
  apiVersion: string;
  kind: string;
  raw: Buffer;
  contentType: string;
}

/** Decodes the envelope of a body, which begins with the magic bytes `k8s\0`. Throws an Error for other data. */
export function decodeProtobufEnvelope(body: Buffer): ProtobufEnvelope {
  if (!body.subarray(0, envelopeMagic.length).equals(envelopeMagic))
    throw new Error('provided data does not appear to be a protobuf message, expected prefix [107 56 115 0]');
  const envelope: ProtobufEnvelope = { apiVersion: '', kind: '', raw: Buffer.alloc(0), contentType: '' };
  const reader = new ProtobufReader(body, envelopeMagic.length);
  while (reader.next()) {
    if (reader.number === 1) {
      const { inner } = reader;
      while (inner.next()) {
        if (inner.number === 1) envelope.apiVersion = inner.text;
        if (inner.number === 2) envelope.kind = inner.text;
      }
    } else if (reader.number === 2) envelope.raw = reader.bytes;
    else if (reader.number === 4) envelope.contentType = reader.text;
  }
  return envelope;
}

/** Converts a protobuf message to the equivalent JSON object. Fields that are not in the schema are ignored. */
export function decodeProtobufMessage(schema: ObjectSchema, message: Buffer): JsonMap {
  const object: JsonMap = {};
  readInto(object, protobufMessageForSchema(schema), new ProtobufReader(message), 0);
  return object;
}

function readInto(object: JsonMap, message: ProtobufMessage, reader: ProtobufReader, depth: number): void {
  if (depth > maxDepth) throw new Error('proto: exceeded max depth');
  while (reader.next()) {
    const field = message.byNumber.get(reader.number);
    if (field === undefined) continue;
    if (field.inline !== undefined) readInto(object, field.inline, reader.inner, depth + 1);
    else if (field.wrapped) object[field.name] = readList(field.schema, reader.inner, depth);
    else readField(object, field, reader, depth);
  }
}

function readField(object: JsonMap, field: ProtobufField, reader: ProtobufReader, depth: number): void {
  const { name, schema } = field;
  if (schema.type === 'list') {
    const list = (object[name] ??= []) as unknown[];
    if (schema.items.type === 'integer' && reader.type === 2) for (const value of reader.packed()) list.push(value);
    else list.push(readValue(schema.items, reader, depth));
  } else if (schema.type === 'map') {
    readMapEntry((object[name] ??= {}) as JsonMap, schema.values, reader.inner, depth);
  } else {
    const value = readValue(schema, reader, depth);
    if (value !== undefined) object[name] = value;
  }
}

function readMapEntry(map: JsonMap, values: Schema, reader: ProtobufReader, depth: number): void {
  let key = '';
  let value = emptyValue(values);
  while (reader.next()) {
    if (reader.number === 1) key = reader.text;
    if (reader.number === 2) value = readValue(values, reader, depth);
  }
  // A zero time has no value. In JSON it is null.
  setOwn(map, key, value ?? null);
}

function emptyValue(schema: Schema): unknown {
  switch (schema.type) {
    case 'string':
      return '';
    case 'quantity':
      return '0';
    case 'list':
      return [];
    case 'object':
      return {};
    default:
      return undefined;
  }
}

function readValue(schema: Schema, reader: ProtobufReader, depth: number): unknown {
  switch (schema.type) {
    case 'string':
      if (schema.format === undefined) return reader.text;
      return schema.format === 'byte' ? reader.base64 : readTime(reader.inner, schema.format === 'micro-time');
    case 'boolean':
      return reader.value !== 0;
    case 'integer':
      return reader.value;
    case 'number':
      return reader.type === 5 ? reader.bytes.readFloatLE() : reader.bytes.readDoubleLE();
    case 'quantity':
      return firstText(reader.inner) || '0';
    case 'int-or-string':
      return readIntOrString(reader.inner);
    case 'any':
      return schema.oneOf ? readUnion(schema.oneOf(), reader.inner, depth + 1) : readRaw(reader.inner);
    case 'object': {
      const object: JsonMap = {};
      readInto(object, protobufMessageForSchema(schema), reader.inner, depth + 1);
      return object;
    }
    case 'list':
      return readList(schema, reader.inner, depth);
    default:
      throw new Error('proto: maps in maps do not exist');
  }
}

/** Reads a list that is wrapped in a message. */
function readList(schema: Schema, reader: ProtobufReader, depth: number): unknown[] {
  const list: unknown[] = [];
  if (schema.type !== 'list') return list;
  while (reader.next()) if (reader.number === 1) list.push(readValue(schema.items, reader, depth + 1));
  return list;
}

function readTime(reader: ProtobufReader, micro: boolean): string | undefined {
  let seconds = 0;
  let nanos = 0;
  while (reader.next()) {
    if (reader.number === 1) seconds = Number(reader.value);
    if (reader.number === 2) nanos = Number(reader.value);
  }
  // Go encodes a missing time as the zero time.
  if ((seconds === 0 && nanos === 0) || seconds <= -62_135_596_800) return undefined;
  const time = new Date(seconds * 1_000);
  if (Number.isNaN(time.getTime())) throw new Error('proto: time out of range');
  const text = time.toISOString().slice(0, -5);
  return micro ? `${text}.${String(Math.trunc(nanos / 1_000)).padStart(6, '0')}Z` : `${text}Z`;
}

function readIntOrString(reader: ProtobufReader): number | string {
  let isString = false;
  let integer = 0;
  let text = '';
  while (reader.next()) {
    if (reader.number === 1) isString = reader.value === 1;
    if (reader.number === 2) integer = Number(reader.value);
    if (reader.number === 3) text = reader.text;
  }
  return isString ? text : integer;
}

function firstText(reader: ProtobufReader): string {
  while (reader.next()) if (reader.number === 1) return reader.text;
  return '';
}

/** Reads a RawExtension or FieldsV1, which contain JSON. */
function readRaw(reader: ProtobufReader): unknown {
  const text = firstText(reader);
  return text === '' ? undefined : parseExactJson(text);
}

/**
 * Reads a JSONSchemaPropsOrBool, JSONSchemaPropsOrArray or JSONSchemaPropsOrStringArray. Each of these messages has one
 * field for a schema, and another one for the boolean, the schemas or the strings that can replace it.
 */
function readUnion(choices: readonly Schema[], reader: ProtobufReader, depth: number): unknown {
  if (depth > maxDepth) throw new Error('proto: exceeded max depth');
  const schema = choices.find(({ type }) => type === 'object') as Schema;
  const other = choices.find(({ type }) => type !== 'object') as Schema;
  const schemaNumber = other.type === 'boolean' ? 2 : 1;
  let plain: unknown = other.type === 'boolean' ? false : undefined;
  let found: unknown;
  while (reader.next()) {
    if (reader.number === schemaNumber) found = readValue(schema, reader, depth);
    else if (other.type === 'list') ((plain ??= []) as unknown[]).push(readValue(other.items, reader, depth));
    else plain = readValue(other, reader, depth);
  }
  return found ?? plain;
}
