import { varintSize } from '@wherry/basics';
import { WireReader, WireError, WireWriter } from './wire-format.ts';
import type { FieldType } from './field-types.ts';

export interface Field<D, I> {
  readonly number: number;
  /** The type of the field's value. It is a function if that type is declared later in the file, or contains itself. */
  readonly kind: FieldType<never, never> | (() => FieldType<never, never>);
  /** A `singular` field with the default value is not written. A `oneof` field is written unless it is undefined. */
  readonly rule: 'singular' | 'repeated' | 'oneof';
  /** A property that exists only for type inference and is never set. */
  readonly types?: [D, I];
}

type LazyKind<D, I> = FieldType<D, I> | (() => FieldType<D, I>);

/**
 * Declares a field that occurs at most once. A missing message is undefined, and any other missing field has the
 * default value of protobuf.
 */
export function singular<D, I>(number: number, kind: Message<D, I>): Field<D | undefined, I>;
export function singular<D, I>(number: number, kind: FieldType<D, I>): Field<D, I>;
export function singular<D, I>(number: number, kind: FieldType<D, I>): Field<D | undefined, I> {
  return { number, kind: kind as FieldType<never, never>, rule: 'singular' };
}

export function repeated<D, I>(number: number, kind: LazyKind<D, I>): Field<readonly D[], readonly I[]> {
  return { number, kind: kind as FieldType<never, never>, rule: 'repeated' };
}

/**
 * Declares a field of a `oneof` in protobuf. A missing field is undefined. Zero and the empty string are therefore
 * encoded too.
 */
export function oneof<D, I>(number: number, kind: LazyKind<D, I>): Field<D | undefined, I> {
  return { number, kind: kind as FieldType<never, never>, rule: 'oneof' };
}

type Fields = Record<string, Field<unknown, unknown>>;
type DecodedFields<F extends Fields> = { [K in keyof F]: F[K] extends Field<infer D, infer _> ? D : never };
type InputFields<F extends Fields> = {
  [K in keyof F]?: (F[K] extends Field<infer _, infer I> ? I : never) | undefined;
};

export interface Message<D, I> extends FieldType<D, I> {
  readonly name: string;
  /** Decodes a message. @throws WireError for invalid bytes */
  decode(bytes: Uint8Array): D;
  /**
   * Encodes a message, and leaves `spare` bytes free at the start of the buffer. @throws WireError for unsafe integers
   */
  encode(value: I, spare?: number): Buffer;
}

/** The types of a decoded message and of the input for encoding it. */
export type DecodedMessage<M> = M extends Message<infer D, infer _> ? D : never;
export type MessageInput<M> = M extends Message<infer _, infer I> ? I : never;

/** Creates a message type from a table of its fields. */
export function message<F extends Fields>(name: string, fields: F): Message<DecodedFields<F>, InputFields<F>> {
  return compile(name, fields) as unknown as Message<DecodedFields<F>, InputFields<F>>;
}

interface CompiledField {
  readonly key: string;
  readonly rule: Field<unknown, unknown>['rule'];
  readonly tag: number;
  readonly tagSize: number;
  readonly kind: FieldType<unknown>;
}

const emptyList: readonly never[] = Object.freeze([]);

type FieldValues = Record<string, unknown>;

/** The fields of a message type, prepared for encoding and decoding. */
interface CompiledMessage {
  readonly fields: readonly CompiledField[];
  readonly byNumber: readonly (CompiledField | undefined)[];
  /** The decoded value of an empty message. */
  readonly emptyMessage: FieldValues;
}

function compile(name: string, fields: Fields): Message<object, object> {
  let prepared: CompiledMessage | undefined;
  // Field types may be declared after this message, so they are resolved when it is first used.
  const layout = (): CompiledMessage => (prepared ??= layoutOf(fields));
  const read = (reader: WireReader): FieldValues => readFields(reader, name, layout());
  return {
    name,
    wireType: 2,
    defaultValue: undefined,
    read: (reader) => reader.readNested(read),
    size(value) {
      const size = sizeOfFields(layout(), value as FieldValues);
      return varintSize(size) + size;
    },
    write(writer, value) {
      writer.varint(sizeOfFields(layout(), value as FieldValues));
      writeFields(writer, layout(), value as FieldValues);
    },
    decode: (bytes) => read(new WireReader(bytes)),
    encode(value, spare = 0) {
      const buffer = Buffer.allocUnsafe(spare + sizeOfFields(layout(), value as FieldValues));
      writeFields(new WireWriter(buffer, spare), layout(), value as FieldValues);
      return buffer;
    },
  };
}

function layoutOf(fields: Fields): CompiledMessage {
  const byNumber: (CompiledField | undefined)[] = [];
  const absent: FieldValues = {};
  const slots = Object.entries(fields).map(([key, { number, rule, kind }]) => {
    const resolved = (typeof kind === 'function' ? kind() : kind) as FieldType<unknown>;
    const packed = rule === 'repeated' && resolved.wireType === 0;
    const tag = (number << 3) | (packed ? 2 : resolved.wireType);
    const slot = { key, rule, tag, tagSize: varintSize(tag), kind: resolved };
    byNumber[number] = slot;
    if (rule === 'repeated') absent[key] = emptyList;
    else if (rule === 'oneof') absent[key] = undefined;
    else absent[key] = resolved.defaultValue;
    return slot;
  });
  return { fields: slots, byNumber, emptyMessage: absent };
}

function readFields(
  reader: WireReader,
  name: string,
  { byNumber, emptyMessage: absent }: CompiledMessage,
): FieldValues {
  const value = { ...absent };
  while (reader.position < reader.end) {
    const tag = reader.uint32();
    const slot = byNumber[tag >>> 3];
    if (slot === undefined) {
      if (tag >>> 3 === 0) throw new WireError(`${name}: field 0`);
      reader.skip(tag & 7);
    } else if (slot.rule === 'repeated') {
      const list = value[slot.key] === emptyList ? (value[slot.key] = []) : (value[slot.key] as unknown[]);
      readItems(reader, name, slot, tag & 7, list as unknown[]);
    } else {
      if ((tag & 7) !== slot.kind.wireType) throw new WireError(`${name}.${slot.key}: wire type ${tag & 7}`);
      value[slot.key] = slot.kind.read(reader);
    }
  }
  return value;
}

function sizeOfFields({ fields: slots }: CompiledMessage, value: FieldValues): number {
  let size = 0;
  for (const slot of slots) {
    const field = value[slot.key];
    if (isOmitted(slot, field)) continue;
    if (slot.rule !== 'repeated') size += slot.tagSize + slot.kind.size(field);
    else if (slot.kind.wireType === 2) {
      for (const item of field as unknown[]) size += slot.tagSize + slot.kind.size(item);
    } else {
      const length = packedSize(slot, field as unknown[]);
      size += slot.tagSize + varintSize(length) + length;
    }
  }
  return size;
}

function writeFields(writer: WireWriter, { fields: slots }: CompiledMessage, value: FieldValues): void {
  for (const slot of slots) {
    const field = value[slot.key];
    if (isOmitted(slot, field)) continue;
    if (slot.rule === 'repeated' && slot.kind.wireType === 2) {
      for (const item of field as unknown[]) {
        writer.varint(slot.tag);
        slot.kind.write(writer, item);
      }
      continue;
    }
    writer.varint(slot.tag);
    if (slot.rule === 'repeated') {
      writer.varint(packedSize(slot, field as unknown[]));
      for (const item of field as unknown[]) slot.kind.write(writer, item);
    } else slot.kind.write(writer, field);
  }
}

function isOmitted({ rule, kind }: CompiledField, field: unknown): boolean {
  if (field === undefined) return true;
  if (rule === 'oneof') return false;
  if (rule === 'repeated') return (field as unknown[]).length === 0;
  return field === kind.defaultValue || (field instanceof Uint8Array && field.length === 0);
}

function readItems(reader: WireReader, name: string, slot: CompiledField, wireType: number, list: unknown[]): void {
  const { kind } = slot;
  if (wireType === kind.wireType) list.push(kind.read(reader));
  else if (wireType === 2) {
    reader.readNested(() => {
      while (reader.position < reader.end) list.push(kind.read(reader));
    });
  } else throw new WireError(`${name}.${slot.key}: wire type ${wireType}`);
}

function packedSize({ kind }: CompiledField, items: unknown[]): number {
  let size = 0;
  for (const item of items) size += kind.size(item);
  return size;
}
