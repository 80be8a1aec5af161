import { describe, expect, test } from 'vitest';
import type { Entry, SnapshotMetadata } from '../core/types.ts';
import { MemoryDataDirectory } from '../disk/memory-data-directory.ts';
import { ListStateMachine } from '../testing/list-state-machine.ts';
import { LogCompactor } from './compaction.ts';
import { DiskLog } from './disk-log.ts';

const none: SnapshotMetadata = { index: 0, term: 0, timeMs: 0, configuration: { voters: [1], learners: [] } };

async function setUp(limits: ConstructorParameters<typeof LogCompactor>[1], entryBytes: number) {
  const log = await DiskLog.open(new MemoryDataDirectory(), none);
  const compaction = new LogCompactor(log, limits);
  const machine = new ListStateMachine(new MemoryDataDirectory(), [1]);
  machine.flush = async () => log.lastIndex;
  /** Appends entries and returns the index up to which the log is compacted, or undefined. */
  const after = async (count: number, needs: number[] = [], match?: number): Promise<number | undefined> => {
    const entries = Array.from(
      { length: count },
      (_, i): Entry => ({
        term: 1,
        index: log.lastIndex + 1 + i,
        timeMs: 0,
        type: 'normal',
        data: Buffer.alloc(entryBytes),
      }),
    );
    await log.append({ entries, hardState: { term: 1, vote: 1, commit: 0 } });
    if (!compaction.shouldFlush(log.lastIndex)) return undefined;
    await compaction.flush(machine);
    const progress = match === undefined ? [] : [{ id: 2, match, state: 'replicate' as const, active: true }];
    const index = compaction.indexToCompact(needs, {
      id: 1,
      role: 'leader',
      term: 1,
      leader: 1,
      commit: 0,
      applied: 0,
      lastIndex: log.lastIndex,
      firstIndex: 1,
      configuration: none.configuration,
      progress,
    });
    if (index !== undefined) await log.compact(index);
    return index;
  };
  return { log, after };
}

describe('log compaction', () => {
  test('removes old entries if there are too many', async () => {
    const { after } = await setUp({ maxEntries: 100, keptEntries: 40 }, 1);
    expect([await after(100), await after(1), await after(50), await after(20)]).toEqual([
      undefined,
      101 - 40,
      undefined,
      171 - 40,
    ]);
  });

  test('removes old entries if they are too large, even if they are few', async () => {
    const { log, after } = await setUp({ maxBytes: 32_000, keptBytes: 8200 }, 1000);
    expect(await after(30)).toBe(undefined);
    expect(await after(3)).toBe(33 - 7);
    for (let round = 0; round < 100; round++) await after(1);
    expect(log.bytes).toBeLessThan(2 * 32_000);
  });

  test('waits for snapshots in transit and for slow members, but only up to a limit', async () => {
    const { log, after } = await setUp({ maxEntries: 100, keptEntries: 40 }, 1);
    expect(await after(150, [70])).toBe(70);
    expect(await after(100, [], 90)).toBe(90);
    expect(await after(239, [], 90)).toBe(undefined);
    expect(await after(100, [], 90)).toBe(log.lastIndex - 400);
  });
});
