import { configMaps, customResourceDefinitions, nodes } from '@wherry/api';
import type { KubeObject, ListMeta } from '@wherry/apimachinery';
import type { RestRequest } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { configMap, refusal } from '../testing/objects.ts';

let cluster: TestApiserver;
/** The resource version of the state that the tests read, after which every object changed. */
let then = '';
const boats = '/apis/example.com/v1/boats';

interface Boat extends KubeObject {
  spec: { sails: number };
}
interface List<T = Boat> {
  kind: string;
  metadata: ListMeta;
  items: T[];
}

const write = (method: RestRequest['method'], path: string, body?: object, contentType?: string) =>
  cluster.client.request({ method, path, body, ...(contentType === undefined ? {} : { contentType }) });
const read = <T = List>(path: string, query: Record<string, string> = {}, accept?: string): Promise<T> =>
  cluster.client.request<T>({
    method: 'GET',
    path,
    query: { resourceVersion: then, resourceVersionMatch: 'Exact', ...query },
    ...(accept === undefined ? {} : { accept }),
  });
const namesOf = ({ items }: List<KubeObject>): string[] => items.map(({ metadata }) => metadata.name);

beforeAll(async () => {
  cluster = await startTestApiserver();
  const schema = {
    type: 'object',
    properties: { spec: { type: 'object', properties: { sails: { type: 'integer' } } } },
  };
  const column = { name: 'Sails', type: 'integer', jsonPath: '.spec.sails' };
  await cluster.client.resource(customResourceDefinitions).create({
    metadata: { name: 'boats.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { plural: 'boats', singular: 'boat', kind: 'Boat' },
      versions: [
        {
          name: 'v1',
          served: true,
          storage: true,
          schema: { openAPIV3Schema: schema },
          additionalPrinterColumns: [column],
          selectableFields: [{ jsonPath: '.spec.sails' }],
        },
      ],
    },
  });
  await eventually(() => write('GET', boats));
  const inNamespace = (namespace: string) => `/apis/example.com/v1/namespaces/${namespace}/boats`;
  for (const [name, namespace, sails] of [
    ['a', 'default', 1],
    ['b', 'default', 2],
    ['c', 'default', 2],
    ['d', 'kube-system', 2],
  ] as const) {
    const labels = { sails: `s${sails}` };
    const body = { apiVersion: 'example.com/v1', kind: 'Boat', metadata: { name, labels }, spec: { sails } };
    await write('POST', inNamespace(namespace), body);
  }
  await cluster.client.resource(configMaps).create(configMap('first', { a: '1' }));
  const node = await cluster.client.resource(nodes).create({ metadata: { name: 'n' }, spec: {} });
  then = node.metadata.resourceVersion!;
  await write('PATCH', `${inNamespace('default')}/b`, { spec: { sails: 9 } }, 'application/merge-patch+json');
  for (const name of ['a', 'c']) await write('DELETE', `${inNamespace('default')}/${name}`);
  await write('DELETE', `${inNamespace('kube-system')}/d`);
  await cluster.client.resource(configMaps).delete('first', { namespace: 'default' });
  await cluster.client.resource(nodes).delete('n');
});
afterAll(() => cluster.close());

test('custom resources are listed as they were, in one namespace or all', async () => {
  const all = await read(boats);
  expect(all).toMatchObject({ kind: 'BoatList', metadata: { resourceVersion: then } });
  expect(all.items.map(({ metadata, spec }) => [metadata.name, spec.sails])).toEqual([
    ['a', 1],
    ['b', 2],
    ['c', 2],
    ['d', 2],
  ]);
  expect(namesOf(await read('/apis/example.com/v1/namespaces/kube-system/boats'))).toEqual(['d']);
  expect(namesOf(await read('/api/v1/nodes'))).toEqual(['n']);
});

test('selectors apply to the objects at the requested revision', async () => {
  expect(namesOf(await read(boats, { labelSelector: 'sails=s2' }))).toEqual(['b', 'c', 'd']);
  expect(namesOf(await read(boats, { fieldSelector: 'spec.sails=2' }))).toEqual(['b', 'c', 'd']);
  expect(namesOf(await read(boats, { fieldSelector: 'spec.sails=9' }))).toEqual([]);
  const path = '/apis/example.com/v1/namespaces/default/boats';
  expect(namesOf(await read(path, { fieldSelector: 'metadata.name=c' }))).toEqual(['c']);
  expect(namesOf(await read(path, { fieldSelector: 'metadata.name=d' }))).toEqual([]);
  expect(namesOf(await read(path, { fieldSelector: 'metadata.name=c', labelSelector: 'sails=s1' }))).toEqual([]);
});

test('all pages of a list with a selector have the requested revision', async () => {
  const first = await read(boats, { labelSelector: 'sails=s2', limit: '2' });
  expect(namesOf(first)).toEqual(['b', 'c']);
  const second = await cluster.client.request<List>({
    method: 'GET',
    path: boats,
    query: { labelSelector: 'sails=s2', limit: '2', continue: first.metadata.continue },
  });
  expect(namesOf(second)).toEqual(['d']);
  expect(second.metadata).toEqual({ resourceVersion: then });
});

test('a table shows the values at the requested revision', async () => {
  const accept = 'application/json;as=Table;g=meta.k8s.io;v=v1,application/json';
  const table = await read<{ metadata: ListMeta; rows: { cells: unknown[] }[] }>(boats, { limit: '2' }, accept);
  expect(table.metadata).toMatchObject({ resourceVersion: then, remainingItemCount: 2 });
  expect(table.rows.map(({ cells }) => cells)).toEqual([
    ['a', 1],
    ['b', 2],
  ]);
});

test('a compacted resource version returns 410 with upstream’s message', async () => {
  await cluster.storage.compact(await cluster.storage.currentRevision());
  for (const query of [{}, { fieldSelector: 'metadata.name=c' }] as Record<string, string>[]) {
    const { status } = await refusal(read('/apis/example.com/v1/namespaces/default/boats', query));
    expect(status).toMatchObject({
      code: 410,
      reason: 'Expired',
      message: 'The resourceVersion for the provided list is too old.',
    });
  }
});
