import { lstat, readlink } from 'node:fs/promises';
import { dirname, isAbsolute, join } from 'node:path';

/** A path whose content another user than root could change. The message names the cause and its remedy. */
export class WritableByOthersError extends Error {
  override readonly name = 'WritableByOthersError';
}

const writableByGroupOrOthers = 0o022;
const stickyBit = 0o1000;
/** The limit of Linux. */
const maxLinks = 40;

/**
 * Checks that root alone can change a file or folder: the path itself, all its parents, and everything that symbolic
 * links on the way lead through. Call it for a folder and for each file in it. Only root can change the result, so the
 * path can be read afterwards without a race.
 *
 * - A parent such as /tmp is accepted, because its sticky bit protects the entries of root.
 * - A process that does not run as root also trusts its own user.
 *
 * @throws {WritableByOthersError} or an error of the file system, such as ENOENT
 */
export async function checkOnlyRootCanWrite(path: string): Promise<void> {
  const names = (isAbsolute(path) ? path : `${process.cwd()}/${path}`).split('/');
  let current = '/';
  let links = 0;
  await checkEntry(current, true);
  for (let name = names.shift(); name !== undefined; name = names.shift()) {
    const next = join(current, name);
    if ((await checkEntry(next, true)) === 'link') {
      if (++links > maxLinks) throw new Error(`${path}: too many levels of symbolic links`);
      const target = await readlink(next);
      names.unshift(...target.split('/'));
      current = isAbsolute(target) ? '/' : dirname(next);
    } else current = next;
  }
  await checkEntry(current, false);
}

async function checkEntry(path: string, isParent: boolean): Promise<'link' | 'other'> {
  const entry = await lstat(path);
  if (entry.uid !== 0 && entry.uid !== process.geteuid?.()) {
    throw new WritableByOthersError(`${path} belongs to the user ${entry.uid}; run "chown -h root ${path}"`);
  }
  if (entry.isSymbolicLink()) return 'link';
  const isProtected = isParent && entry.isDirectory() && (entry.mode & stickyBit) !== 0;
  // The bits of the group also show whether an access control list lets another user write.
  if ((entry.mode & writableByGroupOrOthers) !== 0 && !isProtected) {
    throw new WritableByOthersError(`${path} can be written by other users than root; run "chmod go-w ${path}"`);
  }
  return 'other';
}
