import { endpointSlices } from '@wherry/api';
import { joinHostPort } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { ensureBootstrapObjects } from '../../certs/bootstrap/bootstrap-objects.ts';
import { apiPort, apiserverUrls } from '../../config/cluster-configuration.ts';
import type { Host } from '../../config/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { readCaCertificate } from './start-control-plane.ts';

/** Writes the running apiservers to the ConfigMap cluster-info, which new hosts read. Returns their URLs. */
export async function updateClusterInfo(
  client: RestClient,
  paths: ClusterPaths,
  host: Host,
  changes: { with?: string; without?: string } = {},
): Promise<string[]> {
  const running = (await apiserverAddresses(client)).filter((address) => address !== changes.without);
  const addresses = [...running, ...(changes.with === undefined ? [] : [changes.with])].sort();
  const clusterInfoServers = apiserverUrls(
    host.cluster,
    addresses.map((address) => joinHostPort(address, apiPort)),
  );
  const caPem = readCaCertificate(paths);
  await ensureBootstrapObjects(client, { clusterInfoServers, caPem });
  return clusterInfoServers;
}

/** Returns the addresses of the running apiservers, from the endpoints of the Service default/kubernetes. */
export async function apiserverAddresses(client: RestClient): Promise<string[]> {
  const labelSelector = 'kubernetes.io/service-name=kubernetes';
  const { items } = await client.resource(endpointSlices).list({ namespace: 'default', labelSelector });
  return [...new Set(items.flatMap(({ endpoints }) => (endpoints ?? []).flatMap(({ addresses }) => addresses)))].sort();
}
