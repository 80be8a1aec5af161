import { describe, expect, test } from 'vitest';
import { configMaps } from '../resources/index.ts';
import type { JSONSchemaProps } from '../types/apiextensions.ts';
import { customResourceSchema } from './custom-resources.ts';

const published = (definition: JSONSchemaProps | undefined, version: 'v2' | 'v3') =>
  customResourceSchema({ ...configMaps, custom: true, definition }, version);
const specOf = (spec: JSONSchemaProps, version: 'v2' | 'v3') =>
  (published({ type: 'object', properties: { spec } }, version) as { properties: { spec: object } }).properties.spec;

describe('a custom resource that accepts any field', () => {
  test('has no properties in v2, which kubectl would take for the only ones', () => {
    expect(published(undefined, 'v2')).toEqual({ type: 'object' });
    const open = { type: 'object', description: 'Open.', 'x-kubernetes-preserve-unknown-fields': true };
    expect(published({ ...open, properties: { spec: { type: 'string' } } }, 'v2')).toEqual({ type: 'object' });
  });

  test('keeps its known properties in v3', () => {
    expect(published(undefined, 'v3')).toEqual({ type: 'object' });
    const open = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
    expect(published({ ...open, properties: { spec: { type: 'string' } } }, 'v3')).toMatchObject({
      ...open,
      properties: { spec: { type: 'string' }, kind: { type: 'string' }, metadata: { allOf: [expect.anything()] } },
    });
  });
});

test('v2 has no types for nullable fields, and no fields of objects that preserve unknown ones', () => {
  const properties = { a: { type: 'string' } };
  expect(specOf({ type: 'object', nullable: true, description: 'Null or an object.', properties }, 'v2')).toEqual({
    description: 'Null or an object.',
  });
  const open = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true };
  expect(specOf({ ...open, required: ['a'], properties }, 'v2')).toEqual({ ...open, required: ['a'] });
  const list = { 'x-kubernetes-preserve-unknown-fields': true, maxItems: 3 };
  expect(specOf({ ...list, type: 'array', items: { type: 'object' } }, 'v2')).toEqual(list);
});

test('v2 keeps defaults, limits and maps, but no combinations of schemas', () => {
  const kept = {
    type: 'object',
    default: { a: 'b' },
    maxProperties: 3,
    additionalProperties: { type: 'string', enum: ['b'] },
  };
  expect(specOf({ ...kept, anyOf: [{ required: ['a'] }], not: { required: ['b'] } }, 'v2')).toEqual(kept);
  expect(specOf({ type: 'object', additionalProperties: true }, 'v2')).toEqual({
    type: 'object',
    additionalProperties: true,
  });
});

test('v3 spells out the types of int-or-string, unless the definition does', () => {
  const either = { 'x-kubernetes-int-or-string': true };
  const anyOf = [{ type: 'integer' }, { type: 'string' }];
  expect(specOf(either, 'v3')).toEqual({ ...either, anyOf });
  expect(specOf({ ...either, anyOf }, 'v3')).toEqual({ ...either, anyOf });
  expect(specOf({ ...either, allOf: [{ anyOf }] }, 'v3')).toEqual({ ...either, allOf: [{ anyOf }] });
  const other = [{ minimum: 1 }];
  expect(specOf({ ...either, anyOf: other }, 'v3')).toEqual({ ...either, anyOf: other, allOf: [{ anyOf }] });
  expect(specOf(either, 'v2')).toEqual(either);
});

test('embedded resources have apiVersion, kind and metadata', () => {
  const embedded = { type: 'object', 'x-kubernetes-embedded-resource': true, required: ['kind', 'spec'] };
  const expected = { required: ['kind', 'spec', 'apiVersion'], properties: { apiVersion: { type: 'string' } } };
  expect(specOf(embedded, 'v2')).toMatchObject(expected);
  const open = { ...embedded, 'x-kubernetes-preserve-unknown-fields': true };
  expect(specOf(open, 'v3')).toMatchObject(expected);
  expect(specOf(open, 'v2')).toEqual(open);
});

test('keywords with an empty value are left out, unless the value has a meaning', () => {
  const empty = { properties: {}, required: [], enum: [], description: '', nullable: false, uniqueItems: false };
  const meaningful = { type: 'object', default: {}, example: '', additionalProperties: false, maxProperties: 0 };
  expect(specOf({ ...meaningful, ...empty }, 'v2')).toEqual(meaningful);
  expect(specOf({ ...meaningful, ...empty, allOf: [], anyOf: [empty], not: empty }, 'v3')).toEqual({
    ...meaningful,
    anyOf: [{}],
    not: {},
  });
});
