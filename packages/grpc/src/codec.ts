import protobuf from 'protobufjs/light.js';
import type { FieldType, MessageType } from './schema.ts';

const root = new protobuf.Root();
const defined = new Map<FieldType, protobuf.Type | protobuf.Enum>();

export function encode(type: MessageType, value: unknown): Buffer {
  const codec = define(type) as protobuf.Type;
  return codec.encode(codec.fromObject(value as object)).finish() as Buffer;
}

export function decode(type: MessageType, data: Buffer): unknown {
  const codec = define(type) as protobuf.Type;
  return codec.toObject(codec.decode(data), { longs: Number, enums: String, defaults: true });
}

/** Registers a type with protobufjs at its first use. Its name gets a number, because protocols can have equal names. */
function define(type: FieldType): protobuf.Type | protobuf.Enum {
  const known = defined.get(type);
  if (known !== undefined) return known;
  const fields = Object.entries(type.fields ?? {}).map(([name, { id, type: of, rule }]) => {
    const typeName = (of.fields ?? of.values) ? define(of).name : of.name;
    return [name, { id, type: typeName, ...(rule === 'map' ? { keyType: 'string' } : rule && { rule }) }] as const;
  });
  const name = `${type.name}${defined.size}`;
  const created = type.values
    ? new protobuf.Enum(name, Object.fromEntries(type.values.map((value, number) => [value, number])))
    : protobuf.Type.fromJSON(name, { fields: Object.fromEntries(fields) });
  root.add(created);
  defined.set(type, created);
  return created;
}
