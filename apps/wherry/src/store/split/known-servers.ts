import type { ConfigMap, Endpoints, Node } from '@wherry/api';
import { hostOfUrl, parseIp } from '@wherry/basics';
import { readVersions } from '@wherry/store/backup';
import { apiPort, type ClusterConfiguration, userUrls } from '../../config/cluster-configuration.ts';
import { type Host, httpsUrl, knownStoreEndpoints } from '../../config/host.ts';
import { decodeHost, type StoredHost } from '../../config/stored-host.ts';
import { readKubeletStore } from '../../host/files/kubelet-store.ts';
import { knownApiservers } from '../../host/kubeconfigs/known-apiservers.ts';
import { kubeconfigFiles } from '../../host/kubeconfigs/kubeconfigs.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { openSnapshot, readBackupFiles } from '../backups/archive.ts';
import { isBackupFile } from '../backups/backup-head.ts';
import type { EtcdMember } from '../etcd-client.ts';

const leasesPrefix = '/registry/masterleases/';
const endpointsKey = '/registry/endpoints/default/kubernetes';
const clusterInfoKey = '/registry/configmaps/kube-public/cluster-info';
const nodesPrefix = '/registry/nodes/';

export function serverAt(address: string): string {
  return httpsUrl(address, apiPort);
}

export function addressOf(url: string): string {
  return hostOfUrl(new URL(url));
}

/** Returns the URLs of all apiservers in the files of this host. */
export function serversOfHost(paths: ClusterPaths, host: Host): string[] {
  const ofKubelet = readKubeletStore(paths)?.members.map(({ address }) => address) ?? [];
  return [...ofKubelet.map(serverAt), ...knownApiservers(paths), ...serversInRecord(host)];
}

/** Returns the URLs in a backup or snapshot, and in the files of the host that has made the backup. */
export async function serversInBackup(file: string): Promise<string[]> {
  const entries = (await isBackupFile(file)) ? await readBackupFiles(file) : new Map<string, Buffer>();
  const record = entries.get('config/host.json')?.toString();
  const snapshot = await openSnapshot(file);
  const host = record === undefined ? undefined : decodeHost(JSON.parse(record) as StoredHost, `host.json in ${file}`);
  return [
    ...(host === undefined ? [] : serversInRecord(host)),
    ...kubeconfigFiles().flatMap((name) => urlsIn(entries.get(`config/${name}`)?.toString() ?? '')),
    ...(await serversInSnapshot(snapshot())),
  ];
}

function serversInRecord(host: Host): string[] {
  const members = host.role === 'worker' ? [] : knownStoreEndpoints(host).map(addressOf);
  return [...members.map(serverAt), ...userUrls(host.cluster, []), ...(host.replacedStore?.servers ?? [])];
}

export function serversOfMembers(members: readonly EtcdMember[]): string[] {
  return members.flatMap(({ peerUrls }) => peerUrls.map(addressOf).map(serverAt));
}

/** Returns the URLs of the further names that the owner has given to the API. */
export function serversOfNames({ apiServer }: ClusterConfiguration): string[] {
  return (apiServer?.certSANs ?? []).filter((name) => !name.includes('*')).map(serverAt);
}

/**
 * Returns the URLs of the apiservers in a snapshot. Those of its nodes follow, because a worker may have become a
 * control plane since. Encrypted objects are skipped.
 */
export async function serversInSnapshot(chunks: AsyncIterable<Uint8Array>): Promise<string[]> {
  const servers = new Set<string>();
  const nodes = new Set<string>();
  for await (const { key, value } of readVersions(chunks, [leasesPrefix, endpointsKey, clusterInfoKey, nodesPrefix])) {
    if (key.startsWith(leasesPrefix)) servers.add(`https://${key.slice(leasesPrefix.length)}`);
    const text = value.toString();
    if (!text.startsWith('{')) continue;
    const found = key.startsWith(nodesPrefix) ? nodes : servers;
    for (const server of serversInObject(key, JSON.parse(text))) found.add(server);
  }
  return [...servers, ...nodes];
}

export function endpointAddresses({ subsets = [] }: Endpoints): string[] {
  return subsets.flatMap(({ addresses = [] }) => addresses.map(({ ip }) => ip));
}

function serversInObject(key: string, object: unknown): string[] {
  if (key === endpointsKey) return endpointAddresses(object as Endpoints).map(serverAt);
  if (key === clusterInfoKey) return urlsIn((object as ConfigMap).data?.['kubeconfig'] ?? '');
  const address = (object as Node).status?.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? '';
  return parseIp(address) === undefined ? [] : [serverAt(address)];
}

/** The text is not parsed, so that a damaged kubeconfig in a backup cannot prevent its restore. */
function urlsIn(kubeconfig: string): string[] {
  return kubeconfig.match(/https:\/\/[^\s"',]+/g) ?? [];
}
