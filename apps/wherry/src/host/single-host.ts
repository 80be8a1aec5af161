import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { writeFileAtomicallySync } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { countControlPlanes } from '../daemons/control-plane.ts';
import { defaultClusterConfiguration } from '../init/cluster-configuration.ts';
import { readUpRuntime } from '../runtimes/choose-runtime.ts';
import { type Settings, settingsOf } from '../settings/settings.ts';
import { type Host, readHost } from './host.ts';
import { chooseAddresses } from './node-addresses.ts';
import { defaultDockerEndpoint, type ClusterPaths } from './paths.ts';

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
  try {
    return JSON.parse(readFileSync(upSettingsPath(paths), 'utf8')) as Settings;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT')
      throw new Error(`${upSettingsPath(paths)} cannot be read: ${(error as Error).message}`, { cause: error });
    return { cluster: defaultClusterConfiguration() };
  }
}

export function writeUpSettings(paths: ClusterPaths, settings: Settings): void {
  writeFileAtomicallySync(upSettingsPath(paths), `${JSON.stringify(settingsOf(settings), null, 2)}\n`);
}

export const upSettingsFile = 'settings.json';

export function upSettingsPath(paths: ClusterPaths): string {
  return join(paths.config, upSettingsFile);
}
