/** Functions for backup files that need no open store. `wherry etcd snapshot` uses them. */
export { readStoredMembers, restoreStore, type RestoreOptions } from './disk/restore.ts';
export { snapshotStatus, type SnapshotStatus } from './disk/snapshot.ts';
export { startsLikeSnapshot } from './disk/snapshot-format.ts';
