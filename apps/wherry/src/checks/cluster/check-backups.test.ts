import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { backupErrorFileName, backupFileName } from '@wherry/store/backup-files';
import { beforeEach, expect, test } from 'vitest';
import type { DaemonState } from '../../daemons/managers/daemon-manager.ts';
import { clusterPaths } from '../../host/paths.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { checkBackups, lateBackupProblem } from './check-backups.ts';

const hour = 3_600_000;
const now = new Date('2026-03-04T12:00:00Z');
let home: string;
beforeEach(() => {
  home = temporaryFolder();
});

function check(...flags: string[]): ReturnType<typeof checkBackups> {
  const command = ['node', 'apiserver', '--etcd-name=a', ...flags];
  const health = { url: '', path: '' };
  const service: DaemonState = { name: 'apiserver', state: 'running', startedAt: now, restarts: 0, command, health };
  return checkBackups(clusterPaths(home), { list: () => Promise.resolve([service]) }, now);
}

test('reports the latest backup and its error', async () => {
  const directory = join(home, 'backups');
  const schedule = [`--backup-dir=${directory}`, '--backup-interval=12h'];
  const note = expect.stringMatching(/have no keys.*wherry settings set backup.keys=true/);
  expect(await check()).toEqual([]);
  expect(await check(...schedule)).toEqual([{ member: 'a', directory, count: 0, hasKeys: false, note }]);
  mkdirSync(directory);
  const latest = new Date(now.getTime() - hour);
  for (const at of [latest.getTime(), 0]) writeFileSync(join(directory, backupFileName('a', at)), 'abc');
  expect(await check(...schedule)).toMatchObject([{ count: 2, latest, sizeBytes: 3, problem: undefined }]);
  writeFileSync(join(directory, backupErrorFileName('a')), 'disk full\n');
  expect(await check(...schedule)).toMatchObject([{ latest, problem: 'the last backup failed: disk full' }]);
});

test('reports a backup that is overdue, but not while the apiserver was stopped', () => {
  const nowMs = now.getTime();
  const late = (latestMs: number | undefined, startedMs: number): string | undefined =>
    lateBackupProblem({ latestMs, startedMs, intervalMs: hour, nowMs });
  expect(late(nowMs - hour, nowMs - 9 * hour)).toBeUndefined();
  expect(late(nowMs - 2 * hour, nowMs - 9 * hour)).toBe(
    'no backup since 2026-03-04T10:00:00.000Z, but one is due every 60 minutes',
  );
  expect(late(undefined, nowMs - 2 * hour)).toContain('no backup since');
  expect(late(nowMs - 9 * hour, nowMs - 1_000)).toBeUndefined();
});
