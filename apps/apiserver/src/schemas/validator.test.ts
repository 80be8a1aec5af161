import type { JSONSchemaProps } from '@wherry/api';
import { decode, formatFieldError, type FieldError, type KubeObject } from '@wherry/apimachinery';
import { appliedConfigurationErrors } from '@wherry/apimachinery/managed-fields';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { cases } from '@wherry/harness/cases';
import { compileDefaults } from './defaulting.ts';
import { customResourceRules } from './rules.ts';
import { toObjectSchema } from './structural-schema.ts';
import { absent, compileValidator } from './validator.ts';

const dns1035 =
  "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character (e.g. 'my-name',  or 'abc-123', regex used for validation is '[a-z]([-a-z0-9]*[a-z0-9])?')";

function errorsOf(schema: JSONSchemaProps, value: unknown, old: unknown = absent): string[] {
  const errors: FieldError[] = [];
  compileValidator({ type: 'object', properties: { v: schema } })(
    { v: value },
    old === absent ? absent : { v: old, other: 1 },
    '',
    errors,
  );
  return errors.map(formatFieldError);
}

test.each<[JSONSchemaProps, unknown, string[]]>([
  [{ type: 'string' }, null, ['v: Invalid value: "null": v in body must be of type string: "null"']],
  [{ type: 'string', nullable: true }, null, []],
  [{ type: 'integer' }, 1.5, ['v: Invalid value: "number": v in body must be of type integer: "number"']],
  [{ type: 'number' }, 1, []],
  [
    { type: 'integer', minimum: 1 },
    0.5,
    [
      'v: Invalid value: "number": v in body must be of type integer: "number"',
      'v: Invalid value: 0.5: v in body should be greater than or equal to 1',
    ],
  ],
  [
    { type: 'integer', minimum: 1, exclusiveMinimum: true },
    1,
    ['v: Invalid value: 1: v in body should be greater than 1'],
  ],
  [{ type: 'number', multipleOf: 0.1 }, 0.3, []],
  [{ type: 'integer', multipleOf: 5 }, 7, ['v: Invalid value: 7: v in body should be a multiple of 5']],
  [{ type: 'string', minLength: 3 }, 'ää', ['v: Invalid value: "ää": v in body should be at least 3 chars long']],
  [{ type: 'string', maxLength: 2 }, 'äää', ['v: Too long: may not be more than 2 bytes']],
  [{ type: 'array', items: { type: 'string' }, maxItems: 1 }, ['a', 'b'], ['v: Too many: 2: must have at most 1 item']],
  [
    { type: 'array', items: { type: 'string' }, minItems: 1 },
    [],
    ['v: Invalid value: 0: v in body should have at least 1 items'],
  ],
  [
    { type: 'object', additionalProperties: { type: 'integer' } },
    { a: 'x' },
    ['v.a: Invalid value: "string": v.a in body must be of type integer: "string"'],
  ],
  [
    { type: 'string', format: 'date-time' },
    'soon',
    ['v: Invalid value: "soon": v in body must be of type date-time: "soon"'],
  ],
  [{ type: 'string', format: 'of-our-own' }, 'any', []],
  [
    { type: 'string', format: 'of-our-own' },
    5,
    ['v: Invalid value: "integer": v in body must be of type string: "integer"'],
  ],
  [{ type: 'string', format: 'Date-Time' }, 'soon', []],
  [
    { type: 'string', format: 'k8s-short-name' },
    'a.b',
    ['v: Invalid value: "a.b": v in body must be of type k8s-short-name: "a.b"'],
  ],
  [{ type: 'string', format: 'k8s-long-name' }, 'a.b', []],
  [{ type: 'integer' }, 1e30, ['v: Invalid value: "number": v in body must be of type integer: "number"']],
  [{ type: 'integer', format: 'int32' }, 2 ** 31 - 1, []],
  [
    { type: 'integer', format: 'int32' },
    2 ** 31,
    ['<nil>: Invalid value: "": Checked value must be of type integer with format int32 in v'],
  ],
  [{ type: 'integer', format: 'int64' }, 2 ** 31, []],
  [
    { type: 'number', format: 'float' },
    -1e39,
    ['<nil>: Invalid value: "": Checked value must be of type number with format float in v'],
  ],
  [{ 'x-kubernetes-int-or-string': true }, '50%', []],
  [
    { 'x-kubernetes-int-or-string': true },
    true,
    ['v: Invalid value: "boolean": v in body must be of type integer,string: "boolean"'],
  ],
  [
    { type: 'array', items: { type: 'string' }, 'x-kubernetes-list-type': 'set' },
    ['a', 'a'],
    ['v[1]: Duplicate value: "a"'],
  ],
  [
    { type: 'object', 'x-kubernetes-embedded-resource': true, 'x-kubernetes-preserve-unknown-fields': true },
    {},
    ['v.apiVersion: Required value', 'v.kind: Required value'],
  ],
  [
    { type: 'object', 'x-kubernetes-embedded-resource': true, 'x-kubernetes-preserve-unknown-fields': true },
    { apiVersion: 'a/b/c', kind: 'x y' },
    [
      'v.apiVersion: Invalid value: "a/b/c": unexpected GroupVersion string: a/b/c',
      `v.kind: Invalid value: "x y": may have mixed case, but should otherwise match: ${dns1035}`,
    ],
  ],
  [{ type: 'string', format: 'cidr' }, 5, ['v: Invalid value: "int64": v in body must be of type cidr: "int64"']],
  [{ type: 'string', format: 'cidr' }, 1.5, ['v: Invalid value: "float64": v in body must be of type cidr: "float64"']],
  [{ type: 'string', format: 'duration' }, 'about 1s', []],
  [
    { type: 'string', format: 'duration' },
    'soon',
    ['v: Invalid value: "soon": v in body must be of type duration: "soon"'],
  ],
  [
    { type: 'string', minLength: 1, pattern: 'a' },
    '',
    ['v: Invalid value: "": v in body should be at least 1 chars long'],
  ],
  [
    { type: 'string', enum: ['a'] },
    true,
    [
      'v: Invalid value: "boolean": v in body must be of type string: "boolean"',
      'v: Unsupported value: true: supported values: "a"',
    ],
  ],
  [
    { type: 'array', 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['a'], items: { type: 'object' } },
    ['x'],
    [
      'v[0]: Invalid value: "string": v[0] in body must be of type object: "string"',
      'v[0]: Invalid value: "x": must be an object for an array of list-type map',
    ],
  ],
  [{ type: 'string', enum: ['a', 'b'] }, 'c', ['v: Unsupported value: "c": supported values: "a", "b"']],
])('the schema %j gives for %j the errors %j', (schema, value, expected) => {
  expect(errorsOf(schema, value)).toEqual(expected);
});

test('errors of anyOf, oneOf and not have upstream’s messages', () => {
  const part = (name: string): JSONSchemaProps => ({ required: [name] });
  const of = (junctor: object): JSONSchemaProps => ({
    type: 'object',
    properties: { a: { type: 'string' }, b: { type: 'string' } },
    ...junctor,
  });
  expect(errorsOf(of({ oneOf: [part('a'), part('b')] }), { a: '', b: '' })).toEqual([
    '<nil>: Invalid value: "": "v" must validate one and only one schema (oneOf). Found 2 valid alternatives',
  ]);
  expect(errorsOf(of({ oneOf: [part('a'), part('b')] }), {})[0]).toBe(
    '<nil>: Invalid value: "": "v" must validate one and only one schema (oneOf). Found none valid',
  );
  expect(errorsOf(of({ anyOf: [part('a'), part('b')] }), {})).toEqual([
    '<nil>: Invalid value: "": "v" must validate at least one schema (anyOf)',
    'v.a: Required value',
  ]);
  expect(errorsOf(of({ not: part('a') }), { a: '' })).toEqual([
    '<nil>: Invalid value: "": "v" must not validate the schema (not)',
  ]);
});

test('errors of unchanged values are ignored', () => {
  const item: JSONSchemaProps = {
    type: 'object',
    properties: { k: { type: 'string' }, n: { type: 'integer', maximum: 5 } },
  };
  const list: JSONSchemaProps = {
    type: 'array',
    items: item,
    'x-kubernetes-list-type': 'map',
    'x-kubernetes-list-map-keys': ['k'],
  };
  const old = [{ k: 'a', n: 9 }];
  expect(
    errorsOf(
      list,
      [
        { k: 'new', n: 1 },
        { k: 'a', n: 9 },
      ],
      old,
    ),
  ).toEqual([]);
  expect(
    errorsOf(
      list,
      [
        { k: 'new', n: 9 },
        { k: 'a', n: 9 },
      ],
      old,
    ),
  ).toEqual(['v[0].n: Invalid value: 9: v[0].n in body should be less than or equal to 5']);
});

test('patterns are matched in linear time', () => {
  const schema: JSONSchemaProps = { type: 'string', pattern: '^(a+)+$' };
  expect(errorsOf(schema, `${'a'.repeat(5_000)}!`)).toHaveLength(1);
});

test('defaults set missing fields of existing objects', () => {
  const fill = compileDefaults({
    type: 'object',
    properties: {
      a: { type: 'object', default: {}, properties: { b: { type: 'integer', default: 1 } } },
      c: { type: 'object', properties: { d: { type: 'string', default: 'd' } } },
      n: { type: 'string', nullable: true, default: 'n' },
      o: { type: 'string' },
    },
  });
  const value = { n: null, o: null };
  fill(value);
  expect(value).toEqual({ a: { b: 1 }, n: null });
});

test('defaulting is idempotent and copies the values from the schema', () => {
  const fill = compileDefaults({
    type: 'object',
    properties: {
      a: {
        type: 'object',
        default: { l: [] },
        properties: {
          l: { type: 'array', items: { type: 'object', properties: { x: { type: 'integer', default: 3 } } } },
        },
      },
    },
  });
  fc.assert(
    fc.property(
      fc.record({
        a: fc.option(fc.record({ l: fc.array(fc.record({ x: fc.option(fc.integer()) })) }), { nil: undefined }),
      }),
      (value) => {
        const once = structuredClone(value);
        fill(once);
        const twice = structuredClone(once);
        fill(twice);
        expect(twice).toEqual(once);
      },
    ),
  );
  const [first, second] = [{}, {}] as { a?: { l: unknown[] } }[];
  fill(first);
  first!.a!.l.push(1);
  fill(second);
  expect(second).toEqual({ a: { l: [] } });
});

const anySchema: fc.Arbitrary<JSONSchemaProps> = fc.letrec<{ schema: JSONSchemaProps }>((tie) => ({
  schema: fc.oneof(
    { depthSize: 'small' },
    fc.constantFrom<JSONSchemaProps>(
      { type: 'string', pattern: '^a+$', default: 'aa' },
      { type: 'string', nullable: true, format: 'date-time' },
      { type: 'integer', maximum: 3, default: 1 },
      { type: 'boolean' },
      { 'x-kubernetes-int-or-string': true },
      { 'x-kubernetes-preserve-unknown-fields': true },
    ),
    fc.record({ type: fc.constant('array'), items: tie('schema') }),
    fc.record({ type: fc.constant('object'), additionalProperties: tie('schema') }),
    fc.record({
      type: fc.constant('object'),
      properties: fc.dictionary(fc.constantFrom('a', 'b', '__proto__', 'constructor'), tie('schema'), { maxKeys: 3 }),
    }),
  ),
})).schema;

test('an apply configuration may have any scalar for a string with a format, but not for a plain string', () => {
  const properties = { range: { type: 'string', format: 'cidr' }, name: { type: 'string' } };
  const kind = toObjectSchema('com.example.v1.Pool', () => ({ type: 'object', properties }));
  expect(appliedConfigurationErrors(kind, { range: 5 })).toBeUndefined();
  expect(appliedConfigurationErrors(kind, { name: 5 })).toContain('expected string');
});

test('random objects are pruned, defaulted and validated with random schemas without a crash', () => {
  const keys = fc.constantFrom('a', 'b', 'c', '__proto__', 'constructor');
  const json = fc.object({
    key: keys,
    maxDepth: 4,
    values: [fc.string(), fc.integer(), fc.boolean(), fc.constant(null)],
  });
  fc.assert(
    fc.property(anySchema, json, (spec, value) => {
      const schema: JSONSchemaProps = { type: 'object', properties: { spec } };
      const kind = toObjectSchema('com.example.v1.Any', () => schema);
      const { object, errors } = decode<KubeObject>(kind as never, { metadata: { name: 'x' }, spec: value });
      expect(errors).toEqual([]);
      const rules = customResourceRules(() => schema);
      rules.applyDefaults(object);
      const text = JSON.stringify(object);
      for (const error of [...rules.validateCreate(object), ...rules.validateUpdate(object, object)])
        expect(formatFieldError(error)).not.toContain('undefined');
      expect(JSON.stringify(object)).toBe(text);
      const again = decode<KubeObject>(kind as never, object);
      expect(again.strict).toEqual([]);
      expect(JSON.stringify(again.object)).toBe(text);
      expect(Object.getPrototypeOf({})).toBe(Object.prototype);
    }),
    { numRuns: cases(300) },
  );
});
