import { MemoryDataDirectory } from '@wherry/raft/disk';
import { expect, test, vi } from 'vitest';
import { loadState } from '../disk/load.ts';
import { ManualClock } from '../testing/contract/contract.ts';
import { MemberMaintenance } from './maintenance.ts';

test.each([
  { ids: [1], writesPerSecond: 100, comparisons: 0 },
  { ids: [1, 2, 3], writesPerSecond: 0, comparisons: 0 },
  { ids: [1, 2, 3], writesPerSecond: 1, comparisons: 2 },
  { ids: [1, 2, 3], writesPerSecond: 100, comparisons: 11 },
])(
  'members $ids with $writesPerSecond writes a second are compared $comparisons times in 130 s',
  async ({ ids, writesPerSecond, comparisons }) => {
    const clock = new ManualClock();
    const { state } = await loadState(new MemoryDataDirectory().state);
    state.members = ids.map((id) => ({ id, name: `m${id}`, peerUrls: [], clientUrls: [], isLearner: false }));
    const propose = vi.fn(async () => undefined);
    const member = { memberId: 1, name: 'm1', clientUrls: [], isLeader: () => true, chain: () => 0 };
    const maintenance = new MemberMaintenance({ ...member, clock, state: () => state, propose });
    for (let second = 1; second <= 130; second++) {
      state.revision = second * writesPerSecond;
      await clock.pass(1_000, () => false);
    }
    maintenance.close();
    expect(propose).toHaveBeenCalledTimes(comparisons);
  },
);
