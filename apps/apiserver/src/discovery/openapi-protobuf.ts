import { ProtobufWriter } from '@wherry/api/protobuf';
import { isNumeric } from '@wherry/apimachinery';

/**
 * This file encodes OpenAPI v2 documents in protobuf. The message is openapi_v2.Document of gnostic, with the field
 * numbers of OpenAPIv2.proto. Extensions, defaults and enums have no schema there: they are YAML strings, which can
 * also contain JSON.
 */

type Json = Readonly<Record<string, unknown>>;

/**
 * Returns the bytes that precede the encoded paths and the encoded definitions.
 * @param pathsLength the total length of the encoded paths
 * @param definitionsLength the total length of the encoded definitions
 */
export function encodeSectionHeaders(
  info: { title: string; version: string },
  pathsLength: number,
  definitionsLength: number,
): { paths: Buffer; definitions: Buffer } {
  const start = [text(1, '2.0'), message(2, [text(1, info.title), text(2, info.version)])].map(encode);
  return { paths: Buffer.concat([...start, headOf(8, pathsLength)]), definitions: headOf(9, definitionsLength) };
}

/** Encodes one path of a document. */
export function encodeOpenApiPath(path: string, item: object): Buffer {
  return encode(message(2, [text(1, path), message(2, pathItem(item as Json))]));
}

/** Encodes one definition of a document. */
export function encodeOpenApiDefinition(id: string, schema: object): Buffer {
  return encode(named(1, id, schemaFields(schema as Json)));
}

const operations: Readonly<Record<string, number>> = { get: 2, put: 3, post: 4, delete: 5, patch: 8 };

function pathItem(item: Json): Part[] {
  return Object.entries(item).flatMap(([key, value]) => {
    if (key === 'parameters') return (value as Json[]).map((each) => parameter(9, each));
    const field = operations[key];
    return field === undefined ? [] : [message(field, operation(value as Json))];
  });
}

function operation(value: Json): Part[] {
  const texts = (field: number, key: string) => ((value[key] ?? []) as string[]).map((each) => text(field, each));
  return [
    ...texts(1, 'tags'),
    text(3, value['description'] as string),
    text(5, value['operationId'] as string),
    ...texts(6, 'produces'),
    ...texts(7, 'consumes'),
    ...((value['parameters'] ?? []) as Json[]).map((each) => parameter(8, each)),
    message(9, Object.entries(value['responses'] as Record<string, Json>).map(response)),
    ...texts(10, 'schemes'),
    ...extensions(13, value),
  ];
}

function response([code, value]: [string, Json]): Part {
  const schema = value['schema'] as Json | undefined;
  const fields = [
    text(1, value['description'] as string),
    ...(schema === undefined ? [] : [message(2, [message(1, schemaFields(schema))])]),
  ];
  return named(1, code, [message(1, fields)]);
}

/**
 * Encodes a parameter. It is nested in the messages ParametersItem and Parameter, and has different fields for the
 * body, the query and the path.
 */
function parameter(field: number, value: Json): Part {
  const place = value['in'];
  if (place === 'body') {
    const body = [
      text(1, (value['description'] ?? '') as string),
      text(2, value['name'] as string),
      text(3, 'body'),
      flag(4, value['required']),
      message(5, schemaFields(value['schema'] as Json)),
    ];
    return message(field, [message(1, [message(1, body)])]);
  }
  const isPath = place === 'path';
  const fields = [
    flag(1, value['required']),
    text(2, place as string),
    text(3, value['description'] as string),
    text(4, value['name'] as string),
    text(isPath ? 5 : 6, value['type'] as string),
    flag(isPath ? 19 : 20, value['uniqueItems']),
  ];
  return message(field, [message(1, [message(2, [message(isPath ? 4 : 3, fields)])])]);
}

/** Encoders for the fields of Schema that have a single value. */
const simpleFields = new Map<string, (value: unknown) => Part>();
const simple = (make: (number: number, value: never) => Part, numbers: Readonly<Record<string, number>>): void => {
  for (const [key, number] of Object.entries(numbers)) simpleFields.set(key, (value) => make(number, value as never));
};
simple(text, { $ref: 1, format: 2, title: 3, description: 4, pattern: 13 });
simple(double, { multipleOf: 6, maximum: 7, minimum: 9 });
simple(flag, { exclusiveMaximum: 8, exclusiveMinimum: 10, uniqueItems: 16 });
simple(integer, { maxLength: 11, minLength: 12, maxItems: 14, minItems: 15, maxProperties: 17, minProperties: 18 });

function schemaFields(schema: Json): Part[] {
  return [...Object.entries(schema).flatMap(([key, value]) => schemaField(key, value)), ...extensions(31, schema)];
}

function schemaField(key: string, value: unknown): Part[] {
  if (value === undefined) return [];
  const made = simpleFields.get(key);
  if (made !== undefined) return [made(value)];
  switch (key) {
    case 'default':
      return [message(5, anyFields(value))];
    case 'required':
      return (value as string[]).map((each) => text(19, each));
    case 'enum':
      return (value as unknown[]).map((each) => message(20, anyFields(each)));
    case 'additionalProperties':
      return [message(21, typeof value === 'boolean' ? [flag(2, value)] : [message(1, schemaFields(value as Json))])];
    case 'type':
      return [message(22, [text(1, value as string)])];
    case 'items':
      return [message(23, [message(1, schemaFields(value as Json))])];
    case 'allOf':
      return (value as Json[]).map((each) => message(24, schemaFields(each)));
    case 'properties':
      return [
        message(
          25,
          Object.entries(value as Record<string, Json>).map(([name, each]) => named(1, name, schemaFields(each))),
        ),
      ];
    default:
      return [];
  }
}

function extensions(field: number, value: Json): Part[] {
  return Object.keys(value)
    .filter((key) => key.startsWith('x-'))
    .map((key) => named(field, key, anyFields(value[key])));
}

function anyFields(value: unknown): Part[] {
  return [text(2, `${JSON.stringify(value)}\n`)];
}

/** Encodes a map entry, which is a message with a name and a value. */
function named(field: number, name: string, value: readonly Part[]): Part {
  return message(field, [text(1, name), message(2, value)]);
}

interface Field {
  readonly number: number;
  readonly value: string | number | bigint | Double | readonly Part[];
}
/** A field to encode. Undefined fields are omitted. */
type Part = Field | undefined;

class Double {
  readonly value: number;
  constructor(value: number) {
    this.value = value;
  }
}

function message(number: number, value: readonly Part[]): Part {
  return { number, value };
}

/** Creates a string field. Returns undefined for empty and missing strings, which protobuf omits. */
function text(number: number, value: string | undefined): Part {
  return value === undefined || value === '' ? undefined : { number, value };
}

function flag(number: number, value: unknown): Part {
  return value === true ? { number, value: 1 } : undefined;
}

function integer(number: number, value: number | bigint): Part {
  return { number, value: value < 0 ? 0 : value };
}

function double(number: number, value: number | bigint): Part {
  return { number, value: new Double(Number(value)) };
}

const varint = 0;
const eightBytes = 1;
const delimited = 2;
const writer = new ProtobufWriter();

function encode(part: Part): Buffer {
  try {
    write(part);
    return writer.take();
  } catch (error) {
    writer.clear();
    throw error;
  }
}

function headOf(number: number, length: number): Buffer {
  writer.varint(length);
  writer.varint(number * 8 + delimited);
  return writer.take();
}

function write(part: Part): void {
  if (part === undefined) return;
  const { number, value } = part;
  if (isNumeric(value)) {
    writer.varint(value);
    writer.varint(number * 8 + varint);
  } else if (value instanceof Double) {
    writer.double(value.value);
    writer.varint(number * 8 + eightBytes);
  } else {
    const after = writer.length;
    if (typeof value === 'string') writer.text(value);
    else for (let i = value.length - 1; i >= 0; i--) write(value[i]);
    writer.varint(writer.length - after);
    writer.varint(number * 8 + delimited);
  }
}
