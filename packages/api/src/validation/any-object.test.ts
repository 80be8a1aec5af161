import fc from 'fast-check';
import { clone, decode, deepEqual, formatFieldErrors, type KubeObject, type Schema } from '@wherry/apimachinery';
import { expect, test } from 'vitest';
import { cases } from '@wherry/harness/cases';
import { applyDefaults } from '../defaults/index.ts';
import { resources } from '../resources/index.ts';
import { validateCreate, validateStatusUpdate, validateUpdate } from './index.ts';

const arbitraryStrings = [
  '',
  'a',
  'A',
  '-',
  'a/b',
  '../x',
  '10.0.0.1',
  '::1',
  'None',
  'TCP',
  'x'.repeat(300),
  'toString',
  'ä',
];
const arbitraryQuantities = ['0', '1', '-1', '500m', '1Gi', '1e30', '0.1n'];
const arbitraryNumbers = [0, 1, -1, 80, 65536, 2 ** 31 - 1, -(2 ** 31)];

/** Generates objects that match the schema but have arbitrary values. */
function arbitraryValue(schema: Schema, depth: number): fc.Arbitrary<unknown> {
  switch (schema.type) {
    case 'string':
      if (schema.format === 'byte') return fc.constantFrom('', 'YQ==', 'e30=');
      if (schema.format !== undefined) return fc.constant('2024-01-01T00:00:00Z');
      return fc.constantFrom(...arbitraryStrings);
    case 'integer':
    case 'number':
      return fc.constantFrom(...arbitraryNumbers);
    case 'boolean':
      return fc.boolean();
    case 'quantity':
      return fc.constantFrom(...arbitraryQuantities);
    case 'int-or-string':
      return fc.constantFrom<number | string>(...arbitraryNumbers, ...arbitraryStrings, '25%');
    case 'any':
      return fc.constant({});
    case 'list':
      return fc.array(arbitraryValue(schema.items, depth - 1), { maxLength: 2 });
    case 'map':
      return fc.dictionary(
        fc.constantFrom(...arbitraryStrings, '__proto__', 'cpu'),
        arbitraryValue(schema.values, depth - 1),
        {
          maxKeys: 2,
        },
      );
    case 'object': {
      if (depth <= 0) return fc.constant({});
      const fields = Object.entries(schema.fields);
      return fc.subarray(fields, { maxLength: Math.min(8, fields.length) }).chain((chosen) =>
        fc.record(Object.fromEntries(chosen.map(([name, field]) => [name, arbitraryValue(field.schema, depth - 1)])), {
          noNullPrototype: true,
        }),
      );
    }
  }
}

test.each(resources.map((resource) => [`${resource.group}/${resource.kind}`, resource] as const))(
  'defaulting, validating and printing an arbitrary %s never throws, and validation does not change it',
  (_, resource) => {
    fc.assert(
      fc.property(arbitraryValue(resource.schema, 7), arbitraryValue(resource.schema, 7), (first, second) => {
        const [object, old] = [first, second].map((json) => {
          const decoded = decode<KubeObject>(resource.schema, clone(json));
          expect(decoded.errors).toEqual([]);
          applyDefaults(resource, decoded.object);
          return decoded.object;
        }) as [KubeObject, KubeObject];
        const before = clone(object);
        const errors = [
          ...validateCreate(resource, object),
          ...validateUpdate(resource, object, old),
          ...validateStatusUpdate(resource, object, old),
        ];
        expect(formatFieldErrors(errors)).not.toContain('undefined');
        expect(deepEqual(object, before)).toBe(true);
        applyDefaults(resource, object);
        expect(object).toEqual(before);
        // Stored objects always have a name.
        object.metadata.name ||= 'x';
        for (const column of resource.columns)
          expect(String(column.cell(object, new Date(0)))).not.toContain('undefined');
      }),
      { numRuns: cases(60) },
    );
  },
);
