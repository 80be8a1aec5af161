import { readMountTable } from '@wherry/host';
import { ok } from '../run.ts';

/** Frees the disk space of a folder. Logs stay, so that they can be printed after a failure. */
export async function removeAllButLogs(folder: string): Promise<void> {
  for (const path of mountsBelow(folder)) await ok('umount', ['--lazy', path]);
  await ok('find', [folder, '-type', 'f', '!', '-name', '[a-z]*.log', '-delete']);
}

/** Returns the mount points below a folder, the deepest first. */
export function mountsBelow(folder: string): string[] {
  const paths = readMountTable().map(({ path }) => path);
  return paths.filter((path) => path.startsWith(`${folder}/`)).sort((a, b) => b.length - a.length);
}
