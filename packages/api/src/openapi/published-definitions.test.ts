import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { resources } from '../resources/index.ts';
import { componentSchemas } from './schemas.ts';
import type { JsonObject } from './shared-schemas.ts';

/** Upstream's api/openapi-spec/swagger.json. Without it, scripts/test lists these tests as left out. */
const definitionsFile = process.env['WHERRY_FACTS'];
const publishedDefinitions =
  definitionsFile === undefined
    ? undefined
    : (JSON.parse(readFileSync(definitionsFile, 'utf8')) as { definitions: Record<string, JsonObject> }).definitions;

/** Deliberate differences from upstream with their reasons, as `definition.property` or `definition`. */
const knownDifferences: Readonly<Record<string, string>> = {
  'io.k8s.apimachinery.pkg.api.resource.Quantity': 'v2 has no oneOf; in v3 we say string or number, as published',
  'io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta.shardInfo': 'our lists are not sharded',
  'io.k8s.apimachinery.pkg.util.intstr.IntOrString': 'v2 has no oneOf; in v3 we say integer or string, as published',
};

const ourDefinitions = componentSchemas(resources, 'v2') as Record<string, JsonObject>;

describe.skipIf(publishedDefinitions === undefined)(
  "our schemas equal upstream's published definitions (skipped without the definitions file)",
  () => {
    const common = Object.keys(ourDefinitions).filter((id) => publishedDefinitions?.[id] !== undefined);

    test('all our definitions exist upstream', () => {
      const unknown = Object.keys(ourDefinitions).filter(
        (id) => publishedDefinitions?.[id] === undefined && knownDifferences[id] === undefined,
      );
      expect(unknown).toEqual([]);
    });

    test.each(common)('%s', (id) => {
      const [own, published] = [properties(ourDefinitions[id] ?? {}), properties(publishedDefinitions?.[id] ?? {})];
      for (const name of Object.keys(knownDifferences)) {
        if (!name.startsWith(`${id}.`)) continue;
        delete own[name.slice(id.length + 1)];
        delete published[name.slice(id.length + 1)];
      }
      expect(own).toEqual(published);
      if (knownDifferences[id] === undefined)
        expect(definitionAttributes(ourDefinitions[id] ?? {})).toEqual(
          definitionAttributes(publishedDefinitions?.[id] ?? {}),
        );
    });

    test('every listed difference still exists', () => {
      for (const name of Object.keys(knownDifferences)) {
        const id = common.find((candidate) => name.startsWith(`${candidate}.`)) ?? name;
        expect([name, ourDefinitions[id] === publishedDefinitions?.[id]]).toEqual([name, false]);
      }
    });
  },
);

test('the kinds have definitions', () => {
  expect(Object.keys(ourDefinitions).length).toBeGreaterThan(150);
});

/** The properties without descriptions, defaults and enums, which the published file does not have either. */
function properties(definition: JsonObject): JsonObject {
  const all = (definition['properties'] ?? {}) as Record<string, JsonObject>;
  return Object.fromEntries(Object.entries(all).map(([name, value]) => [name, withoutDescription(value)]));
}

function withoutDescription(value: unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => withoutDescription(item));
  if (typeof value !== 'object' || value === null) return value;
  const kept = Object.entries(value).filter(
    ([key, inner]) => key !== 'description' && key !== 'default' && !(key === 'enum' && Array.isArray(inner)),
  );
  return Object.fromEntries(kept.map(([key, inner]) => [key, withoutDescription(inner)]));
}

/** The attributes of a definition other than its properties. */
function definitionAttributes(definition: JsonObject): JsonObject {
  const { properties: _, description: _description, required, ...rest } = definition;
  const kinds = rest['x-kubernetes-group-version-kind'];
  delete rest['x-kubernetes-group-version-kind'];
  // DeleteOptions and Status are published for every group that uses them.
  const gvk = Array.isArray(kinds) && kinds.length < 3 ? { gvk: kinds as unknown } : {};
  return { ...rest, required: ((required as string[] | undefined) ?? []).toSorted(), ...gvk };
}
