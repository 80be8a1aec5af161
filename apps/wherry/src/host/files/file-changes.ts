import { statSync, watch } from 'node:fs';

/** Returns a text that changes when a file is written, replaced or lost, or when a folder gains or loses an entry. */
export function fileVersion(path: string): string {
  try {
    const stat = statSync(path, { throwIfNoEntry: false });
    return stat === undefined ? 'missing' : `${stat.dev} ${stat.ino} ${stat.size} ${stat.ctimeMs}`;
  } catch (error) {
    return (error as Error).message;
  }
}

/** Calls `onChange` after changes in the folders, and at once if one cannot be watched. */
export function watchFolders(folders: readonly string[], onChange: () => void): Disposable {
  const watchers = new DisposableStack();
  for (const folder of folders) {
    try {
      const watcher = watch(folder, onChange).on('error', onChange);
      watchers.defer(() => watcher.close());
    } catch {
      // The folder is missing, or inotify is at a limit. The caller then polls.
      onChange();
    }
  }
  return watchers;
}
