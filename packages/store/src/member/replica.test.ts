import { MemoryDataDirectory } from '@wherry/raft/disk';
import { expect, onTestFinished, test, vi } from 'vitest';
import { loadState } from '../disk/load.ts';
import { ManualClock } from '../testing/contract/contract.ts';
import { put, read, write } from '../testing/contract/shorthand.ts';
import { openStore } from './open.ts';

async function openAtRest() {
  const clock = new ManualClock();
  const dataDirectory = new MemoryDataDirectory();
  const store = await openStore({ dataDirectory, clock, limits: { renewalPrefixes: ['/a'] } });
  onTestFinished(() => store[Symbol.asyncDispose]());
  const pass = (ms: number) => clock.pass(ms, () => store.stats().proposalsPending > 0);
  await write(store, put('/a', '0'), put('/b', '0'));
  await pass(120_000);
  return { store, clock, dataDirectory, pass };
}

test.each([
  { syncMs: 1, flushes: 10 },
  { syncMs: 200, flushes: 3 },
])('with syncs of $syncMs ms, ten writes in 10 s flush the state $flushes times', async ({ syncMs, flushes }) => {
  const clock = new ManualClock();
  const dataDirectory = new MemoryDataDirectory();
  await using store = await openStore({ dataDirectory, clock });
  const { state } = dataDirectory;
  const write = state.batch.bind(state);
  const flush = vi.spyOn(state, 'batch').mockImplementation((operations, options) => {
    clock.advance(syncMs);
    return write(operations, options);
  });
  for (let second = 0; second < 10; second++) {
    await store.txn({ compares: [], success: [{ type: 'put', key: '/a', value: Buffer.from('1') }] });
    await clock.pass(1_000, () => store.stats().proposalsPending > 0);
  }
  expect(flush).toHaveBeenCalledTimes(flushes);
});

test.each([
  { what: 'an update', operation: put('/b', '1') },
  { what: 'a new key with the prefix of renewals', operation: put('/a2', '1') },
  { what: 'a deletion with the prefix of renewals', operation: { type: 'delete', key: '/a' } as const },
])('$what survives a power failure that also damages the end of the log', async ({ operation }) => {
  const { store, dataDirectory, pass } = await openAtRest();
  vi.spyOn(dataDirectory.log, 'batch').mockResolvedValue();
  vi.spyOn(dataDirectory, 'writeAcknowledged').mockReturnValue();
  await write(store, put('/a', '1'));
  const { revision } = await write(store, operation);
  // The clock also advances during a flush, so the disk counts as slow.
  await pass(15_000);
  await using again = await openStore({ dataDirectory: dataDirectory.powerCut() });
  expect(await again.currentRevision()).toBe(revision);
});

test('each renewal is one write to the log, and the state follows once a minute', async () => {
  const { store, dataDirectory, pass } = await openAtRest();
  const logWrites = vi.spyOn(dataDirectory.log, 'batch');
  const stateWrites = vi.spyOn(dataDirectory.state, 'batch');
  for (let i = 0; i < 12; i++) {
    await write(store, put('/a', String(i)));
    await pass(10_000);
  }
  expect(logWrites).toHaveBeenCalledTimes(12);
  expect(stateWrites).toHaveBeenCalledTimes(2);
});

test('writes that the state on disk lacks survive a power failure', async () => {
  const { store, dataDirectory, pass } = await openAtRest();
  const { revision } = await write(store, put('/a', '1'));
  await pass(30_000);
  const found = dataDirectory.powerCut();
  expect((await loadState(found.state)).state.revision).toBeLessThan(revision);
  await using again = await openStore({ dataDirectory: found });
  expect(await read(again, '/a')).toBe('1');
});

test('an idle member without others needs one timer a minute', async () => {
  const { store, clock, pass } = await openAtRest();
  await store.grantLease(3_600);
  await pass(5_000);
  const timers = vi.spyOn(clock, 'after');
  await pass(600_000);
  expect(timers).toHaveBeenCalledTimes(10);
});

test('a short lease of an idle member expires in time', async () => {
  const { store, pass } = await openAtRest();
  const { id } = await store.grantLease(5);
  await pass(4_000);
  expect(await store.leases()).toEqual([id]);
  await pass(2_000);
  expect(await store.leases()).toEqual([]);
});

test('a new member is written to the state at once, and starts the ticks again', async () => {
  const { store, clock, dataDirectory, pass } = await openAtRest();
  await Promise.all([store.addMember(['http://second:2380'], true), pass(20_000)]);
  expect((await loadState(dataDirectory.state)).state.members).toHaveLength(2);
  const timers = vi.spyOn(clock, 'after');
  await pass(1_000);
  expect(timers.mock.calls.length).toBeGreaterThanOrEqual(10);
});

test('a compaction frees its records at once', async () => {
  const { store, pass } = await openAtRest();
  for (const value of ['1', '2', '3']) await write(store, put('/a', value));
  await store.compact((await write(store, put('/b', '1'))).revision);
  await pass(1_000);
  expect(store.stats().records).toBe(2);
});

test('an idle member keeps no values in memory', async () => {
  const { store, dataDirectory, pass } = await openAtRest();
  await write(store, put('/a', '1'));
  await pass(70_000);
  const reads = vi.spyOn(dataDirectory.state, 'getSync');
  expect(await read(store, '/a')).toBe('1');
  expect(reads).toHaveBeenCalledTimes(1);
});
