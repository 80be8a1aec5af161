import { mkdir, realpath, rmdir } from 'node:fs/promises';
import { join } from 'node:path';
import { runProgram } from '@wherry/basics';
import { isCovered, readMountTable } from './mount-table.ts';

/** Subfolder in which `makeShared` prepares the new mount. It has mounts only if the function was interrupted. */
export const sharedMountDraft = '.shared-mount';

/**
 * Puts a folder on a shared mount, so that containers can pass their mounts below it to the host. If necessary, the
 * folder is mounted onto itself. An interrupted call is completed by the next one.
 *
 * Existing mounts below the folder are moved to the new mount. A recursive bind mount would leave hidden originals,
 * whose mount points could never be deleted. Nothing else may mount or unmount below the folder meanwhile.
 *
 * @returns whether anything has changed
 */
export async function makeShared(folder: string): Promise<boolean> {
  const dir = await realpath(folder);
  const holder = readMountTable()
    .filter(({ path }) => path === '/' || `${dir}/`.startsWith(`${path}/`))
    .find((one, _, above) => !isCovered(one, above));
  if (holder?.isShared === true) return false;
  if (holder?.path !== dir) await bindOntoItself(dir);
  await mount('--make-rshared', dir);
  return true;
}

async function bindOntoItself(dir: string): Promise<void> {
  const draft = join(dir, sharedMountDraft);
  await mkdir(draft, { recursive: true });
  if (!readMountTable().some(({ path }) => path === draft)) await mount('--bind', dir, draft);
  try {
    await moveMounts(dir, draft);
    await mount('--move', draft, dir);
  } catch (error) {
    await moveMounts(draft, dir);
    await runProgram('umount', [draft]);
    throw error;
  }
  await rmdir(draft);
}

async function moveMounts(from: string, to: string): Promise<void> {
  const below = readMountTable()
    .filter(({ path }) => path.startsWith(`${from}/`))
    .map(({ path }) => path.slice(from.length));
  // A mount takes those below it along.
  const outermost = below.filter((path) => !below.some((other) => path.startsWith(`${other}/`)));
  for (const path of outermost) if (path !== `/${sharedMountDraft}`) await mount('--move', from + path, to + path);
}

function mount(...args: string[]): Promise<string> {
  return runProgram('mount', ['--no-canonicalize', ...args]);
}
