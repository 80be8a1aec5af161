import { configMaps, type Resource } from '@wherry/api';
import { expect, test } from 'vitest';
import { createStorageEncoding } from '../cache/entry.ts';
import { WatchCache } from '../cache/watch-cache.ts';
import type { Served } from './served.ts';
import { ServedResources } from './served-resources.ts';

const cacheOf = (name: string) => new WatchCache(createStorageEncoding(name, 'Thing', 'v1'));
const serve = (group: string, version: string, cache: WatchCache): Served => {
  const resource = { ...configMaps, group, version, plural: 'things' } as Resource;
  return { resource, cache, strategy: {}, conversion: undefined };
};

test('observers are notified of each changed group-version', () => {
  const all = new ServedResources();
  const changed: string[] = [];
  all.observe((groupVersion) => changed.push(groupVersion));
  const thing = serve('example.com', 'v1', cacheOf('things'));
  all.set('example.com/v1/things', thing);
  all.set('/v1/things', serve('', 'v1', cacheOf('others')));
  expect(all.in('example.com/v1')).toEqual([thing]);
  all.delete('example.com/v1/things');
  all.delete('example.com/v1/things');
  expect(changed).toEqual(['example.com/v1', 'v1', 'example.com/v1']);
  expect([...all.groupVersions()]).toEqual(['v1']);
});

test('versions that share a cache are equivalent, until one of them is replaced', () => {
  const all = new ServedResources();
  const cache = cacheOf('things');
  const [first, second] = [serve('example.com', 'v1', cache), serve('example.com', 'v2', cache)];
  all.set('example.com/v1/things', first);
  all.set('example.com/v2/things', second);
  expect(all.equivalentsOf(first)).toEqual([second]);
  all.set('example.com/v2/things', serve('example.com', 'v2', cacheOf('things')));
  expect(all.equivalentsOf(first)).toEqual([]);
});
