import { parseIp } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { checkHostFlags } from '../../checks/check-flags.ts';
import { repairBeforeStart } from '../../checks/files/repair-files.ts';
import { findNode } from '../../checks/node-state.ts';
import { apiPort } from '../../config/cluster-configuration.ts';
import {
  controlPlaneLabel,
  type Host,
  hostControlPlane,
  httpsUrl,
  isSingleHost,
  storeClientPort,
} from '../../config/host.ts';
import { lockHost } from '../../host/files/host-lock.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { checkStore } from '../../store/check-store.ts';
import { leaveStore, leavingMember } from '../../store/leave-store.ts';
import { hasMajority } from '../../store/majority.ts';
import { joinControlPlane } from '../create/join-control-plane.ts';
import { hostAdminClient, labelControlPlane } from '../steps/start-control-plane.ts';
import { beginSetup, startDaemons } from '../steps/start-daemons.ts';
import { waitForNode } from '../steps/start-node.ts';
import { updateClusterInfo } from '../steps/update-cluster-info.ts';
import { retireStores } from './replace-store.ts';

/**
 * Makes this control plane a new member of the store of another one. Its old store is kept, and its pods keep running.
 * It is safe to run it again if it was interrupted. Returns a message for the user.
 */
export async function replaceMember(paths: ClusterPaths, before: Host, address: string): Promise<string> {
  if (isSingleHost(before)) throw new CliError('all control planes of "wherry up" are on this host, so omit --from');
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
  await retireStores(paths, before, 'recover');
  const setup = beginSetup(paths, { ...before, store: undefined }, progress);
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
  if (node?.metadata.labels?.[controlPlaneLabel] === undefined) await labelControlPlane(admin, host.nodeName);
  return `\nThis host is a member of the store again, as ${host.nodeName}.\n`;
}
