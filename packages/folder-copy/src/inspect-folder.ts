import { hash } from 'node:crypto';
import { open, readlink } from 'node:fs/promises';
import { dirname, isAbsolute, join } from 'node:path';
import { ignoreMissing } from '@wherry/basics';
import { checkPathLength, scanFolder } from './scan-folder.ts';

export interface Inspection {
  /** Differs after any change of a name, a content or an attribute, because each of these sets a ctime. */
  readonly fingerprint: string;
  readonly diskBytes: number;
  readonly inodes: number;
  /** The symbolic links that lead out of the folder. */
  readonly outerLinks: { count: number; first?: { path: string; target: string } };
}

/**
 * Describes a folder without reading its files.
 * @throws {Error} if the folder cannot be copied
 */
export async function inspectFolder(path: string, signal: AbortSignal): Promise<Inspection> {
  const outerLinks: Inspection['outerLinks'] = { count: 0 };
  let sum = 0n;
  let diskBytes = 0;
  let inodes = 0;
  // The absolute path of an entry may be too long for the kernel.
  await using folder = await open(path);
  await scanFolder(path, signal, async (entry) => {
    checkPathLength(entry);
    sum ^= hash('sha256', `${entry.changedMs} ${entry.sizeBytes} ${entry.path}`, 'buffer').readBigUInt64BE();
    diskBytes += entry.diskBytes / entry.links;
    inodes += 1 / entry.links;
    if (!entry.isSymbolicLink) return;
    const link = Buffer.from(`/proc/self/fd/${folder.fd}/${entry.path}`, 'latin1');
    const target = await readlink(link).catch(ignoreMissing);
    if (target === undefined || !leadsOut(entry.path, target)) return;
    outerLinks.count += 1;
    outerLinks.first ??= { path: Buffer.from(entry.path, 'latin1').toString(), target };
  });
  return { fingerprint: sum.toString(16), diskBytes, inodes, outerLinks };
}

function leadsOut(link: string, target: string): boolean {
  return isAbsolute(target) || join(dirname(link), target, '/').startsWith('../');
}
