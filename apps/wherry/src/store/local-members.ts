import { retry } from '@wherry/basics';
import { readStoredMembers } from '@wherry/store/backup';
import { clusterService } from '@wherry/store/etcd-proto';
import { isStoreMissing } from '@wherry/store/first-start';
import { type ControlPlane, controlPlaneAt, listControlPlanes } from '../config/control-plane.ts';
import { apiserverDataFolder } from '../host/host.ts';
import { clusterClientConfig } from '../host/kubeconfigs/kubeconfigs.ts';
import type { ClusterPaths } from '../host/paths.ts';
import { EtcdClient, isMemberStarted, type EtcdMember } from './etcd-client.ts';
import { requireStore } from './missing-store.ts';

/** An apiserver that is starting has locked its data directory, but does not answer yet. */
const patience = { timeoutMs: 15_000, intervalMs: 500 };

/** Returns the members of the store that an apiserver of this host knows, whether it runs or not. */
export function readKnownMembers(paths: ClusterPaths, plane: ControlPlane): Promise<readonly EtcdMember[]> {
  const ask = async (): Promise<readonly EtcdMember[]> => {
    using etcd = new EtcdClient({ pki: paths.pki, endpoints: [plane.clientUrl] });
    return (await etcd.call(clusterService.memberList, { linearizable: false }, plane.clientUrl)).members;
  };
  return retry(() => ask().catch(() => readStoredMembers(apiserverDataFolder(paths, plane))), patience);
}

/** @throws {CliError} if one of the further control planes of `up` is a member of the store, but has lost its data */
export async function requireFurtherStores(paths: ClusterPaths): Promise<void> {
  const planes = listControlPlanes(clusterClientConfig(paths)?.servers.length ?? 0, '').slice(1);
  const empty = planes.filter((plane) => isStoreMissing(apiserverDataFolder(paths, plane)));
  if (empty.length === 0) return;
  const members = (await readKnownMembers(paths, controlPlaneAt(0, ''))).filter(isMemberStarted);
  for (const plane of empty)
    if (members.some(({ peerUrls }) => peerUrls.includes(plane.peerUrl))) requireStore(paths, plane);
}
