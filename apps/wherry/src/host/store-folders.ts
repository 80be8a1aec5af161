import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type ControlPlane, listControlPlanes, maxControlPlanes } from '../config/control-plane.ts';
import type { ClusterPaths } from './paths.ts';

export function apiserverDataFolder(paths: ClusterPaths, { name }: Pick<ControlPlane, 'name'>): string {
  return join(paths.state, name);
}

/** Returns the number of control planes that have data on this host, or must have. */
export function countControlPlanes(paths: ClusterPaths): number {
  const last = listControlPlanes(maxControlPlanes, '').findLastIndex((plane) =>
    existsSync(apiserverDataFolder(paths, plane)),
  );
  return Math.max(last + 1, hasHadStore(paths) ? 1 : 0);
}

/**
 * Whether a control plane was set up on this host, by any version. Its kubeconfigs show this: they are not on the disk
 * of the store, and only `down` and `reset` remove them.
 */
export function hasHadStore({ config }: ClusterPaths): boolean {
  return ['controller-manager', 'scheduler'].some((name) => existsSync(join(config, `${name}.kubeconfig`)));
}
