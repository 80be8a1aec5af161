import { request } from 'node:https';
import { text } from 'node:stream/consumers';
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest';
import { configMaps, deployments, secrets, type ConfigMap, type Resource } from '@wherry/api';
import { Informer, RestClient } from '@wherry/client';
import { eventually } from '@wherry/harness/wait';
import {
  conflict,
  connectionReset,
  endedWatch,
  expiredWatch,
  lateEvents,
  lostEvents,
  oldList,
  serverError,
  slow,
  startCluster,
  timeoutAfterWrite,
  tooManyRequests,
  unavailable,
  type Cluster,
  type Fault,
} from '../index.ts';

const namespace = 'default';
const user = 'operator';
let cluster: Cluster;
let operator: RestClient;
let stop: AbortController;

beforeAll(async () => {
  cluster = await startCluster({ nodes: 1 });
  operator = new RestClient({
    ...(await cluster.clientConfig(user, ['system:masters'])),
    userAgent: 'program/1.2 (x)',
  });
});
afterAll(async () => {
  operator.close();
  await cluster.stop();
});
afterEach(() => stop?.abort());

const newConfigMap = (name: string, data: Record<string, string> = {}): ConfigMap => ({
  metadata: { name, namespace },
  data,
});
const configMapsOf = (client: RestClient) => client.resource(configMaps);
const set = (client: RestClient, name: string, value: string) =>
  configMapsOf(client).patch(name, { data: { value } }, { type: 'merge', namespace });

/** ConfigMaps in the informer of the tested operator, and the events that it has received. */
async function startInformer() {
  stop = new AbortController();
  const observeRequest = vi.fn();
  const client = new RestClient(operator.config, { observe: (_method, code) => observeRequest(code) });
  const informer = new Informer(client, configMaps, { namespace });
  void informer.run(stop.signal).finally(() => client.close());
  await informer.waitForSync(stop.signal);
  await eventually(() => expect(observeRequest).toHaveBeenCalledTimes(2));
  const value = (name: string): string | undefined => informer.store.get(`${namespace}/${name}`)?.data?.['value'];
  return { informer, observeRequest, value };
}

test('injected errors match upstream and only affect the selected requests', async () => {
  await configMapsOf(operator).create(newConfigMap('errors'));
  const getWithFault = async (fault: Fault) => {
    using injected = cluster.faults.inject({ verb: 'patch', kind: 'ConfigMap', name: 'errors', client: user }, fault);
    const error = await set(operator, 'errors', 'met').catch((reason: unknown) => reason);
    await set(cluster.client, 'errors', 'test');
    await configMapsOf(operator).get('errors', { namespace });
    return { error, hits: injected.hits };
  };
  const { error, hits } = await getWithFault(conflict());
  expect(hits).toBe(1);
  expect(error).toMatchObject({
    status: {
      kind: 'Status',
      code: 409,
      reason: 'Conflict',
      message:
        'Operation cannot be fulfilled on configmaps "errors": the object has been modified; please apply your changes to the latest version and try again',
      details: { name: 'errors', kind: 'configmaps' },
    },
  });
  expect((await getWithFault(serverError())).error).toMatchObject({ status: { code: 500, reason: 'InternalError' } });
  await set(operator, 'errors', 'over');
});

test('the client retries after the time in Retry-After', async () => {
  const responseCodes = async (resource: Resource, fault: Fault) => {
    const receivedCodes: number[] = [];
    await using client = new RestClient(operator.config, { observe: (_method, code) => void receivedCodes.push(code) });
    cluster.faults.inject({ kind: resource.kind, client: 'program', times: 1 }, fault);
    await client.resource(resource).list({ namespace });
    return receivedCodes;
  };
  const both = [
    responseCodes(configMaps as Resource, unavailable()),
    responseCodes(secrets as Resource, tooManyRequests()),
  ];
  expect(await Promise.all(both)).toEqual([
    [503, 200],
    [429, 200],
  ]);
});

test('a write may or may not be applied when the connection is reset', async () => {
  await configMapsOf(operator).create(newConfigMap('reset'));
  cluster.faults.inject({ verb: 'patch', client: user, times: 1 }, connectionReset());
  await expect(set(operator, 'reset', 'done')).rejects.toMatchObject({ name: 'ConnectionError', sent: true });
  expect((await configMapsOf(operator).get('reset', { namespace })).data).toEqual({ value: 'done' });
  cluster.faults.inject({ verb: 'patch', client: user, times: 1 }, connectionReset({ isWritten: false }));
  await expect(set(operator, 'reset', 'lost')).rejects.toMatchObject({ name: 'ConnectionError', sent: true });
  expect((await configMapsOf(operator).get('reset', { namespace })).data).toEqual({ value: 'done' });
});

test('faults also apply to HTTP/1.1 clients', async () => {
  const { ca, cert, key } = operator.config;
  const get = (query: string) =>
    new Promise<string>((resolve, reject) => {
      const url = `${cluster.url}/api/v1/namespaces/${namespace}/configmaps${query}`;
      const options = { ca, cert, key, method: query === '' ? 'DELETE' : 'GET' };
      const sent = request(url, options, (response) => void text(response).then(resolve, reject));
      sent.once('error', reject).end();
    });
  cluster.faults.inject({ client: user, times: 1 }, connectionReset({ isWritten: false }));
  await expect(get('')).rejects.toMatchObject({ code: 'ECONNRESET' });
  cluster.faults.inject({ client: user, times: 1 }, expiredWatch());
  const [last = ''] = (await get('?watch=true')).trim().split('\n').slice(-1);
  expect(JSON.parse(last)).toMatchObject({
    type: 'ERROR',
    object: {
      kind: 'Status',
      code: 410,
      reason: 'Expired',
      message: expect.stringMatching(/^too old resource version: /),
    },
  });
});

test('a slow request is delayed until the test ends the fault', async () => {
  await configMapsOf(operator).create(newConfigMap('slow'));
  const slowFault = cluster.faults.inject({ verb: 'update', client: user, times: 1 }, slow());
  const updating = configMapsOf(operator).update({ ...newConfigMap('slow', { value: 'late' }) });
  await slowFault.waitForHit();
  await set(cluster.client, 'slow', 'first');
  slowFault.end();
  expect((await updating).data).toEqual({ value: 'late' });
});

test('lost events never arrive, and the client lists again when the fault ends', async () => {
  await configMapsOf(operator).create(newConfigMap('lost', { value: 'old' }));
  const { value, observeRequest } = await startInformer();
  const fault = cluster.faults.inject({ kind: 'ConfigMap', name: 'lost', client: user }, lostEvents());
  await set(cluster.client, 'lost', 'new');
  await cluster.client.resource(configMaps).create(newConfigMap('lost-not', { value: 'new' }));
  await eventually(() => expect(value('lost-not')).toBe('new'));
  expect([value('lost'), fault.hits]).toEqual(['old', 1]);
  fault.end();
  await eventually(() => expect(value('lost')).toBe('new'));
  // Two lists and two watches: the first ones, and those after the 410 response.
  await eventually(() => expect(observeRequest).toHaveBeenCalledTimes(4));
});

test('no bookmark passes a lost event', async () => {
  const { metadata } = await configMapsOf(operator).create(newConfigMap('passed'));
  using _fault = cluster.faults.inject({ kind: 'ConfigMap', client: user }, lostEvents());
  const lost = await set(cluster.client, 'passed', 'new');
  const options = {
    namespace,
    resourceVersion: metadata.resourceVersion,
    allowWatchBookmarks: true,
    timeoutSeconds: 3,
  };
  const events = configMapsOf(operator).watch(options);
  const { value: event } = await events.next();
  await events.return();
  expect(event?.type).toBe('BOOKMARK');
  expect(Number(event?.object.metadata.resourceVersion)).toBeLessThan(Number(lost.metadata.resourceVersion));
});

test('an informer that starts with the newest state gets no old list', async () => {
  await configMapsOf(operator).create(newConfigMap('newest'));
  using _fault = cluster.faults.inject({ kind: 'ConfigMap', client: user }, oldList({ revisionsBehind: 100 }));
  stop = new AbortController();
  for (const startsWithNewest of [false, true]) {
    const informer = new Informer(operator, configMaps, { namespace, startsWithNewest });
    void informer.run(stop.signal);
    await informer.waitForSync();
    expect(informer.store.get('default/newest') !== undefined).toBe(startsWithNewest);
  }
});

test('delayed events arrive in order', async () => {
  await configMapsOf(operator).create(newConfigMap('late', { value: '0' }));
  const { value, informer } = await startInformer();
  const receivedCodes: (string | undefined)[] = [];
  informer.addHandler({ onUpdate: () => receivedCodes.push(value('late')) });
  const fault = cluster.faults.inject({ client: user, name: 'late', times: 1 }, lateEvents());
  for (const next of ['1', '2', '3']) await set(cluster.client, 'late', next);
  await fault.waitForHit();
  expect(receivedCodes).toEqual([]);
  fault.end();
  await eventually(() => expect(receivedCodes).toEqual(['1', '2', '3']));
});

test('the client resumes an ended watch, and lists again after 410 Gone', async () => {
  const { observeRequest, value } = await startInformer();
  cluster.faults.inject({ client: user, times: 1 }, endedWatch());
  await eventually(() => expect(observeRequest).toHaveBeenCalledTimes(3));
  cluster.faults.inject({ client: user, times: 1 }, expiredWatch());
  await eventually(() => expect(observeRequest).toHaveBeenCalledTimes(5));
  await cluster.client.resource(configMaps).create(newConfigMap('after', { value: 'new' }));
  await eventually(() => expect(value('after')).toBe('new'));
});

test('faults affect the cluster components and the test client only if they are named', async () => {
  using everybody = cluster.faults.inject({}, serverError());
  const labels = { app: 'web' };
  await cluster.client.resource(deployments).create({
    metadata: { name: 'web', namespace },
    spec: {
      replicas: 1,
      selector: { matchLabels: labels },
      template: { metadata: { name: '', labels }, spec: { containers: [{ name: 'web', image: 'web:1' }] } },
    },
  });
  await cluster.waitFor(deployments, { name: 'web', namespace }, (found) => found?.status?.availableReplicas === 1);
  expect(everybody.hits).toBe(0);
  await expect(configMapsOf(operator).list({ namespace })).rejects.toMatchObject({ code: 500 });
  const target = { client: 'system:kube-controller-manager', kind: 'ReplicaSet', times: 2 };
  const controllers = cluster.faults.inject(target, conflict());
  await cluster.client.resource(deployments).patch('web', { spec: { replicas: 3 } }, { type: 'merge', namespace });
  await controllers.waitForHit({ times: 2 });
  await cluster.waitFor(deployments, { name: 'web', namespace }, (found) => found?.status?.availableReplicas === 3);
});

test('a seed repeats random faults, and a correct client recovers from them', async () => {
  const print = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  const { value } = await startInformer();
  const run = async (name: string, seed?: number) => {
    using faults = cluster.faults.random({ seed, client: user, probability: 0.3, faults: [conflict(), serverError()] });
    await cluster.client.resource(configMaps).create(newConfigMap(name));
    const responseCodes: number[] = [];
    for (let i = 0; i < 40; i++) {
      responseCodes.push(
        await set(operator, name, String(i)).then(
          () => 200,
          (error: { code: number }) => error.code,
        ),
      );
    }
    await cluster.client.resource(configMaps).delete(name, { namespace });
    return { responseCodes, seed: faults.seed };
  };
  const first = await run('random');
  expect(print).toHaveBeenCalledWith(`random faults: { seed: ${first.seed} } repeats them`);
  expect((await run('random', first.seed)).responseCodes).toEqual(first.responseCodes);
  const { responseCodes } = await run('random', 7);
  expect(new Set(responseCodes)).toEqual(new Set([200, 409, 500]));
  using _usual = cluster.faults.random({ client: user });
  await cluster.client.resource(configMaps).create(newConfigMap('survivor'));
  for (let i = 0; i < 20; i++) await set(cluster.client, 'survivor', String(i));
  await eventually(() => expect(value('survivor')).toBe('19'));
  print.mockRestore();
});

test('a fault that cannot apply to any request is rejected', async () => {
  const { faults } = cluster;
  const inject =
    (target: object, fault = conflict()) =>
    () =>
      faults.inject(target, fault);
  expect(inject({ kind: 'Confgmap' })).toThrow('no kind "Confgmap" is served');
  expect(inject({ verb: 'get' })).toThrow('conflict() cannot happen to get, only to update, patch');
  expect(inject({ verb: 'put' })).toThrow('unknown verb "put": use get, list, watch, create');
  expect(inject({ resource: 'pods' })).toThrow('unknown field "resource": use verb, kind');
  expect(inject({ client: '' })).toThrow('client must not be empty');
  expect(inject({ times: 0 })).toThrow('times must be a whole number above 0, not 0');
  expect(() => slow('soon')).toThrow('"soon" is not a duration');
  expect(() => unavailable({ retryAfterSeconds: 0.5 })).toThrow('retryAfterSeconds must be a whole number above 0');
  expect(() => faults.random({ probability: 2 })).toThrow('probability must be above 0 and at most 1, not 2');
  expect(() => faults.random({ seed: -1 })).toThrow('seed must be a whole number');
  using unmet = faults.inject({ client: 'nobody', kind: 'ConfigMap' }, slow());
  await configMapsOf(operator).list({ namespace });
  await expect(unmet.waitForHit({ timeoutMs: 10 })).rejects.toThrow(
    'the fault has happened 0 times, not 1, within 10 ms: {"client":"nobody","kind":"ConfigMap"}; other clients: operator (program)',
  );
});

test('a write is done although it is answered with 504, and skip lets earlier writes pass', async () => {
  await configMapsOf(operator).create(newConfigMap('timeout'));
  const fault = cluster.faults.inject({ client: user, skip: 2, times: 1 }, timeoutAfterWrite());
  await configMapsOf(operator).get('timeout', { namespace });
  await set(operator, 'timeout', 'first');
  await set(operator, 'timeout', 'second');
  expect(fault.hits).toBe(0);
  await expect(set(operator, 'timeout', 'third')).rejects.toMatchObject({ status: { code: 504, reason: 'Timeout' } });
  expect((await configMapsOf(operator).get('timeout', { namespace })).data).toEqual({ value: 'third' });
  await set(operator, 'timeout', 'fourth');
  expect(() => cluster.faults.inject({ skip: -1 }, conflict())).toThrow('skip must be a whole number from 0, not -1');
});

test('only lists and watches with resourceVersion=0 start from an old state', async () => {
  const { metadata } = await configMapsOf(operator).create(newConfigMap('aged', { value: 'old' }));
  await set(operator, 'aged', 'new');
  const selection = { namespace, fieldSelector: 'metadata.name=aged' };
  const list = (resourceVersion?: string) => configMapsOf(operator).list({ ...selection, resourceVersion });
  using fault = cluster.faults.inject({ client: user }, oldList({ resourceVersion: metadata.resourceVersion! }));
  expect((await list()).items).toMatchObject([{ data: { value: 'new' } }]);
  expect(fault.hits).toBe(0);
  expect(await list('0')).toMatchObject({
    metadata: { resourceVersion: metadata.resourceVersion },
    items: [{ data: { value: 'old' } }],
  });
  const events: unknown[] = [];
  for await (const event of configMapsOf(operator).watch({ ...selection, resourceVersion: '0' })) {
    if (events.push(event) === 2) break;
  }
  expect(events).toMatchObject([
    { type: 'ADDED', object: { data: { value: 'old' } } },
    { type: 'MODIFIED', object: { data: { value: 'new' } } },
  ]);
  fault.end();
  cluster.faults.inject({ client: user, times: 1 }, oldList({ revisionsBehind: 1_000_000 }));
  expect((await list('0')).items).toEqual([]);
  expect((await list('0')).items).toHaveLength(1);
  expect(() => oldList({ resourceVersion: 'x' })).toThrow('resourceVersion must be a whole number above 0, not x');
});
