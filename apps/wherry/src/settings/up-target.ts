import { singleHostComponents } from '../daemons/components.ts';
import { countControlPlanes } from '../daemons/control-plane.ts';
import { waitUntilHealthy } from '../daemon-managers/health.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { readUpSettings, singleHostSettings, writeUpSettings } from '../up/cluster-settings.ts';
import { ensureDaemonRunning } from '../up/ensure-running.ts';
import type { SettingsTarget } from './target.ts';

/** Returns access to the settings of a cluster of `wherry up`, which are stored on this host. */
export function upSettingsTarget(paths: ClusterPaths): SettingsTarget {
  return {
    paths,
    canChangeCluster: true,
    read: () => Promise.resolve(readUpSettings(paths)),
    applied: () => readUpSettings(paths),
    daemons: (settings) =>
      singleHostComponents(paths, singleHostSettings(paths, Math.max(1, countControlPlanes(paths)), settings)),
    run: async (component) => {
      await ensureDaemonRunning(paths, component);
      await waitUntilHealthy(paths, component);
    },
    save: async (settings) => writeUpSettings(paths, settings),
    otherHosts: () => Promise.resolve([]),
  };
}
