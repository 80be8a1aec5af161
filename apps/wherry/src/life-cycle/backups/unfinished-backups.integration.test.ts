import { spawn } from 'node:child_process';
import { utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '@wherry/harness/wait';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { checkBackups } from '../../checks/cluster/check-backups.ts';
import type { DaemonManager } from '../../daemons/managers/daemon-manager.ts';
import { writeHost } from '../../host/host.ts';
import { isBackupDue, isBackupRunning, lockBackups, scheduleOf } from '../../store/backups/schedule.ts';
import { HostWithVolumes } from '../../testing/host-with-volumes.ts';
import { runScheduledBackup } from './scheduled-backup.ts';
import { writeBackupRecord } from './write-record.ts';

let host: HostWithVolumes;
let lockPath: string;
beforeEach(() => {
  host = new HostWithVolumes();
  host.addVolume('shop/db');
  lockPath = join(host.paths.run, 'backup.lock');
});
afterEach(() => void vi.useRealTimers());

/** Times are days and hours of one month in the future, such as `01T08`. */
const dateOf = (time: string) => new Date(`2099-01-${time}:00:00Z`);
const daemons = { list: async () => [{ startedAt: dateOf('01T00') }] } as Pick<DaemonManager, 'list'>;
const health = async (time: string) => (await checkBackups(host.paths, daemons, dateOf(time)))[0]!;
const setStartOfRun = (time: string) => utimesSync(lockPath, dateOf(time), dateOf(time));
const setLastSuccess = (time: string) => writeBackupRecord(host.paths, { succeededAtMs: dateOf(time).getTime() });

function backUp(time: string): Promise<string> {
  vi.setSystemTime(dateOf(time));
  return runScheduledBackup(host.paths, host.record, scheduleOf(host.paths, host.record)!);
}

function setCommand(command: string): void {
  Object.assign(host.record.hostBackup!, { command });
  writeHost(host.paths, host.record);
}

test('a running backup becomes overdue, although it has written a file', async () => {
  await backUp('02T08');
  await setLastSuccess('01T08');
  using _lock = await lockBackups(host.paths);
  setStartOfRun('02T08');
  expect((await health('02T10')).problem).toContain('no backup since 2099-01-01T08');
  expect(await health('02T09')).toMatchObject({ problem: undefined, note: expect.stringContaining('running since') });
});

test('the files of runs that were killed do not count', async () => {
  await backUp('03T08');
  await setLastSuccess('01T08');
  expect((await health('03T09')).problem).toContain('no backup since 2099-01-01T08');
});

test('a run that does not end is reported before the next one is due, and the remedy ends it', async () => {
  await backUp('01T08');
  const stuck = spawn('sleep', ['600']);
  onTestFinished(() => void stuck.kill());
  writeFileSync(lockPath, `${stuck.pid} sleep 600\n`);
  await eventually(() => isBackupRunning(host.paths));
  setStartOfRun('01T09');
  const { problem, remedy } = await health('01T16');
  expect(problem).toContain('running since 2099-01-01T09');
  host.sh(/"(kill \d+)".*wherry backup --scheduled/.exec(remedy!)![1]!);
  await backUp('01T16');
  expect(await health('01T16')).toMatchObject({ problem: undefined, note: undefined });
});

test('a file whose copy was interrupted is reported at once', async () => {
  setCommand('/bin/true');
  await backUp('01T10');
  await setLastSuccess('01T08');
  expect((await health('01T10')).problem).toContain('/bin/true has not finished');
  await backUp('01T11');
  expect((await health('01T11')).problem).toBeUndefined();
});

test('a backup whose command takes the file away is not repeated before its time', async () => {
  setCommand('/bin/rm');
  await backUp('03T08');
  expect(await isBackupDue(host.paths, host.record, dateOf('04T07'))).toBe(false);
  expect((await health('04T07')).problem).toBeUndefined();
  expect(await isBackupDue(host.paths, host.record, dateOf('04T08'))).toBe(true);
});
