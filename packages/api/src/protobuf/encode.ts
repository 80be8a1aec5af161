import { isMap, type JsonMap, type ObjectSchema, type Schema } from '@wherry/apimachinery';
import { protobufMessageForSchema, type ProtobufMessage } from './messages.ts';
import { ProtobufWriter } from './protobuf-writer.ts';

export const envelopeMagic = Buffer.from([0x6b, 0x38, 0x73, 0x00]);

const varint = 0;
const eightBytes = 1;
const lengthDelimited = 2;

const writer = new ProtobufWriter();

/** Encodes an object as a protobuf message, with the same bytes as Go. Missing fields are omitted. */
export function encodeProtobufMessage(schema: ObjectSchema, object: object): Buffer {
  try {
    writeMessage(protobufMessageForSchema(schema), object as JsonMap);
    return writer.take();
  } catch (error) {
    writer.clear();
    throw error;
  }
}

/**
 * Returns the bytes before an encoded object: the magic bytes and the beginning of the envelope (runtime.Unknown).
 * @param rawLength the length of the encoded object
 */
export function encodeEnvelopeHeader(apiVersion: string, kind: string, rawLength: number): Buffer {
  writer.varint(rawLength);
  writer.varint((2 << 3) | lengthDelimited);
  const before = writer.length;
  if (kind !== '') writeText(2, kind);
  if (apiVersion !== '') writeText(1, apiVersion);
  writeHead(1, writer.length - before);
  writer.bytes(envelopeMagic);
  return writer.take();
}

/** The bytes after an encoded object: the empty fields contentEncoding and contentType, which Go also writes. */
export const envelopeTrailer = Buffer.from([0x1a, 0x00, 0x22, 0x00]);

export function encodeProtobufEnvelope(apiVersion: string, kind: string, raw: Buffer): Buffer {
  return Buffer.concat([encodeEnvelopeHeader(apiVersion, kind, raw.length), raw, envelopeTrailer]);
}

/** Returns the tag and the length that precede the content of a length-delimited field. */
export function encodeFieldHeader(number: number, length: number): Buffer {
  writeHead(number, length);
  return writer.take();
}

/** Writes a message. The fields are written in reverse order, because the writer fills its buffer from the end. */
function writeMessage(message: ProtobufMessage, object: JsonMap): void {
  for (let i = message.fields.length - 1; i >= 0; i--) {
    const { number, name, inline, schema, wrapped } = message.fields[i]!;
    if (inline !== undefined) {
      const before = writer.length;
      writeMessage(inline, object);
      if (writer.length > before) writeHead(number, writer.length - before);
      continue;
    }
    const value = object[name];
    if (value === undefined || value === null) continue;
    if (wrapped) {
      const before = writer.length;
      writeField(1, schema, value);
      writeHead(number, writer.length - before);
    } else writeField(number, schema, value);
  }
}

function writeField(number: number, schema: Schema, value: unknown): void {
  if (schema.type === 'list') {
    const list = value as readonly unknown[];
    for (let i = list.length - 1; i >= 0; i--) writeValue(number, schema.items, list[i]);
  } else if (schema.type === 'map') {
    const map = value as JsonMap;
    const keys = Object.keys(map).sort();
    for (let i = keys.length - 1; i >= 0; i--) {
      const key = keys[i]!;
      const before = writer.length;
      writeValue(2, schema.values, map[key]);
      writeText(1, key);
      writeHead(number, writer.length - before);
    }
  } else writeValue(number, schema, value);
}

function writeValue(number: number, schema: Schema, value: unknown): void {
  switch (schema.type) {
    case 'string':
      if (schema.format === undefined) writeText(number, value as string);
      else if (schema.format === 'byte') writeText(number, value as string, 'base64');
      else writeTime(number, value as string, schema.format === 'micro-time');
      return;
    case 'boolean':
      writer.varint(value ? 1 : 0);
      writer.varint((number << 3) | varint);
      return;
    case 'integer':
      writer.varint(value as number | bigint);
      writer.varint((number << 3) | varint);
      return;
    case 'number':
      writer.double(Number(value));
      writer.varint((number << 3) | eightBytes);
      return;
    default:
      if (value !== undefined && value !== null) writeNested(number, schema, value);
  }
}

/** Writes a value whose type is a message. */
function writeNested(number: number, schema: Schema, value: unknown): void {
  const before = writer.length;
  switch (schema.type) {
    case 'quantity':
      writeText(1, String(value));
      break;
    case 'int-or-string':
      if (typeof value === 'number') {
        writer.varint(value);
        writer.varint((2 << 3) | varint);
      } else writeText(3, value as string);
      writer.varint(typeof value === 'number' ? 0 : 1);
      writer.varint((1 << 3) | varint);
      break;
    case 'any':
      if (schema.oneOf) writeUnion(schema.oneOf(), value);
      else writeText(1, JSON.stringify(value));
      break;
    case 'object':
      writeMessage(protobufMessageForSchema(schema), value as JsonMap);
      break;
    default:
      // If the values of a map are lists, each list is wrapped in a message with one field (ExtraValue).
      writeField(1, schema, value);
  }
  writeHead(number, writer.length - before);
}

/**
 * Writes a JSONSchemaPropsOrBool, JSONSchemaPropsOrArray or JSONSchemaPropsOrStringArray. Each of these messages has
 * one field for a schema, and another one for the boolean, the schemas or the strings that can replace it.
 */
function writeUnion(choices: readonly Schema[], value: unknown): void {
  const schema = choices.find(({ type }) => type === 'object') as Schema;
  const other = choices.find(({ type }) => type !== 'object') as Schema;
  if (other.type === 'boolean') {
    const isSchema = isMap(value);
    if (isSchema) writeValue(2, schema, value);
    writeValue(1, other, isSchema ? true : value);
  } else if (Array.isArray(value)) writeField(2, other, value);
  else writeValue(1, schema, value);
}

function writeTime(number: number, text: string, micro: boolean): void {
  const before = writer.length;
  const milliseconds = Date.parse(text);
  if (!Number.isNaN(milliseconds)) {
    const fraction = micro ? (/\.(\d{1,9})/.exec(text)?.[1] ?? '') : '';
    writer.varint(Number(fraction.padEnd(9, '0')));
    writer.varint((2 << 3) | varint);
    writer.varint(Math.floor(milliseconds / 1_000));
    writer.varint((1 << 3) | varint);
  }
  writeHead(number, writer.length - before);
}

function writeText(number: number, text: string, encoding: 'utf8' | 'base64' = 'utf8'): void {
  const before = writer.length;
  writer.text(text, encoding);
  writeHead(number, writer.length - before);
}

function writeHead(number: number, length: number): void {
  writer.varint(length);
  writer.varint((number << 3) | lengthDelimited);
}
