import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { shellWord, writeFileAtomically } from '@wherry/basics';
import { type ClusterPaths, commandFor } from '../../host/paths.ts';
import { makeBackup } from '../../store/backups/make-backup.ts';
import { verifyRestorable } from '../../store/backups/restore-plan.ts';
import { copyFolder, keptPath, setStoreAside } from '../../store/move-store.ts';
import { readStoppedStore } from '../../store/read-store.ts';

/**
 * Saves the store and the keys of a stopped control plane, which may have their last copy. If no backup can be made,
 * for example because the store is damaged, it keeps the files themselves.
 * @returns a message for the user
 */
export async function keepLastCopy(paths: ClusterPaths, warn: (message: string) => void): Promise<string> {
  const folder = keptPath(paths, 'reset');
  const file = `${folder}.backup`;
  const reason = 'No majority of the store has answered, so this host may have had the last copy of the cluster.';
  mkdirSync(dirname(folder), { recursive: true, mode: 0o700 });
  try {
    const source = { store: readStoppedStore(paths), near: file, now: new Date(), warn };
    await writeFileAtomically(file, makeBackup(paths, source));
    await verifyRestorable(file, paths);
    return `${reason}\nA backup is kept at ${file}. To bring the cluster back, run:\n  ${commandFor(paths, `restore ${shellWord(file)}`)}\n`;
  } catch (error) {
    rmSync(file, { force: true });
    warn(`no backup was made: ${(error as Error).message.replace(/ Choose one:[^]*/, '')}`);
  }
  // With --home, these folders are inside the configuration folder.
  if (existsSync(paths.config)) copyFolder(paths.config, join(folder, 'config'), [paths.state, paths.run, paths.log]);
  const store = setStoreAside(paths, { name: 'apiserver' }, folder);
  return `${reason}\nIts ${store === undefined ? 'keys' : 'store and keys'} are kept in ${folder}\n`;
}
