import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { CliError } from '@wherry/command-line/errors';
import { defaultClusterConfiguration } from '../config/cluster-configuration.ts';
import type { Host } from '../config/host.ts';
import { type Settings, settingsOf } from '../config/settings.ts';
import { readUpRuntime, upRuntimePath } from './choose-runtime.ts';
import { extractionAdvice, readRecord, recordFile, writeRecord } from './files/record-file.ts';
import { countControlPlanes, readHost } from './host.ts';
import { chooseAddresses } from './network/node-addresses.ts';
import { type ClusterPaths, commandFor, defaultDockerEndpoint } from './paths.ts';

/**
 * Describes this host as the only one of a cluster of `wherry up`.
 * @param nodeIp by default, the host gets its current address of each IP family of the cluster
 */
export function singleHost(
  localControlPlanes: number,
  settings: Settings,
  nodeIp?: string,
  runtimeEndpoint: string = defaultDockerEndpoint,
): Host {
  const addresses = nodeIp === undefined ? chooseAddresses(settings.cluster.networking) : { nodeIp };
  const node = { nodeName: hostname().toLowerCase(), ...addresses, runtimeEndpoint };
  return { ...settings, ...node, role: 'control-plane', localControlPlanes, complete: true };
}

/** Returns this host, whichever command has set it up. @throws {CliError} if it has no cluster */
export function requireHost(paths: ClusterPaths): Host {
  const host = readHost(paths);
  if (host?.complete === true) return host;
  const controlPlanes = countControlPlanes(paths);
  if (host === undefined && controlPlanes > 0)
    return singleHost(controlPlanes, readUpSettings(paths), undefined, readUpRuntime(paths));
  throw new CliError('this host does not belong to a cluster; run "wherry up", "wherry init" or "wherry join" first');
}

/**
 * Returns this host, or undefined if it has no cluster or is still being set up. A host of `wherry up` records no
 * address and may have none at the moment, so its `nodeIp` is empty.
 */
export function findCompleteHost(paths: ClusterPaths): Host | undefined {
  const host = readHost(paths);
  if (host !== undefined) return host.complete ? host : undefined;
  const controlPlanes = countControlPlanes(paths);
  return controlPlanes === 0 ? undefined : singleHost(controlPlanes, readUpSettings(paths), '', readUpRuntime(paths));
}

/** Returns the settings that the last `up --config` or `settings` command stored on this host. */
export function readUpSettings(paths: ClusterPaths): Settings {
  const path = upSettingsPath(paths);
  const { value, problem, isMissing } = readRecord<Settings>(recordFile(paths, path));
  if (value !== undefined) return value;
  // The first version had no settings. All versions that record the runtime write the settings before the store.
  const isRequired = existsSync(upRuntimePath(paths)) && existsSync(join(paths.state, 'apiserver', 'log'));
  if (isMissing && !isRequired) return { cluster: defaultClusterConfiguration() };
  throw new CliError(
    `${problem}; run "${commandFor(paths, 'up')} --config FILE" with the ranges and settings of this cluster, or take the file ${extractionAdvice(paths, [path])}`,
  );
}

export function writeUpSettings(paths: ClusterPaths, settings: Settings): void {
  writeRecord(recordFile(paths, upSettingsPath(paths)), settingsOf(settings));
}

export const upSettingsFile = 'settings.json';

export function upSettingsPath(paths: ClusterPaths): string {
  return join(paths.config, upSettingsFile);
}
