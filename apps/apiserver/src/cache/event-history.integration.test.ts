import { openMemoryStore, type Storage } from '@wherry/store';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createStorageEncoding } from './entry.ts';
import { readEventHistory } from './event-history.ts';
import { CacheHub } from './hub.ts';
import { WatchCache } from './watch-cache.ts';

const kinds = 20;
const names = Array.from({ length: kinds }, (_, n) => `kind${n}s`);
const caches = new Map<string, WatchCache>();
let storage: Storage;
let hub: CacheHub;

async function write(name: string, object: string): Promise<number> {
  const value = Buffer.from(`{"kind":"Thing","apiVersion":"v1","metadata":{"name":"${object}"}}`);
  const key = `/registry/${name}/${object}`;
  return (await storage.txn({ compares: [], success: [{ type: 'put', key, value }] })).revision;
}

beforeEach(async () => {
  storage = await openMemoryStore();
  hub = new CacheHub(storage, () => undefined);
  for (const name of names) caches.set(name, new WatchCache(createStorageEncoding(name, 'Thing', 'v1')));
});
afterEach(async () => {
  hub.close();
  await storage[Symbol.asyncDispose]();
});

async function start(): Promise<void> {
  for (const [name, cache] of caches) hub.add(name, cache);
  await hub.start();
}

const keysOf = async (name: string, from: number) => {
  const { events, revision } = await readEventHistory(hub, caches.get(name)!, from);
  return { keys: events.map(({ entry }) => entry.key), revision };
};

test('watches of many kinds that resume together read the history once', async () => {
  const from = await write('others', 'first');
  for (const name of names) for (const object of ['a', 'b']) await write(name, object);
  await start();
  const watch = vi.spyOn(storage, 'watch');
  const found = await Promise.all(names.map((name) => keysOf(name, from)));
  expect(found).toEqual(names.map(() => ({ keys: ['a', 'b'], revision: hub.revision })));
  expect(watch).toHaveBeenCalledTimes(1);
});

test('only the watch from a compacted revision is rejected', async () => {
  const old = await write('kind0s', 'a');
  await write('kind0s', 'b');
  const from = await write('kind1s', 'c');
  await write('kind1s', 'd');
  await storage.compact(from);
  await start();
  const [refused, given] = await Promise.allSettled([keysOf('kind0s', old - 1), keysOf('kind1s', from)]);
  expect(refused).toMatchObject({ status: 'rejected', reason: { code: 'compacted' } });
  expect(given).toEqual({ status: 'fulfilled', value: { keys: ['d'], revision: hub.revision } });
});
