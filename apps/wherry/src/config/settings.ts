import { join } from 'node:path';
import { backupArgs, type HostBackup } from './backup-settings.ts';
import { type ClusterConfiguration, clusterExtraArgs } from './cluster-configuration.ts';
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
export function extraArgsOf(
  { cluster, kubeletExtraArgs = [], hostBackup }: Settings,
  paths: { state: string },
): ExtraArgs {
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

/** Returns a copy of a configuration without undefined fields and empty sections. */
export function removeEmptyFields<T>(value: T): T {
  if (Array.isArray(value)) return value.map(removeEmptyFields) as T;
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value).map(([key, item]) => [key, removeEmptyFields(item) as unknown] as const);
  return Object.fromEntries(entries.filter(([, item]) => !isEmpty(item))) as T;
}

function isEmpty(value: unknown): boolean {
  return value === undefined || (typeof value === 'object' && value !== null && Object.keys(value).length === 0);
}
