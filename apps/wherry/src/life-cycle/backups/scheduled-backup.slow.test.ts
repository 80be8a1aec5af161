import { globSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { readBackupRecord } from '@wherry/host';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { writeProgress } from '../../certs/rotation/host-progress.ts';
import { stages } from '../../certs/rotation/stages.ts';
import { checkBackups } from '../../checks/cluster/check-backups.ts';
import { writeHost } from '../../host/host.ts';
import { isBackupDue, nextBackupMs, scheduleOf } from '../../store/backups/schedule.ts';
import { HostWithVolumes } from '../../testing/host-with-volumes.ts';
import { openDirectoryForKeys } from './backup-directory.ts';
import { runScheduledBackup } from './scheduled-backup.ts';

let host: HostWithVolumes;
let volume: string;
beforeEach(() => {
  host = new HostWithVolumes();
  volume = host.addVolume('shop/db');
});
afterEach(() => void vi.useRealTimers());

/** Times are days and hours of one month in the future, such as `01T08`. */
const dateOf = (time: string) => new Date(`2099-01-${time}:00:00Z`);
const savedTimes = () =>
  globSync(`${host.directory}/*.backup`)
    .map((path) => /\d\dT\d\d(?=0000Z)/.exec(path)![0])
    .toSorted();
const isDue = (time: string) => isBackupDue(host.paths, host.record, dateOf(time));
const health = async () => (await checkBackups(host.paths, { list: async () => [] }, new Date()))[0]!;

function backUp(time: string) {
  vi.setSystemTime(dateOf(time));
  return host.wherry('backup', '--scheduled');
}

test('the time of the next backup is the first at which one is due', async () => {
  await backUp('01T08');
  const atMs = await nextBackupMs(host.paths, host.record, dateOf('01T08'));
  expect(await isBackupDue(host.paths, host.record, new Date(atMs - 1))).toBe(false);
  expect(await isBackupDue(host.paths, host.record, new Date(atMs))).toBe(true);
});

test.for([
  ['is gone', 'mkdir usb'],
  ['is an empty mount point', 'mkdir -p usb/wherry'],
  ['has only stray backups', 'mkdir -p usb/wherry; cp disk/wherry/* usb/wherry'],
  ['is a link to nothing', 'mkdir usb; ln -s nothing usb/wherry'],
] as const)('nothing is written while the directory %s', async ([, leftOnRootDisk]) => {
  await backUp('01T08');
  const before = host.sh(`mv usb disk; ${leftOnRootDisk}; find usb`);
  expect((await health()).problem).toContain(`${host.directory} is gone`);
  expect(await isDue('01T09')).toBe(true);
  expect((await backUp('01T09')).err).toContain('Mount its disk');
  expect(readBackupRecord(host.paths.kubeletRoot)?.failure).toBeDefined();
  expect((await host.wherry('backup', '--volumes', 'usb/wherry/before-upgrade')).code).toBe(1);
  expect(host.sh('find usb')).toBe(before);
  host.sh('rm -r usb; mv disk usb');
  expect((await health()).remedy).toContain('wherry backup --scheduled');
  await backUp('01T10');
  expect(await health()).toMatchObject({ count: 2, problem: undefined });
});

test('the printed command accepts a new disk, and two disks can then take turns', async () => {
  await backUp('01T08');
  host.sh('mv usb first');
  host.sh((await backUp('02T08')).err.split('run: ')[1]!);
  expect((await backUp('02T09')).code).toBe(0);
  host.sh('mv usb second; mv first usb');
  expect((await backUp('03T09')).code).toBe(0);
});

test('the owner may move all backups away, and delete the default directory', async () => {
  await backUp('01T08');
  host.sh('find usb -type f -delete');
  expect((await backUp('02T08')).code).toBe(0);
  writeHost(host.paths, { ...host.record, hostBackup: { volumes: true } });
  await backUp('03T08');
  host.sh('rm -r state/backups');
  expect((await backUp('04T08')).code).toBe(0);
});

test('a host without its data disk makes no empty backup, and names the disk', async () => {
  await backUp('01T08');
  host.sh('mv state disk; mkdir state');
  expect((await backUp('02T08')).err).toContain('Mount its disk');
  expect((await health()).problem).toContain(host.paths.state);
  expect(savedTimes()).toEqual(['01T08']);
  expect(host.sh('ls -A state')).toBe('');
});

test('additional backups do not displace those of earlier days', async () => {
  for (const time of ['01T08', '02T08', '03T08', '03T09', '03T10']) await backUp(time);
  expect(savedTimes()).toEqual(['01T08', '02T08', '03T10']);
  await backUp('04T10');
  expect(savedTimes()).toEqual(['02T08', '03T10', '04T10']);
});

test('a rotation of keys causes one backup at its end, and does not pause the schedule', async () => {
  await backUp('01T08');
  utimesSync(join(host.paths.pki, 'ca.crt'), dateOf('01T09'), dateOf('01T09'));
  for (const stage of Object.values(stages)) {
    writeProgress(host.paths, { version: 1, id: 'new', stage });
    expect(await isDue('01T10')).toBe(stage === stages.drop);
    expect(await isDue('02T08')).toBe(true);
  }
});

test('the last copy of a missing volume stays after backup.volumes is turned off', async () => {
  await backUp('01T08');
  host.sh(`rm -r ${volume}`);
  vi.setSystemTime(dateOf('02T08'));
  const schedule = { ...scheduleOf(host.paths, host.record)!, keys: true, volumes: undefined, retention: 1 } as const;
  await runScheduledBackup(host.paths, host.record, schedule);
  expect(savedTimes()).toEqual(['01T08', '02T08']);
});

test('the other volumes are saved without one that fails, whose last copy stays', async () => {
  host.addVolume('shop/other');
  await backUp('01T08');
  host.sh(`mv ${volume} away`);
  for (const time of ['02T08', '03T08', '04T08', '05T08']) expect((await backUp(time)).code).toBe(1);
  expect(savedTimes()).toEqual(['01T08', '03T08', '04T08', '05T08']);
  expect((await health()).problem).toContain('(claim shop/db)');
  expect(await isDue('05T09')).toBe(false);
  host.sh(`mv away ${volume}`);
  await backUp('06T08');
  expect(savedTimes()).toEqual(['04T08', '05T08', '06T08']);
  expect((await health()).problem).toBeUndefined();
});

test('the last backup of a volume that has moved away stays until its old folder is pruned', async () => {
  host.addVolume('shop/other');
  await backUp('01T08');
  const record = `${host.paths.kubeletRoot}/persistent-volumes/$(basename ${volume})`;
  host.sh(`mv ${volume} ${volume}.old-1; mv ${record} ${record}.old-1`);
  for (const time of ['02T08', '03T08', '04T08']) expect((await backUp(time)).code).toBe(0);
  expect(savedTimes()).toEqual(['01T08', '02T08', '03T08', '04T08']);
  host.sh(`rm ${record}.old-1`);
  await backUp('05T08');
  expect(savedTimes()).toEqual(['03T08', '04T08', '05T08']);
});

test('the backup after a CA rotation stays out of a directory that was chosen for backups without keys', async () => {
  const { paths, record, directory } = host;
  expect(await openDirectoryForKeys(paths, { ...record, hostBackup: { directory } })).toBe(
    join(paths.state, 'backups'),
  );
  expect(await openDirectoryForKeys(paths, { ...record, hostBackup: { directory, keys: true } })).toBe(directory);
});
