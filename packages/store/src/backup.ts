/** Functions for backup files and data directories that need no running store. */
export { addBackup, identifyCluster, recordBackupError } from './backup-rotation.ts';
export { readStoredMembers, restoreStore, type RestoreOptions } from './disk/restore.ts';
export { readOldestValue, readVersions, snapshotStatus, type SnapshotStatus } from './disk/snapshot.ts';
export { startsLikeSnapshot } from './disk/snapshot-format.ts';
export { readStoppedMember } from './member/stopped-member.ts';
