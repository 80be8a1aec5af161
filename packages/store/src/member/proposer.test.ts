import { systemClock } from '@wherry/raft';
import { expect, test } from 'vitest';
import { decodeBatch } from '../core/batch-codec.ts';
import type { Command } from '../core/command.ts';
import { StorageError } from '../interface/storage.ts';
import { defaultLimits } from './options.ts';
import { Proposer } from './proposer.ts';

const command = (id: number): Command => ({ type: 'leaseKeepAlive', id });
const microtasks = async (): Promise<void> => {
  for (let n = 0; n < 10; n++) await Promise.resolve();
};

/**
 * Creates a proposer. Returns the ids of the commands in each entry that it sent, and functions that start the next
 * turn of the event loop.
 */
function open() {
  const entries: number[][] = [];
  const turns: (() => void)[] = [];
  const proposer = new Proposer({
    origin: 1,
    clock: { ...systemClock, turn: () => new Promise((resolve) => turns.push(resolve)) },
    limits: defaultLimits,
    send(payloads) {
      for (const data of payloads) entries.push(decodeBatch(data).commands.map((one) => (one as { id: number }).id));
      return true;
    },
    isLeaderSince: () => true,
    term: () => 1,
  });
  const propose = (id: number): void => void proposer.propose(command(id), 10).catch(() => undefined);
  return { proposer, propose, entries, turns };
}

test('counts the proposals that fail', async () => {
  const { proposer, propose } = open();
  for (const id of [1, 2]) propose(id);
  proposer.close(new StorageError('closed', 'closed'));
  await microtasks();
  expect(proposer.failed).toBe(2);
});

test('sends concurrent commands at once in one entry if no other entry is in flight', async () => {
  const { propose, entries, turns } = open();
  for (const id of [1, 2, 3]) propose(id);
  await microtasks();
  expect(entries).toEqual([[1, 2, 3]]);
  expect(turns).toEqual([]);
});

test('collects commands for a turn of the event loop while an entry is in flight', async () => {
  const { propose, entries, turns } = open();
  propose(1);
  await microtasks();
  propose(2);
  await microtasks();
  propose(3);
  await microtasks();
  expect(entries).toEqual([[1]]);
  turns.shift()?.();
  await microtasks();
  expect(entries).toEqual([[1], [2, 3]]);
});
