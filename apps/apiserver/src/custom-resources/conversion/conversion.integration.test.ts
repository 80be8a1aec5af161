import {
  customResourceDefinitions,
  validatingWebhookConfigurations,
  type CustomResourceDefinition,
  type CustomResourceDefinitionVersion,
} from '@wherry/api';
import type { JsonMap, KubeObject } from '@wherry/apimachinery';
import { customResource, type ResourceClient } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { refusal, take } from '../../testing/objects.ts';
import { WebhookServer, type AdmissionRequestBody } from '../../testing/webhook-server.ts';

/** v1 has `hostPort`, v2 has `host` and `port`. */
interface Site extends KubeObject {
  hostPort?: string;
  host?: string;
  port?: string;
}

interface Asked {
  desiredAPIVersion: string;
  objects: Site[];
}

let cluster: TestApiserver;
let server: WebhookServer;
beforeAll(async () => {
  cluster = await startTestApiserver();
  server = new WebhookServer(cluster.serving);
  await server.listen();
});
afterAll(async () => {
  await cluster.close();
  server.close();
});

const group = 'stable.example.com';
const success = { status: 'Success' };

function convert({ desiredAPIVersion: apiVersion, objects }: Asked): Site[] {
  return objects.map(({ hostPort, host, port, ...rest }) => {
    if (apiVersion.endsWith('v1')) return { ...rest, apiVersion, ...(host ? { hostPort: `${host}:${port}` } : {}) };
    const [name, number] = (hostPort ?? '').split(':');
    return { ...rest, apiVersion, unknown: 'pruned', ...(name ? { host: name, port: number ?? '' } : {}) };
  });
}

function version(name: string, storage: boolean, fields: readonly string[]): CustomResourceDefinitionVersion {
  const properties = Object.fromEntries(fields.map((field) => [field, { type: 'string' }]));
  return {
    name,
    storage,
    served: true,
    schema: { openAPIV3Schema: { type: 'object', properties } },
    additionalPrinterColumns: fields.map((field) => ({ name: field, type: 'string', jsonPath: `.${field}` })),
    selectableFields: fields.map((field) => ({ jsonPath: `.${field}` })),
  };
}

interface Kind {
  v1: ResourceClient<Site>;
  v2: ResourceClient<Site>;
  /** The requested versions, with the number of objects of each request. */
  asked: string[];
  /** Replaces the webhook's response for all further requests. */
  answer(by: (asked: Asked) => JsonMap): void;
  /** Returns the version in which an object is stored. */
  storedIn(name: string): Promise<string>;
  store(version: string): Promise<void>;
}

const definitions = () => cluster.client.resource(customResourceDefinitions);

async function serve(plural: string): Promise<Kind> {
  const asked: string[] = [];
  let answer = (request: Asked): JsonMap => ({ result: success, convertedObjects: convert(request) });
  const url = server.on(`/${plural}`, (request) => {
    const about = request as unknown as Asked;
    asked.push(`${about.desiredAPIVersion.replace(`${group}/`, '')} ${about.objects.length}`);
    return answer(about);
  });
  const caBundle = Buffer.from(cluster.config.ca ?? '').toString('base64');
  const names = { plural, singular: plural.slice(0, -1), kind: 'Site' + plural };
  const name = `${plural}.${group}`;
  const definition: CustomResourceDefinition = {
    metadata: { name },
    spec: {
      group,
      names,
      scope: 'Namespaced',
      versions: [version('v1', true, ['hostPort']), version('v2', false, ['host', 'port'])],
      conversion: {
        strategy: 'Webhook',
        webhook: { clientConfig: { url, caBundle }, conversionReviewVersions: ['v1'] },
      },
    },
  };
  await definitions().create(definition);
  await eventually(async () => {
    const { status } = await definitions().get(name);
    return status?.conditions?.some((each) => each.type === 'Established' && each.status === 'True') ?? false;
  });
  const client = (of: string) =>
    cluster.client.resource(customResource<Site>({ group, version: of, plural, kind: names.kind }));
  const storedIn = async (object: string) => {
    const { kv } = await cluster.storage.get(`/registry/${name}/default/${object}`);
    return (JSON.parse(Buffer.from(kv!.value).toString()) as Site).apiVersion!.replace(`${group}/`, '');
  };
  const v1 = client('v1');
  return {
    v1,
    v2: client('v2'),
    asked,
    storedIn,
    answer: (by) => void (answer = by),
    async store(wanted) {
      const found = await definitions().get(name);
      for (const each of found.spec.versions) each.storage = each.name === wanted;
      await definitions().update(found);
      // The new storage version applies a moment later.
      await eventually(async () => {
        await v1.create(site('probe'));
        const stored = await storedIn('probe');
        await v1.delete('probe', { namespace: 'default' });
        return stored === wanted;
      });
      asked.length = 0;
    },
  };
}

const site = (name: string, more: Partial<Site> = {}, labels?: Record<string, string>): Site => ({
  metadata: { name, namespace: 'default', labels },
  ...more,
});
const here = { namespace: 'default' };

test('an object that is created in one version can be read in another', async () => {
  const { v1, v2, storedIn } = await serve('boths');
  expect(await v1.create(site('one', { hostPort: 'a:1' }))).toMatchObject({ hostPort: 'a:1' });
  const made = await v2.create(site('two', { host: 'b', port: '2' }));
  expect(made).toMatchObject({ apiVersion: `${group}/v2`, host: 'b', port: '2' });
  expect(await storedIn('two')).toBe('v1');
  const read = await v2.get('one', here);
  expect(read).toMatchObject({ apiVersion: `${group}/v2`, host: 'a', port: '1' });
  expect(read).not.toHaveProperty('hostPort');
  expect(read).not.toHaveProperty('unknown');
  expect(await v2.get('two', here)).toEqual(made);
  expect(await v1.get('two', here)).toMatchObject({ apiVersion: `${group}/v1`, hostPort: 'b:2' });
  expect((await v2.list({ ...here, fieldSelector: 'port=2' })).items).toEqual([made]);
});

test('lists, watches and tables convert objects of different stored versions to one version', async () => {
  const { v1, v2, asked, store, storedIn } = await serve('mixeds');
  await v1.create(site('old', { hostPort: 'a:1' }));
  await store('v2');
  await v1.create(site('young', { hostPort: 'b:2' }));
  expect([await storedIn('old'), await storedIn('young')]).toEqual(['v1', 'v2']);
  asked.length = 0;
  const first = await v1.list(here);
  expect(first.items.map(({ hostPort }) => hostPort)).toEqual(['a:1', 'b:2']);
  const second = await v2.list(here);
  expect(second.items.map(({ host, port }) => [host, port])).toEqual([
    ['a', '1'],
    ['b', '2'],
  ]);
  await v2.list(here);
  // Each state is converted once, and only objects in another version are.
  expect(asked).toEqual(['v1 1', 'v2 1']);

  const table = await cluster.client.request<{ rows: { cells: unknown[] }[] }>({
    method: 'GET',
    path: v2.path('default'),
    headers: { accept: 'application/json;as=Table;v=v1;g=meta.k8s.io' },
  });
  expect(table.rows.map(({ cells }) => cells)).toEqual([
    ['old', 'a', '1'],
    ['young', 'b', '2'],
  ]);

  const stop = new AbortController();
  const events = v1.watch({ ...here, signal: stop.signal });
  const seen = async (count: number) =>
    (await take(events, count)).map(({ type, object }) => `${type} ${object.metadata.name} ${object.hostPort}`);
  expect(await seen(2)).toEqual(['ADDED old a:1', 'ADDED young b:2']);
  await v2.create(site('next', { host: 'c', port: '3' }));
  await v2.patch('old', { port: '4' }, { ...here, type: 'merge' });
  await v2.delete('next', here);
  expect(await seen(3)).toEqual(['ADDED next c:3', 'MODIFIED old a:4', 'DELETED next c:3']);
  stop.abort();
  // Lists at an older resourceVersion are converted too.
  const past = await v1.list({
    ...here,
    resourceVersion: first.metadata.resourceVersion,
    resourceVersionMatch: 'Exact',
  });
  expect(past.items).toEqual(first.items);
});

test('the webhook converts each state of an object once, however many watches there are', async () => {
  const { v1, v2, asked } = await serve('watches');
  const { resourceVersion } = (await v2.list(here)).metadata;
  const watches = [1, 2, 3].map(() => take(v2.watch({ ...here, resourceVersion }), 2));
  await v1.create(site('one', { hostPort: 'a:1' }));
  await v1.patch('one', { hostPort: 'a:2' }, { ...here, type: 'merge' });
  for (const events of await Promise.all(watches)) expect(events.map(({ object }) => object.port)).toEqual(['1', '2']);
  const objects = asked.map((each) => Number(each.split(' ')[1]));
  expect(objects.reduce((sum, count) => sum + count)).toBe(2);
});

test('objects can be changed in every version, and an update without changes migrates them to the storage version', async () => {
  const { v1, v2, store, storedIn } = await serve('changes');
  const made = await v2.create(site('s', { host: 'a', port: '1' }));
  const updated = await v2.update({ ...made, port: '2' });
  expect(updated).toMatchObject({ host: 'a', port: '2', metadata: { generation: 2 } });
  expect(await v1.get('s', here)).toMatchObject({ hostPort: 'a:2' });
  expect((await refusal(v2.update(made))).code).toBe(409);
  expect(await v2.patch('s', { port: '3' }, { ...here, type: 'merge' })).toMatchObject({ host: 'a', port: '3' });
  const unchanged = await v2.update(await v2.get('s', here));
  expect(unchanged.metadata.generation).toBe(3);
  await store('v2');
  expect(await storedIn('s')).toBe('v1');
  await v1.update(await v1.get('s', here));
  expect(await storedIn('s')).toBe('v2');
});

test('fields keep their owners after an update in another version', async () => {
  const { v1, v2 } = await serve('applies');
  const apply = (of: string, config: Partial<Site>, fieldManager: string) =>
    cluster.client.request<Site>({
      method: 'PATCH',
      path: `${(of === 'v1' ? v1 : v2).path('default', 's')}?fieldManager=${fieldManager}`,
      body: { apiVersion: `${group}/${of}`, kind: 'Siteapplies', metadata: { name: 's' }, ...config },
      contentType: 'application/apply-patch+yaml',
    });
  await apply('v2', { host: 'a', port: '1' }, 'me');
  await v1.patch('s', { metadata: { labels: { a: 'b' } } }, { ...here, type: 'merge' });
  const conflict = await refusal(apply('v1', { hostPort: 'b:2' }, 'you'));
  expect(conflict).toMatchObject({ code: 409, status: { details: { causes: expect.any(Array) as unknown[] } } });
  expect(await apply('v2', {}, 'me')).not.toHaveProperty('host');
});

test('a failed conversion fails the request and changes nothing', async () => {
  const { v1, v2, answer } = await serve('fails');
  await v1.create(site('one', { hostPort: 'a:1' }));
  const events = v2.watch({ ...here, resourceVersion: (await v1.list(here)).metadata.resourceVersion });
  answer(() => ({ result: { status: 'Failure', message: 'not today' } }));
  const error = {
    code: 500,
    message: `conversion webhook for ${group}/v1, Kind=Sitefails failed: not today`,
  };
  expect(await refusal(v2.get('one', here))).toMatchObject(error);
  expect(await refusal(v2.list(here))).toMatchObject(error);
  expect((await refusal(v2.create(site('two', { host: 'b', port: '2' })))).message).toContain(
    '/v2, Kind=Sitefails failed',
  );
  expect(await refusal(v2.delete('one', here))).toMatchObject(error);
  expect((await v1.list(here)).items).toHaveLength(1);
  await v1.patch('one', { hostPort: 'a:2' }, { ...here, type: 'merge' });
  expect(await refusal(take(events, 1))).toMatchObject(error);
  answer((asked) => ({ result: success, convertedObjects: convert(asked) }));
  expect(await v2.get('one', here)).toMatchObject({ port: '2' });
});

test('a webhook can change no metadata except labels and annotations, and its response is validated', async () => {
  const { v1, v2, answer } = await serve('checks');
  const made = await v1.create(site('one', { hostPort: 'a:1' }, { a: 'b' }));
  const answered = (change: (site: Site) => object) =>
    answer((asked) => ({
      result: success,
      convertedObjects: convert(asked).map((each) => ({ ...each, ...change(each) })),
    }));
  const why = async () => (await refusal(v2.get('one', here))).message;
  const by = `conversion webhook for ${group}/v1, Kind=Sitechecks returned`;
  answered(() => ({ apiVersion: `${group}/v3` }));
  expect(await why()).toBe(
    `${by} invalid converted object at index 0: invalid groupVersion (expected ${group}/v2, received ${group}/v3)`,
  );
  answered(({ metadata }) => ({ metadata: { ...metadata, name: 'two' } }));
  expect(await why()).toBe(`${by} invalid converted object at index 0: must have the same name: one != two`);
  answered(({ metadata }) => ({ metadata: { ...metadata, labels: { a: '/' } } }));
  expect(await why()).toContain('metadata.labels: Invalid value: "/"');
  answer(() => ({ result: success, convertedObjects: [] }));
  expect(await why()).toBe(`${by} 0 objects, expected 1`);
  answered(({ metadata }) => ({ metadata: { ...metadata, labels: { c: 'd' }, finalizers: ['example.com/x'] } }));
  expect((await v2.get('one', here)).metadata).toEqual({
    ...made.metadata,
    labels: { c: 'd' },
  });
  expect((await v2.list({ ...here, labelSelector: 'c=d' })).items).toHaveLength(1);
  expect((await v2.list({ ...here, labelSelector: 'a=b' })).items).toEqual([]);
});

test('admission webhooks see an object in the version of their rules', async () => {
  const { v2 } = await serve('admits');
  const seen: AdmissionRequestBody[] = [];
  const url = server.on('/admit', (request) => {
    seen.push(request);
    return { allowed: true };
  });
  await cluster.client.resource(validatingWebhookConfigurations).create({
    metadata: { name: 'admits' },
    webhooks: [
      {
        name: 'admits.example.com',
        clientConfig: { url, caBundle: Buffer.from(cluster.config.ca ?? '').toString('base64') },
        rules: [{ operations: ['*'], apiGroups: [group], apiVersions: ['v1'], resources: ['admits'] }],
        sideEffects: 'None',
        admissionReviewVersions: ['v1'],
      },
    ],
  });
  await v2.create(site('one', { host: 'a', port: '1' }));
  expect(seen).toMatchObject([{ object: { apiVersion: `${group}/v1`, hostPort: 'a:1' } }]);
});
