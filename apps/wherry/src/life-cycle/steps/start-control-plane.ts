import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadBalancer, nodes, endpointSlices } from '@wherry/api';
import { joinHostPort, requirePemFiles } from '@wherry/basics';
import { loadKubeconfig, RestClient } from '@wherry/client';
import { allowFirstStart, containsStore } from '@wherry/store/first-start';
import { ensureBootstrapObjects } from '../../certs/bootstrap/bootstrap-objects.ts';
import { ensureControlPlaneCertificates } from '../../certs/certificates.ts';
import { ensureAdminBinding, updateAdminKubeconfig } from '../../certs/users/admin-user.ts';
import {
  announcedAddress,
  userUrls,
  type ClusterConfiguration,
  parseEndpoint,
  apiserverUrls,
  apiPort,
} from '../../config/cluster-configuration.ts';
import { controlPlaneLabel, type Host, controlPlanesOf } from '../../config/host.ts';
import { setupOf } from '../../config/setup.ts';
import { hostDaemon } from '../../daemons/host-daemons.ts';
import { hasSuperAdmin, mastersGroup, mastersKubeconfig, readAdminGroup } from '../../host/kubeconfigs/admin-files.ts';
import { writeKubeconfigs } from '../../host/kubeconfigs/kubeconfigs.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { apiserverDataFolder, hasHadStore } from '../../host/store-folders.ts';
import { runAsMember } from '../../store/join-store.ts';
import { startDaemon, type SetupContext, runDaemon, startDaemons } from './start-daemons.ts';

/**
 * Creates the certificates and kubeconfigs of a control plane.
 * @param apiservers addresses at which other hosts reach the apiservers, as `host:port`
 */
export async function prepareControlPlane(
  { paths, host, progress }: SetupContext,
  apiservers: readonly string[] = [],
): Promise<void> {
  // This comes first, because the kubeconfigs show later commands that the host must have a store.
  if (!hasHadStore(paths) && !hasStoreData(paths)) allowFirstStart(apiserverDataFolder(paths, { name: 'apiserver' }));
  await progress.step('certificates and kubeconfigs', async () => {
    const now = new Date();
    const { ca } = await ensureControlPlaneCertificates(paths, host, now);
    const { nodeName } = host;
    // Daemons use the apiserver on their own host first. Administrators use the load balancer, if there is one.
    const nearest = apiserverUrlsForHost(host, apiservers);
    const servers = userUrls(host.cluster, nearest);
    if (hasSuperAdmin(paths) || readAdminGroup(paths) === undefined)
      await writeKubeconfigs(paths, { ca, nodeName, servers: nearest, now }, ['super-admin']);
    await writeKubeconfigs(paths, { ca, nodeName, servers, now }, ['admin']);
    const node = setupOf(host).usesBootstrapToken ? [] : (['kubelet', 'kube-proxy'] as const);
    await writeKubeconfigs(paths, { ca, nodeName, servers: nearest, now }, [
      'controller-manager',
      'scheduler',
      ...node,
    ]);
    return paths.pki;
  });
}

/** Returns the URLs of all apiservers, with those on this host first. */
export function apiserverUrlsForHost(host: Host, apiservers: readonly string[]): string[] {
  return [...new Set([...controlPlanesOf(host).map(({ url }) => url), ...apiserverUrls(host.cluster, apiservers)])];
}

/** Starts the apiservers of a host that creates the store, or has created it. */
export async function startApiservers(context: SetupContext): Promise<void> {
  const { paths, host } = context;
  const planes = controlPlanesOf(host).map((plane) => ({ plane, component: hostDaemon(paths, host, plane.name) }));
  // Apiservers that have data are started together, because none of them becomes ready before the store has a quorum.
  const results = new Map<string, string>();
  for (const { plane, component } of planes)
    if (containsStore(apiserverDataFolder(paths, plane))) results.set(plane.name, await runDaemon(context, component));
  for (const [index, { plane, component }] of planes.entries()) {
    const run = async (): Promise<string> => results.get(plane.name) ?? (await runDaemon(context, component));
    await startDaemon(context, component, index === 0 ? run : () => runAsMember(paths, { paths, plane }, run));
  }
  await using admin = hostAdminClient(paths);
  if (readAdminGroup(paths) !== mastersGroup) await ensureAdminBinding(admin);
  await updateAdminKubeconfig(paths, admin);
}

/** Starts the controller manager and the scheduler, which need a running apiserver. */
export async function startControllers(context: SetupContext): Promise<void> {
  await startDaemons(context, ['controller-manager', 'scheduler']);
}

export function hostAdminClient(paths: ClusterPaths): RestClient {
  return new RestClient(loadKubeconfig({ path: mastersKubeconfig(paths) }).config);
}

/** Adds the label and the taint of control planes to a Node. The taint keeps pods away that do not tolerate it. */
export async function labelControlPlane(client: RestClient, { nodeName, cluster }: Host): Promise<void> {
  const resource = client.resource(nodes);
  const taint = { key: controlPlaneLabel, effect: 'NoSchedule' };
  const { spec } = await resource.get(nodeName);
  const others = (spec.taints ?? []).filter(({ key }) => key !== controlPlaneLabel);
  const address = announcedAddress(cluster);
  const annotations = address && { [loadBalancer.apiAddressAnnotation]: address };
  const patch = {
    metadata: { labels: { [controlPlaneLabel]: '' }, annotations },
    spec: { taints: [...others, taint] },
  };
  await resource.patch(nodeName, patch, { type: 'strategic' });
}

export function readCaCertificate(paths: ClusterPaths): string {
  const path = join(paths.pki, 'ca.crt');
  requirePemFiles([path]);
  return readFileSync(path, 'utf8');
}

export function hasStoreData(paths: ClusterPaths): boolean {
  return containsStore(apiserverDataFolder(paths, { name: 'apiserver' }));
}

/** Returns the address for new hosts, as `host:port`: the load balancer in front of the apiservers, or this host. */
export function joinEndpoint(cluster: ClusterConfiguration, nodeIp: string): string {
  const { host, port } = parseEndpoint(cluster.controlPlaneEndpoint ?? nodeIp) ?? { host: nodeIp, port: 6443 };
  return joinHostPort(host, port);
}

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
