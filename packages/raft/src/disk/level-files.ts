import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { shellWord } from '@wherry/basics';
import { corruptDiskError, type DiskError } from './disk.ts';
import { readManifest } from './level-tables.ts';

/**
 * Returns an error if the LevelDB at `path` has lost the list of its files. LevelDB itself takes a folder without CURRENT
 * for a new database, and a short manifest for an older one. In both cases it deletes the tables that it does not know.
 */
export async function findLostFile(path: string): Promise<DiskError | undefined> {
  const names = await readdir(path);
  const numbersOf = (pattern: RegExp): number[] =>
    names.filter((name) => pattern.test(name)).map((name) => Number.parseInt(name, 10));
  const logs = numbersOf(/^\d+\.log$/);
  const tables = numbersOf(/^\d+\.(ldb|sst)$/);
  // The creation of the database may have been interrupted.
  if (logs.length + tables.length === 0) return undefined;
  const pointer = join(path, 'CURRENT');
  const current = names.includes('CURRENT') ? await readFile(pointer, 'utf8') : '';
  if (!/^MANIFEST-\d+\n$/.test(current)) {
    const manifests = names.filter((name) => /^MANIFEST-\d+$/.test(name));
    return corruptDiskError(`${pointer} is missing or damaged`, pointerRemedy(pointer, manifests));
  }
  const manifestPath = join(path, current.trim());
  const { logNumber, live } = (await readManifest(path)) ?? {};
  if (logNumber === undefined || live === undefined) return corruptDiskError(`${manifestPath} is missing or damaged`);
  // LevelDB deletes a log only after the manifest names a later one.
  if (logNumber > 0 && !logs.includes(logNumber) && logs.some((number) => number > logNumber))
    return corruptDiskError(`${manifestPath} is incomplete, or ${fileName(logNumber, 'log')} beside it is missing`);
  const lost = live.values().find((number) => !tables.includes(number));
  if (lost === undefined) return undefined;
  return corruptDiskError(`${manifestPath} is incomplete, or ${fileName(lost, 'ldb')} beside it is missing`);
}

/** Returns the remedy for a file that contains only the name of another file, if there is just one candidate. */
export function pointerRemedy(path: string, [name, ...others]: readonly string[]): string | undefined {
  if (name === undefined || others.length > 0) return undefined;
  return `It was not opened. That file holds no data; to write it again, run: echo ${name} > ${shellWord(path)}`;
}

function fileName(number: number, extension: string): string {
  return `${String(number).padStart(6, '0')}.${extension}`;
}
