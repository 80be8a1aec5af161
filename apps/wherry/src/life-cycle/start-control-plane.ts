import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodes } from '@wherry/api';
import { loadKubeconfig, RestClient } from '@wherry/client';
import { ensureControlPlaneCertificates } from '../host/certificates.ts';
import { controlPlaneLabel, hostControlPlane, type Host } from '../host/host.ts';
import { writeKubeconfigs } from '../host/kubeconfigs.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { type ClusterConfiguration, parseEndpoint, apiserverUrls } from '../init/cluster-configuration.ts';
import { mountPoints } from '../reset/mounts.ts';
import { listEntries } from '../reset/remove-folder.ts';
import { startDaemon, type SetupContext } from './start-daemons.ts';

/**
 * Creates the certificates and kubeconfigs of a control plane.
 * @param apiservers addresses of all apiservers including the one on this host, as `host:port`
 */
export async function prepareControlPlane(
  { paths, host, progress }: SetupContext,
  apiservers: readonly string[],
): Promise<void> {
  await progress.step('certificates and kubeconfigs', async () => {
    const now = new Date();
    const { ca } = await ensureControlPlaneCertificates(paths, host, now);
    const { nodeName } = host;
    // Daemons use the apiserver on their own host first. Administrators use the load balancer, if there is one.
    const nearest = apiserverUrlsForHost(host, apiservers);
    const balanced = host.cluster.controlPlaneEndpoint !== undefined;
    const servers = balanced ? apiserverUrls(host.cluster, apiservers) : nearest;
    await writeKubeconfigs(paths, { ca, nodeName, servers, now }, ['admin']);
    await writeKubeconfigs(paths, { ca, nodeName, servers: nearest, now }, ['controller-manager', 'scheduler']);
    return paths.pki;
  });
}

/** Returns the URLs of all apiservers, with the one on this host first. */
export function apiserverUrlsForHost(host: Host, apiservers: readonly string[]): string[] {
  return [...new Set([hostControlPlane(host).url, ...apiserverUrls(host.cluster, apiservers)])];
}

/** Starts the controller manager and the scheduler, which need a running apiserver. */
export async function startControllers(context: SetupContext): Promise<void> {
  await startDaemon(context, 'controller-manager');
  await startDaemon(context, 'scheduler');
}

export function hostAdminClient(paths: ClusterPaths): RestClient {
  return new RestClient(loadKubeconfig({ path: paths.adminKubeconfig }).config);
}

/** Adds the label and the taint of control planes to a Node. The taint keeps pods away that do not tolerate it. */
export async function labelControlPlane(client: RestClient, nodeName: string): Promise<void> {
  const resource = client.resource(nodes);
  const taint = { key: controlPlaneLabel, effect: 'NoSchedule' };
  const { spec } = await resource.get(nodeName);
  const others = (spec.taints ?? []).filter(({ key }) => key !== controlPlaneLabel);
  const patch = { metadata: { labels: { [controlPlaneLabel]: '' } }, spec: { taints: [...others, taint] } };
  await resource.patch(nodeName, patch, { type: 'strategic' });
}

export function readCaCertificate(paths: ClusterPaths): string {
  return readFileSync(join(paths.pki, 'ca.crt'), 'utf8');
}

export const leftoverStoreMessage =
  'this host still has the store data of another cluster; if you no longer need it, delete it with "wherry down" or "wherry reset"';

export function hasStoreData(paths: ClusterPaths): boolean {
  const folder = join(paths.state, 'apiserver');
  // A mounted disk stays mounted after `wherry reset`, so an empty folder does not count as data.
  return existsSync(folder) && listEntries(folder, mountPoints()).length > 0;
}

/** Returns the address for new hosts, as `host:port`: the load balancer in front of the apiservers, or this host. */
export function joinEndpoint(cluster: ClusterConfiguration, nodeIp: string): string {
  const { host, port } = parseEndpoint(cluster.controlPlaneEndpoint ?? nodeIp) ?? { host: nodeIp, port: 6443 };
  return `${host}:${port}`;
}
