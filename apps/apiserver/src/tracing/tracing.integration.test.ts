import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { configMaps, customResourceDefinitions, nodes, validatingWebhookConfigurations } from '@wherry/api';
import { traceContextRequestHeader } from '@wherry/basics';
import { Informer, keyOf, RestClient, runWorkers, WorkQueue } from '@wherry/client';
import { openMemoryStore, StorageError } from '@wherry/store';
import { startTracing } from '@wherry/tracing';
import { startCollector } from '@wherry/tracing/testing';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startTestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { startReviewWebhook, startWithAccess } from '../testing/review-server.ts';
import { WebhookServer } from '../testing/webhook-server.ts';

const path = '/api/v1/namespaces/default/configmaps';
const route = '/api/v1/namespaces/{:namespace}/configmaps';

/** Turns on tracing in this process until the end of the test. Only callers begin traces. */
async function turnOnTracing() {
  const collector = await startCollector();
  const running = startTracing({
    service: 'test',
    version: '1',
    target: `dns:${collector.endpoint}`,
    samplingRatePerMillion: 0,
    intervalMs: 10,
    count: () => undefined,
    onError: (error) => console.error(error),
  });
  onTestFinished(async () => {
    await running[Symbol.asyncDispose]();
    collector[Symbol.dispose]();
  });
  const { spans } = collector;
  /** Waits until a span and its ancestors have arrived. Returns their names, from the child of `rootId` on. */
  const lineOf = (rootId: string, spanId: string): Promise<string[]> =>
    eventually(() => {
      const names: string[] = [];
      for (let id = spanId; id !== rootId; ) {
        const span = spans.find((one) => one.spanId === id);
        if (span === undefined) throw new Error(`the parent of ${names.join(', ')} is missing`);
        names.unshift(span.name);
        id = span.parentId;
      }
      return names;
    });
  return { spans, lineOf };
}

function newCaller(flags = '01') {
  const [traceId, spanId] = [randomBytes(16).toString('hex'), randomBytes(8).toString('hex')];
  return { traceId, spanId, headers: { traceparent: `00-${traceId}-${spanId}-${flags}`, tracestate: 'vendor=a"b' } };
}

const create = (client: RestClient, name: string, headers = {}) =>
  client.request({ method: 'POST', path, body: { metadata: { name } }, headers });
const spanIdOf = (traceparent: unknown): string => String(traceparent).split('-')[2] ?? '';

test("a request joins its caller's trace, and passes it to admission webhooks", async () => {
  const { spans, lineOf } = await turnOnTracing();
  const cluster = await startTestApiserver();
  const hooks = new WebhookServer(cluster.serving);
  onTestFinished(() => cluster.close().then(() => hooks.close()));
  await hooks.listen();
  const received = new Map<string, NodeJS.Dict<unknown>>();
  const url = hooks.on('/check', ({ name }, { headers }) => {
    received.set(name, headers);
    return { allowed: true };
  });
  const rules = [{ operations: ['CREATE' as const], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'] }];
  const clientConfig = { url, caBundle: btoa(String(cluster.config.ca)) };
  await cluster.client.resource(validatingWebhookConfigurations).create({
    metadata: { name: 'check' },
    webhooks: [{ name: 'a.example.com', rules, clientConfig, sideEffects: 'None', admissionReviewVersions: ['v1'] }],
  });
  const [caller, unsampled] = [newCaller(), newCaller('00')];
  await create(cluster.client, 'plain');
  await create(cluster.client, 'invalid', { traceparent: 'nonsense' });
  await create(cluster.client, 'unsampled', unsampled.headers);
  await create(cluster.client, 'sampled', caller.headers);

  for (const name of ['plain', 'invalid']) expect(received.get(name)).not.toHaveProperty('traceparent');
  expect(received.get('unsampled')).toMatchObject(unsampled.headers);
  expect(received.get('sampled')?.['tracestate']).toMatch(/^wherry=\d+,vendor=a"b$/);
  const line = await lineOf(caller.spanId, spanIdOf(received.get('sampled')?.['traceparent']));
  expect(line).toEqual([`POST ${route}`, 'Call validating webhook', 'HTTP POST']);
  expect(spans.map(({ traceId }) => traceId)).toEqual(Array(4).fill(caller.traceId));
  expect(spans.at(-1)?.attributes).toMatchObject({ 'url.path': path, 'http.response.status_code': 201 });
});

test('conversion webhooks and kubelets receive the trace', async () => {
  const { lineOf } = await turnOnTracing();
  const { client, config, serving, close } = await startTestApiserver({ waitForNewDefinitions: true });
  const backend = new WebhookServer(serving);
  onTestFinished(() => close().then(() => backend.close()));
  const port = await backend.listen();
  const parents: string[] = [];
  const url = backend.on('/convert', ({ objects = [], desiredAPIVersion: apiVersion }, { headers }) => {
    parents.push(spanIdOf(headers['traceparent']));
    const convertedObjects = (objects as object[]).map((object) => ({ ...object, apiVersion }));
    return { result: { status: 'Success' }, convertedObjects };
  });
  const status = {
    addresses: [{ type: 'InternalIP' as const, address: '127.0.0.1' }],
    daemonEndpoints: { kubeletEndpoint: { Port: port } },
  };
  await client.resource(nodes).create({ metadata: { name: 'a' }, status });
  const schema = { openAPIV3Schema: { type: 'object' } };
  const webhook = { clientConfig: { url, caBundle: btoa(String(config.ca)) }, conversionReviewVersions: ['v1'] };
  await client.resource(customResourceDefinitions).create({
    metadata: { name: 'sites.example.com' },
    spec: {
      group: 'example.com',
      names: { plural: 'sites', kind: 'Site' },
      scope: 'Cluster',
      versions: ['v1', 'v2'].map((name) => ({ name, served: true, storage: name === 'v1', schema })),
      conversion: { strategy: 'Webhook', webhook },
    },
  });
  const { headers, spanId } = newCaller();
  await client.request({ method: 'POST', path: '/api/v1/nodes/a/proxy/convert', body: { request: {} }, headers });
  const body = { apiVersion: 'example.com/v2', kind: 'Site', metadata: { name: 'a' } };
  await client.request({ method: 'POST', path: '/apis/example.com/v2/sites', body, headers });

  expect(await Promise.all(parents.slice(0, 2).map((parent) => lineOf(spanId, parent)))).toEqual([
    ['POST /api/v1/nodes/{:name}/proxy'],
    ['POST /apis/example.com/v2/sites', 'Call conversion webhook', 'HTTP POST'],
  ]);
});

test('webhooks for tokens and permissions receive the trace, which only trusted users can have sampled', async () => {
  const { spans, lineOf } = await turnOnTracing();
  const received = new Map<string, unknown>();
  const note = (name: string, { req }: ServerResponse) => received.set(name, req.headers['traceparent']);
  const tokens = await startReviewWebhook(({ token = '' }, response) => {
    note(`token of ${token}`, response);
    return { authenticated: true, user: { username: token, groups: [`system:${token}`] } };
  });
  const permissions = await startReviewWebhook(({ user }, response) => {
    note(`access of ${user}`, response);
    return { allowed: true };
  });
  const { withToken } = await startWithAccess(
    {
      tokenWebhook: { ...tokens, version: 'v1', cacheTtlMs: 0 },
      authorizationWebhook: { ...permissions, version: 'v1', authorizedTtlMs: 0, unauthorizedTtlMs: 0 },
    },
    { authorizationMode: ['RBAC', 'Webhook'] },
  );
  const caller = newCaller();
  for (const user of ['tenant', 'monitoring']) await create(withToken(user), user, caller.headers);

  expect(received.get('token of tenant')).toBe(`00-${caller.traceId}-${caller.spanId}-00`);
  expect(received.get('access of tenant')).toBeUndefined();
  const line = await lineOf(caller.spanId, spanIdOf(received.get('access of monitoring')));
  expect(line).toEqual([`POST ${route}`, 'HTTP POST']);
  expect(spans.filter(({ name }) => name === `POST ${route}`)).toHaveLength(1);
});

test('a controller continues the trace of a write to another apiserver', async () => {
  const { spans, lineOf } = await turnOnTracing();
  const storage = await openMemoryStore();
  const [first, second] = [await startTestApiserver({ storage }), await startTestApiserver({ storage })];
  const stop = new AbortController();
  const queue = new WorkQueue({ spanName: 'reconcile' });
  const informer = new Informer(second.client, configMaps, { fieldSelector: 'metadata.name=cause' });
  informer.addHandler({ onAdd: (object) => queue.add(keyOf(object)) });
  const reconcile = async (): Promise<void> => void (await create(second.client, 'effect'));
  const running = [informer.run(stop.signal), runWorkers(queue, 1, reconcile, stop.signal, console.error)];
  onTestFinished(async () => {
    stop.abort();
    await Promise.all([...running, first.close(), second.close()]);
    await storage[Symbol.asyncDispose]();
  });
  await informer.waitForSync();
  const caller = newCaller();
  await create(first.client, 'cause', caller.headers);

  const commits = () => spans.filter(({ name }) => name === 'etcdserverpb.KV/Txn');
  await eventually(() => expect(commits()).toHaveLength(2));
  const lines = await Promise.all(commits().map(({ spanId }) => lineOf(caller.spanId, spanId)));
  expect(lines).toContainEqual([`POST ${route}`, 'reconcile', 'HTTP POST', `POST ${route}`, 'etcdserverpb.KV/Txn']);
});

test('only a trusted client that asks for it sees the trace of a write, and objects never have it', async () => {
  await turnOnTracing();
  const cluster = await startTestApiserver({ authorizationMode: ['AlwaysAllow'] });
  onTestFinished(() => cluster.close());
  await using tenant = new RestClient(await cluster.configFor('tenant'));
  const query = { watch: 'true', resourceVersion: String(await cluster.storage.currentRevision('linearizable')) };
  const caller = newCaller();
  await create(cluster.client, 'traced', caller.headers);
  const eventFor = async (client: RestClient, headers = {}): Promise<string> => {
    const { body } = await client.stream({ method: 'GET', path, query, headers });
    const [chunk] = (await once(body, 'data')) as [Buffer];
    body.destroy();
    return chunk.toString();
  };
  const asking = { [traceContextRequestHeader]: 'true' };
  const plain = await eventFor(cluster.client);
  const { traceContext, ...event } = JSON.parse(await eventFor(cluster.client, asking)) as Record<string, unknown>;

  expect(traceContext).toHaveProperty('traceparent', expect.stringContaining(caller.traceId));
  expect(plain).toBe(`${JSON.stringify(event)}\n`);
  expect(plain).not.toContain(caller.traceId);
  expect(await eventFor(tenant, asking)).toBe(plain);
});

test('a full store that accepts only deletions accepts a traced one', async () => {
  await turnOnTracing();
  const cluster = await startTestApiserver();
  onTestFinished(() => cluster.close());
  await create(cluster.client, 'large');
  const txn = cluster.storage.txn.bind(cluster.storage);
  vi.spyOn(cluster.storage, 'txn').mockImplementation(async (request) => {
    if (request.success.some(({ type }) => type === 'put')) throw new StorageError('no-space', 'the store is full');
    return txn(request);
  });
  const request = { method: 'DELETE', path: `${path}/large`, headers: newCaller().headers } as const;
  expect(await cluster.client.request(request)).toMatchObject({ status: 'Success' });
});
