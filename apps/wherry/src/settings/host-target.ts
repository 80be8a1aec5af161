import { configMaps, nodes } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { stringify } from 'yaml';
import { clusterConfigurationKey, clusterConfigurationMapName } from '../bootstrap/bootstrap-objects.ts';
import { waitUntilServiceHealthy } from '../daemon-managers/health.ts';
import { hostDaemons } from '../daemons/host-daemons.ts';
import { controlPlaneLabel, type Host, writeHost } from '../host/host.ts';
import { clusterClientConfig } from '../host/kubeconfigs.ts';
import type { ClusterPaths } from '../host/paths.ts';
import type { ClusterConfiguration } from '../init/cluster-configuration.ts';
import { parseClusterConfiguration } from '../init/configuration-file.ts';
import { chooseServiceManager } from '../daemon-managers/choose-service-manager.ts';
import { isSameSettings } from './change-settings.ts';
import type { SettingsTarget } from './target.ts';

const namespace = 'kube-system';
/** Number of restarts after which new settings count as failed. A daemon with invalid flags exits immediately. */
const maxRestarts = 2;

/**
 * Returns access to the settings of a host that `init` or `join` has set up. The settings of its cluster are in the
 * ConfigMap wherry-config.
 */
export function hostSettingsTarget(paths: ClusterPaths, host: Host): SettingsTarget {
  const services = chooseServiceManager(paths);
  let current = host;
  return {
    paths,
    canChangeCluster: host.role === 'control-plane',
    read: async () => ({ cluster: await readClusterConfiguration(paths), kubeletExtraArgs: current.kubeletExtraArgs }),
    applied: () => current,
    daemons: (settings) => hostDaemons(paths, { ...current, ...settings }),
    run: async (component) => {
      await services.ensure(component);
      await waitUntilServiceHealthy(services, component, maxRestarts);
    },
    save: async ({ cluster, kubeletExtraArgs }) => {
      current = { ...current, cluster, kubeletExtraArgs };
      writeHost(paths, current);
      if (host.role === 'control-plane') await saveClusterConfiguration(paths, cluster);
    },
    otherHosts: async (daemons) => {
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
  const { data } = await client.resource(configMaps).get(clusterConfigurationMapName, { namespace: namespace });
  return parseClusterConfiguration(data?.[clusterConfigurationKey]);
}

async function saveClusterConfiguration(paths: ClusterPaths, cluster: ClusterConfiguration): Promise<void> {
  await using client = openHostClient(paths);
  const resource = client.resource(configMaps);
  const { data } = await resource.get(clusterConfigurationMapName, { namespace: namespace });
  if (isSameSettings(parseClusterConfiguration(data?.[clusterConfigurationKey]), cluster)) return;
  const patch = { data: { [clusterConfigurationKey]: stringify(cluster, { lineWidth: 0 }) } };
  await resource.patch(clusterConfigurationMapName, patch, {
    type: 'merge',
    namespace: namespace,
    fieldManager: 'wherry',
  });
}

/**
 * Returns a client with the permissions of this host: those of an administrator on control planes, or of the kubelet.
 */
export function openHostClient(paths: ClusterPaths): RestClient {
  const config = clusterClientConfig(paths);
  if (config === undefined) throw new Error('this host does not belong to a cluster');
  return new RestClient(config);
}
