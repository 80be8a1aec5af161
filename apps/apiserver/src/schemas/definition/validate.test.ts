import type { CustomResourceDefinition, JSONSchemaProps, ValidationRule } from '@wherry/api';
import { formatFieldError } from '@wherry/apimachinery';
import { describe, expect, test } from 'vitest';
import { definitionRules } from './rules.ts';
import { validateDefinition, validateDefinitionUpdate } from './validate.ts';
import { definitionWarnings } from './warnings.ts';

function definition(schema: JSONSchemaProps, more: object = {}): CustomResourceDefinition {
  const made = {
    metadata: { name: 'foos.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { plural: 'foos', kind: 'Foo' },
      versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: schema } }],
      ...more,
    },
  } as CustomResourceDefinition;
  definitionRules.applyDefaults(made);
  return made;
}

const errorsOf = (of: CustomResourceDefinition) => validateDefinition(of).map(formatFieldError);
const field = (props: JSONSchemaProps): JSONSchemaProps => ({ type: 'object', properties: { f: props } });
const at = 'spec.validation.openAPIV3Schema';
const empty: JSONSchemaProps = { type: 'object' };

test('missing names are filled in, and a schema with only a type is valid', () => {
  const made = definition(empty);
  expect(made.spec).toMatchObject({
    names: { singular: 'foo', listKind: 'FooList' },
    conversion: { strategy: 'None' },
  });
  expect(errorsOf(made)).toEqual([]);
});

test.each<[string, object, string[]]>([
  [
    'a name that is not plural.group',
    { names: { plural: 'bars', kind: 'Foo' } },
    ['metadata.name: Invalid value: "foos.example.com": must be spec.names.plural+"."+spec.group'],
  ],
  [
    'an unknown scope',
    { scope: 'Galaxy' },
    ['spec.scope: Unsupported value: "Galaxy": supported values: "Cluster", "Namespaced"'],
  ],
  [
    'spec.preserveUnknownFields',
    { preserveUnknownFields: true },
    [
      'spec.preserveUnknownFields: Invalid value: true: cannot set to true, set x-kubernetes-preserve-unknown-fields to true in spec.versions[*].schema instead',
    ],
  ],
  [
    'a listKind that equals its kind',
    { names: { plural: 'foos', kind: 'Foo', listKind: 'Foo' } },
    ['spec.names.listKind: Invalid value: "Foo": kind and listKind may not be the same'],
  ],
  [
    'no schema',
    { versions: [{ name: 'v1', served: true, storage: true }] },
    ['spec.versions[0].schema.openAPIV3Schema: Required value: schemas are required'],
  ],
  [
    'an unknown conversion strategy',
    { conversion: { strategy: 'Magic' } },
    ['spec.conversion.strategy: Unsupported value: "Magic": supported values: "None", "Webhook"'],
  ],
])('a definition is rejected with %s', (_, more, expected) => {
  expect(errorsOf(definition(empty, more))).toEqual(expected);
});

test('there is exactly one storage version, and versions have distinct names', () => {
  const version = { name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: empty } };
  const texts = errorsOf(definition(empty, { versions: [version, version] })).map((text) => text.slice(-60));
  expect(texts).toEqual([
    expect.stringContaining('must contain unique version names'),
    expect.stringContaining('must have exactly one version marked as storage version'),
  ]);
});

describe('a structural schema', () => {
  test.each<[string, JSONSchemaProps, string]>([
    ['has a type at the root', {}, `${at}.type: Required value: must not be empty at the root`],
    ['is an object', { type: 'string' }, `${at}.type: Invalid value: "string": must be object at the root`],
    [
      'gives every field a type',
      field({}),
      `${at}.properties[f].type: Required value: must not be empty for specified object fields`,
    ],
    [
      'gives elements a type',
      field({ type: 'array', items: {} }),
      `${at}.properties[f].items.type: Required value: must not be empty for specified array items`,
    ],
    [
      'specifies the items of a list',
      field({ type: 'array' }),
      `${at}.properties[f].items: Required value: must be specified`,
    ],
    [
      'has no additionalProperties at the root',
      { type: 'object', additionalProperties: { type: 'string' } },
      `${at}.additionalProperties: Forbidden: must not be used at the root`,
    ],
    [
      'has no types inside anyOf',
      { ...empty, anyOf: [{ type: 'object' }] },
      `${at}.anyOf[0].type: Forbidden: must be empty to be structural`,
    ],
    [
      'declares the properties that anyOf names',
      { ...empty, anyOf: [{ properties: { a: {} } }] },
      `${at}.properties[a]: Required value: because it is defined in ${at}.anyOf[0].properties[a]`,
    ],
    [
      'does not specify metadata.labels',
      { type: 'object', properties: { metadata: { type: 'object', properties: { labels: { type: 'object' } } } } },
      `${at}.properties[metadata]: Forbidden: must not specify anything other than name and generateName, but metadata is implicitly specified`,
    ],
    [
      'has no references',
      field({ type: 'string', $ref: '#/a' }),
      `${at}.properties[f].$ref: Forbidden: $ref is not supported`,
    ],
    [
      'does not use uniqueItems',
      field({ type: 'array', items: { type: 'string' }, uniqueItems: true }),
      `${at}.properties[f].uniqueItems: Forbidden: uniqueItems cannot be set to true since the runtime complexity becomes quadratic`,
    ],
    [
      'has valid patterns',
      field({ type: 'string', pattern: 'a(' }),
      `${at}.properties[f].pattern: Invalid value: "a(": must be a valid regular expression, but isn't: error parsing regexp: missing closing ): \`a(\``,
    ],
    [
      'has keys for a list map',
      field({ type: 'array', items: { type: 'object' }, 'x-kubernetes-list-type': 'map' }),
      `${at}.properties[f].x-kubernetes-list-map-keys: Required value: must not be empty if x-kubernetes-list-type is map`,
    ],
    [
      'requires or defaults the keys',
      field({
        type: 'array',
        items: { type: 'object', properties: { k: { type: 'string' } } },
        'x-kubernetes-list-type': 'map',
        'x-kubernetes-list-map-keys': ['k'],
      }),
      `${at}.properties[f].items.properties[k].default: Required value: this property is in x-kubernetes-list-map-keys, so it must have a default or be a required property`,
    ],
    [
      'has list types only on lists',
      field({ type: 'string', 'x-kubernetes-list-type': 'set' }),
      `${at}.properties[f].type: Invalid value: "string": must be array if x-kubernetes-list-type is specified`,
    ],
    [
      'has valid defaults',
      field({ type: 'string', default: 5 }),
      `${at}.properties[f].default: Invalid value: "integer":  in body must be of type string: "integer"`,
    ],
    [
      'has defaults without unknown fields',
      field({ type: 'object', default: { a: 1 } }),
      `${at}.properties[f].default: Invalid value: {"a":1}: must not have unknown fields`,
    ],
    [
      'has rules that compile',
      field({ type: 'string', 'x-kubernetes-validations': [{ rule: 'self >' }] }),
      expect.stringContaining(
        "compilation failed: ERROR: <input>:1:7: Syntax error: mismatched input '<EOF>'",
      ) as string,
    ],
  ])('%s', (_, schema, expected) => {
    expect(errorsOf(definition(schema))).toEqual(expect.arrayContaining([expected]));
  });

  test('can use anyOf for int-or-string, and preserve unknown fields', () => {
    const anyOf = [{ type: 'integer' }, { type: 'string' }];
    const schema: JSONSchemaProps = {
      type: 'object',
      properties: {
        port: { 'x-kubernetes-int-or-string': true, anyOf },
        free: { 'x-kubernetes-preserve-unknown-fields': true },
        template: {
          type: 'object',
          'x-kubernetes-embedded-resource': true,
          'x-kubernetes-preserve-unknown-fields': true,
        },
      },
    };
    expect(errorsOf(definition(schema))).toEqual([]);
  });
});

describe('a CEL rule', () => {
  const spec: JSONSchemaProps = {
    type: 'object',
    properties: {
      count: { type: 'integer' },
      name: { type: 'string', maxLength: 100 },
      ports: { type: 'array', items: { type: 'integer' }, maxItems: 10 },
      labels: { type: 'object', additionalProperties: { type: 'string' } },
    },
  };
  const withRule = (rule: Partial<ValidationRule>, props = spec): string[] =>
    errorsOf(definition(field({ ...props, 'x-kubernetes-validations': [{ rule: 'true', ...rule }] })));
  const rule = `${at}.properties[f].x-kubernetes-validations[0]`;

  test.each([
    ['self.size > 1', "1:5: undefined field 'size'"],
    ["self.count > '1'", "1:12: found no matching overload for '_>_' applied to '(int, string)'"],
    ['self.count.startsWith("a")', "1:22: found no matching overload for 'startsWith' applied to 'int.(string)'"],
    ['self.ports.all(p, p.x)', "1:20: type 'int' does not support field selection"],
    ['count > 1', "1:1: undeclared reference to 'count' (in container '')"],
    ['self.name.matches("[")', '1:19: invalid matches argument'],
    ['[1, "a"].size() == 2', "1:5: expected type 'int' but found 'string'"],
    ['self.count > 0 &&\n  self.size > 0', "2:7: undefined field 'size'"],
  ])('%j is rejected with the position of the mistake', (text, expected) => {
    const [line = ''] = text.split('\n').slice(-1);
    const [error = ''] = withRule({ rule: text, message: 'm' });
    expect(error).toContain(`${rule}.rule: Invalid value: {"Rule":`);
    expect(error).toContain(`compilation failed: ERROR: <input>:${expected}\n | ${line}\n | `);
  });

  test('must have the right result type', () => {
    expect(withRule({ rule: 'self.count' })[0]).toContain('cel expression must evaluate to a bool');
    expect(withRule({ messageExpression: 'self.count' })[0]).toContain('messageExpression must evaluate to a string');
    expect(withRule({ messageExpression: '"count is " + self.count' })[0]).toContain(
      "messageExpression compilation failed: ERROR: <input>:1:13: found no matching overload for '_+_' applied to '(string, int)'",
    );
  });

  test('must have a fieldPath that exists', () => {
    expect(withRule({ fieldPath: '.ports' })).toEqual([]);
    expect(withRule({ fieldPath: ".labels['a.b']" })).toEqual([]);
    for (const fieldPath of ['.port', '.ports[0]', 'ports', '.count.x'])
      expect(withRule({ fieldPath })).toEqual([
        `${rule}.fieldPath: Invalid value: "${fieldPath}": must be a valid path`,
      ]);
  });

  test('cannot use oldSelf in the items of a list without keys', () => {
    const items: JSONSchemaProps = { type: 'integer', 'x-kubernetes-validations': [{ rule: 'self >= oldSelf' }] };
    const [error] = withRule({}, { type: 'array', maxItems: 10, items });
    expect(error).toContain(`oldSelf cannot be used on the uncorrelatable portion of the schema within ${at}`);
  });

  test('must stay within the cost budget, and the error suggests how to reduce the cost', () => {
    const text = 'self.all(a, self.all(b, a != b))';
    const names: JSONSchemaProps = { type: 'array', items: { type: 'string' } };
    const advice =
      '(try simplifying the rule, or adding maxItems, maxProperties, and maxLength where arrays, maps, and strings are declared)';
    expect(withRule({ rule: text }, names)).toContain(
      `${rule}.rule: Forbidden: estimated rule cost exceeds budget by factor of more than 100x ${advice}`,
    );
    expect(withRule({ rule: text }, names)).toContain(
      `${at}: Forbidden: x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema exceeds budget by factor of more than 100x ${advice}`,
    );
    expect(withRule({ rule: text }, { ...names, maxItems: 100, items: { type: 'string', maxLength: 63 } })).toEqual([]);
  });

  test('is not checked again when its schema does not change', () => {
    const old = definition(field({ ...spec, 'x-kubernetes-validations': [{ rule: 'self.size > 1' }] }));
    old.status = { conditions: [{ type: 'Established', status: 'True' }], storedVersions: ['v1'] };
    const next = structuredClone(old);
    next.spec.names.shortNames = ['f'];
    expect(validateDefinitionUpdate(next, old)).toEqual([]);
    next.spec.versions[0]!.schema!.openAPIV3Schema!.description = 'changed';
    expect(validateDefinitionUpdate(next, old)).toHaveLength(1);
  });
});

test('the paths of columns, scale and selectable fields are validated', () => {
  const version = {
    name: 'v1',
    served: true,
    storage: true,
    schema: { openAPIV3Schema: field({ type: 'object' }) },
    additionalPrinterColumns: [{ name: 'A', type: 'text', jsonPath: 'spec' }],
    subresources: { scale: { specReplicasPath: '.status.a', statusReplicasPath: '.status.b' } },
    selectableFields: [{ jsonPath: '.f' }, { jsonPath: '.metadata.name' }],
  };
  expect(errorsOf(definition(empty, { versions: [version] }))).toEqual([
    'spec.subresources.scale.specReplicasPath: Invalid value: ".status.a": should be a json path under .spec',
    'spec.additionalPrinterColumns[0].type: Invalid value: "text": must be one of boolean,date,integer,number,string',
    'spec.additionalPrinterColumns[0].JSONPath: Invalid value: "spec": must be a simple json path starting with .',
    'spec.selectableFields[0].jsonPath: Invalid value: ".f": must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.',
    'spec.selectableFields[1].jsonPath: Invalid value: ".metadata.name": must not point to fields in metadata',
  ]);
});

test('formats that the apiserver ignores cause a warning, unless they are already stored', () => {
  const withFormats = (...formats: string[]) =>
    definition(field({ type: 'array', items: { anyOf: formats.map((format) => ({ type: 'string', format })) } }));
  const stored = withFormats('int64', 'date-time', 'k8s-short-name');
  expect(definitionWarnings(stored)).toEqual(['unrecognized format "int64"']);
  expect(definitionWarnings(withFormats('int64', 'UUID'), stored)).toEqual(['unrecognized format "UUID"']);
  expect(definitionWarnings(definition(field({ type: 'integer', format: 'int64' })))).toEqual([]);
  expect(definitionWarnings(definition(field({ type: 'integer', format: 'float' })))).toHaveLength(1);
});

test('the kind and scope of an established definition cannot change', () => {
  const old = definition(empty);
  old.status = { conditions: [{ type: 'Established', status: 'True' }], storedVersions: ['v1'] };
  const next = definition(empty, { scope: 'Cluster', names: { plural: 'foos', kind: 'Bar' } });
  next.status = old.status;
  expect(validateDefinitionUpdate(next, old).map(formatFieldError)).toEqual([
    'spec.scope: Invalid value: "Cluster": field is immutable',
    'spec.names.kind: Invalid value: "Bar": field is immutable',
  ]);
});

test('a protected group needs the annotation for its approval', () => {
  const made = definition(empty, { group: 'x.k8s.io' });
  made.metadata.name = 'foos.x.k8s.io';
  expect(errorsOf(made)).toEqual([
    'metadata.annotations[api-approved.kubernetes.io]: Required value: protected groups must have approval annotation "api-approved.kubernetes.io", see https://github.com/kubernetes/enhancements/pull/1111',
  ]);
  made.metadata.annotations = { 'api-approved.kubernetes.io': 'unapproved, a test' };
  expect(errorsOf(made)).toEqual([]);
});

test('a new set of objects gives a warning', () => {
  const setOf = (type: string) =>
    definition(field({ type: 'array', items: { type }, 'x-kubernetes-list-type': 'set' }));
  expect(definitionWarnings(setOf('object'))).toEqual([
    'x-kubernetes-list-type: set for items of type "object" is not supported by server-side apply or CEL validation rules',
  ]);
  expect(definitionWarnings(setOf('object'), setOf('object'))).toEqual([]);
  expect(definitionWarnings(setOf('string'))).toEqual([]);
});
