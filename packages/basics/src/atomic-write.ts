import { createHash, randomBytes } from 'node:crypto';
import {
  closeSync,
  existsSync,
  fchmodSync,
  fchownSync,
  fsyncSync,
  openSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { open, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';

export interface AtomicWriteOptions {
  /** The permissions, whatever the umask is. By default only the owner can read the file. */
  readonly mode?: number;
  readonly owner?: { readonly uid: number; readonly gid: number } | undefined;
}

/**
 * Creates or replaces a file. Readers see the old or the new file, and never partial content or wrong permissions. When
 * the promise resolves, the file survives a power cut.
 *
 * - The folder must exist. It contains a file named `.*.tmp` during the write, and possibly after a crash.
 * - If the write fails, or `content` throws, the old file stays.
 */
export async function writeFileAtomically(
  path: string,
  content: string | Uint8Array | AsyncIterable<Uint8Array>,
  { mode = 0o600, owner }: AtomicWriteOptions = {},
): Promise<void> {
  const temporary = temporaryPath(path);
  const file = await open(temporary, 'wx', 0o600).catch((error: unknown) => {
    throw namingTarget(error, temporary, path);
  });
  try {
    try {
      await writeFile(file, content);
      if (owner !== undefined) await file.chown(owner.uid, owner.gid);
      await file.chmod(mode);
      await file.sync();
    } finally {
      await file.close();
    }
    await rename(temporary, path);
  } catch (error) {
    await rm(temporary, { force: true });
    throw namingTarget(error, temporary, path);
  }
  await flushFolder(dirname(path));
}

/** The synchronous form of `writeFileAtomically`. */
export function writeFileAtomicallySync(
  path: string,
  content: string | Uint8Array,
  { mode = 0o600, owner }: AtomicWriteOptions = {},
): void {
  const temporary = temporaryPath(path);
  try {
    const file = openSync(temporary, 'wx', 0o600);
    try {
      writeFileSync(file, content);
      if (owner !== undefined) fchownSync(file, owner.uid, owner.gid);
      fchmodSync(file, mode);
      fsyncSync(file);
    } finally {
      closeSync(file);
    }
    renameSync(temporary, path);
  } catch (error) {
    if (existsSync(temporary)) rmSync(temporary);
    throw namingTarget(error, temporary, path);
  }
  flushFolderSync(dirname(path));
}

/** Makes a system error name the file that the caller knows. Node names the temporary one, or after `write` none. */
function namingTarget(error: unknown, temporary: string, path: string): unknown {
  if (!(error instanceof Error)) return error;
  error.message = error.message.replace(`'${temporary}' -> `, '').replace(temporary, () => path);
  if (/^E[A-Z]+: .*, (write|fsync)$/.test(error.message)) error.message += ` '${path}'`;
  return error;
}

/** Removes a file if it exists. It does not return after a power cut. The folder must exist. */
export function removeFileDurablySync(path: string): void {
  rmSync(path, { force: true });
  flushFolderSync(dirname(path));
}

/** Writes the names in a folder to the disk, so that a rename survives a power cut. Windows has no such call. */
export async function flushFolder(path: string): Promise<void> {
  if (process.platform === 'win32') return;
  const folder = await open(path, 'r');
  try {
    await folder.sync();
  } finally {
    await folder.close();
  }
}

export function flushFolderSync(path: string): void {
  if (process.platform === 'win32') return;
  const folder = openSync(path, 'r');
  try {
    fsyncSync(folder);
  } finally {
    closeSync(folder);
  }
}

/** Returns a name beside `path` that nobody can guess, so that no other user can create the file or a link first. */
export function temporaryPath(path: string): string {
  return join(dirname(path), `${temporaryPrefix(path)}${randomBytes(5).toString('hex')}.tmp`);
}

/** Removes the temporary files that interrupted writes of `path` have left. A write that still runs then fails. */
export async function removeTemporaryFiles(path: string): Promise<void> {
  const folder = dirname(path);
  try {
    for (const name of (await readdir(folder)).filter(isTemporaryName))
      if (name.startsWith(temporaryPrefix(path))) await rm(join(folder, name), { force: true });
  } catch (error) {
    // In a folder such as /tmp, a file can belong to another user.
    if (!['EACCES', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '')) throw error;
  }
}

function temporaryPrefix(path: string): string {
  return `.${createHash('sha256').update(basename(path)).digest('hex').slice(0, 6)}`;
}

/** Whether a file has a name from `temporaryPath`. A crash can leave such a file behind. */
export function isTemporaryName(name: string): boolean {
  return /^\.[0-9a-f]{16}\.tmp$/.test(name);
}
