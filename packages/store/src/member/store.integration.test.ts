import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { MemoryDataDirectory, type DiskOperation, type DataDirectory } from '@wherry/raft/disk';
import { describe, expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { changeKey, encodeWithChecksum, summaryKey } from '../disk/record.ts';
import type { Storage } from '../interface/storage.ts';
import { Collector } from '../testing/contract/collector.ts';
import { ManualClock } from '../testing/contract/contract.ts';
import { dump, put, read, remove, write } from '../testing/contract/shorthand.ts';
import { openMemoryStore, openStore } from './open.ts';

describe('group commit', () => {
  test('writes all waiting transactions in one synced batch, and answers them after it is on disk', async () => {
    const disk = new HeldLog();
    await using store = await openStore({ dataDirectory: disk.dataDirectory });
    disk.releaseAll = false;
    const answered: number[] = [];
    const writes = Array.from({ length: 64 }, async (_, i) => {
      await write(store, put(`/k/${i}`, 'v'));
      answered.push(i);
    });
    const watcher = new Collector(store, '/', 0);
    await disk.nextBatch();
    expect(disk.held).toHaveLength(1);
    // The batch has one log entry, and the record with the metadata of the log.
    expect(disk.held[0]?.operations).toHaveLength(2);
    expect(disk.held[0]?.sync).toBe(true);
    // Later writes wait for the first batch. No write is visible before it is on disk.
    writes.push(write(store, put('/late', 'v')).then(() => undefined));
    await turns(5);
    expect(answered).toEqual([]);
    expect(await serializable(store, '/k/0')).toBe(undefined);
    expect(watcher.events).toEqual([]);
    expect(await store.currentRevision('serializable')).toBe(1);
    disk.release();
    await disk.nextBatch();
    expect(answered).toHaveLength(64);
    expect(watcher.events).toHaveLength(64);
    expect(await serializable(store, '/late')).toBe(undefined);
    disk.release();
    await Promise.all(writes);
    expect(await read(store, '/late')).toBe('v');
    disk.releaseAll = true;
  });

  test('informs watchers that keep up before it answers', async () => {
    await using store = await openMemoryStore();
    const watcher = new Collector(store, '/', 0);
    await watcher.reached(1);
    const { revision } = await write(store, put('/a', '1'));
    expect(watcher.revision).toBe(revision);
    expect(watcher.lines()).toEqual([`${revision} put /a=1`]);
  });

  test('copies the value, so that the caller may reuse its buffer after the answer', async () => {
    await using store = await openMemoryStore();
    const value = Buffer.from('mine');
    await write(store, { type: 'put', key: '/a', value });
    value.fill('x');
    expect(await read(store, '/a')).toBe('mine');
  });

  test('refuses writes above the limit', async () => {
    await using store = await openMemoryStore({ limits: { queuedProposals: 3 } });
    const settled = await Promise.allSettled(Array.from({ length: 5 }, (_, i) => write(store, put(`/${i}`, 'v'))));
    expect(settled.map(({ status }) => status)).toEqual([
      'fulfilled',
      'fulfilled',
      'fulfilled',
      'rejected',
      'rejected',
    ]);
    expect((settled[4] as PromiseRejectedResult).reason).toMatchObject({ code: 'unavailable' });
    expect(await dump(store, '/')).toHaveLength(3);
  });
});

describe('a disk that fails', () => {
  test('leaves the pending write unknown and refuses further writes, but acknowledged data remains readable', async () => {
    const disk = new HeldLog();
    const failures: string[] = [];
    const store = await openStore({
      dataDirectory: disk.dataDirectory,
      onFailure: ({ message }) => void failures.push(message),
    });
    await write(store, put('/a', '1'));
    disk.releaseAll = false;
    const under = write(store, put('/a', '2'));
    await disk.nextBatch();
    const settled = expect(under).rejects.toMatchObject({ code: 'unknown' });
    disk.fail(new Error('input/output error'));
    await settled;
    await expect(write(store, put('/c', '1'))).rejects.toMatchObject({ code: 'unavailable' });
    await expect(store.grantLease(1)).rejects.toMatchObject({ code: 'unavailable' });
    expect(await serializable(store, '/a')).toBe('1');
    await expect(store.get('/a')).rejects.toMatchObject({ code: 'closed' });
    expect(failures).toEqual([expect.stringContaining('input/output error')]);
    await store[Symbol.asyncDispose]();
  });
});

describe('limits', () => {
  test('refuse puts above the quota with no-space, until deletes and a compaction have freed space', async () => {
    await using store = await openMemoryStore({ limits: { quotaBytes: 10_000 } });
    const big = 'x'.repeat(3000);
    for (const key of ['/a', '/b', '/c']) await write(store, put(key, big));
    await expect(write(store, put('/d', big))).rejects.toMatchObject({ code: 'no-space' });
    expect(store.alarms()).toEqual([{ member: store.status().memberId, type: 'noSpace' }]);
    expect(await read(store, '/d')).toBe(undefined);
    await remove(store, '/a');
    await remove(store, '/b');
    // Tombstones can be removed only after the next revision, so both are still on disk after the compaction.
    await store.compact(await store.currentRevision());
    await until(() => store.stats().bytes < 3500 && store.alarms().length === 0);
    await write(store, put('/d', big));
    expect((await store.list('/')).items.map(({ key }) => key)).toEqual(['/c', '/d']);
  });

  test('let a full store accept leases and transactions that ignore the quota', async () => {
    await using store = await openMemoryStore();
    await write(store, put('/a', 'x'.repeat(3000)));
    store.setQuota({ bytes: 1000 });
    await expect(write(store, put('/b', 'x'))).rejects.toMatchObject({ code: 'no-space' });
    await expect(store.grantLeaseWithId(0, 60)).rejects.toMatchObject({ code: 'no-space' });
    await store.grantLease(60);
    await store.txn({ compares: [], success: [put('/a', 'y')], ignoreQuota: true });
    expect(await read(store, '/a')).toBe('y');
    expect(store.status().errors).toEqual([expect.stringContaining('alarm:NOSPACE')]);
  });

  test('clear the alarm that an earlier version has raised in the state, although the store is still full', async () => {
    await using store = await openMemoryStore();
    await write(store, put('/a', 'x'.repeat(3000)));
    store.setQuota({ bytes: 1000 });
    await store.raiseAlarm({ member: store.status().memberId, type: 'noSpace' });
    await eventually(() => store.txn({ compares: [], success: [put('/a', 'y')], ignoreQuota: true }));
    expect(store.alarms()).toHaveLength(1);
  });

  test('end a list after maxBytes of values', async () => {
    await using store = await openMemoryStore();
    for (const key of ['/a', '/b', '/c']) await write(store, put(key, 'x'.repeat(100)));
    const { items, more, count } = await store.list('/', { maxBytes: 150 });
    expect({ keys: items.map(({ key }) => key), more, count }).toEqual({ keys: ['/a', '/b'], more: true, count: 3 });
  });

  test('refuse a transaction with too many operations', async () => {
    await using store = await openMemoryStore({ limits: { maxTxnOperations: 2 } });
    const attempt = write(store, put('/a', '1'), put('/b', '1'), put('/c', '1'));
    await expect(attempt).rejects.toMatchObject({ code: 'too-large' });
  });
});

describe('opening a store', () => {
  test('refuses a newer format and names the supported one', async () => {
    const dataDirectory = await dataDirectoryOf(new Map([[summaryKey, encodeWithChecksum({ format: 3 })]]));
    await expect(openStore({ dataDirectory })).rejects.toMatchObject({
      code: 'unavailable',
      message: expect.stringMatching(/disk format 3, .* up to 2.*newer version of Wherry/),
    });
  });

  test('refuses a folder that another store has open', async () => {
    const path = mkdtempSync(join(tmpdir(), 'wherry-open-'));
    {
      await using first = await openStore({ path });
      await expect(openStore({ path })).rejects.toMatchObject({
        code: 'unavailable',
        message: expect.stringContaining(path),
      });
      await write(first, put('/a', '1'));
    }
    await using again = await openStore({ path });
    expect(await read(again, '/a')).toBe('1');
    rmSync(path, { recursive: true });
  });

  const harms: Record<string, { harm: (records: Map<string, Buffer>) => void; message: RegExp }> = {
    'a missing record in the middle': {
      harm: (records) => records.delete(changeKey(4, 0)),
      message: /revision 4 is missing/,
    },
    'a missing first record': {
      harm: (records) => records.delete(changeKey(2, 0)),
      message: /revision 2 is missing/,
    },
    'half a transaction': {
      harm: (records) => records.delete(changeKey(5, 1)),
      message: /revision 5 is .*incomplete/,
    },
    'a missing last record': {
      harm: (records) => records.delete(changeKey(7, 0)),
      message: /revision 7 is the last one, but the records end at 6/,
    },
    'an altered record': {
      harm: (records) => (records.get(changeKey(4, 0)) as Buffer).writeUInt8(0, 50),
      message: /revision 4 .* is damaged/,
    },
    'a record of another time in its place': {
      harm: (records) => records.set(changeKey(4, 0), records.get(changeKey(3, 0)) as Buffer),
      message: /revision 4 .* contains the data of another one/,
    },
    'no summary': {
      harm: (records) => records.delete(summaryKey),
      message: /no summary/,
    },
    'a stray record': {
      harm: (records) => records.set('x', Buffer.from('?')),
      message: /an unexpected record, "x"/,
    },
    'a missing lease': {
      harm: (records) => records.delete('s00000000001'),
      message: /1 leases were written and 0/,
    },
  };
  for (const [what, { harm, message }] of Object.entries(harms)) {
    test(`refuses ${what} and names it`, async () => {
      const records = await recordsOfSevenRevisions();
      harm(records);
      await expect(openStore({ dataDirectory: await dataDirectoryOf(records) })).rejects.toMatchObject({
        code: 'corrupt',
        message: expect.stringMatching(message),
      });
    });
  }

  test('refuses intact records after the last one', async () => {
    const records = await recordsOfSevenRevisions({ more: true });
    records.set(summaryKey, (await recordsOfSevenRevisions()).get(summaryKey) as Buffer);
    await expect(openStore({ dataDirectory: await dataDirectoryOf(records) })).rejects.toMatchObject({
      code: 'corrupt',
      message: expect.stringMatching(/a record of revision 8, but revision 7 is the last one/),
    });
  });

  test('refuses an intact record from another history', async () => {
    const records = await recordsOfSevenRevisions();
    const others = await recordsOfSevenRevisions({ other: true });
    records.set(changeKey(4, 0), others.get(changeKey(4, 0)) as Buffer);
    await expect(openStore({ dataDirectory: await dataDirectoryOf(records) })).rejects.toMatchObject({
      code: 'corrupt',
      message: expect.stringMatching(/revision 4 does not match the previous one/),
    });
  });

  test('refuses a missing record among those that compaction left', async () => {
    const records = await recordsOfSevenRevisions({ compactAt: 7 });
    expect(records.has(changeKey(2, 0))).toBe(false);
    expect(records.delete(changeKey(3, 0))).toBe(true);
    await expect(openStore({ dataDirectory: await dataDirectoryOf(records) })).rejects.toMatchObject({
      code: 'corrupt',
      message: expect.stringMatching(/3 records of \d+ bytes were written and 2/),
    });
  });

  test('does not count the time since it was closed for leases', async () => {
    const dataDirectory = new MemoryDataDirectory();
    const clock = new ManualClock();
    {
      await using store = await openStore({ dataDirectory, clock });
      const { id } = await store.grantLease(5);
      await write(store, put('/a', '1', id));
    }
    clock.advance(60_000);
    await using store = await openStore({ dataDirectory, clock });
    const watcher = new Collector(store, '/', 0);
    clock.advance(4000);
    await turns(20);
    expect(await dump(store, '/')).toEqual(['/a=1']);
    const before = await store.currentRevision();
    clock.advance(2000);
    await watcher.reached(before + 1);
    expect(await dump(store, '/')).toEqual([]);
  });
});

test('continues an interrupted removal of compacted versions', async () => {
  let dataDirectory = new MemoryDataDirectory();
  {
    await using store = await openStore({ dataDirectory });
    for (let i = 0; i < 5; i++) {
      await write(store, ...Array.from({ length: 1000 }, (_, j) => put(`/k/${j}`, String(i))));
    }
    await store.compact(await store.currentRevision());
    expect(store.stats().records).toBeGreaterThan(1000);
    dataDirectory = dataDirectory.powerCut();
  }
  await using store = await openStore({ dataDirectory });
  await until(() => store.stats().records === 1000);
  expect((await dump(store, '/k/')).every((line) => line.endsWith('=4'))).toBe(true);
});

test('a record that is damaged while the store is open cannot be read', async () => {
  const dataDirectory = new MemoryDataDirectory();
  await using store = await openStore({ dataDirectory, limits: { cacheBytes: 0 } });
  const { revision } = await write(store, put('/a', 'right'));
  await until(() => dataDirectory.state.getSync(changeKey(revision, 0)) !== undefined);
  (dataDirectory.state.getSync(changeKey(revision, 0)) as Buffer).write('wrong', 50);
  await expect(store.get('/a')).rejects.toMatchObject({ code: 'corrupt' });
  await expect(store.list('/')).rejects.toMatchObject({ code: 'corrupt' });
});

test('a long list lets other work run, and has the keys of one revision even if that is compacted meanwhile', async () => {
  await using store = await openMemoryStore();
  for (let i = 0; i < 20_000; i += 500) {
    await write(store, ...Array.from({ length: 500 }, (_, j) => put(`/k/${i + j}`, 'v'.repeat(100))));
  }
  let turnsHad = 0;
  let kept = 0;
  let done = false;
  const others = (async (): Promise<void> => {
    while (!done) {
      await turns(1);
      turnsHad++;
      const { revision } = await write(store, put('/k/9999', 'later'));
      await store.compact(revision);
      if (!done) kept = store.stats().records;
    }
  })();
  const { items, revision } = await store.list('/k/');
  expect(store.stats().compactedRevision).toBeGreaterThan(revision);
  done = true;
  expect(kept).toBeGreaterThan(20_000);
  await others;
  expect(turnsHad).toBeGreaterThan(3);
  expect(items).toHaveLength(20_000);
  expect(items.every(({ modRevision }) => modRevision <= revision)).toBe(true);
  // Versions that only the list needed are removed after it is done.
  await until(() => store.stats().records <= 20_001);
});

async function recordsOfSevenRevisions(
  options: { compactAt?: number; other?: boolean; more?: boolean } = {},
): Promise<Map<string, Buffer>> {
  const dataDirectory = new MemoryDataDirectory();
  {
    await using store = await openStore({ dataDirectory });
    await write(store, put('/a', '2'));
    await write(store, put('/b', options.other ? 'x' : '3'));
    await write(store, put('/a', '4'));
    await write(store, put('/c', '5'), put('/d', '5'));
    await store.grantLease(100);
    await remove(store, '/d');
    await write(store, put('/a', '7'));
    if (options.more) await write(store, put('/a', '8'));
    if (options.compactAt !== undefined) {
      await store.compact(options.compactAt);
      await until(() => store.stats().records < 5);
    }
  }
  const records = new Map<string, Buffer>();
  for await (const page of dataDirectory.state.pages())
    for (const [key, value] of page) records.set(key, Buffer.from(value));
  return records;
}

async function dataDirectoryOf(records: Map<string, Buffer>): Promise<DataDirectory> {
  const dataDirectory = new MemoryDataDirectory();
  const puts = [...records].map(([key, value]): DiskOperation => ({ type: 'put', key, value }));
  await dataDirectory.state.batch(puts, { sync: true });
  return dataDirectory;
}

async function serializable(store: Storage, key: string): Promise<string | undefined> {
  const { kv } = await store.get(key, { consistency: 'serializable' });
  return kv && Buffer.from(kv.value).toString();
}

/** A data directory whose log writes wait until the test releases them or lets them fail. */
class HeldLog {
  readonly held: { operations: readonly DiskOperation[]; sync: boolean; go(error?: Error): void }[] = [];
  releaseAll = true;
  readonly dataDirectory = new MemoryDataDirectory({
    beforeLogBatch: (operations, { sync }) =>
      new Promise((resolve, reject) => {
        if (this.releaseAll) setImmediate(resolve);
        else this.held.push({ operations, sync, go: (error) => (error ? reject(error) : resolve()) });
      }),
  });

  async nextBatch(): Promise<void> {
    await until(() => this.held.length > 0);
  }

  release(): void {
    this.held.shift()?.go();
  }

  fail(error: Error): void {
    this.held.shift()?.go(error);
  }
}

async function until(condition: () => boolean): Promise<void> {
  while (!condition()) await turns(1);
}

async function turns(count: number): Promise<void> {
  for (let i = 0; i < count; i++) await new Promise((resolve) => setImmediate(resolve));
}
