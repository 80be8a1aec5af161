import { expect, test } from 'vitest';
import { extractOpenApiPart, renameConflictingDefinitions } from './openapi-part.ts';

const reference = (name: string) => ({ $ref: `#/definitions/${name}` });
const document = {
  paths: {
    '/apis/a/v1/things': { get: { schema: reference('Thing') }, parameters: [{ $ref: '#/parameters/pretty' }] },
    '/apis/a/v10/things': { get: { schema: reference('Other') } },
  },
  parameters: { pretty: { name: 'pretty', in: 'query' } },
  definitions: {
    Thing: { properties: { metadata: reference('Meta'), $ref: { type: 'string' }, self: reference('Thing') } },
    Meta: { type: 'object', 'x-kubernetes-group-version-kind': [{ kind: 'Thing' }] },
    Other: { type: 'string' },
  },
};

test('the paths of one group-version are extracted with the definitions and parameters that they use', () => {
  const { Thing, Meta } = document.definitions;
  expect(extractOpenApiPart(document, '/apis/a/v1/')).toEqual({
    paths: {
      '/apis/a/v1/things': { get: { schema: reference('Thing') }, parameters: [{ name: 'pretty', in: 'query' }] },
    },
    definitions: { Thing, Meta },
  });
});

test('a definition with a conflicting name is renamed, also in all references', () => {
  const part = extractOpenApiPart(document, '/apis/a/v1/');
  const same = { type: 'object', 'x-kubernetes-group-version-kind': [{ kind: 'Pod' }] };
  expect(renameConflictingDefinitions(part, (name) => (name === 'Meta' ? same : undefined))).toBe(part);
  const known: Record<string, object> = { Meta: { type: 'string' }, Meta_v2: { type: 'integer' } };
  const { definitions } = renameConflictingDefinitions(part, (name) => known[name]);
  expect(Object.keys(definitions)).toEqual(['Thing', 'Meta_v3']);
  expect(definitions['Thing']).toMatchObject({ properties: { metadata: reference('Meta_v3') } });
});
