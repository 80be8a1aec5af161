/** A published marker may have no effect. So this test finds Wherry's rules by trying each field with a sample. */
import { readFileSync } from 'node:fs';
import { resources } from '@wherry/api';
import type { JsonMap, ObjectSchema, Schema } from '@wherry/apimachinery';
import { ListItemError, toFieldSet } from '@wherry/apimachinery/managed-fields';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { upstreamFiles } from './upstream-files.ts';

/** A type in the schema language of structured-merge-diff. */
interface UpstreamType {
  readonly name?: string;
  readonly namedType?: string;
  readonly scalar?: string;
  readonly elementRelationship?: string;
  readonly list?: { elementType: UpstreamType; elementRelationship: string; keys?: string[] };
  readonly map?: {
    fields?: { name: string; type: UpstreamType; default?: unknown }[];
    elementType?: UpstreamType;
    elementRelationship?: string;
  };
}

/** Returns the path elements that a manager owns directly below a value that it applies. */
type Probe = (value: unknown) => string[];

const upstreamTypes = readUpstreamTypes();

test('server-side apply merges each field by the rule of upstream', () => {
  const ours: Record<string, string> = {};
  const theirs: Record<string, string> = {};
  for (const schema of allObjectSchemas()) {
    // The versions of a definition are an atomic list, so no rule applies to the schemas in them.
    if (schema.id.endsWith('.JSONSchemaProps')) continue;
    for (const { name, type } of upstreamTypes.get(schema.id)?.map?.fields ?? []) {
      const field = schema.fields[name];
      if (field === undefined) continue;
      const parent: ObjectSchema = { type: 'object', id: '', fields: { field } };
      const probe: Probe = (value) => Object.keys(toFieldSet(parent, { field: value })['f:field']!);
      ours[`${schema.id}.${name}`] = ourRule(field.schema, probe);
      theirs[`${schema.id}.${name}`] = upstreamRule(type);
    }
  }
  expect(Object.keys(ours).length).toBeGreaterThan(2_000);
  expect(ours).toEqual(theirs);
});

function readUpstreamTypes(): Map<string | undefined, UpstreamType> {
  const types = upstreamFiles('*/{applyconfigurations,pkg/client/applyconfiguration}/internal/internal.go').flatMap(
    (file) => (parse(readFileSync(file, 'utf8').split('`')[1]!) as { types: UpstreamType[] }).types,
  );
  return new Map(types.map((type) => [type.name, type]));
}

function allObjectSchemas(): ObjectSchema[] {
  const found = new Set<Schema>(resources.map(({ schema }) => schema));
  for (const schema of found) {
    if (schema.type === 'list') found.add(schema.items);
    if (schema.type === 'map') found.add(schema.values);
    if (schema.type === 'object') for (const field of Object.values(schema.fields)) found.add(field.schema);
  }
  return [...found].filter((schema) => schema.type === 'object');
}

function resolve(type: UpstreamType): UpstreamType {
  return upstreamTypes.get(type.namedType) ?? type;
}

function upstreamRule(type: UpstreamType): string {
  const { scalar, list, map } = resolve(type);
  if (scalar !== undefined) return 'atomic';
  if ((type.elementRelationship ?? (map ?? list)?.elementRelationship) === 'atomic') return 'atomic';
  if (map?.elementType !== undefined && type.namedType === undefined) return `map of ${upstreamRule(map.elementType)}`;
  if (list === undefined) return 'granular';
  if (list.keys === undefined) return 'set';
  const fields = resolve(list.elementType).map?.fields ?? [];
  const keys = list.keys.map((key) => describeKey(key, fields.find(({ name }) => name === key)?.default));
  return `list of ${upstreamRule(list.elementType)} by ${keys.toSorted().join(', ')}`;
}

function ourRule(schema: Schema, probe: Probe = (value) => Object.keys(toFieldSet(schema, value))): string {
  if (schema.type !== 'list') {
    if (probe({ sample: 'x' }).length === 0) return 'atomic';
    return schema.type === 'map' ? `map of ${ourRule(schema.values)}` : 'granular';
  }
  if (schema.items.type !== 'object') return probe(['x']).length === 0 ? 'atomic' : 'set';
  const item = Object.fromEntries(Object.keys(schema.items.fields).map((name) => [name, 'x']));
  if (probe([item]).length === 0) return 'atomic';
  const keys = Object.keys(keysOf(item, probe)).map((key) =>
    describeKey(key, keysOf({ ...item, [key]: undefined }, probe)[key]),
  );
  return `list of ${ourRule(schema.items)} by ${keys.toSorted().join(', ')}`;
}

/** Returns the keys that identify an item of a list, or none if the item is refused. */
function keysOf(item: JsonMap, probe: Probe): JsonMap {
  try {
    return JSON.parse(probe([item])[0]!.slice('k:'.length)) as JsonMap;
  } catch (error) {
    if (error instanceof ListItemError) return {};
    throw error;
  }
}

function describeKey(name: string, defaultValue: unknown): string {
  return defaultValue === undefined ? name : `${name}=${JSON.stringify(defaultValue)}`;
}
