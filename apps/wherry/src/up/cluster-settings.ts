import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { type ClusterSettings, defaultPodCidr, defaultServiceCidr } from '../daemons/components.ts';
import { hostAddress } from '../host/host-address.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { defaultClusterConfiguration } from '../init/cluster-configuration.ts';
import { extraArgsOf, type Settings } from '../settings/settings.ts';
import { resolvConfForPods } from '../daemons/resolv-conf.ts';
import { defaultDockerEndpoint } from '../host/docker-engine.ts';

export function singleHostSettings(paths: ClusterPaths, controlPlanes: number, settings: Settings): ClusterSettings {
  return {
    controlPlanes,
    nodeName: hostname().toLowerCase(),
    nodeIp: hostAddress(),
    podCidr: defaultPodCidr,
    serviceCidr: defaultServiceCidr,
    dockerEndpoint: defaultDockerEndpoint,
    resolvConf: resolvConfForPods(),
    extraArgs: extraArgsOf(settings, paths),
  };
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
  const temporary = `${upSettingsPath(paths)}.${process.pid}.new`;
  try {
    writeFileSync(temporary, `${JSON.stringify(settings, null, 2)}\n`, { mode: 0o600 });
    renameSync(temporary, upSettingsPath(paths));
  } finally {
    rmSync(temporary, { force: true });
  }
}

export const upSettingsFile = 'settings.json';

export function upSettingsPath(paths: ClusterPaths): string {
  return join(paths.config, upSettingsFile);
}
