import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { apiVersionOf, resources } from '@wherry/api';
import {
  decodeProtobufEnvelope,
  encodeProtobufEnvelope,
  encodeProtobufMessage,
  protobufMessageForSchema,
  type ProtobufMessage,
} from '@wherry/api/protobuf';
import { type Schema, decode } from '@wherry/apimachinery';
import type { Field } from 'protobufjs';
import { expect, test } from 'vitest';
import { decodeProtobufBody } from '../../../apps/apiserver/src/encoding/protobuf/decode-body.ts';
import { protobufSchemas } from '../../../apps/apiserver/src/testing/protobuf-schemas.ts';
import { readUpstreamMessages, upstreamFiles } from './upstream-messages.ts';

const upstream = readUpstreamMessages();
/** Fields that only upstream has. Wherry's lists are not sharded. */
const omitted = new Set(['ListMeta.shardInfo']);

test.each([...protobufSchemas])('%s has the field numbers and types of upstream', (id, schema) => {
  expectEqualMessage(protobufMessageForSchema(schema), id);
});

/** Upstream keeps an object of each kind with all fields set, as JSON and as protobuf. */
const examples = upstreamFiles('testdata/HEAD/*.pb');

test.each(resources.filter(({ kind }) => kind !== 'APIService'))(
  "upstream's example of $version $kind is decoded to its JSON, and encoded to an equal message",
  (resource) => {
    const { group, version, kind, schema } = resource;
    const file = examples.find((path) => basename(path) === `${group || 'core'}.${version}.${kind}.pb`)!;
    const bytes = readFileSync(file);
    const object = JSON.parse(readFileSync(file.replace(/pb$/, 'json'), 'utf8')) as object;
    // The apiserver passes both formats through decode(), which removes the zero values that Go writes to protobuf.
    expect(decode(schema, decodeProtobufBody(bytes))).toEqual(decode(schema, structuredClone(object)));
    const encoded = encodeProtobufEnvelope(apiVersionOf(resource), kind, encodeProtobufMessage(schema, object));
    const message = upstream.lookupType(messageName(schema.id));
    const read = (body: Buffer): object =>
      message.toObject(message.decode(decodeProtobufEnvelope(body).raw), {
        defaults: true,
        longs: String,
        bytes: String,
      });
    expect(read(encoded)).toEqual(read(bytes));
  },
);

function expectEqualMessage(message: ProtobufMessage, id: string): void {
  const published = upstream.lookupType(messageName(id));
  const ours = message.fields.map(({ number, name, inline, wrapped, schema: value }) => {
    if (inline === undefined) return `${number} ${plain(name)} ${wrapped ? `{${ourType(value)}}` : ourType(value)}`;
    expectEqualMessage(inline, name);
    // An inline message has no name in JSON.
    return `${number} ${plain(published.fieldsById[number]?.name ?? '')} ${lastPart(name)}`;
  });
  const theirs = published.fieldsArray
    .filter(({ name }) => !omitted.has(`${published.name}.${name}`))
    .map((field) => `${field.id} ${plain(field.name)} ${upstreamType(field)}`);
  expect(ours.toSorted(), id).toEqual(theirs.toSorted());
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

function messageName(id: string): string {
  return id.replace(/^io\.k8s\./, '.k8s.io.').replaceAll('-', '_');
}

function lastPart(name: string): string {
  return name.slice(name.lastIndexOf('.') + 1);
}

/** Normalizes a field name, so that `x-kubernetes-list-type` equals xKubernetesListType and `$ref` equals ref. */
function plain(name: string): string {
  return name.replaceAll(/[-$]/g, '').toLowerCase();
}
