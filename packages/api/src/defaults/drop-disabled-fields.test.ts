import { readFileSync } from 'node:fs';
import type { Schema } from '@wherry/apimachinery';
import { expect, test } from 'vitest';
import { resources } from '../resources/index.ts';
import { TokenRequest } from '../types/authentication.ts';
import { PodSpec } from '../types/core/pod.ts';
import { disabledFields } from '../types/disabled-fields.ts';
import { dropDisabledFields } from './drop-disabled-fields.ts';

/** Returns a value with all fields. Adds a check to `isSet` for each field of each object in it. */
function filled(schema: Schema, isSet: [field: string, check: () => boolean][]): unknown {
  if (schema.type === 'list') return [filled(schema.items, isSet)];
  if (schema.type === 'map') return { key: filled(schema.values, isSet) };
  if (schema.type !== 'object' || schema.id.endsWith('.JSONSchemaProps')) return 0;
  const value: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(schema.fields)) {
    value[name] = filled(field.schema, isSet);
    isSet.push([`${schema.id.split('.').at(-1)}.${name}`, () => name in value]);
  }
  return value;
}

test('exactly the listed fields are dropped, in all places of all kinds', () => {
  const checks: [string, () => boolean][] = [];
  for (const schema of [...resources.map((resource) => resource.schema), TokenRequest])
    dropDisabledFields(schema, filled(schema, checks) as object);
  const fields = (areSet: boolean) => new Set(checks.filter(([, isSet]) => isSet() === areSet).map(([name]) => name));
  expect(fields(false)).toEqual(new Set(Object.values(disabledFields).flat()));
  expect(fields(false).intersection(fields(true))).toEqual(new Set());
});

test('a feature that the stored object uses keeps its fields, and each other path gives one warning', () => {
  const spec = { volumes: [{ secret: { defaultUser: 2 } }, { emptyDir: { mode: 1 } }, { emptyDir: { mode: 0 } }] };
  expect(dropDisabledFields(PodSpec, spec, { volumes: [{ configMap: { defaultUser: 1 } }] })).toEqual([
    'volumes[*].emptyDir.mode: dropped, because the feature EmptyDirVolumeMode is off',
  ]);
  expect(spec.volumes).toEqual([{ secret: { defaultUser: 2 } }, { emptyDir: {} }, { emptyDir: {} }]);
});

test('the manual lists each disabled feature', () => {
  const manual = readFileSync(new URL('../../../../docs/unsupported.md', import.meta.url), 'utf8');
  expect(Object.keys(disabledFields).filter((gate) => !manual.includes(gate))).toEqual([]);
});
