import { apiVersionOf, DeleteOptions, resources, type Resource } from '@wherry/api';
import {
  decodeProtobufMessage,
  encodeProtobufMessage,
  protobufMessageForSchema,
  type ProtobufMessage,
} from '@wherry/api/protobuf';
import {
  object as objectSchema,
  optional,
  string,
  type FieldNumber,
  type ObjectSchema,
  type Schema,
} from '@wherry/apimachinery';
import { expect, test } from 'vitest';
import { protobufSchemas } from '../../testing/protobuf-schemas.ts';
import { findProtobufSchema } from './find-schema.ts';

/** Returns the names of the fields of a message, including those of inline messages. */
function namesOf(message: ProtobufMessage): string[] {
  return message.fields.flatMap(({ name, inline }) => (inline ? namesOf(inline) : [name]));
}

/** Whether a field is in the envelope. The `kind` and `apiVersion` of a reference are ordinary fields. */
function isTypeMeta(schema: ObjectSchema, name: string): boolean {
  const isKind = Object.hasOwn(schema.fields, 'metadata') || schema === DeleteOptions;
  return isKind && (name === 'kind' || name === 'apiVersion');
}

test('every field of every kind has a number of its own', () => {
  const missing: string[] = [];
  for (const [id, schema] of protobufSchemas) {
    const numbered = new Set(namesOf(protobufMessageForSchema(schema)));
    for (const name of Object.keys(schema.fields)) {
      if (!isTypeMeta(schema, name) && !numbered.has(name)) missing.push(`${id}.${name}`);
    }
  }
  expect(missing).toEqual([]);
});

test('a number that is used twice is an error, also in an inline message', () => {
  const build = (a: FieldNumber, b: FieldNumber) => () =>
    protobufMessageForSchema(objectSchema('v1.Outer', { a: optional(a, string), b: optional(b, string) }));
  const inline = { message: 'Inner', messageNumber: 2, number: 1 };
  expect(build(1, 1)).toThrow('v1.Outer: a and b both have the number 1');
  expect(build(2, inline)).toThrow('v1.Outer: a and v1.Inner both have the number 2');
  expect(build(inline, inline)).toThrow('v1.Inner: a and b both have the number 1');
  expect(build(1, inline)).not.toThrow();
});

/** Returns an object in which every field has a different value. */
function maximal(schema: Schema, depth = 0): unknown {
  switch (schema.type) {
    case 'string':
      if (schema.format === 'byte') return Buffer.from(`bytes ${count++}`).toString('base64');
      if (schema.format === 'date-time') return new Date(1.7e12 + 1_000 * count++).toISOString().replace('.000', '');
      if (schema.format === 'micro-time')
        return `${new Date(1.7e12 + 1_000 * count++).toISOString().slice(0, -5)}.123456Z`;
      return `täxt ${count++}`;
    case 'boolean':
      return true;
    case 'integer':
      return count++ % 3 === 0 ? -count : schema.format === 'int64' ? 2 ** 40 + count : count;
    case 'number':
      return count++ + 0.5;
    case 'quantity':
      return `${count++}m`;
    case 'int-or-string':
      return count++ % 2 === 0 ? count : 'http';
    case 'any':
      if (schema.oneOf && depth < 12) return maximal(schema.oneOf()[count++ % 2]!, depth + 1);
      return schema.oneOf ? maximal(schema.oneOf().find(({ type }) => type !== 'object')!, 99) : { a: [count++, null] };
    case 'list':
      return depth > 12 && schema.items.type === 'object'
        ? []
        : [maximal(schema.items, depth + 1), maximal(schema.items, depth + 1)];
    case 'map':
      return depth > 12
        ? { k: maximal(schema.values, 99) }
        : { b: maximal(schema.values, depth + 1), '': maximal(schema.values, depth + 1) };
    case 'object': {
      if (depth > 14) return {};
      const limit = schema.id.endsWith('.JSONSchemaProps') ? 6 : 1;
      const object: Record<string, unknown> = {};
      for (const [name, field] of Object.entries(schema.fields)) {
        // Protobuf messages have no TypeMeta, whether they are nested or not.
        if (!isTypeMeta(schema, name)) object[name] = maximal(field.schema, depth + limit);
      }
      return object;
    }
  }
}
let count = 1;

/** Removes empty lists, which protobuf cannot represent. */
function pruned(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(pruned);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value)
      .filter(([, inner]) => !(Array.isArray(inner) && inner.length === 0))
      .map(([key, inner]) => [key, pruned(inner)]),
  );
}

const kinds = (resources as readonly Resource[]).map(
  (resource) => [`${apiVersionOf(resource)} ${resource.kind}`, resource.schema] as const,
);

test.each(kinds)('%s with every field set is unchanged by encoding and decoding', (_kind, schema) => {
  const object = pruned(maximal(schema)) as object;
  const before = JSON.stringify(object);
  const bytes = encodeProtobufMessage(schema, object);
  expect(decodeProtobufMessage(schema, bytes)).toEqual(object);
  expect(JSON.stringify(object)).toBe(before);
});

test('Status and APIResourceList can be encoded and decoded', () => {
  const status = {
    status: 'Failure',
    message: 'no',
    reason: 'NotFound',
    details: { name: 'x', kind: 'pods', causes: [{ field: 'a' }] },
    code: 404,
  };
  const schema = findProtobufSchema('v1', 'Status')!;
  expect(
    decodeProtobufMessage(
      schema,
      encodeProtobufMessage(schema, { kind: 'Status', apiVersion: 'v1', metadata: {}, ...status }),
    ),
  ).toEqual({
    metadata: {},
    ...status,
  });
  const list = findProtobufSchema('v1', 'APIResourceList')!;
  const resource = { name: 'pods', namespaced: true, kind: 'Pod', verbs: ['get', 'list'], singularName: 'pod' };
  expect(
    decodeProtobufMessage(list, encodeProtobufMessage(list, { groupVersion: 'v1', resources: [resource] })),
  ).toEqual({
    groupVersion: 'v1',
    resources: [resource],
  });
});
