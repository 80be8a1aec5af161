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
import type { Field, Type } from 'protobufjs';
import { expect, test } from 'vitest';
import { decodeProtobufBody } from '../../../apps/apiserver/src/encoding/protobuf/decode-body.ts';
import { protobufSchemas } from '../../../apps/apiserver/src/testing/protobuf-schemas.ts';
import { readUpstreamMessages, upstreamFiles } from './upstream-messages.ts';

const upstream = readUpstreamMessages();
/** The versions in which 1.36 has the kinds that became stable in 1.37. */
const betaVersions: Readonly<Record<string, string>> = {
  certificates: 'v1beta1',
  resource: 'v1beta2',
  storagemigration: 'v1beta1',
};

test('the field numbers and types differ from those of 1.36 only as listed', () => {
  const found = [...protobufSchemas].flatMap(([id, schema]) => differences(protobufMessageForSchema(schema), id));
  const listed = readFileSync(new URL('protobuf-differences.txt', import.meta.url), 'utf8').match(/^[^#\n].*/gm)!;
  expect(found.toSorted()).toEqual(listed.toSorted());
});

/** Upstream keeps an object of each kind with all fields set, as JSON and as protobuf. */
const examples = upstreamFiles('testdata/HEAD/*.pb');

test.each(resources.filter(({ kind }) => kind !== 'APIService'))(
  "upstream's example of $version $kind is decoded to its JSON, and encoded to an equal message",
  (resource) => {
    const { group, kind, schema } = resource;
    const message = findMessage(schema.id)!;
    const version = message.parent!.name;
    const file = examples.find((path) => basename(path) === `${group || 'core'}.${version}.${kind}.pb`)!;
    const apiVersion = apiVersionOf(resource);
    const bytes = encodeProtobufEnvelope(apiVersion, kind, decodeProtobufEnvelope(readFileSync(file)).raw);
    const json = readFileSync(file.replace(/pb$/, 'json'), 'utf8');
    const object = { ...(JSON.parse(json, withoutBetaFields) as object), apiVersion };
    // The apiserver passes both formats through decode(), which removes the zero values that Go writes to protobuf.
    expect(decode(schema, decodeProtobufBody(bytes))).toEqual(decode(schema, structuredClone(object)));
    const encoded = encodeProtobufEnvelope(apiVersion, kind, encodeProtobufMessage(schema, object));
    const read = (body: Buffer): object =>
      message.toObject(message.decode(decodeProtobufEnvelope(body).raw), {
        defaults: true,
        longs: String,
        bytes: String,
      });
    const stable = (body: Buffer): unknown => JSON.parse(JSON.stringify(read(body)), withoutBetaFields);
    expect(stable(encoded)).toEqual(stable(bytes));
  },
);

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

/** Removes the fields that a PodCertificateRequest has only in v1beta1. */
function withoutBetaFields(name: string, value: unknown): unknown {
  return name === 'pkixPublicKey' || name === 'proofOfPossession' ? undefined : value;
}

function findMessage(id: string): Type | null {
  const betaId = id.replace(/(\w+)\.v1\./, (_, group: string) => `${group}.${betaVersions[group] ?? 'v1'}.`);
  return (upstream.lookup(messageName(id)) ?? upstream.lookup(messageName(betaId))) as Type | null;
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
