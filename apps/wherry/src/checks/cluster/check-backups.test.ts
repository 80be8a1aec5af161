import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { backupFileName } from '@wherry/store/backup-files';
import { beforeEach, expect, test } from 'vitest';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import { writeHost } from '../../host/host.ts';
import { clusterPaths } from '../../host/paths.ts';
import { writeBackupRecord } from '../../life-cycle/backups/write-record.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { checkBackups, lateBackupProblem } from './check-backups.ts';

const hour = 3_600_000;
const now = new Date('2026-03-04T12:00:00Z');
let home: string;
beforeEach(() => {
  home = temporaryFolder();
});

test('reports the latest backup and its error', async () => {
  const paths = clusterPaths(home);
  const check = () => checkBackups(paths, { list: async () => [] }, now);
  expect(await check()).toEqual([]);
  const cluster = { ...defaultClusterConfiguration(), backup: { interval: '12h' } };
  writeHost(paths, { role: 'control-plane', nodeName: 'a', nodeIp: '', runtimeEndpoint: '', cluster, complete: true });
  writeFileSync(join(paths.state, 'sysctls-before.json'), '{}');
  const directory = join(paths.state, 'backups');
  const note = expect.stringMatching(/have no keys.*wherry settings set backup.keys=true/);
  expect(await check()).toEqual([{ member: 'a', directory, count: 0, hasKeys: false, note }]);
  for (const folder of [directory, paths.kubeletRoot]) mkdirSync(folder);
  const latest = new Date(now.getTime() - hour);
  for (const at of [latest.getTime(), 0]) writeFileSync(join(directory, backupFileName('a', at)), 'abc');
  expect(await check()).toMatchObject([{ count: 2, latest, sizeBytes: 3, problem: undefined }]);
  await writeBackupRecord(paths, { failure: { atMs: now.getTime(), message: 'disk full' } });
  expect(await check()).toMatchObject([{ latest, problem: `the last backup failed: ${now.toISOString()} disk full` }]);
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
  // A host that restarts more often than its backups are due must not hide that they have ended.
  expect(late(nowMs - 9 * hour, nowMs - hour / 2)).toContain('no backup since 2026-03-04T03:00:00.000Z');
});
