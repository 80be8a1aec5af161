import { isNodeReady, type Node } from '@wherry/api';
import { shellWord } from '@wherry/basics';
import { RestClient } from '@wherry/client';
import { checkCertificates } from '../../certs/check-certificates.ts';
import { findCertificates } from '../../certs/find-certificates.ts';
import { checkRotation } from '../../certs/rotation/host-progress.ts';
import { familiesOf } from '../../config/cluster-ranges.ts';
import type { Host } from '../../config/host.ts';
import { aboutCluster, finding, type Finding } from '../../host/finding.ts';
import { apiRemedy } from '../../host/kubeconfigs/api-problem.ts';
import { clusterClientConfig } from '../../host/kubeconfigs/kubeconfigs.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { wherryCommandLine } from '../../host/processes/processes.ts';
import { checkFiles } from '../files/repair-files.ts';
import { checkRanges, gatherRoutes } from '../host/check-ranges.ts';
import { findLostImages } from '../lost-images.ts';
import { checkApiAddress } from './check-apiservers.ts';
import { checkClusterDns, checkOtherNodes, checkOtherPods, internalIpOf } from './check-network.ts';

const check = 'identity';

const timeoutMs = 4_000;

/** Runs the checks that `doctor` and `status` share, on a host that belongs to a cluster. They need root. */
export async function checkMembership(paths: ClusterPaths, host: Host, now: Date): Promise<Finding[]> {
  const groups = await Promise.all([
    orUnchecked('files', async () => checkFiles(paths, host)),
    orUnchecked('certificates', async () => [
      ...checkCertificates(findCertificates(paths), now),
      ...checkRotation(paths),
    ]),
    orUnchecked('ranges', async () =>
      checkRanges(host.cluster, await gatherRoutes(familiesOf(host.cluster.networking))),
    ),
    orUnchecked('images', () => checkImages(paths, host)),
    orUnchecked('network', () => checkAmongNodes(paths, host)).then((found) => found.map(aboutCluster)),
  ]);
  if (host.movedFrom === undefined) return groups.flat();
  const problem = `the move from ${host.movedFrom} to ${host.nodeIp} is not complete`;
  const move = { check: 'address', ok: false, fatal: true, problem, remedy: 'run "wherry move"' };
  return [move, ...groups.flat()];
}

async function checkImages(paths: ClusterPaths, host: Host): Promise<Finding[]> {
  const lost = await findLostImages(paths, host);
  if (lost === undefined) return [];
  const problem = `damaged or missing on this host, so their pods cannot start here: ${lost.join(', ')}`;
  const remedy = ['wherry', ...wherryCommandLine(paths, 'maintain').slice(2)].map(shellWord).join(' ');
  return [finding('images', lost.length === 0, { found: 'those of all add-ons', problem, remedy })];
}

async function checkAmongNodes(paths: ClusterPaths, host: Host): Promise<Finding[]> {
  const config = clusterClientConfig(paths);
  if (config === undefined) throw new Error('this host has no kubeconfig');
  await using client = new RestClient(config);
  const { items } = await client.request<{ items: Node[] }>({ method: 'GET', path: '/api/v1/nodes', timeoutMs });
  const groups = await Promise.all([
    checkOtherNodes(host, items),
    orUnchecked('traffic to pods', () => checkOtherPods(paths, host, items)),
    checkClusterDns(host, client),
    host.role === 'worker' ? [] : checkApiAddress(host.cluster, config),
  ]);
  return [...checkIdentity(host, items), ...groups.flat()];
}

/** A check that cannot run is reported as such, and does not hide the others. */
export async function orUnchecked(check: string, run: () => Promise<Finding[]>): Promise<Finding[]> {
  try {
    return await run();
  } catch (error) {
    const problem = `not checked: ${(error as Error).message}`;
    const remedy = `${apiRemedy}; if a control plane has a new address, run "wherry join ADDRESS" on each worker`;
    return [{ check, ok: false, fatal: false, problem, remedy: check === 'network' ? remedy : 'repair the cause' }];
  }
}

/** Finds hosts that share a node name, an address or a machine ID, as copies of a virtual machine do. */
export function checkIdentity({ nodeName }: Pick<Host, 'nodeName'>, nodes: readonly Node[]): Finding[] {
  const ready = nodes.filter(isNodeReady);
  const sharedNames = ready.flatMap(({ metadata, status }): Finding[] => {
    const message = status?.conditions?.find(({ type }) => type === 'DuplicateNode')?.message;
    if (message === undefined) return [];
    const [problem, remedy] = message.split(': ');
    return [{ check, ok: false, fatal: true, problem: `node ${metadata.name}: ${problem}`, remedy }];
  });
  const own = nodes.find(({ metadata }) => metadata.name === nodeName);
  const others = ready.filter((node) => node !== own);
  const problems = [...sharedNames, ...(own === undefined ? [] : others.flatMap((other) => compare(own, other)))];
  return problems.length > 0 ? problems : [{ check, ok: true, fatal: true, found: 'no other host has it' }];
}

function compare(own: Node, other: Node): Finding[] {
  const { name } = other.metadata;
  const address = internalIpOf(own);
  if (address !== undefined && address === internalIpOf(other)) {
    const remedy = 'give one of the hosts another address, and run "wherry move" there';
    return [{ check, ok: false, fatal: true, problem: `node ${name} also has the address ${address}`, remedy }];
  }
  const ownInfo = own.status?.nodeInfo;
  const otherInfo = other.status?.nodeInfo;
  // Nodes in containers share their machine and its kernel.
  if (!ownInfo?.machineID || ownInfo.machineID !== otherInfo?.machineID || ownInfo.bootID === otherInfo.bootID)
    return [];
  const problem = `node ${name} has the same /etc/machine-id, so both hosts may get the same addresses`;
  const remedy = 'on one of them, run "rm /etc/machine-id && systemd-machine-id-setup", and reboot';
  return [{ check, ok: false, fatal: false, problem, remedy }];
}
