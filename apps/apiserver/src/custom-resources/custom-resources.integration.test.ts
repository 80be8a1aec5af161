import { text } from 'node:stream/consumers';
import {
  apiServices,
  customResourceDefinitions,
  type CustomResourceDefinition,
  type JSONSchemaProps,
} from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { refusal } from '../testing/objects.ts';
import { RawClient } from '../testing/raw-client.ts';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

interface Custom extends KubeObject {
  spec: Record<string, unknown>;
  status?: Record<string, unknown>;
  items?: Custom[];
}

const schema: JSONSchemaProps = {
  type: 'object',
  properties: {
    spec: {
      type: 'object',
      required: ['cronSpec'],
      properties: {
        cronSpec: { type: 'string', pattern: '^(\\d+|\\*)(/\\d+)?(\\s+(\\d+|\\*)(/\\d+)?){4}$' },
        image: { type: 'string', default: 'web' },
        replicas: { type: 'integer', minimum: 1, maximum: 10 },
        size: { type: 'string', enum: ['small', 'large'] },
        free: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
        items: {
          type: 'array',
          'x-kubernetes-list-type': 'map',
          'x-kubernetes-list-map-keys': ['name'],
          items: {
            type: 'object',
            required: ['name'],
            properties: { name: { type: 'string' }, value: { type: 'integer', default: 7 } },
          },
        },
      },
    },
    status: { type: 'object', properties: { replicas: { type: 'integer' }, selector: { type: 'string' } } },
  },
};
const version = {
  name: 'v1',
  served: true,
  storage: true,
  schema: { openAPIV3Schema: schema },
  subresources: {
    status: {},
    scale: {
      specReplicasPath: '.spec.replicas',
      statusReplicasPath: '.status.replicas',
      labelSelectorPath: '.status.selector',
    },
  },
  additionalPrinterColumns: [
    { name: 'Spec', type: 'string', jsonPath: '.spec.cronSpec' },
    { name: 'Replicas', type: 'integer', jsonPath: '.spec.replicas' },
  ],
  selectableFields: [{ jsonPath: '.spec.size' }],
};

type Spec = CustomResourceDefinition['spec'];

function definition(plural: string, more: Partial<Spec> = {}): CustomResourceDefinition {
  const singular = plural.slice(0, -1);
  const kind = singular.charAt(0).toUpperCase() + singular.slice(1);
  const names = { plural, kind, singular };
  return {
    metadata: { name: `${plural}.stable.example.com` },
    spec: { group: 'stable.example.com', scope: 'Namespaced', names, versions: [version], ...more },
  };
}

const definitions = () => cluster.client.resource(customResourceDefinitions);
const nameOf = (plural: string) => `${plural}.stable.example.com`;

async function condition(plural: string, type: string) {
  const found = await definitions().get(nameOf(plural));
  return found.status?.conditions?.find((each) => each.type === type);
}

async function establish(wanted: CustomResourceDefinition): Promise<void> {
  await definitions().create(wanted);
  await eventually(async () => (await condition(wanted.spec.names.plural, 'Established'))?.status === 'True');
}

async function replace(plural: string, change: (definition: CustomResourceDefinition) => void): Promise<void> {
  const found = await definitions().get(nameOf(plural));
  change(found);
  await definitions().update(found);
}

const base = '/apis/stable.example.com';
const path = (plural: string, rest = '', of = 'v1') => `${base}/${of}/namespaces/default/${plural}${rest}`;
type Method = 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE';
const ask = <T = Custom>(method: Method, url: string, body?: unknown, contentType?: string) =>
  cluster.client.request<T>({ method, path: url, body, ...(contentType ? { contentType } : {}) });
const merge = 'application/merge-patch+json';
const every5 = '* * * * */5';
const object = (name: string, spec: object = {}, more: object = {}) => ({
  metadata: { name },
  spec: { cronSpec: every5, ...spec },
  ...more,
});

test('a custom resource is served from the time its definition is established until it is deleted', async () => {
  expect((await refusal(ask('GET', path('crontabs')))).code).toBe(404);
  await establish(definition('crontabs'));
  const created = await ask('POST', path('crontabs'), object('one', { unknown: 1, items: [{ name: 'a' }] }));
  expect(created).toMatchObject({
    apiVersion: 'stable.example.com/v1',
    kind: 'Crontab',
    metadata: { name: 'one', namespace: 'default', generation: 1 },
    spec: { cronSpec: every5, image: 'web', items: [{ name: 'a', value: 7 }] },
  });
  expect(created.spec).not.toHaveProperty('unknown');
  expect((await ask('GET', path('crontabs'))).items).toHaveLength(1);
  await ask('PATCH', path('crontabs', '/one'), { metadata: { finalizers: ['example.com/hold'] } }, merge);
  await definitions().delete(nameOf('crontabs'));
  // A finalizer of an object delays the deletion of its definition. Meanwhile no object can be created.
  await eventually(async () => (await ask('GET', path('crontabs', '/one'))).metadata.deletionTimestamp !== undefined);
  expect(await condition('crontabs', 'Terminating')).toMatchObject({ status: 'True' });
  expect(await refusal(ask('POST', path('crontabs'), object('two')))).toMatchObject({
    code: 405,
    message: 'create not allowed while custom resource definition is terminating',
  });
  await ask('PATCH', path('crontabs', '/one'), { metadata: { finalizers: null } }, merge);
  await eventually(async () => expect((await refusal(definitions().get(nameOf('crontabs')))).code).toBe(404));
  await eventually(async () => expect((await refusal(ask('GET', path('crontabs')))).code).toBe(404));
  expect((await cluster.storage.list('/registry/crontabs.stable.example.com/')).items).toEqual([]);
});

test('invalid objects are rejected with upstream’s messages', async () => {
  await establish(definition('words'));
  const wrong = async (spec: object) => (await refusal(ask('POST', path('words'), object('w', spec)))).message;
  expect(await wrong({ replicas: 11 })).toBe(
    'Word.stable.example.com "w" is invalid: spec.replicas: Invalid value: 11: spec.replicas in body should be less than or equal to 10',
  );
  expect(await wrong({ replicas: 'x' })).toContain(
    'spec.replicas: Invalid value: "string": spec.replicas in body must be of type integer: "string"',
  );
  expect(await wrong({ cronSpec: '*' })).toContain(
    'spec.cronSpec: Invalid value: "*": spec.cronSpec in body should match',
  );
  expect(await wrong({ cronSpec: undefined })).toContain('spec.cronSpec: Required value');
  expect(await wrong({ size: 'huge' })).toContain(
    'spec.size: Unsupported value: "huge": supported values: "small", "large"',
  );
  expect(await wrong({ items: [{ name: 'a' }, { name: 'a' }] })).toContain(
    'spec.items[1]: Duplicate value: {"name":"a"}',
  );
  const strict = ask('POST', `${path('words')}?fieldValidation=Strict`, object('w', { nothing: 1 }));
  expect((await refusal(strict)).message).toContain('unknown field "spec.nothing"');
});

test('an embedded object whose kind or apiVersion is not a string is rejected before validation', async () => {
  const input: JSONSchemaProps = {
    type: 'object',
    'x-kubernetes-embedded-resource': true,
    'x-kubernetes-preserve-unknown-fields': true,
  };
  const pipeline: JSONSchemaProps = { type: 'array', items: { type: 'object', properties: { input } } };
  const spec: JSONSchemaProps = { type: 'object', required: ['cronSpec'], properties: { pipeline } };
  const openAPIV3Schema: JSONSchemaProps = { type: 'object', properties: { spec } };
  await establish(
    definition('flows', { versions: [{ ...version, schema: { openAPIV3Schema }, selectableFields: [] }] }),
  );
  const flow = (embedded: object) => ({ metadata: { name: 'f' }, spec: { pipeline: [{ input: embedded }] } });
  const prefix = 'Flow in version "v1" cannot be handled as a Flow: spec.pipeline[0].input';
  expect(await refusal(ask('POST', path('flows'), flow({ apiVersion: 'v1', kind: 5 })))).toMatchObject({
    code: 400,
    message: `${prefix}.kind: Invalid value: 5: must be a string`,
  });
  expect(await refusal(ask('PUT', path('flows', '/f'), flow({ apiVersion: ['v1'], kind: 'Pod' })))).toMatchObject({
    code: 400,
    message: `${prefix}.apiVersion: Invalid value: ["v1"]: must be a string`,
  });
  expect((await refusal(ask('POST', path('flows'), flow({ apiVersion: 'v1', kind: 'Pod' })))).code).toBe(422);
});

test('an object that preserves unknown fields must be an object, and keeps every value', async () => {
  const preserving = { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } as const;
  const properties: Record<string, JSONSchemaProps> = {
    config: preserving,
    parameters: { ...preserving, additionalProperties: { type: 'string' } },
    template: { ...preserving, properties: { name: { type: 'string' } } },
  };
  const openAPIV3Schema: JSONSchemaProps = { type: 'object', properties: { spec: { type: 'object', properties } } };
  await establish(
    definition('topics', { versions: [{ ...version, schema: { openAPIV3Schema }, selectableFields: [] }] }),
  );
  const topic = (spec: object) => ({
    apiVersion: 'stable.example.com/v1',
    kind: 'Topic',
    metadata: { name: 't' },
    spec,
  });
  const apply = (spec: object) =>
    ask('PATCH', path('topics', '/t?fieldManager=a'), JSON.stringify(topic(spec)), 'application/apply-patch+yaml');
  expect(await refusal(apply({ config: 'x' }))).toMatchObject({
    code: 400,
    message: expect.stringContaining('.spec.config: expected map, got &{x}'),
  });
  const list = ask('POST', path('topics', '?fieldValidation=Strict'), topic({ parameters: [{ bulk: 'true' }] }));
  expect(await refusal(list)).toMatchObject({
    code: 422,
    message: expect.stringContaining('spec.parameters in body must be of type object: "array"'),
  });
  const spec = { config: { metadata: null, list: [{ a: 1 }] }, template: { metadata: null } };
  expect((await ask('POST', path('topics'), topic(spec))).spec).toEqual(spec);
});

test('the generation counts changes outside of status, and /status changes only the status', async () => {
  await establish(definition('states'));
  await ask('POST', path('states'), object('s', {}, { status: { replicas: 3 } }));
  const one = await ask('GET', path('states', '/s'));
  expect(one.status).toBeUndefined();
  const labelled = await ask('PATCH', path('states', '/s'), { metadata: { labels: { a: 'b' } } }, merge);
  expect(labelled.metadata.generation).toBe(1);
  const changed = await ask('PATCH', path('states', '/s'), { spec: { replicas: 2 }, status: { replicas: 9 } }, merge);
  expect(changed.metadata.generation).toBe(2);
  expect(changed.status).toBeUndefined();
  const status = { metadata: { labels: { a: 'c' } }, spec: { replicas: 5 }, status: { replicas: 4 } };
  const updated = await ask('PATCH', path('states', '/s/status'), status, merge);
  expect(updated).toMatchObject({
    metadata: { generation: 2, labels: { a: 'b' } },
    spec: { replicas: 2 },
    status: { replicas: 4 },
  });
  const { resourceVersion: _, ...metadata } = updated.metadata;
  expect((await refusal(ask('PUT', path('states', '/s'), { ...updated, metadata }))).message).toContain(
    'metadata.resourceVersion: Invalid value: 0: must be specified for an update',
  );
});

test('/scale reads and writes the fields that the definition names', async () => {
  await establish(definition('scales'));
  await ask('POST', path('scales'), object('s', { replicas: 3 }));
  await ask('PATCH', path('scales', '/s/status'), { status: { replicas: 2, selector: 'app=s' } }, merge);
  expect(await ask('GET', path('scales', '/s/scale'))).toMatchObject({
    kind: 'Scale',
    apiVersion: 'autoscaling/v1',
    spec: { replicas: 3 },
    status: { replicas: 2, selector: 'app=s' },
  });
  const scaled = await ask('PATCH', path('scales', '/s/scale'), { spec: { replicas: 4 } }, merge);
  expect(scaled.spec).toEqual({ replicas: 4 });
  expect((await ask('GET', path('scales', '/s'))).metadata.generation).toBe(2);
  expect((await refusal(ask('PATCH', path('scales', '/s/scale'), { spec: { replicas: 40 } }, merge))).code).toBe(422);
});

test('every served version shows all objects with its own schema', async () => {
  const old = {
    name: 'v1beta1',
    served: true,
    storage: false,
    deprecated: true,
    schema: {
      openAPIV3Schema: {
        type: 'object',
        properties: { spec: { type: 'object', properties: { cronSpec: { type: 'string' } } } },
      },
    },
  };
  await establish(definition('versions', { versions: [version, old] }));
  await ask('POST', path('versions'), object('v', { replicas: 2 }));
  const shown = await ask('GET', path('versions', '/v', 'v1beta1'));
  expect(shown.apiVersion).toBe('stable.example.com/v1beta1');
  expect(shown.spec).toEqual({ cronSpec: every5 });
  // After a change of the storage version, stored objects follow the schema of the new one.
  await replace('versions', ({ spec }) => {
    for (const each of spec.versions) each.storage = each.name === 'v1beta1';
  });
  expect((await definitions().get(nameOf('versions'))).status?.storedVersions).toEqual(['v1', 'v1beta1']);
  await eventually(async () => (await ask('GET', path('versions', '/v'))).spec['replicas'] === undefined);
  expect((await ask('GET', path('versions', '/v', 'v1beta1'))).metadata.uid).toBe(shown.metadata.uid);
  const dropped = replace('versions', ({ spec }) => {
    spec.versions = spec.versions.filter(({ name }) => name !== 'v1');
  });
  expect((await refusal(dropped)).message).toContain(
    'status.storedVersions[0]: Invalid value: "v1": must appear in spec.versions',
  );
});

test('a change of the schema applies to reads, watches and discovery at once', async () => {
  await establish(definition('changes'));
  await ask('POST', path('changes'), object('c', { replicas: 2 }));
  const { body } = await cluster.client.stream({ method: 'GET', path: `${path('changes')}?watch=1` });
  const watched = text(body);
  await replace('changes', ({ spec }) => {
    const props = spec.versions[0]!.schema!.openAPIV3Schema!.properties!['spec']!.properties!;
    delete props['replicas'];
    props['added'] = { type: 'string', default: 'later' };
    spec.versions[0]!.subresources = { status: {} };
    spec.names.shortNames = ['chg'];
  });
  // The watch ends, so that clients start a new one.
  expect(await watched).toContain('"ADDED"');
  const { spec } = await ask('GET', path('changes', '/c'));
  expect(spec).toEqual({ cronSpec: every5, image: 'web', added: 'later' });
  await eventually(async () => {
    const list = await ask<{ resources: { name: string; shortNames?: string[] }[] }>('GET', `${base}/v1`);
    return list.resources.some(({ name, shortNames }) => name === 'changes' && shortNames?.includes('chg'));
  });
});

test('columns, selectable fields and labels work as for built-in kinds', async () => {
  await establish(definition('tables'));
  await ask('POST', path('tables'), object('small', { size: 'small', replicas: 1 }));
  await ask('POST', path('tables'), object('large', { size: 'large' }));
  const table = await cluster.client.request<{ columnDefinitions: { name: string }[]; rows: { cells: unknown[] }[] }>({
    method: 'GET',
    path: `${path('tables')}?fieldSelector=spec.size%3Dsmall`,
    headers: { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' },
  });
  expect(table.columnDefinitions.map(({ name }) => name)).toEqual(['Name', 'Spec', 'Replicas']);
  expect(table.rows.map(({ cells }) => cells)).toEqual([['small', every5, 1]]);
  expect((await refusal(ask('GET', `${path('tables')}?fieldSelector=spec.image%3Dx`))).code).toBe(400);
});

test('a strategic merge patch is rejected, because custom resources have no merge keys', async () => {
  await establish(definition('merges'));
  await ask('POST', path('merges'), object('m'));
  const patch = ask('PATCH', path('merges', '/m'), { spec: {} }, 'application/strategic-merge-patch+json');
  expect(await refusal(patch)).toMatchObject({ code: 415 });
});

test('a cluster-scoped resource is not found through a namespace (CVE-2019-11247)', async () => {
  await establish(definition('globals', { scope: 'Cluster' }));
  await ask('POST', `${base}/v1/globals`, object('g'));
  expect((await ask('GET', `${base}/v1/globals/g`)).metadata.namespace).toBeUndefined();
  for (const method of ['GET', 'DELETE', 'PUT'] as const)
    expect((await refusal(ask(method, path('globals', '/g'), method === 'PUT' ? object('g') : undefined))).code).toBe(
      404,
    );
  expect((await ask('GET', `${base}/v1/globals/g`)).metadata.name).toBe('g');
});

test('the apiserver is the field manager of the status of a definition', async () => {
  await establish(definition('managed'));
  const { metadata } = await definitions().get(nameOf('managed'));
  expect(metadata.managedFields).toContainEqual(
    expect.objectContaining({
      manager: 'kube-apiserver',
      subresource: 'status',
      fieldsV1: {
        'f:status': {
          'f:acceptedNames': { 'f:kind': {}, 'f:listKind': {}, 'f:plural': {}, 'f:singular': {} },
          'f:conditions': expect.not.objectContaining({ '.': {} }),
        },
      },
    }),
  );
});

test('a definition with conflicting names is established after the other definition is deleted', async () => {
  const names = { plural: 'firsts', singular: 'first', kind: 'Same', shortNames: ['sm'] };
  await establish(definition('firsts', { names }));
  await definitions().create(
    definition('seconds', { names: { plural: 'seconds', singular: 'second', kind: 'Same', shortNames: ['sm'] } }),
  );
  await eventually(async () => (await condition('seconds', 'NamesAccepted'))?.status === 'False');
  expect(await condition('seconds', 'Established')).toMatchObject({ status: 'False', reason: 'NotAccepted' });
  expect(await condition('seconds', 'NamesAccepted')).toMatchObject({
    reason: 'ListKindConflict',
    message: '"SameList" is already in use',
  });
  expect((await refusal(ask('GET', path('seconds')))).code).toBe(404);
  await definitions().delete(nameOf('firsts'));
  await eventually(async () => (await condition('seconds', 'Established'))?.status === 'True');
  expect((await ask('GET', path('seconds'))).items).toEqual([]);
});

test('custom resources are served after a restart', async () => {
  await establish(definition('stays'));
  await ask('POST', path('stays'), object('kept'));
  const other = await startTestApiserver({ storage: cluster.storage });
  const found = await other.client.request<Custom>({ method: 'GET', path: path('stays', '/kept') });
  expect(found).toEqual(await ask('GET', path('stays', '/kept')));
  await other.client[Symbol.asyncDispose]();
  await other.server.close();
});

test('keys such as __proto__ are data where a schema preserves unknown fields', async () => {
  await establish(definition('protos'));
  const free = JSON.parse('{"__proto__":{"polluted":1},"constructor":"c"}') as object;
  await ask('POST', path('protos'), object('p', { free }));
  const found = await ask('GET', path('protos', '/p'));
  expect(JSON.stringify(found.spec['free'])).toBe('{"__proto__":{"polluted":1},"constructor":"c"}');
  expect(({} as Record<string, unknown>)['polluted']).toBeUndefined();
});

test('CEL rules can use the old and the new object', async () => {
  const rules = [
    { rule: 'self.replicas >= oldSelf.replicas', message: 'may only grow' },
    { rule: '!has(self.max) || self.replicas <= self.max', messageExpression: '"at most %d".format([self.max])' },
  ];
  const spec: JSONSchemaProps = {
    type: 'object',
    properties: { replicas: { type: 'integer' }, max: { type: 'integer' } },
    'x-kubernetes-validations': rules,
  };
  const openAPIV3Schema: JSONSchemaProps = { type: 'object', properties: { spec } };
  await establish(
    definition('judges', { versions: [{ ...version, schema: { openAPIV3Schema }, selectableFields: undefined }] }),
  );
  const bad = { metadata: { name: 'j' }, spec: { replicas: 3, max: 2 } };
  expect((await refusal(ask('POST', path('judges'), bad))).message).toContain(
    'spec: Invalid value: "object": at most 2',
  );
  await ask('POST', path('judges'), { metadata: { name: 'j' }, spec: { replicas: 3 } });
  expect((await refusal(ask('PATCH', path('judges', '/j'), { spec: { replicas: 1 } }, merge))).message).toContain(
    'spec: Invalid value: "object": may only grow',
  );
});

test('a definition cannot replace a built-in kind', async () => {
  const wanted = definition('leases', {
    group: 'coordination.k8s.io',
    versions: [{ ...version, subresources: undefined }],
  });
  wanted.metadata = {
    name: 'leases.coordination.k8s.io',
    annotations: { 'api-approved.kubernetes.io': 'unapproved, a test' },
  };
  await definitions().create(wanted);
  await eventually(
    async () => (await definitions().get('leases.coordination.k8s.io')).status?.conditions?.length !== 0,
  );
  const lease = { metadata: { name: 'l' }, spec: { holderIdentity: 'me' } };
  const leases = '/apis/coordination.k8s.io/v1/namespaces/default/leases';
  expect((await ask('POST', leases, lease)).spec).toEqual({ holderIdentity: 'me' });
  await definitions().delete('leases.coordination.k8s.io');
  await eventually(async () => expect((await refusal(definitions().get('leases.coordination.k8s.io'))).code).toBe(404));
  expect((await ask('GET', `${leases}/l`)).spec).toEqual({ holderIdentity: 'me' });
});

test('deleting a definition deletes all of its 150 objects', async () => {
  await establish(definition('manies'));
  await Promise.all(Array.from({ length: 150 }, (_, i) => ask('POST', path('manies'), object(`m-${i}`))));
  await definitions().delete(nameOf('manies'));
  await eventually(async () => expect((await refusal(definitions().get(nameOf('manies')))).code).toBe(404));
  expect((await cluster.storage.list('/registry/manies.stable.example.com/')).items).toEqual([]);
});

test('a group-version of custom resources has an APIService as long as it is served', async () => {
  const group = 'registered.example.com';
  const wanted = definition('registers', { group });
  const { metadata } = await definitions().create({ ...wanted, metadata: { name: `registers.${group}` } });
  const registered = async () => {
    const { items } = await cluster.client.resource(apiServices).list();
    return items.find(({ metadata: { name } }) => name === `v1.${group}`);
  };
  const found = await eventually(async () => (await registered()) ?? false);
  expect(found).toMatchObject({
    metadata: { labels: { 'kube-aggregator.kubernetes.io/automanaged': 'true' } },
    spec: { groupPriorityMinimum: 1_000, versionPriority: 100 },
    status: { conditions: [{ type: 'Available', status: 'True', reason: 'Local' }] },
  });
  await definitions().delete(metadata.name);
  await eventually(async () => (await registered()) === undefined);
});

test('integers that JavaScript would round are stored and returned exactly', async () => {
  await establish(definition('seeds'));
  const client = new RawClient(cluster.config);
  const seed = '"seed":3546343826724305833';
  const type = (name: string) => ({ headers: { 'content-type': name } });
  const body = `{"metadata":{"name":"one"},"spec":{"cronSpec":"${every5}","free":{${seed}}}}`;
  const created = await client.send('POST', path('seeds'), { body, ...type('application/json') });
  const patch = '{"spec":{"replicas":2}}';
  const patched = await client.send('PATCH', path('seeds', '/one'), { body: patch, ...type(merge) });
  const read = await client.send('GET', path('seeds', '/one'));
  for (const answer of [created, patched, read]) expect(answer.body.toString()).toContain(seed);
  client.close();
});
