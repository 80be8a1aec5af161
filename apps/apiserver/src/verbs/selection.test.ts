import fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { createStorageEncoding, encodeForStorage, Entry } from '../cache/entry.ts';
import { WatchCache, type CacheIndex } from '../cache/watch-cache.ts';
import type { Served } from '../registry/served.ts';
import type { RequestContext } from '../request/context.ts';
import { parseSelection, selectPage, type Selection } from './selection.ts';

const encoding = createStorageEncoding('pods', 'Pod', 'v1');
const byNode: CacheIndex = { field: 'node', fieldsOf: ({ metadata }) => ({ node: metadata.labels!['node']! }) };

function servedFrom(cache: WatchCache): Served {
  return { cache, resource: { namespaced: true, selectableFields: { node: () => 'not kept' } } } as unknown as Served;
}

function put(cache: WatchCache, key: string, revision: number, node: string | undefined): void {
  const [namespace, name] = key.split('/') as [string, string];
  const metadata = { namespace, name, labels: { node: node! } };
  cache.apply(key, revision, node === undefined ? undefined : encodeForStorage(encoding, { metadata }));
}

function select(served: Served, namespace: string, query: string): Selection {
  return parseSelection({ info: { namespace, name: '' }, query: new URLSearchParams(query) } as RequestContext, served);
}

test('a page with a selector compares only the objects from its start to its end', async () => {
  const cache = new WatchCache(encoding);
  for (let n = 100; n < 1_000; n++) put(cache, `a/${n}`, n, 'x');
  const compared: string[] = [];
  const matches = ({ key, revision }: Entry): boolean => compared.push(key) > 0 && revision % 2 === 0;
  const start = { revision: 999, startKey: 'a/500' };
  const { items } = await selectPage(servedFrom(cache), { matches } as Selection, start, 3);
  expect(items.map(({ key }) => key)).toEqual(['a/500', 'a/502', 'a/504']);
  expect(compared).toEqual(['a/500', 'a/501', 'a/502', 'a/503', 'a/504']);
});

test('selectors of the name, the namespace and the kept fields read no object', async () => {
  const served = servedFrom(new WatchCache(encoding, byNode));
  for (const [n, key] of ['a/1', 'a/2', 'a/3', 'b/1'].entries()) put(served.cache, key, n + 1, n === 0 ? 'x' : 'y');
  using read = vi.spyOn(Entry.prototype, 'object', 'get');
  const selection = select(served, '', 'fieldSelector=node!=x,metadata.name!=3,metadata.namespace!=b');
  const { items } = await selectPage(served, selection, { revision: 4, startKey: '' }, 10);
  expect(items.map(({ key }) => key)).toEqual(['a/2']);
  expect(read).not.toHaveBeenCalled();
});

test('a page at a past revision is the page that the cache has returned at that revision', async () => {
  const key = fc.constantFrom('a/1', 'a/2', 'a/3', 'ab/1', 'b/1', 'b/2');
  const changes = fc.array(fc.tuple(key, fc.constantFrom('x', 'y', undefined)), { maxLength: 15, size: 'max' });
  const query = fc.constantFrom('', 'labelSelector=node=x', 'fieldSelector=node=x', 'fieldSelector=metadata.name=1');
  const request = fc.tuple(fc.constantFrom('', 'a', 'b'), query, fc.oneof(key, fc.constant('')), fc.nat(4));
  await fc.assert(
    fc.asyncProperty(changes, changes, request, async (before, after, [namespace, text, startKey, limit]) => {
      const served = servedFrom(new WatchCache(encoding, byNode));
      const selection = select(served, namespace, text);
      const read = async () => {
        const { items, count } = await selectPage(served, selection, { revision: before.length, startKey }, limit + 1);
        return { count, objects: items.map(({ object }) => object) };
      };
      for (const [n, [name, node]] of before.entries()) put(served.cache, name, n + 1, node);
      const expected = await read();
      for (const [n, [name, node]] of after.entries()) put(served.cache, name, before.length + n + 1, node);
      expect(await read()).toEqual(expected);
    }),
  );
});
