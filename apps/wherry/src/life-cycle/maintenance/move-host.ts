import { retry } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { readStoredMembers } from '@wherry/store/backup';
import { clusterService } from '@wherry/store/etcd-proto';
import { ensureControlPlaneCertificates } from '../../certs/certificates.ts';
import { type Host, hostControlPlane, knownStoreEndpoints, storeClientPort } from '../../config/host.ts';
import { chooseServiceManager } from '../../daemons/managers/choose-manager.ts';
import { writeHost } from '../../host/host.ts';
import { apiRemedy, requireApi, withHostClient, openHostClient } from '../../host/kubeconfigs/api-problem.ts';
import { changeServers } from '../../host/kubeconfigs/kubeconfigs.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { apiserverDataFolder } from '../../host/store-folders.ts';
import { checkStore } from '../../store/check-store.ts';
import { EtcdClient, listEtcdMembers } from '../../store/etcd-client.ts';
import { leavingMember, removeApiserverRecord } from '../../store/leave-store.ts';
import { inheritLeases } from '../steps/inherit-leases.ts';
import { joinEndpoint, updateClusterInfo } from '../steps/start-control-plane.ts';
import { checkPendingRestarts, startDaemons } from '../steps/start-daemons.ts';
import { waitForNode } from '../steps/start-node.ts';

const storePatience = { timeoutMs: 20_000, intervalMs: 200 };
/** An apiserver that fails at each start has its data directory open most of the time. */
const openPatience = { timeoutMs: 120_000, intervalMs: 200 };

const majorityRemedy = `they need a majority without this host. Let this host keep its old address, or ${apiRemedy}`;

export interface MoveOptions {
  /** Whether the owner has asked for the move. One of several control planes does not move otherwise. */
  isRequested: boolean;
  /** Whether the apiserver may still run. It is then stopped, so that its data directory can be read. */
  mayStopApiserver: boolean;
}

/**
 * Gives a host a new address: in its record, certificates, kubeconfigs, the store and the flags of its daemons. Pods
 * keep running. If the move is interrupted, `completeMove` continues it.
 * @returns a message for the user
 */
export async function moveHost(paths: ClusterPaths, host: Host, nodeIp: string, options: MoveOptions): Promise<string> {
  const [before, after] = [host, { ...host, nodeIp }].map((one) => `${one.nodeName}=${hostControlPlane(one).peerUrl}`);
  const store = host.store && {
    ...host.store,
    initialCluster: host.store.initialCluster.map((member) => (member === before ? after! : member)),
  };
  const moved: Host = { ...host, nodeIp, store, movedFrom: host.nodeIp };
  await checkMove(paths, moved);
  if (host.role === 'control-plane' && options.isRequested) await requireOtherMembers(paths, host);
  if (host.role === 'control-plane') await tellOtherMembers(paths, moved, options);
  writeHost(paths, moved);
  return await applyMove(paths, moved);
}

/** Continues a move that was interrupted. */
export async function completeMove(paths: ClusterPaths, host: Host): Promise<string> {
  await checkMove(paths, host);
  return await applyMove(paths, host);
}

/** Does all steps that follow the change of the host's record. Each of them can be repeated. */
async function applyMove(paths: ClusterPaths, host: Host): Promise<string> {
  const old = { ...host, nodeIp: host.movedFrom ?? host.nodeIp };
  const progress = new Progress();
  const context = { paths, host, daemons: chooseServiceManager(paths), progress, mustRestart: () => true };
  await checkPendingRestarts(context);
  const isControlPlane = host.role === 'control-plane';
  const oldPlane = hostControlPlane(old);
  const plane = hostControlPlane(host);
  if (isControlPlane) {
    await progress.step('certificates and kubeconfigs', async () => {
      await ensureControlPlaneCertificates(paths, host, new Date());
      changeServers(paths, (servers) => servers.map((url) => (url === oldPlane.url ? plane.url : url)));
    });
    await startDaemons(context, ['apiserver']);
  }
  await using client = openHostClient(paths);
  let isAlone = false;
  if (isControlPlane)
    await progress.step('store and cluster-info', async () => {
      isAlone = (await updateMember(paths, host, [plane.clientUrl])) === 1;
      await removeApiserverRecord({ pki: paths.pki, endpoints: [plane.clientUrl] }, leavingMember(old));
      return (await updateClusterInfo(client, paths, host, { without: old.nodeIp, with: host.nodeIp })).join(', ');
    });
  if (isControlPlane) await inheritLeases(client, { from: oldPlane.url, to: plane.url }, progress);
  const startMs = Date.now();
  await startDaemons(context, ['controller-manager', 'scheduler', 'kubelet', 'kube-proxy']);
  await waitForNode(context, client, startMs);
  writeHost(paths, { ...host, movedFrom: undefined });
  const done = `This host has moved from ${old.nodeIp} to ${host.nodeIp}.\n`;
  if (!isControlPlane) return done;
  if (host.cluster.announceEndpoint === true) return `${done}${isAlone ? workerInstructions(host) : ''}`;
  if (host.cluster.controlPlaneEndpoint !== undefined)
    return `${done}Make ${host.cluster.controlPlaneEndpoint} lead to the new address.\n`;
  return `${done}Copy ${paths.adminKubeconfig} again to the places that use it.\n${isAlone ? workerInstructions(host) : ''}`;
}

/** Tells the owner how workers find a control plane at a new address. */
export function workerInstructions({ cluster, nodeIp }: Host): string {
  return `Run this command on each worker within five minutes, after which the pods of a missing node are replaced:

  wherry join ${joinEndpoint(cluster, nodeIp)}
`;
}

/** @throws {CliError} if the daemons would not become healthy after a restart */
async function checkMove(paths: ClusterPaths, host: Host): Promise<void> {
  if (host.role === 'worker') await withHostClient(paths, requireApi);
  await checkPendingRestarts({ paths, host, daemons: chooseServiceManager(paths), mustRestart: () => true });
}

/** Refuses a move that the other members cannot accept, before the apiserver is stopped. @throws {CliError} */
async function requireOtherMembers({ pki }: ClusterPaths, host: Host): Promise<void> {
  // If no member answers, only the data directory shows whether there are others. `tellOtherMembers` reads it.
  const members = await checkStore(pki, knownStoreEndpoints(host)).catch(() => []);
  const voters = members.filter(({ learner }) => !learner);
  const answering = voters.filter(({ name, term }) => name !== host.nodeName && term !== undefined);
  if (voters.length > 1 && answering.length <= voters.length / 2)
    throw new CliError(
      `${answering.length} of the ${voters.length - 1} other control planes answer; ${majorityRemedy}`,
    );
}

/** Gives the new address to the other members of the store first, because a member may start only if they know it. */
async function tellOtherMembers(paths: ClusterPaths, moved: Host, options: MoveOptions): Promise<void> {
  const services = chooseServiceManager(paths);
  const plane = hostControlPlane(moved);
  if (options.mayStopApiserver) await services.stop(plane.name);
  try {
    const members = await retry(() => readStoredMembers(apiserverDataFolder(paths, plane)), openPatience);
    const others = members.filter(({ name }) => name !== plane.member).flatMap(({ peerUrls }) => peerUrls);
    if (others.length === 0) return;
    if (!options.isRequested)
      throw new CliError(
        `the address ${moved.movedFrom} of this host is gone, and it is one of several control planes; run "wherry move" to use ${moved.nodeIp}`,
      );
    const endpoints = others.map((url) => `https://${new URL(url).hostname}:${storeClientPort}`);
    await updateMember(paths, moved, endpoints).catch((error: unknown) => {
      throw new CliError(
        `the other control planes did not accept the new address: ${(error as Error).message}; ${majorityRemedy}`,
      );
    });
  } finally {
    // The apiserver must not stay stopped if the move ends here.
    if (options.mayStopApiserver) await services.restart(plane.name);
  }
}

/** Sets the peer URL of this host's member. Returns the number of members. */
async function updateMember({ pki }: ClusterPaths, host: Host, endpoints: readonly string[]): Promise<number> {
  const { member: name, peerUrl } = hostControlPlane(host);
  using etcd = new EtcdClient({ pki, endpoints });
  return await retry(async () => {
    const { members } = await listEtcdMembers(etcd);
    const own = members.find((member) => member.name === name);
    if (own === undefined) throw new Error(`the store has no member ${name}`);
    if (!own.peerUrls.includes(peerUrl))
      await etcd.call(clusterService.memberUpdate, { id: own.id, peerUrls: [peerUrl] });
    return members.length;
  }, storePatience);
}
