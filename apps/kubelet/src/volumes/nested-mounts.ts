import { posix } from 'node:path';
import type { Container } from '@wherry/api';

/**
 * Returns the paths in each volume at which containers mount other volumes. The keys are names of volumes, and the
 * paths are relative to the volume.
 */
export function nestedMountPoints(containers: readonly Container[]): Map<string, Set<string>> {
  const points = new Map<string, Set<string>>();
  for (const { volumeMounts = [] } of containers) {
    // With the final slash, the paths below a directory come directly after it.
    const mounts = volumeMounts
      .map((mount) => ({ ...mount, path: posix.join('/', mount.mountPath, '/') }))
      .toSorted((a, b) => (a.path < b.path ? -1 : 1));
    const parents: typeof mounts = [];
    for (const mount of mounts) {
      parents.length = parents.findLastIndex(({ path }) => mount.path.startsWith(path)) + 1;
      const parent = parents.at(-1);
      parents.push(mount);
      if (parent === undefined || parent.subPath || parent.subPathExpr) continue;
      const paths = points.get(parent.name) ?? new Set<string>();
      points.set(parent.name, paths.add(mount.path.slice(parent.path.length, -1)));
    }
  }
  return points;
}
