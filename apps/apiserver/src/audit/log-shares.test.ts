import { expect, test } from 'vitest';
import { LogShares } from './log-shares.ts';

test('one client may fill a twentieth of a file and all clients a quarter, until the next rotation', () => {
  const shares = new LogShares(1_000);
  expect([shares.take('a', 50), shares.take('a', 1)]).toEqual([true, false]);
  expect(['b', 'c', 'd', 'e', 'f'].map((client) => shares.take(client, 50))).toEqual([true, true, true, true, false]);
  shares.reset();
  expect([shares.take('a', 50), shares.take('f', 50)]).toEqual([true, true]);
});
