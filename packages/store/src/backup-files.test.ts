import { expect, test } from 'vitest';
import { backupFileName, findBackupsOfMember, delayUntilNextBackup } from './backup-files.ts';

const at = Date.parse('2026-03-04T05:06:07.890Z');

test('names backups after their member and time', () => {
  expect(backupFileName('host-1', at)).toBe('wherry-host-1-20260304T050607Z.backup');
});

test('finds only the backups of its own member, the newest first', () => {
  const [old, latest] = [backupFileName('host', at - 60_000), backupFileName('host', at)];
  const others = ['wherry-host.error', 'notes.txt', `${latest}.part`, backupFileName('host-2', at), `my-${latest}`];
  const impossible = 'wherry-host-20269999T050607Z.backup';
  expect(findBackupsOfMember('host', [old, ...others, impossible, latest]).map(({ name }) => name)).toEqual([
    latest,
    old,
  ]);
});

test('waits one interval after the latest backup, also across restarts', () => {
  const backups = findBackupsOfMember('host', [backupFileName('host', at)]);
  const second = Math.floor(at / 1000) * 1000;
  expect(delayUntilNextBackup(backups, 60_000, second + 20_000)).toBe(40_000);
  expect(delayUntilNextBackup(backups, 60_000, second + 90_000)).toBe(0);
  expect(delayUntilNextBackup([], 60_000, at)).toBe(0);
  // The clock was wrong when the backup was made.
  expect(delayUntilNextBackup(backups, 60_000, second - 3_600_000)).toBe(0);
});
