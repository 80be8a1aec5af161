import { join } from 'node:path';
import type { ClusterPaths } from '../host/paths.ts';
import { type ClusterConfiguration, clusterExtraArgs } from './cluster-configuration.ts';
import { backupArgs, type HostBackup } from './backup-settings.ts';
import type { ExtraArg, ExtraArgs } from './extra-args.ts';

/** Settings that can be changed while a cluster runs. `cluster` is the same on all hosts. */
export interface Settings {
  cluster: ClusterConfiguration;
  kubeletExtraArgs?: ExtraArg[] | undefined;
  hostBackup?: HostBackup | undefined;
}

/** Returns only the settings of a larger record, such as a host. */
export function settingsOf({ cluster, kubeletExtraArgs, hostBackup }: Settings): Settings {
  return { cluster, kubeletExtraArgs, hostBackup };
}

/** Returns the additional flags of all daemons of a host. */
export function extraArgsOf({ cluster, kubeletExtraArgs = [], hostBackup }: Settings, paths: ClusterPaths): ExtraArgs {
  const extraArgs = clusterExtraArgs(cluster);
  return {
    ...extraArgs,
    apiserver: [
      ...(extraArgs.apiserver ?? []),
      ...backupArgs(cluster.backup, hostBackup, join(paths.state, 'backups')),
    ],
    kubelet: kubeletExtraArgs,
  };
}
