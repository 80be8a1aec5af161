import { MemoryDataDirectory } from '@wherry/raft/disk';
import { expect, test, vi } from 'vitest';
import { ManualClock } from '../testing/contract/contract.ts';
import { openStore } from './open.ts';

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
