import { readFileSync } from 'node:fs';
import { protobufMessageForSchema, type ProtobufMessage } from '@wherry/api/protobuf';
import type { Schema } from '@wherry/apimachinery';
import type { Field } from 'protobufjs';
import { expect, test } from 'vitest';
import { protobufSchemas } from '../../../apps/apiserver/src/testing/protobuf-schemas.ts';
import { findMessage } from './upstream-messages.ts';

test('the field numbers and types differ from those of upstream only as listed', () => {
  const found = [...protobufSchemas].flatMap(([id, schema]) => differences(protobufMessageForSchema(schema), id));
  const listed = readFileSync(new URL('protobuf-differences.txt', import.meta.url), 'utf8').match(/^[^#\n].*/gm)!;
  expect(found.toSorted()).toEqual(listed.toSorted());
});

/** Returns a line for each field that only we have (+), or only upstream (-). */
function differences(message: ProtobufMessage, id: string): string[] {
  const published = findMessage(id);
  const ours = message.fields.map(({ number, name, inline, wrapped, schema: value }) => {
    if (inline === undefined) return `${number} ${plain(name)} ${wrapped ? `{${ourType(value)}}` : ourType(value)}`;
    // An inline message has no name in JSON.
    return `${number} ${plain(published?.fieldsById[number]?.name ?? '')} ${lastPart(name)}`;
  });
  const theirs = (published?.fieldsArray ?? []).map(
    (field) => `${field.id} ${plain(field.name)} ${upstreamType(field)}`,
  );
  const type = id.split('.').slice(-3).join('.');
  return [
    ...ours.filter((field) => !theirs.includes(field)).map((field) => `+ ${type} ${field}`),
    ...theirs.filter((field) => !ours.includes(field)).map((field) => `- ${type} ${field}`),
    ...message.fields.flatMap(({ name, inline }) => (inline === undefined ? [] : differences(inline, name))),
  ];
}

/** Returns the protobuf type of a schema. Braces stand for a message that only wraps a list. */
function ourType(schema: Schema): string {
  switch (schema.type) {
    case 'list':
      return `repeated ${ourType(schema.items)}`;
    case 'map':
      return schema.values.type === 'list' ? `map {${ourType(schema.values)}}` : `map ${ourType(schema.values)}`;
    case 'string':
      return schema.format
        ? { byte: 'bytes', 'date-time': 'Time', 'micro-time': 'MicroTime' }[schema.format]
        : 'string';
    case 'integer':
      return schema.format;
    case 'object':
    case 'any':
      return lastPart(schema.id ?? 'RawExtension');
    default:
      return { boolean: 'bool', number: 'double', quantity: 'Quantity', 'int-or-string': 'IntOrString' }[schema.type];
  }
}

function upstreamType({ type, resolvedType, map, repeated }: Field): string {
  const [first, second] = resolvedType !== null && 'fieldsArray' in resolvedType ? resolvedType.fieldsArray : [];
  const isWrapper = first?.name === 'items' && first.type === 'string' && second === undefined;
  return `${map ? 'map ' : repeated ? 'repeated ' : ''}${isWrapper ? `{${upstreamType(first)}}` : lastPart(type)}`;
}

function lastPart(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1);
}

/** Normalizes a field name, so that `x-kubernetes-list-type` equals xKubernetesListType and `$ref` equals ref. */
function plain(name: string): string {
  return name.replaceAll(/[-$]/g, '').toLowerCase();
}
