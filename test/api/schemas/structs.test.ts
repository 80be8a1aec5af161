/** Upstream generates its OpenAPI documents from the tags and comments of its Go structs. */
import { resources } from '@wherry/api';
import { openApiV2 } from '@wherry/api/openapi';
import { decode, type JsonMap } from '@wherry/apimachinery';
import { expect, test } from 'vitest';
import { protobufSchemas } from '../../../apps/apiserver/src/testing/protobuf-schemas.ts';
import { goFieldsOf } from './upstream-structs.ts';

const { definitions } = openApiV2(resources) as {
  definitions: Record<string, { properties: Record<string, JsonMap>; required?: string[] }>;
};
const fields = [...protobufSchemas].flatMap(([id, schema]) => {
  const definition = definitions[id];
  if (definition === undefined) return [];
  return [...goFieldsOf(id)]
    .filter(([name]) => name in schema.fields)
    .map(([name, upstream]) => ({ path: `${id}.${name}`, name, schema, definition, upstream }));
});

test('each field is found in a struct of upstream, except those that 1.37 removed', () => {
  const found = new Set(fields.map(({ path }) => path));
  const paths = [...protobufSchemas.keys()].flatMap((id) =>
    Object.keys(definitions[id]?.properties ?? {}).map((name) => `${id}.${name}`),
  );
  expect(paths.filter((path) => !found.has(path) && !/\.(apiVersion|kind)$/.test(path))).toEqual([
    'io.k8s.api.core.v1.NodeAllocatableResourceClaimStatus.resources',
    'io.k8s.api.resource.v1.Device.nodeAllocatableResourceMappings',
    'io.k8s.api.resource.v1.NodeAllocatableResourceMapping.allocationMultiplier',
    'io.k8s.api.resource.v1.NodeAllocatableResourceMapping.capacityKey',
  ]);
});

test('OpenAPI requires the same fields as upstream', () => {
  for (const { path, name, definition, upstream } of fields) {
    const { markers, omitsEmpty } = upstream;
    const isRequired = markers.includes('required') || !(markers.includes('optional') || omitsEmpty);
    expect.soft(definition.required?.includes(name) ?? false, path).toBe(isRequired);
  }
});

test('each field has the patch strategy, the list type and the keys of upstream', () => {
  for (const { path, name, definition, upstream } of fields) {
    const ours = (extension: string) =>
      String((definition.properties[name]![`x-kubernetes-${extension}`] ?? '') as string | string[]);
    const marked = (key: string) =>
      upstream.markers
        .filter((one) => one.startsWith(key))
        .map((one) => one.slice(key.length))
        .join();
    expect.soft(ours('patch-strategy'), path).toBe(upstream.tags['patchStrategy'] ?? '');
    expect.soft(ours('patch-merge-key'), path).toBe(upstream.tags['patchMergeKey'] ?? '');
    expect.soft(ours('list-type'), path).toBe(marked('listType='));
    expect.soft(ours('list-map-keys'), path).toBe(marked('listMapKey='));
  }
});

test('OpenAPI lists the values of the enumerations of upstream', () => {
  for (const { path, name, definition, upstream } of fields) {
    // Its values are constants of another package.
    if (path.endsWith('.EndpointSlice.addressType')) continue;
    const property = definition.properties[name]!;
    const item = (property['items'] ?? property['additionalProperties'] ?? property) as { enum?: string[] };
    expect.soft(item.enum?.toSorted() ?? [], path).toEqual(upstream.values);
  }
});

test('optional fields keep or get false, 0 and the empty string where Go writes them', () => {
  const zeroValues: JsonMap = { boolean: false, integer: 0, number: 0, string: '' };
  for (const { path, name, schema, definition, upstream } of fields) {
    const zero = zeroValues[schema.fields[name]!.schema.type];
    if (zero === undefined || upstream.type.endsWith('Time') || definition.required?.includes(name)) continue;
    const isWritten = (given: JsonMap) => name in (decode(schema, given).object as object);
    const isPointer = upstream.type.startsWith('*');
    expect.soft(isWritten({ [name]: zero }), path).toBe(isPointer || !upstream.omitsEmpty);
    expect.soft(isWritten({}), path).toBe(!isPointer && !upstream.omitsEmpty);
  }
});
