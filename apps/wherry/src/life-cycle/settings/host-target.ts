import { configMaps, nodes } from '@wherry/api';
import { stringify } from 'yaml';
import { isSameSettings } from '../../config/change-settings.ts';
import {
  type ClusterConfiguration,
  clusterConfigurationKey,
  clusterConfigurationMapName,
} from '../../config/cluster-configuration.ts';
import { parseClusterConfiguration } from '../../config/configuration-file.ts';
import { controlPlaneLabel, type Host, type Component } from '../../config/host.ts';
import { type Settings, settingsOf } from '../../config/settings.ts';
import { setupOf } from '../../config/setup.ts';
import { hostDaemons } from '../../daemons/host-daemons.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { waitUntilHealthy } from '../../daemons/managers/health.ts';
import { requireHost, updateHost } from '../../host/host.ts';
import { findApiProblem, withHostClient, openHostClient } from '../../host/kubeconfigs/api-problem.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import type { RunDaemon } from './replace-daemons.ts';

const namespace = 'kube-system';
/** Number of restarts after which new settings count as failed. A daemon with invalid flags exits immediately. */
const maxRestarts = 2;
/** A daemon may not become healthy while the cluster is down, whatever its settings are. */
const withoutCluster = { idleTimeoutMs: 15_000, mayStayUnhealthy: true };

/** Access to the settings of a host and its cluster. */
export interface SettingsTarget {
  paths: ClusterPaths;
  host: Host;
  /** Returns the settings of the cluster, with those of this host. The daemons may run with older ones. */
  read(): Promise<Settings>;
  /** Returns the daemons of this host in start order. */
  daemons(settings: Settings): Component[];
  run: RunDaemon;
  save(settings: Settings): Promise<void>;
  /** Returns the names of the other hosts that run the given daemons. */
  otherHosts(daemons: readonly string[]): Promise<string[]>;
}

/**
 * Opens the settings of this host. A cluster of `up` has them only in host.json, and other clusters also in the ConfigMap
 * wherry-config.
 * @throws {CliError} if this host has no cluster
 */
export function openSettingsTarget(paths: ClusterPaths): SettingsTarget {
  const host = requireHost(paths);
  const { hasOtherHosts } = setupOf(host);
  const manager = chooseDaemonManager(paths, host);
  const progress = new Progress();
  let isClusterDown = false;
  const readIfAnswering = async (): Promise<ClusterConfiguration | undefined> => {
    isClusterDown = (await withHostClient(paths, findApiProblem)) !== undefined;
    return isClusterDown ? undefined : await readClusterConfiguration(paths);
  };
  return {
    paths,
    host,
    read: async () => {
      const cluster = hasOtherHosts ? await readIfAnswering() : host.cluster;
      if (isClusterDown) progress.warn('the cluster does not answer, so the settings come from the files of this host');
      return { ...settingsOf(host), cluster: cluster ?? host.cluster };
    },
    daemons: (settings) => hostDaemons(paths, { ...host, ...settingsOf(settings) }),
    run: async (component) => {
      await manager.ensure(component);
      await waitUntilHealthy(manager, component, { maxRestarts, ...(isClusterDown ? withoutCluster : {}) });
    },
    save: async (settings) => {
      updateHost(paths, { ...host, ...settingsOf(settings) });
      if (!hasOtherHosts || host.role === 'worker') return;
      if (!isClusterDown) return await saveClusterConfiguration(paths, settings.cluster);
      if (isSameSettings(settings.cluster, host.cluster)) return;
      // The change may have repaired the apiserver. Settings that this host has not seen yet are not overwritten.
      const stored = await readIfAnswering();
      if (isSameSettings(stored, host.cluster)) await saveClusterConfiguration(paths, settings.cluster);
      else progress.warn('only this host has the change; run the command again when the cluster answers');
    },
    otherHosts: async (daemons) => {
      if (!hasOtherHosts || isClusterDown) return [];
      await using client = openHostClient(paths);
      const { items } = await client.resource(nodes).list();
      const isEverywhere = daemons.includes('kube-proxy');
      return items
        .filter(({ metadata }) => isEverywhere || metadata.labels?.[controlPlaneLabel] !== undefined)
        .flatMap(({ metadata: { name } }) => (name === undefined || name === host.nodeName ? [] : [name]));
    },
  };
}

/** Reads the configuration that applies to all hosts. */
export async function readClusterConfiguration(paths: ClusterPaths): Promise<ClusterConfiguration> {
  await using client = openHostClient(paths);
  const { data } = await client.resource(configMaps).get(clusterConfigurationMapName, { namespace });
  return parseClusterConfiguration(data?.[clusterConfigurationKey]);
}

export async function saveClusterConfiguration(paths: ClusterPaths, cluster: ClusterConfiguration): Promise<void> {
  await using client = openHostClient(paths);
  const resource = client.resource(configMaps);
  const { data } = await resource.get(clusterConfigurationMapName, { namespace });
  if (isSameSettings(parseClusterConfiguration(data?.[clusterConfigurationKey]), cluster)) return;
  const patch = { data: { [clusterConfigurationKey]: stringify(cluster, { lineWidth: 0 }) } };
  await resource.patch(clusterConfigurationMapName, patch, {
    type: 'merge',
    namespace,
    fieldManager: 'wherry',
  });
}
