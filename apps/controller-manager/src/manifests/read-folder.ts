import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { readTextFile } from '@wherry/basics';
import { checkOnlyRootCanWrite } from '@wherry/host';
import type { Problem } from './problems.ts';

export interface ManifestFile {
  readonly path: string;
  readonly text: string;
}

export interface ManifestFolder {
  /** In alphabetical order. */
  readonly files: readonly ManifestFile[];
  readonly problems: readonly Problem[];
}

const maxFiles = 1_000;
const maxFolderMib = 16;
/** Names with a dot in front are skipped, because editors and rsync use them for unfinished files. */
const manifestName = /^[^.].*\.(yaml|yml|json)$/;

/** Reads the manifests that root alone can change. A folder that does not exist is empty. */
export async function readManifestFolder(folder: string): Promise<ManifestFolder> {
  let names: string[];
  try {
    names = (await readdir(folder)).filter((name) => manifestName.test(name)).toSorted();
    if (names.length > 0) await checkOnlyRootCanWrite(folder);
    if (names.length > maxFiles) throw new Error(`the folder has more than ${maxFiles} manifests`);
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return { files: [], problems: code === 'ENOENT' ? [] : [{ path: folder, reason: 'ManifestNotRead', message }] };
  }
  const files: ManifestFile[] = [];
  const problems: Problem[] = [];
  let freeBytes = maxFolderMib * 2 ** 20;
  for (const path of names.map((name) => join(folder, name))) {
    try {
      await checkOnlyRootCanWrite(path);
      const entry = await stat(path);
      if (!entry.isFile()) throw new Error('not a regular file');
      if (entry.size > freeBytes) throw new Error(`with this file, the manifests have more than ${maxFolderMib} MiB`);
      freeBytes -= entry.size;
      files.push({ path, text: await readTextFile(path) });
    } catch (error) {
      problems.push({ path, reason: 'ManifestNotRead', message: (error as Error).message });
    }
  }
  return { files, problems };
}
