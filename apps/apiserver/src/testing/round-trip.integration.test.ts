import { readFileSync } from 'node:fs';
import { resources, type CustomResourceDefinition, type Resource } from '@wherry/api';
import { isConflict, type KubeObject, type WatchEvent } from '@wherry/apimachinery';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { accepted, maximalObject, variantsOf } from './maximal-objects.ts';
import { fieldsIn, fieldsOf, missing, type Json } from './maximal.ts';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

const kept = new Set<string>();
const stored = (resources as readonly Resource[]).filter((resource) => resource.stored !== false);
const attempts = 12;

describe('every field that a client writes can be read by all clients', () => {
  const cases = stored.flatMap((resource) =>
    Array.from({ length: variantsOf(resource) }, (_, variant) => ({
      name: `${resource.group}/${resource.version} ${resource.kind}${variant === 0 ? '' : ` (${variant})`}`,
      resource,
      variant,
    })),
  );

  test.each(cases)('$name', async ({ resource, variant }) => {
    const { status, ...wanted } = maximalObject(resource, variant);
    const created = await accepted(wanted, (object) => cluster.client.resource(resource).create(object as never));
    const { name, namespace } = created.metadata;
    const client = cluster.client.resource(resource);
    let read = await client.get(name, { namespace });
    // The server updates the conditions of the definition until it is established.
    while (resource.kind === 'CustomResourceDefinition' && !isEstablished(read)) read = await client.get(name);
    expect(missing(wanted, read)).toEqual([]);
    const from = read.metadata.resourceVersion;
    const watch = client.watch({ namespace, resourceVersion: from, fieldSelector: `metadata.name=${name}` });
    const newest = () => client.get(name, { namespace });
    let current: KubeObject = await unopposed(async () => client.update(labelled(await newest())));
    expect(missing(wanted, current)).toEqual([]);
    if (status !== undefined && resource.subresources.includes('status')) {
      const report = { status: status as Json };
      current = await accepted(report, (object) =>
        unopposed(async () => client.updateStatus({ ...(await newest()), ...object } as never)),
      );
      expect(missing(report, current)).toEqual([]);
      note(resource, { status: report.status });
    }
    expect(await seen(watch, current)).toEqual(current);
    note(resource, wanted);
  });
});

function isEstablished(object: KubeObject): boolean {
  const { conditions } = (object as CustomResourceDefinition).status ?? {};
  return conditions?.some(({ type, status }) => type === 'Established' && status === 'True') ?? false;
}

/** One field per line, as `definition.field`. No fields may be added to the list. */
const knownGaps = new URL('testdata/round-trip-gaps.txt', import.meta.url);

test('all fields that the objects above did not contain are in the list of known gaps', () => {
  const known = new Set(readFileSync(knownGaps, 'utf8').split('\n'));
  const all = new Set(stored.flatMap((resource) => [...fieldsOf(resource.schema)]));
  const gaps = [...all].filter((field) => !kept.has(field) && !servers(field) && !known.has(field));
  expect(gaps.toSorted()).toEqual([]);
});

function labelled(object: KubeObject): never {
  const labels = { ...object.metadata.labels, changed: 'yes' };
  return { ...object, metadata: { ...object.metadata, labels } } as never;
}

/** Repeats a write after a conflict, because the server may write the object at the same time. */
async function unopposed<T>(write: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await write();
    } catch (error) {
      if (!isConflict(error) || attempt === attempts) throw error;
    }
  }
}

/** Returns the object at this resourceVersion from the watch. */
async function seen(watch: AsyncIterable<WatchEvent<KubeObject>>, { metadata }: KubeObject): Promise<unknown> {
  for await (const { object } of watch) if (object.metadata.resourceVersion === metadata.resourceVersion) return object;
  return undefined;
}

function note(resource: Resource, object: Json): void {
  fieldsIn(resource.schema, object, kept);
}

/** Whether the server or the transport sets the field, such as the kind or the uid of an object. */
function servers(field: string): boolean {
  if (field.includes('.ObjectMeta.') || field.includes('.ManagedFieldsEntry.')) return true;
  return stored.some(({ schema }) => [`${schema.id}.kind`, `${schema.id}.apiVersion`].includes(field));
}
