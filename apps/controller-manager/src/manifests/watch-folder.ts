import { existsSync, watch } from 'node:fs';
import { dirname } from 'node:path';

/**
 * Returns a signal that aborts when a folder may have changed, or with `until`. The folder need not exist.
 * @throws {Error} if its parent is missing, or the kernel has no watches left
 */
export function watchFolder(folder: string, until: AbortSignal): AbortSignal {
  const changed = new AbortController();
  const { signal } = changed;
  const end = (): void => changed.abort();
  if (until.aborted) end();
  until.addEventListener('abort', end, { signal });
  try {
    watch(dirname(folder), { signal }, end).on('error', end);
    if (existsSync(folder)) watch(folder, { signal }, end).on('error', end);
  } catch (error) {
    end();
    throw error;
  }
  return signal;
}
