import {
  chmod,
  chown,
  mkdir,
  mkdtemp,
  readdir,
  readFile,
  readlink,
  rename,
  rm,
  symlink,
  writeFile,
} from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { ignoreMissing } from '@wherry/basics';

export interface VolumeFile {
  readonly data: Buffer;
  readonly mode: number;
  /** The uid of the owner; root by default. */
  readonly user?: number | undefined;
}

/** The files of a volume by path. Paths are relative and do not contain `..`. */
export type VolumeFiles = ReadonlyMap<string, VolumeFile>;

const dataLink = '..data';

/**
 * Replaces the files of a volume atomically, like upstream's AtomicWriter. The files are in a directory with a
 * timestamp. The symbolic link `..data` points to it, and each visible file name is a symbolic link through `..data`. A
 * rename replaces `..data`, so readers never see a mixture of old and new files. Returns false if nothing has changed.
 */
export async function writeVolumeFiles(dir: string, payload: VolumeFiles, group: number | undefined): Promise<boolean> {
  for (const path of payload.keys()) {
    if (!isSafeVolumePath(path)) throw new Error(`invalid path in a volume: ${path}`);
  }
  const current = await readlink(join(dir, dataLink)).catch(ignoreMissing);
  if (current !== undefined && (await hasSameFiles(join(dir, current), payload))) {
    // A crash may have ended the last write before this step.
    await linkNames(dir, payload);
    return false;
  }

  const stamp = new Date().toISOString().slice(0, 19).replaceAll(/[-T:]/g, '_');
  const newDir = await mkdtemp(join(dir, `..${stamp}.`));
  await chmod(newDir, 0o755);
  for (const [path, file] of payload) {
    const target = join(newDir, path);
    await mkdir(dirname(target), { recursive: true, mode: 0o755 });
    await writeFile(target, file.data);
    if (group !== undefined || file.user !== undefined) await chown(target, file.user ?? 0, group ?? 0);
    // chmod is needed, because the umask changes a mode that is passed to writeFile.
    await chmod(target, group === undefined ? file.mode : file.mode | 0o440);
  }
  const name = newDir.slice(dir.length + 1);
  await rm(join(dir, '..data_tmp'), { force: true });
  await symlink(name, join(dir, '..data_tmp'));
  await rename(join(dir, '..data_tmp'), join(dir, dataLink));
  await linkNames(dir, payload);
  if (current !== undefined) await rm(join(dir, current), { recursive: true, force: true });
  return true;
}

/** Returns the files of a volume by their normalized paths, or undefined if the volume has never been written. */
export async function readVolumeFiles(dir: string): Promise<Map<string, Buffer> | undefined> {
  const current = await readlink(join(dir, dataLink)).catch(ignoreMissing);
  return current === undefined ? undefined : readFiles(join(dir, current));
}

/**
 * Reports whether the path is relative, stays in the volume, and does not begin with `..`, which the writer uses for
 * its own names.
 */
export function isSafeVolumePath(path: string): boolean {
  const parts = path.split('/');
  return path !== '' && !path.startsWith('/') && !parts.includes('..') && !(parts[0] ?? '').startsWith('..');
}

async function hasSameFiles(dir: string, payload: VolumeFiles): Promise<boolean> {
  const files = await readFiles(dir);
  return files?.size === payload.size && files.entries().every(([path, data]) => payload.get(path)?.data.equals(data));
}

async function readFiles(dir: string): Promise<Map<string, Buffer> | undefined> {
  const found = await readdir(dir, { recursive: true, withFileTypes: true }).catch(ignoreMissing);
  if (found === undefined) return undefined;
  const files = new Map<string, Buffer>();
  for (const entry of found) {
    const full = join(entry.parentPath, entry.name);
    if (entry.isFile()) files.set(full.slice(dir.length + 1), await readFile(full));
  }
  return files;
}

async function linkNames(dir: string, payload: VolumeFiles): Promise<void> {
  const names = new Set([...payload.keys()].map((path) => path.split('/')[0] ?? ''));
  for (const name of names) {
    await symlink(join(dataLink, name), join(dir, name)).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== 'EEXIST') throw error;
    });
  }
  for (const entry of await readdir(dir, { withFileTypes: true })) {
    // Directories are mount points of nested volumes.
    if (entry.isDirectory() || entry.name.startsWith('..') || names.has(entry.name)) continue;
    await rm(join(dir, entry.name), { force: true });
  }
}
