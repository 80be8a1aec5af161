import { apiVersionOf, resources, type Resource } from '@wherry/api';
import { unsupportedFields } from '@wherry/api/validation';
import { unsupportedVolumeTypes } from '@wherry/api/volume-types';
import { clone, mergePatch } from '@wherry/apimachinery';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { codeSpansOf } from '@wherry/harness/pages/elements';
import { readPage } from '@wherry/harness/pages/markdown';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { refusal } from '../objects.ts';
import { certificateTables } from './certificates.ts';
import { examplesOf, problemsOf, warningsOf } from './check-table.ts';
import { csiTables } from './csi.ts';
import { networkingTables } from './networking.ts';
import { moreExamples, onlyStoredObjects, plainObjects } from './objects.ts';
import { policyTables } from './policies.ts';
import { storageTables } from './storage.ts';
import { testsIn, type Table, type WarningExample } from './table.ts';
import { workloadTables } from './workloads.ts';

/** No field is accepted and ignored: a test shows its effect, or its use gives a warning. */

const tables: Readonly<Record<string, Table>> = {
  ...certificateTables,
  ...networkingTables,
  ...storageTables,
  ...csiTables,
  ...workloadTables,
  ...policyTables,
};

const nameOf = (resource: Resource): string => `${apiVersionOf(resource)} ${resource.kind}`;
const resourceOf = (kind: string): Resource => resources.find((resource) => nameOf(resource) === kind)!;

const examples = Object.keys(plainObjects).flatMap((kind) => {
  const table = tables[kind];
  const own = table === undefined ? [] : examplesOf(resourceOf(kind).schema, table);
  return [...own, ...(moreExamples[kind] ?? [])].map((example) => ({ kind, ...example }));
});

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

function pathOf(kind: string): string {
  const resource = resourceOf(kind);
  const root = `${resource.group === '' ? '/api' : '/apis'}/${apiVersionOf(resource)}`;
  return `${root}${resource.namespaced ? '/namespaces/default' : ''}/${resource.plural}`;
}

const create = (kind: string, name: string, object: object) =>
  cluster.client.raw({ method: 'POST', path: pathOf(kind), body: mergePatch(clone(object), { metadata: { name } }) });
const patch = (kind: string, name: string, body: object) =>
  cluster.client.raw({
    method: 'PATCH',
    path: `${pathOf(kind)}/${name}`,
    body,
    contentType: 'application/merge-patch+json',
  });

let created = 0;

/** Creates an object, then changes a label. Returns the warnings of both requests, except those about the API version. */
async function warningsAbout(kind: string, object: object): Promise<string[][]> {
  const name = `object-${created++}`;
  const responses = [await create(kind, name, object), await patch(kind, name, { metadata: { labels: { a: 'b' } } })];
  return responses.map((response) => warningsOf(response).filter((text) => text !== resourceOf(kind).deprecation));
}

function objectFor(kind: string, { path, value, changes = {} }: WarningExample): object {
  const object = mergePatch(clone(plainObjects[kind]), clone(changes)) as object;
  const steps = [...path.matchAll(/\[(.+?)\]|[^.[]+/g)].map(([name, key = name]) => (key === '*' ? '0' : key));
  let parent = object as Record<string, unknown>;
  for (const [i, step] of steps.slice(0, -1).entries())
    parent = (parent[step] ??= steps[i + 1] === '0' ? [] : {}) as Record<string, unknown>;
  parent[steps.at(-1)!] = value;
  return object;
}

test.each(Object.entries(tables))('each field and value of %s has a test or a warning', (kind, table) => {
  expect(problemsOf(resourceOf(kind).schema, table)).toEqual([]);
  expect(plainObjects).toHaveProperty([kind]);
});

test('a missing field, a missing value and a missing test are found', () => {
  const kind = 'storage.k8s.io/v1 StorageClass';
  const { provisioner, ...others } = storageTables[kind];
  const broken = { ...others, volumeBindingMode: { Immediate: testsIn('README.md')('no such test') } };
  expect(problemsOf(resourceOf(kind).schema, { ...broken, reclaimPolicy: provisioner! })).toEqual([
    ' has no entry for provisioner',
    'reclaimPolicy needs an entry for each of its fields or values',
    'volumeBindingMode has no entry for WaitForFirstConsumer',
    'README.md has no test "no such test"',
  ]);
});

test.each(examples)('$kind gives a warning for $path on create and update', async ({ kind, ...example }) => {
  const [onCreate, onUpdate] = await warningsAbout(kind, objectFor(kind, example));
  for (const warnings of [onCreate, onUpdate])
    expect(warnings?.map((text) => text.split(': ')[0])).toContain(example.path);
});

test.each(Object.entries(onlyStoredObjects))('%s gives the warning that it is only stored', async (kind, object) => {
  const warning = expect.stringMatching(/^kind: Wherry has no .+ and only stores this object$/);
  expect(await warningsAbout(kind, object)).toEqual([[warning], [warning]]);
});

test.each(Object.entries(plainObjects))('the defaults of %s give no warning', async (kind, object) => {
  expect(await warningsAbout(kind, object)).toEqual([[], []]);
});

test('a headless Service without a selector gives no warning, although it has both IP families', async () => {
  expect(await warningsAbout('v1 Service', { spec: { clusterIP: 'None' } })).toEqual([[], []]);
});

test('a claim can grow only if its class allows it, and then gives no warning', async () => {
  const kind = 'v1 PersistentVolumeClaim';
  const grow = async (name: string, allowVolumeExpansion: boolean) => {
    await create('storage.k8s.io/v1 StorageClass', name, { provisioner: 'a', allowVolumeExpansion });
    await create(kind, name, objectFor(kind, { path: 'spec.storageClassName', value: name }));
    await patch(kind, `${name}/status`, { status: { phase: 'Bound' } });
    return await patch(kind, name, { spec: { resources: { requests: { storage: '2Gi' } } } });
  };
  expect(warningsOf(await grow('growing', true))).toEqual([]);
  expect((await refusal(grow('fixed', false))).message).toContain('must support resize');
});

test('a CSI volume gives no warning for the settings that only its driver supports', async () => {
  const kind = 'v1 PersistentVolume';
  const spec = { nfs: null, volumeMode: 'Block', mountOptions: ['noatime'], volumeAttributesClassName: 'gold' };
  const volume = objectFor(kind, { path: 'spec.csi', value: { driver: 'a', volumeHandle: 'a' }, changes: { spec } });
  expect(await warningsAbout(kind, volume)).toEqual([[], []]);
});

test('a StorageClass cannot recycle its volumes', async () => {
  const object = { provisioner: 'a', reclaimPolicy: 'Recycle' };
  expect((await refusal(create('storage.k8s.io/v1 StorageClass', 'a', object))).message).toContain('reclaimPolicy');
});

const unsupported = Object.entries(unsupportedFields).flatMap(([name, fields]) =>
  fields.map(([field]) => `${name.split('/')[1]} ${field}`),
);

test('each unsupported field has an example above', () => {
  const onlyStored = Object.keys(onlyStoredObjects).map((kind) => ({ kind, path: 'kind' }));
  const shown = [...examples, ...onlyStored].map(({ kind, path }) => `${resourceOf(kind).kind} ${path}`);
  expect(unsupported.filter((field) => !shown.includes(field))).toEqual([]);
});

test('the manual lists exactly the unsupported fields', () => {
  const rows = readPage('docs/unsupported.md').rows.filter(([kinds]) => kinds?.startsWith('`'));
  const listed = rows.flatMap(([kinds = '', fields = '']) =>
    codeSpansOf(kinds).flatMap((kind) =>
      (fields === 'all' ? ['kind'] : codeSpansOf(fields)).map((field) => `${kind} ${field}`),
    ),
  );
  const volumeType = new RegExp(`\\.(${unsupportedVolumeTypes.join('|')})$`);
  expect(new Set(listed)).toEqual(new Set(unsupported.map((field) => field.replace(volumeType, '.TYPE'))));
});
