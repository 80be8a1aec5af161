import { openMemoryStore, type Storage } from '@wherry/store';
import { startEtcdApi } from '@wherry/store/etcd-api';
import { openExternalStore } from '@wherry/store/external';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { CacheHub } from '../hub.ts';
import { RevisionTimestamps } from './revision-timestamps.ts';

const hour = 3_600_000;
let storage: Storage;
let nowMs = 0;
const hubs: CacheHub[] = [];
let open = new AsyncDisposableStack();

/** Opens the store as it is with --etcd-servers. */
async function openOverEtcdApi(): Promise<Storage> {
  const store = open.use(await openMemoryStore());
  const api = await startEtcdApi({ store, listen: [{ host: '127.0.0.1', port: 0 }] });
  open.defer(() => api.close());
  return open.use(await openExternalStore({ endpoints: [`http://127.0.0.1:${api.ports[0]}`] }));
}

const stores: [name: string, openStorage: () => Promise<Storage>][] = [
  ['the built-in store', async () => open.use(await openMemoryStore())],
  ['an external etcd', openOverEtcdApi],
];

/** Starts the cache hub and the revision timestamps, as an apiserver does. */
async function start(): Promise<{ hub: CacheHub; times: RevisionTimestamps }> {
  const hub = new CacheHub(storage, () => undefined);
  hubs.push(hub);
  const times = new RevisionTimestamps({ hub, now: () => nowMs, retentionMs: hour });
  hub.observe(times);
  await hub.start();
  return { hub, times };
}

async function write(value = 'x', name = 'a'): Promise<number> {
  const success = [{ type: 'put' as const, key: `/registry/things/${name}`, value: Buffer.from(value) }];
  return (await storage.txn({ compares: [], success })).revision;
}

/** Writes once a minute, and returns the revisions. */
async function writeMinutes(count: number, value?: string): Promise<number[]> {
  const revisions: number[] = [];
  for (let i = 0; i < count; i++) {
    nowMs += 60_000;
    revisions.push(await write(value));
  }
  return revisions;
}

describe.each(stores)('with %s', (_, openStorage) => {
  beforeEach(async () => {
    open = new AsyncDisposableStack();
    storage = await openStorage();
    nowMs = Date.parse('2026-12-24T12:00:00Z');
  });
  afterEach(async () => {
    for (const hub of hubs.splice(0)) hub.close();
    await open.disposeAsync();
  });

  test('all apiservers map a time to the same revision, whichever of them recorded it', async () => {
    const [first, second] = [await start(), await start()];
    const revisions = await writeMinutes(5);
    const endMs = nowMs;
    await second.times.record();
    revisions.push(...(await writeMinutes(5)));
    for (const { times } of [first, second, await start()]) {
      const found = await Promise.all(revisions.map((_, i) => times.at(endMs + (i - 4) * 60_000 + 30_000)));
      expect(found.map((moment) => moment?.revision)).toEqual(revisions);
      expect(await times.at(endMs - hour)).toBeUndefined();
    }
    expect(await first.times.bounds()).toEqual(await second.times.bounds());
  });

  test('a restart without writes keeps the time of the last write', async () => {
    const { hub, times } = await start();
    const [, revision] = await writeMinutes(2);
    const before = await times.bounds();
    expect(before?.latest).toMatchObject({ timeMs: nowMs, revision });
    hub.close();
    nowMs += hour;
    expect(await (await start()).times.bounds()).toEqual(before);
  });

  test('writes whose times were lost in a crash get the time of the next start', async () => {
    const { hub, times } = await start();
    const [recorded] = await writeMinutes(1);
    await times.record();
    const recordedMs = nowMs;
    hub.close();
    const [lost] = await writeMinutes(1);
    nowMs += 60_000;
    const again = await start();
    expect(await again.times.at(nowMs - 1)).toMatchObject({ timeMs: recordedMs, revision: recorded });
    expect(await again.times.at(nowMs)).toMatchObject({ timeMs: nowMs });
    expect((await again.times.at(nowMs))!.revision).toBeGreaterThanOrEqual(lost!);
  });

  test('nothing is recorded while the store is idle', async () => {
    const { times } = await start();
    await write();
    await times.bounds();
    const transactions = vi.spyOn(storage, 'txn');
    await times.record();
    await times.bounds();
    expect(transactions).not.toHaveBeenCalled();
  });

  test('the times of Leases wait until there are many, or another object is written', async () => {
    const { hub, times } = await start();
    const recordsAfterWrite = async (key: string): Promise<number | undefined> => {
      nowMs += 10_000;
      await storage.txn({ compares: [], success: [{ type: 'put', key, value: Buffer.from('x') }] });
      await hub.sync();
      await times.recordIfDue();
      return (await storage.get('/wherry/write-times')).kv?.version;
    };
    for (let i = 0; i < 200; i++) expect(await recordsAfterWrite('/registry/leases.coordination.k8s.io/a')).toBe(1);
    expect(await recordsAfterWrite('/registry/leases.coordination.k8s.io/a')).toBe(2);
    expect(await recordsAfterWrite('/registry/things/a')).toBe(3);
  });

  test('the times of compacted revisions are dropped, also if another client compacted them', async () => {
    const { times } = await start();
    const revisions = await writeMinutes(10);
    await times.record();
    await storage.compact(revisions[3]!);
    expect((await times.bounds())?.earliest.revision).toBe(revisions[3]);
    expect(await times.at(nowMs - 7 * 60_000)).toBeUndefined();
    expect(await times.at(nowMs - 6 * 60_000)).toMatchObject({ revision: revisions[3] });
    // A new apiserver finds the same ones.
    expect(await (await start()).times.bounds()).toEqual(await times.bounds());
    await storage.compact(await storage.currentRevision());
    const [latest] = await writeMinutes(1);
    expect(await times.bounds()).toMatchObject({ earliest: { revision: latest }, latest: { revision: latest } });
  });

  test('the oldest needed revision follows from the duration and the size of the history', async () => {
    const { times } = await start();
    expect(await times.oldestNeeded(hour, 1e9)).toBe(0);
    const revisions = await writeMinutes(90, 'x'.repeat(1_000));
    // The state of an hour ago is that of the write an hour ago.
    expect(await times.oldestNeeded(hour, 1e9)).toBe(revisions[29]);
    const size = 1_000 + '/registry/things/a'.length;
    expect(await times.oldestNeeded(hour, size * 10)).toBe(revisions[79]);
    expect(await times.oldestNeeded(0, 1e9)).toBe(revisions[89]);
  });

  test('writes within a short time share one timestamp', async () => {
    const { times } = await start();
    const revisions: number[] = [];
    for (let i = 0; i < 200; i++) {
      nowMs += 10;
      revisions.push(await write());
    }
    await times.record();
    const { kv } = await storage.get('/wherry/write-times');
    expect(JSON.parse(Buffer.from(kv!.value).toString())).toHaveLength(21);
    expect(await times.at(nowMs)).toMatchObject({ revision: revisions.at(-1) });
  });
});
