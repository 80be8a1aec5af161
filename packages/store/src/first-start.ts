import { existsSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { removeFileDurablySync, writeFileAtomicallySync } from '@wherry/basics';

/*
 * An empty data directory may be the mount point of a missing disk. So the command that creates a member puts a
 * file there, and the member removes it when it has created its store. The file is on the same disk as the store, so
 * no loss of files can make a later start look like the first.
 */
const firstStartFile = 'first-start';

/** @param clusterState with `existing`, the member may join a store, but not create one */
export function allowFirstStart(dataDirectory: string, clusterState?: 'existing'): void {
  mkdirSync(dataDirectory, { recursive: true, mode: 0o700 });
  writeFileAtomicallySync(join(dataDirectory, firstStartFile), clusterState ?? '');
}

export function endFirstStart(dataDirectory: string): void {
  removeFileDurablySync(join(dataDirectory, firstStartFile));
}

/** Whether a directory contains a store, or a part of one. Other files, such as lost+found, do not count. */
export function containsStore(dataDirectory: string): boolean {
  const names = existsSync(dataDirectory) ? readdirSync(dataDirectory) : [];
  return names.some((name) => /^(log|db|state(-\d+)?|acknowledged)$/.test(name));
}

/** Whether a directory has no store, and no command has allowed a new one. */
export function isStoreMissing(dataDirectory: string, clusterState = 'existing'): boolean {
  const path = join(dataDirectory, firstStartFile);
  const isAllowed = existsSync(path) && ['', clusterState].includes(readFileSync(path, 'utf8'));
  return !isAllowed && !containsStore(dataDirectory);
}
