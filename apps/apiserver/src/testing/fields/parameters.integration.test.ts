import { DeleteOptions, Eviction, configMaps, pods, resources } from '@wherry/api';
import { openApiV3 } from '@wherry/api/openapi';
import { object, optional, string, type ObjectSchema } from '@wherry/apimachinery';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { connectOptions } from '../../streaming/connect-options.ts';
import { configMap, pod, refusal } from '../objects.ts';
import { examplesOf, problemsOf, warningsOf } from './check-table.ts';
import * as tables from './parameters.ts';
import type { Table } from './table.ts';

/** No parameter of a request is accepted and ignored: a test shows its effect, or its use gives a warning. */

const schemaOf = (id: string, names: readonly string[]): ObjectSchema =>
  object(id, Object.fromEntries(names.map((name) => [name, optional(string)])));

const published = JSON.stringify(openApiV3('', 'v1', resources)).matchAll(/"name":"(\w+)","in":"query"/g);
/** Parameters that upstream reads, but that are missing in Wherry's OpenAPI documents. */
const unpublished = 'ignoreStoreReadErrorWithClusterBreakingPotential includeObject shardSelector timeout uid';
const query = schemaOf('query', [...[...published].map(([, name = '']) => name), ...unpublished.split(' ')]);

/** The fields of upstream's PodLogOptions. */
const logFields =
  'container follow insecureSkipTLSVerifyBackend limitBytes previous sinceSeconds sinceTime stream tailLines timestamps';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

const maps = '/api/v1/namespaces/default/configmaps';
const inDefault = { namespace: 'default' };

test.each<[ObjectSchema, Table]>([
  [query, tables.queryParameters],
  [DeleteOptions, tables.deleteOptions],
  [Eviction, tables.eviction],
  [connectOptions['attach']!.schema, tables.attachOptions],
  [connectOptions['exec']!.schema, tables.execOptions],
  [connectOptions['portforward']!.schema, tables.portForwardOptions],
  [schemaOf('PodLogOptions', logFields.split(' ')), tables.logOptions],
])('each parameter of $id has a test or a warning', (schema, table) => {
  expect(problemsOf(schema, table)).toEqual([]);
});

const warningAbout = (name: string) => [expect.stringContaining(`${name}: Wherry ignores this option`)];

test.each(examplesOf(query, tables.queryParameters))('the parameter $path gives a warning', async ({ path, value }) => {
  // A deletion of a collection has the parameters of both lists and deletions.
  const response = await cluster.client.raw({ method: 'DELETE', path: maps, query: { [path]: String(value) } });
  expect(warningsOf(response)).toEqual(warningAbout(path));
});

test('a watch has warnings too', async () => {
  const response = await cluster.client.stream({
    method: 'GET',
    path: maps,
    query: { watch: '1', shardSelector: 'a' },
  });
  response.body.destroy();
  expect(warningsOf(response)).toEqual(warningAbout('shardSelector'));
});

test('create, update and patch change nothing with dryRun', async () => {
  const client = cluster.client.resource(configMaps);
  const stored = await client.create(configMap('dry'));
  const [data, dryRun] = [{ a: 'b' }, true];
  await client.create(configMap('never'), { dryRun });
  expect(await client.update({ ...stored, data }, { dryRun })).toMatchObject({ data });
  expect(await client.patch('dry', { data }, { ...inDefault, type: 'merge', dryRun })).toMatchObject({ data });
  expect(await client.get('dry', inDefault)).toEqual(stored);
  expect((await refusal(client.get('never', inDefault))).code).toBe(404);
});

test('get and list return the stored object for a resourceVersion that is not in the future', async () => {
  const client = cluster.client.resource(configMaps);
  const first = await client.create(configMap('fresh'));
  const second = await client.update({ ...first, data: { a: 'b' } });
  const get = (resourceVersion = '', timeout = '') =>
    cluster.client.request({ method: 'GET', path: `${maps}/fresh`, query: { resourceVersion, timeout } });
  const list = (resourceVersion = '', timeout = '') => {
    const options = { resourceVersion, resourceVersionMatch: 'NotOlderThan', timeout };
    return cluster.client.request({
      method: 'GET',
      path: maps,
      query: { ...options, fieldSelector: 'metadata.name=fresh' },
    });
  };
  expect(await get(first.metadata.resourceVersion)).toMatchObject({ data: second.data });
  expect(await list(first.metadata.resourceVersion)).toMatchObject({ items: [{ data: second.data }] });
  const future = await Promise.all([refusal(get('999999999', '100ms')), refusal(list('999999999', '100ms'))]);
  expect(future.map(({ code }) => code)).toEqual([504, 504]);
});

test('an eviction deletes the pod with its options, and rejects the unsafe one', async () => {
  const client = cluster.client.resource(pods);
  await client.create(pod('evicted', { nodeName: 'n1' }));
  const evict = (deleteOptions: object) =>
    cluster.client.request({
      method: 'POST',
      path: '/api/v1/namespaces/default/pods/evicted/eviction',
      body: { metadata: { name: 'evicted' }, deleteOptions },
    });
  expect((await refusal(evict({ ignoreStoreReadErrorWithClusterBreakingPotential: true }))).code).toBe(422);
  await evict({ gracePeriodSeconds: 7, propagationPolicy: 'Orphan' });
  const { metadata } = await client.get('evicted', inDefault);
  expect(metadata).toMatchObject({ deletionGracePeriodSeconds: 7, finalizers: ['orphan'] });
});
