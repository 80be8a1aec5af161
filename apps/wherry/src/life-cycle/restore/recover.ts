import { shellWord, retry, parseIp } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { readStoppedMember } from '@wherry/store/backup';
import { containsStore } from '@wherry/store/first-start';
import { checkHostFlags } from '../../checks/check-flags.ts';
import { repairBeforeStart } from '../../checks/files/repair-files.ts';
import { findNode } from '../../host/node-state.ts';
import { apiPort } from '../../config/cluster-configuration.ts';
import type { ControlPlane } from '../../config/control-plane.ts';
import {
  controlPlanesOf,
  type Host,
  controlPlaneLabel,
  hostControlPlane,
  httpsUrl,
  storeClientPort,
} from '../../config/host.ts';
import { setupOf } from '../../config/setup.ts';
import { hostDaemon } from '../../daemons/host-daemons.ts';
import { chooseDaemonManager } from '../../daemons/managers/choose-manager.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import { type ClusterPaths, commandFor } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { apiserverDataFolder } from '../../host/store-folders.ts';
import { checkMembers, type MemberHealth, checkStore } from '../../store/check-store.ts';
import type { EtcdMember } from '../../store/etcd-client.ts';
import { leaveStore, leavingMember } from '../../store/leave-store.ts';
import { hasMajority, livingMajorityProblem, namesOf, recoveryRefusal } from '../../store/majority.ts';
import { missingStoreProblem } from '../../store/missing-store.ts';
import { readKnownMembers } from '../../store/read-store.ts';
import { joinControlPlane } from '../create/join-control-plane.ts';
import { joinEndpoint, hostAdminClient, labelControlPlane, updateClusterInfo } from '../steps/start-control-plane.ts';
import { beginSetup, startDaemons } from '../steps/start-daemons.ts';
import { waitForNode } from '../steps/start-node.ts';
import { findOtherControlPlanes } from './living-cluster.ts';
import {
  lostNodesAdvice,
  replaceStore,
  startReplacedStore,
  stopControllers,
  type StoreData,
  retireStores,
} from './replace-store.ts';

/** A process that exits frees its memory before it releases its lock of the store. */
const untilUnlocked = {
  timeoutMs: 30_000,
  isTemporary: (error: unknown) => (error as { code?: string }).code === 'unavailable',
};

export interface RecoverOptions {
  home: string | undefined;
  /** Rejects unless the owner agrees. */
  confirm(question: string): Promise<void>;
}

/** Makes the survivor of a lost majority a cluster again, with its newest data. Returns a message for the user. */
export async function recover(paths: ClusterPaths, found: Host, options: RecoverOptions): Promise<string> {
  const survivors = controlPlanesOf(found).filter((plane) => containsStore(apiserverDataFolder(paths, plane)));
  if (survivors[0] === undefined) throw new CliError(missingStoreProblem(paths) ?? 'this host has no store');
  const former = await readKnownMembers(paths, survivors[0]);
  // The control planes of `up` are counted by their folders, and the last of these may be gone.
  const count = Math.max(controlPlanesOf(found).length, former.length);
  const host = setupOf(found).command === 'up' ? { ...found, localControlPlanes: count } : found;
  const { lost, servers } = await findLostMembers(paths, host, survivors, former);
  await checkHostFlags(paths, host);
  await options.confirm(
    `This gives up the control planes ${namesOf(lost)}, and any changes that only they have. Are they gone for good?`,
  );
  {
    using _lock = await lockHost(paths);
    // The others may have returned while the question was open.
    await findLostMembers(paths, host, survivors, former);
    await replaceByNewestData(paths, host, survivors, former);
  }
  await startReplacedStore(paths, host, { home: options.home, former, servers });
  if (!setupOf(host).hasOtherHosts) return '\nThe cluster is recovered.\n';
  return `
The cluster is recovered. This host is its only control plane, ${host.nodeName}.
  on a lost control plane that returns:        wherry recover --from=${host.nodeIp}
  on a worker that is not Ready in a minute:   wherry join ${shellWord(joinEndpoint(host.cluster, host.nodeIp))}
${await lostNodesAdvice(paths, host)}`;
}

/** @throws {CliError} if the cluster needs no recovery, or another host is the better survivor */
async function findLostMembers(
  paths: ClusterPaths,
  host: Host,
  survivors: readonly ControlPlane[],
  known: readonly EtcdMember[],
): Promise<{ lost: MemberHealth[]; servers: string[] | undefined }> {
  const [members, others] = await Promise.all([
    checkMembers(paths.pki, known),
    setupOf(host).hasOtherHosts ? findOtherControlPlanes(paths, host, known) : undefined,
  ]);
  const working = others?.running.find(({ hasLeader }) => hasLeader);
  if (working !== undefined) throw new CliError(livingMajorityProblem(paths, working.address));
  const endpoints = survivors.map(({ clientUrl }) => clientUrl);
  const lost = members.filter(({ endpoint }) => !endpoints.includes(endpoint));
  const refusal =
    setupOf(host).command === 'up' ? upRefusal(paths, members, lost) : recoveryRefusal(paths, members, endpoints[0]!);
  if (refusal !== undefined) throw new CliError(refusal);
  return { lost, servers: others?.servers };
}

/** All members of `up` are on this host, so only one without data is lost. */
function upRefusal(paths: ClusterPaths, members: MemberHealth[], lost: MemberHealth[]): string | undefined {
  if (lost.length === 0)
    return `all members have their data, so the cluster needs no recovery. If it is stopped, start it:\n  ${commandFor(paths, 'up')}`;
  if (hasMajority(members))
    return `a majority answers. To give the data to ${namesOf(lost)}, stop the cluster first:\n  ${commandFor(paths, 'down --keep-data')}`;
  return undefined;
}

async function replaceByNewestData(
  paths: ClusterPaths,
  host: Host,
  survivors: readonly ControlPlane[],
  former: readonly EtcdMember[],
): Promise<void> {
  const daemons = chooseDaemonManager(paths, host);
  const stopped: string[] = [];
  try {
    let data: StoreData | undefined;
    for (const plane of survivors)
      await new Progress().step(`data of ${plane.member}`, async () => {
        if (await daemons.stop(plane.name)) stopped.push(plane.name);
        const found = await retry(() => readStoppedMember(apiserverDataFolder(paths, plane)), untilUnlocked);
        if (data === undefined || found.revision > data.revision) data = found;
        return `verified, revision ${found.revision}`;
      });
    await replaceStore(paths, host, { command: 'recover', data: data!, former });
  } catch (error) {
    for (const name of stopped) await daemons.ensure(hostDaemon(paths, host, name));
    throw error;
  }
}

/**
 * Makes this control plane a new member of the store of another one. Its old store is kept, and its pods keep running.
 * It is safe to run it again if it was interrupted. Returns a message for the user.
 */
export async function replaceMember(paths: ClusterPaths, before: Host, address: string): Promise<string> {
  if (!setupOf(before).hasOtherHosts)
    throw new CliError('all control planes of "wherry up" are on this host, so omit --from');
  if (parseIp(address) === undefined || address === before.nodeIp)
    throw new CliError(`--from: ${JSON.stringify(address)} is not the IP address of another control plane`);
  using _lock = await lockHost(paths);
  const access = { pki: paths.pki, endpoints: [httpsUrl(address, storeClientPort)] };
  const members = await checkStore(access.pki, access.endpoints);
  const others = members.filter(({ endpoint }) => endpoint !== hostControlPlane(before).clientUrl);
  if (!hasMajority(members) || !hasMajority(others))
    throw new CliError(`the store at ${address} has no majority without this host; run "wherry status" there`);
  await checkHostFlags(paths, before);
  const progress = new Progress();
  await progress.step('old member', async () => (await leaveStore(access, leavingMember(before))).done);
  await stopControllers(paths, before);
  await retireStores(paths, before, 'recover');
  const setup = await beginSetup(paths, { ...before, store: undefined, replacedStore: undefined }, progress);
  const context = await joinControlPlane(setup, [httpsUrl(address, apiPort)]);
  const { host } = context;
  await using admin = hostAdminClient(paths);
  await updateClusterInfo(admin, paths, host, { with: host.nodeIp });
  // On a new disk, the kubelet has no certificate.
  await repairBeforeStart(paths);
  // The Node may have been deleted, and a kubelet registers only at its start.
  await startDaemons({ ...context, mustRestart: () => true }, ['kubelet', 'kube-proxy']);
  await waitForNode(context, admin);
  const node = await findNode(admin, host.nodeName);
  if (node?.metadata.labels?.[controlPlaneLabel] === undefined) await labelControlPlane(admin, host);
  return `\nThis host is a member of the store again, as ${host.nodeName}.\n`;
}
