import { MemoryDisk, type DiskOperation } from '@wherry/raft/disk';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { cases } from '@wherry/harness/cases';
import type { Command } from '../core/command.ts';
import { StorageError } from '../interface/storage.ts';
import { command } from '../testing/arbitrary.ts';
import { TestCore, comparableState } from '../testing/test-core.ts';
import { loadState } from './load.ts';
import { leaseKey, encodeWithChecksum, summaryKey, decodeWithChecksum } from './record.ts';

const options = { numRuns: Number(process.env['DAMAGE_RUNS'] ?? cases(150)) };

describe('the state on disk', () => {
  test('is loaded unchanged after any commands and flushes', async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.array(command, { maxLength: 40 }),
        fc.integer({ min: 1, max: 9 }),
        async (commands, every) => {
          const core = await TestCore.open();
          for (const [i, each] of commands.entries()) {
            core.apply(each, i * 300);
            core.trim(i % 4);
            if (i % every === 0) await core.flush();
          }
          await core.flush();
          const again = await TestCore.open(core.disk);
          expect(comparableState(again.state)).toEqual(comparableState(core.state));
          expect(again.chain).toBe(core.chain);
          expect(await again.hash()).toBe(await core.hash());
        },
      ),
      options,
    );
  });

  test('is an earlier state if the last batches are lost, which the log then completes', async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(command, { minLength: 1, maxLength: 30 }), fc.nat(), async (commands, lost) => {
        const batches: DiskOperation[][] = [];
        const disk = new MemoryDisk(new Map(), async (operations) => void batches.push([...operations]));
        const core = await TestCore.open(disk);
        const moments = [comparableState(core.state)];
        for (const [i, each] of commands.entries()) {
          core.apply(each, i * 300);
          core.trim(i % 4);
          await core.flush();
          moments.push(comparableState(core.state));
        }
        const left = new MemoryDisk();
        const survived = lost % (commands.length + 1);
        for (const batch of batches.slice(0, survived)) await left.batch(batch, { sync: true });
        const { state } = await loadState(left);
        expect(comparableState(state)).toEqual(moments[survived]);
      }),
      options,
    );
  });

  test('is refused if a batch in the middle is missing, unless that batch had no lasting effect', async () => {
    await fc.assert(
      fc.asyncProperty(fc.array(command, { minLength: 2, maxLength: 30 }), fc.nat(), async (commands, nth) => {
        const batches: DiskOperation[][] = [];
        const core = await TestCore.open(
          new MemoryDisk(new Map(), async (operations) => void batches.push([...operations])),
        );
        for (const [i, each] of commands.entries()) {
          core.apply(each, i * 300);
          await core.flush();
        }
        const missing = nth % (batches.length - 1);
        const left = new MemoryDisk();
        for (const [i, batch] of batches.entries()) if (i !== missing) await left.batch(batch, { sync: true });
        await wholeOrRefused(left, core);
      }),
      options,
    );
  });

  test('is refused if any bit is flipped or any record is missing', async () => {
    const core = await filled();
    const records: [string, Buffer][] = [];
    for await (const page of core.disk.pages()) records.push(...page);
    await fc.assert(
      fc.asyncProperty(fc.nat(), fc.nat(), fc.boolean(), async (nth, place, gone) => {
        const [key, value] = records[nth % records.length] as [string, Buffer];
        const damaged = new Map(records);
        const bytes = Buffer.from(value);
        const bit = place % (bytes.length * 8);
        bytes[bit >> 3] = (bytes[bit >> 3] as number) ^ (1 << (bit & 7));
        if (gone) damaged.delete(key);
        else damaged.set(key, bytes);
        await expect(loadState(new MemoryDisk(damaged))).rejects.toBeInstanceOf(StorageError);
      }),
      { numRuns: options.numRuns * 4 },
    );
  });

  test('of format 1, which had no raft log, is converted to the current format', async () => {
    const core = await filled();
    const summary = decodeWithChecksum(core.disk.getSync(summaryKey) as Buffer, 'the summary');
    const { index, revision, compactedRevision, trimmedTo, lastLeaseId, chain, records, bytes, sum } = summary;
    const { leases, leaseSum } = summary;
    const before = {
      format: 1,
      index,
      revision,
      compactedRevision,
      trimmedTo,
      lastLeaseId,
      chain,
      records,
      bytes,
      sum,
    };
    const value = encodeWithChecksum({ ...before, leases, leaseSum });
    await core.disk.batch([{ type: 'put', key: summaryKey, value }], { sync: true });

    const old = await TestCore.open(core.disk);
    expect(old.state).toMatchObject({ appliedIndex: index, appliedTerm: 1, clusterId: 0, members: [], revision });
    // In format 1, leases expired by the wall clock. The cluster's clock continues from the last renewal.
    expect(old.state.timeMs).toBe(5000);
    expect(await old.hash()).toBe(await core.hash());
    old.apply(put('/more'), 6000);
    await old.flush();
    const now = decodeWithChecksum(core.disk.getSync(summaryKey) as Buffer, 'the summary');
    expect(now).toMatchObject({ format: 2, index: (index as number) + 1, timeMs: 6000, members: [], sessions: [] });
    expect(comparableState((await loadState(core.disk)).state)).toEqual(comparableState(old.state));
  });

  test('is refused if it has a newer format, even if nothing else can be read', async () => {
    const disk = new MemoryDisk(new Map([[summaryKey, encodeWithChecksum({ format: 3 })]]));
    await expect(loadState(disk)).rejects.toMatchObject({
      code: 'unavailable',
      message: expect.stringMatching(/disk format 3, .* up to 2.*newer version of Wherry/),
    });
  });

  test('is refused if there are records but no summary', async () => {
    const disk = new MemoryDisk(new Map([[leaseKey(1), encodeWithChecksum({ id: 1 })]]));
    await expect(loadState(disk)).rejects.toMatchObject({
      code: 'corrupt',
      message: expect.stringContaining('no summary'),
    });
  });
});

async function wholeOrRefused(disk: MemoryDisk, core: TestCore): Promise<void> {
  try {
    const { state } = await loadState(disk);
    expect(comparableState(state)).toEqual(comparableState(core.state));
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    expect(error.code).toBe('corrupt');
  }
}

async function filled(): Promise<TestCore> {
  const core = await TestCore.open();
  core.apply({ type: 'leaseGrant', id: 0, ttlSeconds: 100 }, 1000);
  core.apply({ type: 'leaseGrant', id: 0, ttlSeconds: 10 }, 5000);
  for (let i = 0; i < 30; i++) core.apply(put(`/k/${i % 7}`, i % 3));
  core.apply({ type: 'compact', revision: 20 });
  core.trim(5);
  await core.flush();
  return core;
}

function put(key: string, lease = 0): Command {
  const operation = { type: 'put' as const, key, value: Buffer.from('the value'), lease };
  return { type: 'txn', request: { compares: [], success: [operation], failure: [] } };
}
