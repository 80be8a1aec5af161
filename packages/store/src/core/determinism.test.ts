import { MemoryDisk } from '@wherry/raft/disk';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { cases } from '@wherry/harness/cases';
import { importSnapshot, exportSnapshot } from '../disk/snapshot.ts';
import { command } from '../testing/arbitrary.ts';
import { TestCore, comparableState, type LogEntry } from '../testing/test-core.ts';
import { decodeBatch, encodeBatch } from './batch-codec.ts';
import type { Command } from './command.ts';

/**
 * One log entry. With `again` it may repeat an earlier batch, and with `skipped` the previous batch of the proposer is
 * missing.
 */
interface Step {
  commands: Command[];
  again: number;
  skipped: boolean;
  origin: number;
}

const step: fc.Arbitrary<Step> = fc.record({
  commands: fc.array(command, { maxLength: 3 }),
  again: fc.nat(8),
  skipped: fc.integer({ min: 0, max: 9 }).map((n) => n === 0),
  origin: fc.integer({ min: 1, max: 70 }),
});

describe('members that apply the same log', () => {
  test('have the same state and chain, even after a restart or a snapshot', async () => {
    await fc.assert(
      fc.asyncProperty(
        fc.array(step, { minLength: 2, maxLength: 40 }),
        fc.nat(),
        fc.nat(5),
        async (steps, cut, trimmed) => {
          const log = entriesOf(steps);
          const middle = cut % log.length;
          const first = await TestCore.open();
          const restarted = new MemoryDisk();
          for (const entry of log.slice(0, middle)) first.applyEntry(entry);
          first.trim(trimmed);
          await first.flush();
          await importSnapshot(exportSnapshot(first.disk), restarted);

          const second = await TestCore.open(restarted);
          second.adoptValues(first);
          // The second core flushes and trims at other times than the first one.
          for (const [i, entry] of log.slice(middle).entries()) {
            first.applyEntry(entry);
            second.applyEntry(entry);
            if (i % 3 === 0) await second.flush();
            if (i % 4 === 1) second.trim(2);
          }
          expect(comparableState(second.state)).toEqual(comparableState(first.state));
          expect(second.chain).toBe(first.chain);
          expect(await second.hash()).toBe(await first.hash());
          await expectSameWhenTrimmed(first, second);
        },
      ),
      { numRuns: Number(process.env['MODEL_RUNS'] ?? cases(400)) },
    );
  });

  test('detect whether their content differs', async () => {
    const one = await TestCore.open();
    const other = await TestCore.open();
    for (let i = 0; i < 10; i++) for (const core of [one, other]) core.apply(put(`/${i}`, 'same'));
    const asOf = one.state.revision;
    const chain = one.chain;
    one.apply(put('/x', 'this'));
    other.apply(put('/x', 'that'));
    const verify = (revision: number, of: number): Command => ({ type: 'verify', revision, chain: of });
    expect(other.apply(verify(asOf, chain)).diverged).toBe(undefined);
    expect(other.apply(verify(one.state.revision, one.chain)).diverged).toBe(true);
    expect(one.apply(verify(one.state.revision, one.chain)).diverged).toBe(undefined);
    // A core cannot compare revisions that it does not have yet, or that are older than its history.
    expect(one.apply(verify(one.state.revision + 1, 7)).diverged).toBe(undefined);
    expect(one.apply(verify(0, 7)).diverged).toBe(undefined);
    expect(await other.hash(asOf)).toBe(await one.hash(asOf));
    expect(await other.hash()).not.toBe(await one.hash());
  });

  test('know the chain of many past revisions, also after a restart', async () => {
    const core = await TestCore.open();
    const chains: number[] = [];
    for (let i = 0; i < 20_000; i++) {
      core.apply(put(`/${i % 10}`, String(i)));
      chains[core.state.revision] = core.chain;
    }
    await core.flush();
    const again = await TestCore.open(core.disk);
    for (const { state } of [core, again]) {
      for (const back of [0, 1, 100, 10_000]) {
        expect(state.chainHistory.at(state.revision - back)).toBe(chains[state.revision - back]);
      }
      expect(state.chainHistory.at(100)).toBe(undefined);
      expect(state.chainHistory.at(state.revision + 1)).toBe(undefined);
    }
  });
});

async function expectSameWhenTrimmed(first: TestCore, second: TestCore): Promise<void> {
  for (const core of [first, second]) {
    core.trim(Number.POSITIVE_INFINITY);
    await core.flush();
  }
  expect(await recordsOf(second)).toEqual(await recordsOf(first));
}

async function recordsOf({ disk }: TestCore): Promise<[string, string][]> {
  const records: [string, string][] = [];
  for await (const page of disk.pages()) for (const [key, value] of page) records.push([key, value.toString('latin1')]);
  return records;
}

function put(key: string, value: string): Command {
  const operation = { type: 'put' as const, key, value: Buffer.from(value) };
  return { type: 'txn', request: { compares: [], success: [operation], failure: [] } };
}

/**
 * Creates log entries with sequence numbers like those of real proposers. The batches pass through the codec, as in a
 * real log.
 */
function entriesOf(steps: Step[]): LogEntry[] {
  const entries: LogEntry[] = [];
  const next = new Map<number, number>();
  for (const [i, { commands, again, skipped, origin }] of steps.entries()) {
    const repeated = entries.at(-again);
    if (again > 0 && again < 3 && repeated !== undefined) {
      entries.push({ ...repeated, timeMs: i * 400 });
      continue;
    }
    const sequence = (next.get(origin) ?? 1) + (skipped ? 1 : 0);
    next.set(origin, sequence + 1);
    const batch = { origin, sequence, settledBelow: Math.max(0, sequence - 3), commands };
    entries.push({ timeMs: i * 400, batch: decodeBatch(encodeBatch(batch)) });
  }
  return entries;
}
