import { expect, test, vi } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { ConvertingWatcher, type ConvertEntries } from './converting-watcher.ts';
import { createStorageEncoding, encodeForStorage, type Entry } from './entry.ts';
import { WatchCache } from './watch-cache.ts';

const encoding = createStorageEncoding('configmaps', 'ConfigMap', 'v1');
const value = (name: string, data: string) => encodeForStorage(encoding, { metadata: { name }, data } as never);

/** Creates a watch on an empty cache and records the frames that it writes. */
function watch(convert: ConvertEntries) {
  const cache = new WatchCache(encoding);
  cache.reset(0);
  const written: string[] = [];
  const end = vi.fn(() => cache.removeWatcher(watcher));
  const fail = vi.fn();
  const view = {
    name: 'test',
    frame: (type: string, { key, revision }: Entry) => Buffer.from(`${type} ${key} ${revision} `),
  };
  const sink = { write: (bytes: Buffer) => written.push(bytes.toString()) > 0, end };
  const watcher = new ConvertingWatcher('', undefined, view, sink, 0, convert, fail);
  cache.addWatcher(watcher);
  const apply = (name: string, revision: number, data?: string) => {
    cache.apply(name, revision, data === undefined ? undefined : value(name, data));
    cache.flush();
  };
  return { watcher, written, end, fail, apply };
}

test('events are sent in order after their conversion, and bookmarks never overtake unsent events', async () => {
  const { promise, resolve } = Promise.withResolvers<void>();
  const { watcher, written, apply } = watch(async (entries) => {
    await promise;
    return entries;
  });
  expect(watcher.complete(4)).toBe(4);
  apply('a', 5, '1');
  apply('b', 6, '1');
  apply('a', 7, '2');
  apply('b', 8);
  expect(written).toEqual([]);
  expect(watcher.complete(9)).toBe(4);
  resolve();
  await eventually(() => watcher.complete(9) === 9);
  expect(written.join('')).toBe('ADDED a 5 ADDED b 6 MODIFIED a 7 DELETED b 8 ');
});

test('a failed conversion is reported, and the watch ends if too many events wait', async () => {
  const error = new Error('not today');
  const failing = watch(() => Promise.reject(error));
  failing.apply('a', 1, '1');
  await eventually(() => expect(failing.fail).toHaveBeenCalledWith(error));
  const silent = watch(() => new Promise(() => {}));
  for (let revision = 1; revision <= 9; revision++) silent.apply('a', revision, 'x'.repeat(1024 * 1024));
  expect(silent.end).toHaveBeenCalledOnce();
});
