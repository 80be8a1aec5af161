import { describe, expect, test } from 'vitest';
import { applyConfigurationChange, decodeConfigurationChange, encodeConfigurationChange } from './configuration.ts';
import { RaftInvariantError } from './errors.ts';
import type { ConfigurationChange, Entry, Message, RaftLimits } from './types.ts';
import { Raft } from './raft.ts';
import { MemoryLog } from '../testing/memory-log.ts';

const data = new Uint8Array(68);

function member(
  voters: number[],
  limits: Partial<RaftLimits> = {},
  log = new MemoryLog(),
): { raft: Raft; log: MemoryLog } {
  const configuration = { voters, learners: [] };
  const raft = new Raft({ id: 1, log, hardState: log.hardState, applied: 0, configuration, random: () => 0, limits });
  return { raft, log };
}

function write({ raft, log }: { raft: Raft; log: MemoryLog }): Message[] {
  const ready = raft.ready();
  log.write(ready);
  raft.advance();
  return ready.messages;
}

function leader(limits: Partial<RaftLimits> = {}): { raft: Raft; log: MemoryLog } {
  const one = member([1, 2, 3], limits);
  one.raft.campaign(0);
  const term = 1;
  one.raft.step({ type: 'preVoteReply', from: 2, to: 1, term, granted: true }, 0);
  write(one);
  one.raft.step({ type: 'voteReply', from: 2, to: 1, term, granted: true }, 0);
  return one;
}

describe('Raft', () => {
  test('makes the only voter leader at once, and commits the entries on its disk', () => {
    const one = member([1]);
    one.raft.campaign(500);
    expect([one.raft.role, one.raft.term, one.raft.leader]).toEqual(['leader', 1, 1]);
    expect(one.raft.propose([data], 600)).toBe(true);
    expect(one.raft.takeCommitted(1000)).toEqual([]);
    write(one);
    expect(one.raft.takeCommitted(1000).map(({ entry }) => [entry.index, entry.timeMs])).toEqual([
      [1, 0],
      [2, 100],
    ]);
  });

  test('never lets the time of entries go back, even if the clock does, and continues it after a restart', () => {
    const one = member([1]);
    one.raft.campaign(500);
    one.raft.propose([data], 700.9);
    one.raft.propose([data], 100);
    expect(one.raft.clusterTimeMs(100)).toBe(200);
    write(one);
    const again = member([1], {}, one.log);
    expect(again.raft.clusterTimeMs(0)).toBeUndefined();
    again.raft.campaign(9000);
    expect(again.raft.clusterTimeMs(9001)).toBe(201);
  });

  test('refuses proposals above the limit of uncommitted entries until earlier ones are committed', () => {
    const one = leader({ maxUncommittedBytes: 250 });
    expect(one.raft.propose([data, data], 0)).toBe(true);
    expect(one.raft.propose([data], 0)).toBe(false);
    write(one);
    one.raft.step(
      { type: 'appendReply', from: 2, to: 1, term: 1, index: 3, rejected: false, hintIndex: 0, hintTerm: 0 },
      0,
    );
    one.raft.takeCommitted(1000);
    expect(one.raft.propose([data], 0)).toBe(true);
    expect(member([1, 2, 3]).raft.propose([data], 0)).toBe(false);
  });

  test('sends at most the allowed number of unanswered appends, and continues after replies', () => {
    const one = leader({ maxInflightMessages: 2, maxMessageBytes: 1 });
    const sent = (): number[] =>
      one.raft
        .takeMessages()
        .flatMap((m) => (m.to === 2 && m.type === 'append' ? m.entries.map(({ index }) => index) : []));
    const accept = (index: number): void =>
      one.raft.step(
        { type: 'appendReply', from: 2, to: 1, term: 1, index, rejected: false, hintIndex: 0, hintTerm: 0 },
        0,
      );
    write(one);
    one.raft.propose([data, data, data, data], 0);
    expect(sent()).toEqual([1]);
    expect(sent()).toEqual([]);
    accept(1);
    expect(sent()).toEqual([2, 3]);
    accept(2);
    expect(sent()).toEqual([4]);
    accept(4);
    expect(sent()).toEqual([5]);
  });

  test('refuses reads above the limit', () => {
    const { raft } = leader({ maxPendingReads: 2 });
    expect([raft.readIndex(1), raft.readIndex(2), raft.readIndex(3)]).toEqual([true, true, false]);
  });

  test('stops if its disk lost acknowledged entries', () => {
    const { raft } = member([1, 2, 3]);
    const heartbeat = { type: 'heartbeat', from: 2, to: 1, term: 1, commit: 5, context: 0 } as const;
    expect(() => raft.step(heartbeat, 0)).toThrow(RaftInvariantError);
  });

  test('allows only one Ready at a time', () => {
    const { raft } = member([1]);
    expect(() => raft.advance()).toThrow('advance() before ready()');
    raft.campaign(0);
    raft.ready();
    expect(raft.hasReady()).toBe(false);
    expect(() => raft.ready()).toThrow('ready() before advance()');
  });

  test('ignores messages for other members', () => {
    const { raft } = member([1, 2, 3]);
    raft.step({ type: 'heartbeat', from: 2, to: 3, term: 7, commit: 0, context: 0 }, 0);
    expect(raft.term).toBe(0);
  });
});

describe('a configuration change', () => {
  const change = (type: ConfigurationChange['type'], id: number): ConfigurationChange => ({ type, id, context: data });

  test('is equal after encoding and decoding', () => {
    for (const type of ['addVoter', 'addLearner', 'promote', 'remove', 'update'] as const) {
      const one = change(type, Number.MAX_SAFE_INTEGER);
      expect(decodeConfigurationChange(encodeConfigurationChange(one))).toEqual(one);
    }
    expect(() => decodeConfigurationChange(new Uint8Array(9).fill(200))).toThrow('unknown type 200');
    expect(() => decodeConfigurationChange(new Uint8Array(3))).toThrow('too short');
  });

  test('adds, promotes and removes one member, but never the last voter', () => {
    const before = { voters: [1, 2], learners: [3] };
    expect(applyConfigurationChange(before, change('addVoter', 4))).toEqual({ voters: [1, 2, 4], learners: [3] });
    expect(applyConfigurationChange(before, change('addVoter', 3))).toEqual({ voters: [1, 2, 3], learners: [] });
    expect(applyConfigurationChange(before, change('addLearner', 4))).toEqual({ voters: [1, 2], learners: [3, 4] });
    expect(applyConfigurationChange(before, change('promote', 3))).toEqual({ voters: [1, 2, 3], learners: [] });
    expect(applyConfigurationChange(before, change('remove', 3))).toEqual({ voters: [1, 2], learners: [] });
    expect(applyConfigurationChange(before, change('remove', 1))).toEqual({ voters: [2], learners: [3] });
    expect(applyConfigurationChange(before, change('update', 3))).toBe(before);
    for (const [type, id] of [
      ['addVoter', 1],
      ['addLearner', 2],
      ['promote', 2],
      ['remove', 9],
      ['update', 9],
    ] as const) {
      expect(applyConfigurationChange(before, change(type, id))).toBeUndefined();
    }
    expect(applyConfigurationChange({ voters: [1], learners: [3] }, change('remove', 1))).toBeUndefined();
  });

  describe('on a follower that has not applied it', () => {
    const asked = (raft: Raft): string[] => raft.takeMessages().map(({ type }) => type);
    /** A member with the entry of a configuration change on disk, which knows the given commit index. */
    function follower(commit: number): { raft: Raft; log: MemoryLog } {
      const one = member([1, 2, 3]);
      const entry = {
        term: 1,
        index: 1,
        timeMs: 0,
        type: 'config',
        data: encodeConfigurationChange(change('remove', 3)),
      };
      const append = { type: 'append', from: 2, to: 1, term: 1, prevIndex: 0, prevTerm: 0, commit } as const;
      one.raft.step({ ...append, entries: [entry as Entry] }, 0);
      write(one);
      one.raft.takeMessages();
      return one;
    }

    test('prevents the follower from campaigning if it is committed', () => {
      const { raft } = follower(1);
      for (let tick = 0; tick < 100; tick++) raft.tick(tick);
      raft.campaign(100);
      raft.step({ type: 'timeoutNow', from: 2, to: 1, term: 1 }, 100);
      expect([raft.role, raft.term, asked(raft)]).toEqual(['follower', 1, []]);
      expect(raft.takeCommitted(1000).at(-1)?.configuration).toEqual({ voters: [1, 2], learners: [] });
      raft.campaign(100);
      expect([raft.role, asked(raft)]).toEqual(['preCandidate', ['preVote']]);
    });

    test('does not prevent the follower from campaigning if it may never be committed', () => {
      const { raft } = follower(0);
      raft.campaign(100);
      expect([raft.role, asked(raft)]).toEqual(['preCandidate', ['preVote', 'preVote']]);
    });
  });
});
