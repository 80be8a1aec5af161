import { describe, expect, test } from 'vitest';
import { RaftInvariantError } from './errors.ts';
import { RaftLog } from './raft-log.ts';
import { MemoryLog } from '../testing/memory-log.ts';
import type { Entry } from './types.ts';

function entries(term: number, from: number, to: number): Entry[] {
  const list: Entry[] = [];
  for (let index = from; index <= to; index++) {
    list.push({ term, index, timeMs: index, type: 'normal', data: new Uint8Array(68) });
  }
  return list;
}

function disk(...logs: Entry[][]): MemoryLog {
  const log = new MemoryLog();
  log.write({ entries: logs.flat(), messages: [] });
  return log;
}

const configuration = { voters: [1], learners: [] };

describe('RaftLog', () => {
  test('marks written entries as stable only up to the first one that was replaced during the write', () => {
    const stored = disk(entries(1, 1, 2));
    const log = new RaftLog(stored, 0, 0);
    log.append(entries(1, 3, 6));
    stored.write({ entries: log.startWrite().entries, messages: [] });
    log.append(entries(2, 5, 5));
    log.finishWrite();
    expect([log.stable, log.lastIndex, log.term(5), log.hasUnstable]).toEqual([4, 5, 2, true]);
    expect(log.startWrite().entries).toEqual(entries(2, 5, 5));
  });

  test('writes an entry again if it was replaced and then restored during a write', () => {
    const log = new RaftLog(disk(entries(1, 1, 2)), 0, 0);
    log.append(entries(1, 3, 4));
    log.startWrite();
    log.append(entries(2, 4, 4));
    log.append(entries(1, 4, 4));
    log.finishWrite();
    expect([log.stable, log.startWrite().entries]).toEqual([3, entries(1, 4, 4)]);
  });

  test('keeps a snapshot that replaces the entries of a running write, until it is written itself', () => {
    const stored = disk(entries(1, 1, 2));
    const log = new RaftLog(stored, 0, 0);
    log.append(entries(1, 3, 9));
    log.startWrite();
    const metadata = { index: 5, term: 2, timeMs: 5, configuration };
    log.restore(metadata);
    log.finishWrite();
    expect([log.lastIndex, log.lastTerm, log.commit, log.compacted.index]).toEqual([5, 2, 5, 5]);
    log.append(entries(2, 6, 6));
    const written = log.startWrite();
    expect(written).toEqual({ snapshot: metadata, entries: entries(2, 6, 6) });
    log.append(entries(2, 7, 7));
    stored.write({ snapshot: metadata, entries: written.entries, messages: [] });
    log.finishWrite();
    expect([log.stable, log.lastIndex, log.term(6), log.hasUnstable]).toEqual([6, 7, 2, true]);
  });

  test('keeps the later of two snapshots while the earlier one is being written', () => {
    const log = new RaftLog(disk(), 0, 0);
    log.restore({ index: 5, term: 1, timeMs: 5, configuration });
    log.startWrite();
    const later = { index: 8, term: 1, timeMs: 8, configuration };
    log.restore(later);
    log.finishWrite();
    expect(log.startWrite().snapshot).toBe(later);
  });

  test('reads stable and unstable entries together, up to a size but at least one entry', () => {
    const log = new RaftLog(disk(entries(1, 1, 3)), 0, 0);
    log.append(entries(1, 4, 6));
    const read = (from: number, to: number, maxBytes: number): number[] =>
      log.entries(from, to, maxBytes).map(({ index }) => index);
    expect(read(2, 7, 1000)).toEqual([2, 3, 4, 5, 6]);
    expect(read(2, 7, 350)).toEqual([2, 3, 4]);
    expect(read(2, 7, 250)).toEqual([2, 3]);
    expect(read(3, 7, 1)).toEqual([3]);
    expect(read(4, 7, 1)).toEqual([4]);
    expect(read(5, 5, 1000)).toEqual([]);
  });

  test('finds the last index with at most a given term, or the one before the start of the log', () => {
    const log = new RaftLog(disk(entries(2, 1, 3), entries(4, 4, 6)), 0, 0);
    log.append(entries(5, 7, 8));
    expect(log.lastIndexUpToTerm(8, 5)).toBe(8);
    expect(log.lastIndexUpToTerm(8, 4)).toBe(6);
    expect(log.lastIndexUpToTerm(8, 3)).toBe(3);
    expect(log.lastIndexUpToTerm(2, 3)).toBe(2);
    expect(log.lastIndexUpToTerm(8, 1)).toBe(0);
    log.restore({ index: 9, term: 5, timeMs: 9, configuration });
    expect(log.lastIndexUpToTerm(20, 4)).toBe(8);
  });

  test('never replaces committed entries and never leaves a gap', () => {
    const log = new RaftLog(disk(entries(1, 1, 3)), 2, 0);
    expect(() => log.append(entries(2, 2, 2))).toThrow(RaftInvariantError);
    expect(() => log.append(entries(2, 5, 5))).toThrow(RaftInvariantError);
    log.append(entries(2, 3, 3));
    expect(log.lastTerm).toBe(2);
  });

  test('refuses a stored log that ends before its commit index or starts after the applied index', () => {
    expect(() => new RaftLog(disk(entries(1, 1, 3)), 4, 0)).toThrow('the log ends at 3, but 4 was committed');
    const stored = disk(entries(1, 1, 3));
    stored.compact(2);
    expect(() => new RaftLog(stored, 2, 1)).toThrow('the log was compacted up to 2, but the state ends at 1');
  });
});
