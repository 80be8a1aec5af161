import {
  backupOverdueAnnotation,
  lastBackupAnnotations,
  losesBackupsOn,
  scheduledByAnnotation,
  type PersistentVolume,
} from '@wherry/api';
import { backupFileName } from '@wherry/store/backup-files';
import { expect, test } from 'vitest';

const time = '2027-01-01T00:00:00Z';
const scheduled = (node: string) => ({ time, node, file: `/backups/${backupFileName(node, Date.parse(time))}` });
const manual = (node: string) => ({ time, node, file: '/root/saved.backup' });

function volumeAfter(...backups: ReturnType<typeof manual>[]): PersistentVolume {
  const volume = { metadata: { name: 'v', annotations: {} }, spec: {} };
  for (const backup of backups) Object.assign(volume.metadata.annotations, lastBackupAnnotations(backup, volume));
  return volume;
}

function losesBackupsOnB(volume: PersistentVolume, overdue = ''): boolean {
  const node = { metadata: { name: 'b', annotations: { [backupOverdueAnnotation]: overdue } }, spec: {} };
  return losesBackupsOn(volume, node, Date.parse(time));
}

test('only a scheduled backup begins or continues the schedule of a volume', () => {
  expect(losesBackupsOnB(volumeAfter(manual('a')))).toBe(false);
  expect(losesBackupsOnB(volumeAfter(scheduled('a'), manual('a'), manual('b')))).toBe(true);
  expect(losesBackupsOnB(volumeAfter(scheduled('a'), scheduled('b')))).toBe(false);
});

test('the schedule of the new node counts until it is overdue', () => {
  expect(losesBackupsOnB(volumeAfter(scheduled('a')), '2027-01-02T00:00:00Z')).toBe(false);
  expect(losesBackupsOnB(volumeAfter(scheduled('a')), '2026-12-31T00:00:00Z')).toBe(true);
});

test('a backup of version 0.4.0 counts, unless the owner wants no more', () => {
  const volume = volumeAfter(scheduled('a'));
  delete volume.metadata.annotations![scheduledByAnnotation];
  expect(losesBackupsOnB(volume)).toBe(true);
  volume.metadata.annotations![scheduledByAnnotation] = '';
  expect(losesBackupsOnB(volume)).toBe(false);
});
