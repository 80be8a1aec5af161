import type { Field, ObjectSchema, Schema } from '@wherry/apimachinery';

/** A field of a protobuf message. */
export interface ProtobufField {
  readonly number: number;
  /**
   * The name of the field in JSON. For an inline message, which is not a field in JSON, the full name of the message.
   */
  readonly name: string;
  readonly inline: ProtobufMessage | undefined;
  readonly schema: Schema;
  /** True if the field is a list that is wrapped in a message. */
  readonly wrapped: boolean;
}

export interface ProtobufMessage {
  /** The fields, sorted by number. */
  readonly fields: readonly ProtobufField[];
  readonly byNumber: ReadonlyMap<number, ProtobufField>;
}

type Fields = Record<string, Field>;

const messages = new WeakMap<ObjectSchema, ProtobufMessage>();
const none: Schema = { type: 'any' };

/**
 * Returns the protobuf message for a schema. Fields without a number are omitted.
 * @throws if two fields have the same number
 */
export function protobufMessageForSchema(schema: ObjectSchema): ProtobufMessage {
  let message = messages.get(schema);
  if (message === undefined) {
    message = buildMessage(schema.id, schema.fields);
    messages.set(schema, message);
  }
  return message;
}

function buildMessage(id: string, declared: Fields): ProtobufMessage {
  const fields = [...ownFields(declared), ...inlineMessages(id, declared)].sort((a, b) => a.number - b.number);
  const byNumber = new Map<number, ProtobufField>();
  for (const field of fields) {
    const other = byNumber.get(field.number);
    if (other !== undefined)
      throw new Error(`${id}: ${other.name} and ${field.name} both have the number ${field.number}`);
    byNumber.set(field.number, field);
  }
  return { fields, byNumber };
}

function* ownFields(declared: Fields): Generator<ProtobufField> {
  for (const [name, { number, schema, isWrappedList = false }] of Object.entries(declared)) {
    if (typeof number === 'number') yield { number, name, inline: undefined, schema, wrapped: isWrappedList };
  }
}

/** Returns one field for each inline message. Such a message is in the package of its parent. */
function* inlineMessages(parentId: string, declared: Fields): Generator<ProtobufField> {
  const groups = new Map<string, { number: number; fields: Fields }>();
  for (const [name, field] of Object.entries(declared)) {
    if (typeof field.number !== 'object') continue;
    const { message, messageNumber, number } = field.number;
    const group = groups.get(message) ?? { number: messageNumber, fields: {} };
    group.fields[name] = { ...field, number };
    groups.set(message, group);
  }
  const packageName = parentId.slice(0, parentId.lastIndexOf('.'));
  for (const [message, { number, fields }] of groups) {
    const name = `${packageName}.${message}`;
    yield { number, name, inline: buildMessage(name, fields), schema: none, wrapped: false };
  }
}
