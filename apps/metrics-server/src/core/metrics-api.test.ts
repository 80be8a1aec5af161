import type { ObjectMeta } from '@wherry/apimachinery';
import { expect, test } from 'vitest';
import { MetricsApi } from './metrics-api.ts';

const nowMs = Date.parse('2026-03-01T12:00:00.700Z');
const usage = { cpuCores: 0.25, memoryBytes: 64 * 2 ** 20, atMs: nowMs - 5_000, windowMs: 15_020 };
const objects = (...metadata: ObjectMeta[]) => {
  const byKey = new Map(
    metadata.map((one) => [one.namespace ? `${one.namespace}/${one.name}` : one.name, { metadata: one }]),
  );
  return {
    get: (key: string) => byKey.get(key),
    values: () => byKey.values(),
    inNamespace: (namespace: string) => byKey.values().filter((one) => one.metadata.namespace === namespace),
  };
};
const measuredPods = new Set(['shop/web', 'shop/db', 'other/web']);
const api = new MetricsApi({
  nodes: objects({ name: 'b', labels: { disk: 'ssd' } }, { name: 'a' }, { name: 'new' }),
  pods: objects(
    { name: 'web', namespace: 'shop', labels: { app: 'web' } },
    { name: 'db', namespace: 'shop' },
    { name: 'web', namespace: 'other', labels: { app: 'web' } },
    { name: 'new', namespace: 'shop', labels: { app: 'web' } },
  ),
  usage: {
    nodeUsage: (name) => (name === 'new' ? undefined : usage),
    podUsage: (key) =>
      measuredPods.has(key)
        ? [
            { name: 'app', ...usage },
            { name: 'log', ...usage, cpuCores: 0.000_123_456_7, memoryBytes: 1_000, atMs: nowMs - 6_000 },
          ]
        : undefined,
  },
  now: () => nowMs,
  monotonicNow: () => 0,
});
const base = '/apis/metrics.k8s.io/v1beta1';
const get = (path: string, accept?: string, method = 'GET'): object =>
  api.answer(method, new URL(base + path, 'https://x'), accept);
const times = { timestamp: '2026-03-01T11:59:55Z', window: '15.02s' };
const creationTimestamp = '2026-03-01T12:00:00Z';

test('a list has all nodes with values, ordered by name', () => {
  const cpuAndMemory = { cpu: '250m', memory: '64Mi' };
  expect(get('/nodes')).toEqual({
    kind: 'NodeMetricsList',
    apiVersion: 'metrics.k8s.io/v1beta1',
    metadata: {},
    items: [
      { metadata: { name: 'a', creationTimestamp }, ...times, usage: cpuAndMemory },
      { metadata: { name: 'b', creationTimestamp, labels: { disk: 'ssd' } }, ...times, usage: cpuAndMemory },
    ],
  });
});

test('a pod has the usage of its containers and the time of the earliest', () => {
  expect(get('/namespaces/shop/pods/web')).toEqual({
    kind: 'PodMetrics',
    apiVersion: 'metrics.k8s.io/v1beta1',
    metadata: { name: 'web', namespace: 'shop', creationTimestamp, labels: { app: 'web' } },
    timestamp: '2026-03-01T11:59:54Z',
    window: '15.02s',
    containers: [
      { name: 'app', usage: { cpu: '250m', memory: '64Mi' } },
      { name: 'log', usage: { cpu: '123456n', memory: '1k' } },
    ],
  });
});

const names = (path: string): string[] =>
  (get(path) as { items: { metadata: ObjectMeta }[] }).items.map(({ metadata }) =>
    [metadata.namespace, metadata.name].filter(Boolean).join('/'),
  );

test.each([
  ['/pods', ['other/web', 'shop/db', 'shop/web']],
  ['/namespaces/shop/pods', ['shop/db', 'shop/web']],
  ['/namespaces/none/pods', []],
  ['/pods?labelSelector=app%3Dweb', ['other/web', 'shop/web']],
  ['/pods?labelSelector=!app&fieldSelector=metadata.namespace%3Dshop', ['shop/db']],
  ['/pods?fieldSelector=metadata.name!%3Dweb', ['shop/db']],
  ['/nodes?labelSelector=disk+in+(ssd,nvme)', ['b']],
  ['/nodes?fieldSelector=metadata.name%3Da', ['a']],
])('selectors: %s', (path, expected) => {
  expect(names(path)).toEqual(expected);
});

test.each([
  ['/nodes/none', 404, 'node "none" not found'],
  ['/nodes/new', 404, 'nodemetrics.metrics.k8s.io "new" not found'],
  ['/namespaces/shop/pods/none', 404, 'pods "none" not found'],
  ['/namespaces/shop/pods/new', 404, 'podmetrics.metrics.k8s.io "shop/new" not found'],
  ['/services', 404, 'the server could not find the requested resource'],
  ['/namespaces/shop/nodes', 404, 'the server could not find the requested resource'],
  ['/nodes/%zz', 404, 'the server could not find the requested resource'],
  ['/nodes?watch=true', 405, 'watch is not supported on resources of kind "nodes.metrics.k8s.io"'],
  [
    '/pods?fieldSelector=spec.nodeName%3Da',
    400,
    '"spec.nodeName" is not a known field selector: only "metadata.name", "metadata.namespace"',
  ],
  ['/pods?fieldSelector=a', 400, "invalid selector: 'a'; can't understand 'a'"],
  ['/pods?labelSelector=a%3D%3D%3Db', 400, expect.stringContaining('unable to parse requirement') as string],
])('%s is answered with %d', (path, code, message) => {
  expect(() => get(path)).toThrow(expect.objectContaining({ code, message }));
});

test('metrics cannot be written', () => {
  const message = 'the server does not allow this method on the requested resource';
  expect(() => get('/nodes/a', undefined, 'DELETE')).toThrow(expect.objectContaining({ code: 405, message }));
});

test('kubectl get receives a Table, and clients of other formats JSON', () => {
  const table = 'application/json;as=Table;v=v1;g=meta.k8s.io';
  expect(get('/namespaces/shop/pods', `${table},application/json`)).toMatchObject({
    kind: 'Table',
    apiVersion: 'meta.k8s.io/v1',
    columnDefinitions: ['Name', 'cpu', 'memory', 'Window'].map((name) => ({ name })),
    rows: [
      { cells: ['db', '250123456n', '67109864', '15.02s'], object: { kind: 'PartialObjectMetadata' } },
      { cells: ['web', '250123456n', '67109864', '15.02s'], object: { metadata: { name: 'web' } } },
    ],
  });
  expect(get('/nodes/a?includeObject=None', table.replace('v1', 'v1beta1'))).toMatchObject({
    apiVersion: 'meta.k8s.io/v1beta1',
    rows: [{ cells: ['a', '250m', '64Mi', '15.02s'], object: null }],
  });
  expect(get('/nodes', 'application/vnd.kubernetes.protobuf, */*')).toMatchObject({ kind: 'NodeMetricsList' });
  expect(() => get('/nodes', 'text/html')).toThrow(expect.objectContaining({ code: 406 }));
});

test('discovery names the group, its version and its resources', () => {
  expect(get('')).toMatchObject({ kind: 'APIResourceList', resources: [{ name: 'nodes' }, { name: 'pods' }] });
  expect(api.answer('GET', new URL('https://x/apis/'), undefined)).toMatchObject({ kind: 'APIGroupList' });
});

test.for(['/nodes', '/nodes/a', '/pods'])('v1 has the same content as v1beta1 at %s', (path) => {
  expect(get(`/../v1${path}`)).toEqual({ ...get(path), apiVersion: 'metrics.k8s.io/v1' });
  expect(() => get(`/../v2${path}`)).toThrow('could not find');
});
