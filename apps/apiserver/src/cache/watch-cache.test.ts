import type { ConfigMap } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { createStorageEncoding, encodeForStorage, entryFromStorage } from './entry.ts';
import { indexBucket, keyBucket, namespaceBucket, WatchCache } from './watch-cache.ts';
import { CacheWatcher } from './watcher.ts';

const encoding = createStorageEncoding('configmaps', 'ConfigMap', 'v1');
const byLabel = { field: 'l', fieldsOf: (object: KubeObject) => ({ l: object.metadata.labels?.['l'] ?? '' }) };

function value(name: string, labels?: Record<string, string>, data?: Record<string, string>): Uint8Array {
  const object: ConfigMap = { metadata: { name, namespace: 'a', labels }, data };
  return encodeForStorage(encoding, object);
}

test('the resourceVersion is inserted into the stored bytes, and a deletion replaces it', () => {
  const stored = value('x', undefined, { k: 'ü' });
  expect(Buffer.from(stored).toString()).not.toContain('resourceVersion');
  const entry = entryFromStorage('a/x', 7, stored, encoding);
  expect(JSON.parse(entry.wire.toString())).toEqual({
    kind: 'ConfigMap',
    apiVersion: 'v1',
    metadata: { resourceVersion: '7', name: 'x', namespace: 'a' },
    data: { k: 'ü' },
  });
  expect(entry.object).toEqual(JSON.parse(entry.wire.toString()));
  const deleted = entry.at(12_345);
  expect(JSON.parse(deleted.wire.toString())).toMatchObject({
    metadata: { resourceVersion: '12345', name: 'x' },
    data: { k: 'ü' },
  });
});

test('lists are in key order: all objects, those of a namespace and those of an index', () => {
  const cache = new WatchCache(encoding, byLabel);
  cache.reset(0);
  const keys = ['b/x', 'a/z', 'a-b/y', 'a/a', 'a0/q'];
  keys.forEach((key, i) => cache.apply(key, i + 1, value(key.split('/')[1]!, { l: i < 2 ? 'one' : 'two' })));
  expect(cache.list().map(({ key }) => key)).toEqual([...keys].sort());
  expect(cache.list('a').map(({ key }) => key)).toEqual(['a/a', 'a/z']);
  expect(cache.listByIndex('one').map(({ key }) => key)).toEqual(['a/z', 'b/x']);
  cache.apply('a/z', 6, value('z', { l: 'two' }));
  cache.apply('b/x', 7, undefined);
  expect(cache.listByIndex('one')).toEqual([]);
  expect(cache.list('b')).toEqual([]);
  expect(cache.size).toBe(4);
});

test('the ring has the newest events, without a gap above its floor', () => {
  const cache = new WatchCache(encoding);
  cache.reset(10);
  for (let revision = 11; revision <= 5_000; revision++)
    cache.apply('a/x', revision, value('x', undefined, { n: String(revision) }));
  expect(cache.ringFloor).toBeGreaterThan(10);
  const events = cache.eventsAfter(cache.ringFloor);
  expect(events.length).toBeLessThanOrEqual(2_000);
  expect(events[0]?.revision).toBe(cache.ringFloor + 1);
  expect(events.at(-1)?.revision).toBe(5_000);
  expect(cache.eventsAfter(4_998).map(({ revision }) => revision)).toEqual([4_999, 5_000]);
});

function watcher(bucket: string, room: () => boolean) {
  const written: string[] = [];
  let ended = 0;
  const view = {
    name: 'test',
    frame: (type: string, { object }: { object: KubeObject }) => Buffer.from(`${type} ${object.metadata.name};`),
  };
  const sink = {
    write(bytes: Buffer) {
      written.push(bytes.toString());
      return room();
    },
    end() {
      ended++;
    },
  };
  return { written, ended: () => ended, watcher: new CacheWatcher(bucket, undefined, view, sink, 0) };
}

test('the events of a batch are written together, to the watchers that they match', () => {
  const cache = new WatchCache(encoding);
  cache.reset(0);
  const all = watcher('', () => true);
  const other = watcher('namespace:b', () => true);
  cache.addWatcher(all.watcher);
  cache.addWatcher(other.watcher);
  cache.apply('a/x', 1, value('x'));
  cache.apply('b/y', 2, value('y'));
  cache.apply('a/x', 3, undefined);
  cache.flush();
  expect(all.written).toEqual(['ADDED x;ADDED y;DELETED x;']);
  expect(other.written).toEqual(['ADDED y;']);
});

test('a watch of one object is not offered the events of the others', () => {
  const cache = new WatchCache(encoding);
  cache.reset(0);
  const own = watcher(keyBucket('a/x'), () => true);
  cache.addWatcher(own.watcher);
  cache.apply('a/y', 1, value('y'));
  cache.apply('a/x', 2, value('x'));
  cache.markUnreadable('a/y', 3, 'no key');
  cache.flush();
  expect([own.written, own.ended()]).toEqual([['ADDED x;'], 0]);
  cache.markUnreadable('a/x', 4, 'no key');
  expect(own.ended()).toBe(1);
});

test('a watcher ends when its connection accepts no more data', () => {
  const cache = new WatchCache(encoding);
  cache.reset(0);
  const slow = watcher('', () => false);
  cache.addWatcher(slow.watcher);
  cache.apply('a/x', 1, value('x'));
  cache.flush();
  expect(slow.ended()).toBe(1);
});

test('a label gets an index when a selector uses it, and the index follows every change', async () => {
  const cache = new WatchCache(encoding);
  cache.reset(0);
  for (let i = 0; i < 1_200; i++) cache.apply(`a/${i}`, i + 1, value(`${i}`, { app: `app-${i % 100}` }));
  const named = (...values: string[]) => cache.listByLabel('app', values)?.map(({ key }) => key);
  expect(named('app-7')).toBeUndefined();
  cache.apply('a/7', 2_000, undefined);
  cache.apply('a/8', 2_001, value('8', { app: 'app-7' }));
  await eventually(() => named('app-7') !== undefined);
  const expected = Array.from({ length: 11 }, (_, i) => `a/${107 + 100 * i}`);
  expect(named('app-7')).toEqual([...expected, 'a/8'].sort());
  cache.apply('a/8', 2_002, value('8'));
  cache.apply('a/new', 2_003, value('new', { app: 'app-x' }));
  expect(named('app-7', 'app-x')).toEqual([...expected, 'a/new'].sort());
  expect(named('constructor')).toEqual([]);
});

test('a released object is parsed again when it is read', () => {
  const cache = new WatchCache(encoding);
  cache.reset(0);
  cache.apply('a/first', 1, value('first', { l: 'ü' }, { text: '"}{\\"' }));
  const first = cache.get('a/first')!;
  const before = first.object;
  first.release();
  expect(first.labels).toEqual({ l: 'ü' });
  expect(JSON.parse(first.metadata.toString())).toEqual({
    resourceVersion: '1',
    name: 'first',
    namespace: 'a',
    labels: { l: 'ü' },
  });
  expect(first.object).not.toBe(before);
  expect(first.object).toEqual(before);
});

test('while the newest state of an object cannot be read, all lists that may contain it fail', () => {
  const cache = new WatchCache(encoding, byLabel);
  const seen: string[] = [];
  cache.observe({
    reset() {},
    changed: (key, entry) => void seen.push(`${key} ${entry === undefined ? 'gone' : 'there'}`),
  });
  cache.reset(0);
  cache.apply('a/x', 1, value('x', { l: 'one' }));
  cache.apply('a/y', 2, value('y', { l: 'one' }));
  cache.apply('b/z', 3, value('z', { l: 'two' }));
  const ended: string[] = [];
  const watch = (bucket: string): void => {
    const sink = { write: () => true, end: () => void ended.push(bucket) };
    cache.addWatcher(new CacheWatcher(bucket, undefined, { name: '', frame: () => Buffer.of() }, sink, 3));
  };
  for (const bucket of ['', namespaceBucket('a'), namespaceBucket('b'), indexBucket('two')]) watch(bucket);
  cache.markUnreadable('a/x', 4, 'no key');
  const message = 'Internal error occurred: unable to transform key "/registry/configmaps/a/x": no key';
  expect(() => cache.get('a/x')).toThrow(message);
  const ofList = /^failed to read one or more configmaps from the storage: .*configmaps\/a\/x, .*: no key$/;
  expect(() => cache.list()).toThrow(ofList);
  expect(() => cache.list('a')).toThrow(ofList);
  expect(() => cache.listByIndex('two')).toThrow(ofList);
  expect(() => cache.listByIndex('two', 'b')).not.toThrow();
  expect(cache.get('a/y')?.key).toBe('a/y');
  expect(cache.list('b').map(({ key }) => key)).toEqual(['b/z']);
  expect(ended.sort()).toEqual(['', 'index:two', 'namespace:a']);
  expect(seen.at(-1)).toBe('a/x gone');
  // Watches from earlier revisions must read the history, which reports the error.
  expect([cache.ringFloor, cache.lastChange]).toEqual([4, 4]);
  cache.apply('a/x', 5, value('x', { l: 'two' }));
  expect(cache.list().map(({ key }) => key)).toEqual(['a/x', 'a/y', 'b/z']);
  expect(cache.listByIndex('two').map(({ key }) => key)).toEqual(['a/x', 'b/z']);
  cache.markUnreadable('a/x', 6, 'no key');
  cache.apply('a/x', 7, undefined);
  expect(cache.list('a').map(({ key }) => key)).toEqual(['a/y']);
});

test('lists are sorted and current after thousands of writes in any order', () => {
  const cache = new WatchCache(createStorageEncoding('configmaps', 'ConfigMap', 'v1'));
  const value = Buffer.from('{"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"a"}}');
  const write = fc.tuple(
    fc.constantFrom('a', 'a-b', 'a0', 'b'),
    fc.nat(1_000),
    fc.constantFrom(value, value, undefined),
  );
  const revisions = new Map<string, number>();
  for (const [index, [namespace, name, written]] of fc.sample(write, { seed: 1, numRuns: 10_000 }).entries()) {
    const key = `${namespace}/${name}`;
    cache.apply(key, index + 1, written);
    if (written) revisions.set(key, index + 1);
    else revisions.delete(key);
  }
  const expected = [...revisions].toSorted(([a], [b]) => (a < b ? -1 : 1));
  const listed = (namespace?: string) => cache.list(namespace).map(({ key, revision }) => [key, revision]);
  expect(listed()).toEqual(expected);
  expect(listed('a')).toEqual(expected.filter(([key]) => key.startsWith('a/')));
  expect(listed('missing')).toEqual([]);
});

test('after a whole period, only the last 100 events of a burst are kept', () => {
  const cache = new WatchCache(encoding);
  for (let revision = 1; revision <= 500; revision++) cache.apply('a/x', revision, value('x'));
  cache.dropOldEvents();
  expect(cache.ringFloor).toBe(0);
  for (let revision = 501; revision <= 800; revision++) cache.apply('a/x', revision, value('x'));
  cache.dropOldEvents();
  expect(cache.ringFloor).toBe(500);
  cache.dropOldEvents();
  expect(cache.ringFloor).toBe(700);
  expect(cache.eventsAfter(700)).toHaveLength(100);
  expect(cache.remembers(699)).toBe(false);
});

test('fewer old events are kept if their objects are large', () => {
  const cache = new WatchCache(encoding);
  const large = value('x', undefined, { key: 'v'.repeat(100_000) });
  for (let revision = 1; revision <= 10; revision++) cache.apply('a/x', revision, large);
  cache.dropOldEvents();
  cache.dropOldEvents();
  expect(cache.ringFloor).toBe(8);
});

test("an encoding does not keep a block of Node's pool of buffers", () => {
  expect(encoding.head.buffer.byteLength).toBe(encoding.head.length);
});
