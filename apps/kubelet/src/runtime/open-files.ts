import { readFile } from 'node:fs/promises';

/** The kernel's default maximum, and the limit that containers had before systemd raised that maximum to 2^30. */
const usualLimit = 1_048_576;

/**
 * Returns the limit of open files for containers, or undefined to keep the default of the runtime. That default can be
 * the kernel's maximum, with which programs that allocate or close all possible files run out of memory or time.
 * With Docker 29 it can be 1,024, which is too low for many servers.
 * @param canRaiseLimits whether the runtime has CAP_SYS_RESOURCE. Without it, a limit above its own fails every start.
 * @param root the folder that contains /proc
 */
export async function openFilesLimit(canRaiseLimits: boolean, root = ''): Promise<number | undefined> {
  const read = (file: string): Promise<string> => readFile(`${root}/proc/${file}`, 'utf8');
  if (canRaiseLimits) return Math.min(Number(await read('sys/fs/nr_open')), usualLimit);
  const own = /^Max open files +\d+ +(\d+)/m.exec(await read('self/limits'))?.[1];
  return Number(own) > usualLimit ? usualLimit : undefined;
}
