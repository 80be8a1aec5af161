import { readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '@wherry/basics';
import type { ClusterPaths } from '../host/paths.ts';

/** Returns all mount points that this process sees, the deepest first. */
export function mountPoints(): string[] {
  return readFileSync('/proc/self/mountinfo', 'utf8')
    .split('\n')
    .flatMap((line) => line.split(' ')[4] ?? [])
    .map((path) =>
      path.replaceAll(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8))),
    )
    .sort((a, b) => b.length - a.length);
}

/**
 * Resolves all links in a path, so that it can be compared with the mount points in /proc. Returns undefined if the
 * path does not exist.
 */
export function realPathOf(path: string): string | undefined {
  try {
    return realpathSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

/** Unmounts the volumes that the kubelet mounted for pods. Other file systems belong to the user. */
export async function unmountPods(paths: ClusterPaths): Promise<string> {
  const pods = realPathOf(join(paths.state, 'kubelet', 'pods'));
  const mounts = pods === undefined ? [] : mountPoints().filter((path) => path.startsWith(`${pods}/`));
  for (const path of mounts) await runProgram('umount', [path]);
  return `${mounts.length} unmounted`;
}
