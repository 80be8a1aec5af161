import { readFile } from 'node:fs/promises';
import type { LinuxContainerUser } from '@wherry/api';

interface RuntimeConfig {
  readonly process?: {
    readonly user: { readonly uid: number; readonly gid: number; readonly additionalGids?: number[] };
  };
}

/**
 * Returns the user and groups with which the first process of a running container started. Docker reports only names,
 * so they are read from the container's runtime configuration. This file is in the working directory of the containerd
 * shim, which is the parent of the process. Returns undefined if the file cannot be read, for example because the
 * process has ended.
 */
export async function readProcessUser(pid: number): Promise<LinuxContainerUser | undefined> {
  try {
    const parent = /^PPid:\t(\d+)$/m.exec(await readFile(`/proc/${pid}/status`, 'utf8'))?.[1];
    const config = JSON.parse(await readFile(`/proc/${parent}/cwd/config.json`, 'utf8')) as RuntimeConfig;
    if (config.process === undefined) return undefined;
    const { uid, gid, additionalGids } = config.process.user;
    return { uid, gid, supplementalGroups: additionalGids };
  } catch (error) {
    if (['ENOENT', 'ESRCH', 'EACCES'].includes((error as NodeJS.ErrnoException).code ?? '')) return undefined;
    throw error;
  }
}
