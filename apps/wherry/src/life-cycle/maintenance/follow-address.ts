import { once } from 'node:events';
import { connect } from 'node:tls';
import { familyOf, hostOfUrl, trustAnchors } from '@wherry/basics';
import { loadKubeconfig } from '@wherry/client';
import { CliError } from '@wherry/command-line';
import { readAddressState, waitForLink } from '@wherry/host';
import { ensureControlPlaneCertificates } from '../../certs/certificates.ts';
import { checkApiservers } from '../../checks/cluster/check-apiservers.ts';
import { apiPort, isClusterAddress } from '../../config/cluster-configuration.ts';
import { type Host, kubeletPort } from '../../config/host.ts';
import { kubeconfigPath } from '../../daemons/components.ts';
import { requestEndpoint } from '../../daemons/endpoint.ts';
import { chooseServiceManager } from '../../daemons/managers/choose-manager.ts';
import { writeHost } from '../../host/host.ts';
import { requireApi, withHostClient } from '../../host/kubeconfigs/api-problem.ts';
import { addressesToward, ownAddresses, hasAddress, isTunnelAddress } from '../../host/network/host-address.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { Progress } from '../../host/progress.ts';
import { readCaCertificate } from '../steps/start-control-plane.ts';
import { checkPendingRestarts, startDaemons } from '../steps/start-daemons.ts';
import { completeMove, moveHost } from './move-host.ts';

const answerTimeoutMs = 4_000;

/**
 * Moves a host whose address is gone to the one that it has now. A control plane moves only at its start, because
 * each worker then needs a command, and the old address may come back.
 * @returns whether the host has moved, and its daemons were restarted
 * @throws {CliError} if the host cannot move by itself
 */
export async function followAddress(
  paths: ClusterPaths,
  host: Host,
  print: (text: string) => void,
  { isStarting }: { isStarting: boolean },
): Promise<boolean> {
  if (host.movedFrom !== undefined) {
    print(await completeMove(paths, host));
    return true;
  }
  if (host.role === 'control-plane' && !isStarting && (await isApiserverServing())) return false;
  if (!(await isAddressGone(host.nodeIp, print))) return false;
  const nodeIp = await findNewAddress(paths, host);
  const gone = `the address ${host.nodeIp} of this host is gone`;
  if (nodeIp === undefined)
    throw new CliError(
      `${gone}, and no other one ${host.role === 'worker' ? 'reaches an apiserver' : 'is unambiguous'}; run "wherry move --node-ip ADDRESS"`,
    );
  if (await isNodeAt(paths, host))
    throw new CliError(
      `${gone}, but the node ${host.nodeName} still answers there; if this host is a copy of it, disconnect it from the network and run "wherry reset"`,
    );
  const current = { ...host, secondaryNodeIp: currentSecondaryAddress(host) };
  print(await moveHost(paths, current, nodeIp, { isRequested: false, mayStopApiserver: isStarting }));
  return true;
}

/** Distinguishes an address that is gone from one whose network link is not up yet, which is no reason to move. */
export async function isAddressGone(address: string, print: (text: string) => void): Promise<boolean> {
  let state = await readAddressState(address);
  if (!state.isAssigned) state = await waitForLink(address, { onWait: (delay) => print(`${delay}; waiting for it\n`) });
  if (state.delay === undefined) return !state.isAssigned;
  // A link without a carrier may be a spare port, if the default route works without it.
  if (!state.isAssigned && ownAddresses(familyOf(address))[0]?.isDefault === true) return true;
  print(`${state.delay}; this host keeps the address ${address} unless you run "wherry move --node-ip ADDRESS"\n`);
  return false;
}

/** Returns the address from which a worker reaches an apiserver, or that of a control plane's default route. */
export async function findNewAddress(paths: ClusterPaths, host: Host): Promise<string | undefined> {
  const { role, cluster, nodeIp } = host;
  const usable = ownAddresses(familyOf(nodeIp)).filter(({ address }) => !isClusterAddress(cluster, address));
  if (role === 'control-plane') {
    // A VPN keeps its address while the network below it is down.
    const candidates = usable.filter(({ address, isDefault }) => isDefault || !isTunnelAddress(address));
    const [first] = candidates;
    const isUnambiguous = first?.isDefault === true || candidates.length === 1;
    return isUnambiguous ? first?.address : undefined;
  }
  const { config } = loadKubeconfig({ path: kubeconfigPath(paths, 'kubelet') });
  const server = (await checkApiservers(config)).find(({ ready }) => ready)?.server;
  const sources = server === undefined ? [] : await addressesToward(hostOfUrl(new URL(server)));
  return usable.find(({ address }) => sources.includes(address))?.address;
}

async function isApiserverServing(): Promise<boolean> {
  return typeof (await requestEndpoint(`https://127.0.0.1:${apiPort}/livez`, answerTimeoutMs)) === 'number';
}

/** Whether a kubelet with a certificate for this node answers at the recorded address. */
async function isNodeAt(paths: ClusterPaths, { nodeIp, nodeName }: Host): Promise<boolean> {
  const socket = connect({ host: nodeIp, port: kubeletPort, ...trustAnchors(readCaCertificate(paths)) });
  try {
    await once(socket, 'secureConnect', { signal: AbortSignal.timeout(answerTimeoutMs) });
    return socket.getPeerCertificate().subject.CN === `system:node:${nodeName}`;
  } catch {
    // Nothing answers there, or a machine that does not belong to the cluster.
    return false;
  } finally {
    socket.destroy();
  }
}

/** Returns the recorded secondary address of a host, or if that is gone, another one of its family if there is one. */
function currentSecondaryAddress({ secondaryNodeIp: recorded, cluster }: Host): string | undefined {
  if (recorded === undefined || hasAddress(recorded)) return recorded;
  const other = ownAddresses(familyOf(recorded)).find(({ address }) => !isClusterAddress(cluster, address));
  return other?.address ?? recorded;
}

/** Replaces a secondary address that is gone. @throws {CliError} if the host has no other one of that family */
export async function followSecondaryAddress(paths: ClusterPaths, host: Host): Promise<string> {
  const secondaryNodeIp = currentSecondaryAddress(host);
  if (secondaryNodeIp === host.secondaryNodeIp)
    throw new CliError(`the address ${secondaryNodeIp} of this host is gone; add another one of its IP family`);
  return await useSecondaryAddress(paths, { ...host, secondaryNodeIp });
}

/**
 * Makes the node use the secondary address of `host`. The store and the kubeconfigs do not contain it, so the apiserver
 * keeps running, and gets its new certificate at the next restart. The record changes last, so that an interrupted
 * change is repeated.
 * @returns a message for the user
 */
export async function useSecondaryAddress(paths: ClusterPaths, host: Host): Promise<string> {
  await withHostClient(paths, requireApi);
  if (host.role === 'control-plane') await ensureControlPlaneCertificates(paths, host, new Date());
  const daemons = chooseServiceManager(paths);
  const context = { paths, host, daemons, progress: new Progress(), mustRestart: () => true };
  await checkPendingRestarts(context);
  await startDaemons(context, ['kubelet', 'kube-proxy']);
  writeHost(paths, host);
  return `This host now uses ${host.nodeIp} and ${host.secondaryNodeIp}.\n`;
}
