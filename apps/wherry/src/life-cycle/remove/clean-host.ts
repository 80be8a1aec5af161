import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram, poll } from '@wherry/basics';
import { programPath } from '@wherry/bundle/program-path';
import { AttachmentFiles, deleteAttachment } from '@wherry/cni';
import { removeRecordedCgroups } from '@wherry/host';
import { Nftables } from '@wherry/nftables';
import { diff, Iptables, IptablesError, type ObservedRules } from '@wherry/node-iptables';
import { routeProtocol } from '../../checks/host/check-ranges.ts';
import { mountPoints, removeIfEmpty } from '../../host/files/mounts.ts';
import { isOnPath } from '../../host/packages.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { type HostRuntime, logFolders } from '../../runtimes/host-runtime.ts';

/** Time for which the processes of removed containers can stay in their cgroups. */
const releaseMs = 3_000;

const bridge = 'wherry0';
/** Names of the tunnels to the pods of other nodes. wireguard-go ends when its interface is deleted. */
const tunnels = ['wherry.1', 'wherry-v6.1', 'wherry-wg'];
/** The kubelet writes this file. It applies only to the interfaces above, so its removal needs no reload. */
const networkManagerSettings = '/run/NetworkManager/conf.d/wherry.conf';
const pluginTimeoutMs = 30_000;

export async function removeContainers(runtime: HostRuntime, paths: ClusterPaths): Promise<string> {
  const warnings = await deleteAttachments(paths);
  const count = await runtime.removeContainers(paths);
  // Other programs may have files there, and the folders may be mount points.
  const mounts = mountPoints();
  for (const folder of logFolders(paths.podLogs)) if (existsSync(folder)) removeIfEmpty(folder, mounts);
  return [`${count} removed`, ...warnings].join('; ');
}

/**
 * Makes the CNI plugins release the addresses and host ports of Docker's sandboxes. Returns warnings, because a plugin
 * that needs the stopped cluster must not prevent a reset.
 */
async function deleteAttachments(paths: ClusterPaths): Promise<string[]> {
  const files = new AttachmentFiles(paths.kubeletRoot);
  const warnings = new Set<string>();
  const warn = (error: Error): void => void warnings.add(`the network of a pod may remain: ${error.message}`);
  for (const attachment of await files.readAll((_, error) => warn(error)))
    await deleteAttachment(attachment, pluginTimeoutMs).catch(warn);
  return [...warnings];
}

/**
 * Removes the rules of kube-proxy and of the kubelet. The record of the host may be lost, so all modes and families are tried.
 * @param otherService another Kubernetes that runs on this host. The chains of its kube-proxy have the same names.
 */
export async function removeNetworkRules(otherService: string | undefined): Promise<string | void> {
  if (!['iptables-save', 'nft'].some(isOnPath)) return 'neither iptables nor nftables is installed';
  if (otherService === undefined)
    await runProgram(process.execPath, [programPath('kube-proxy'), '--cleanup'], { timeoutMs: 60_000 });
  for (const family of [4, 6] as const)
    for (const backend of ['nft', 'legacy'] as const) await removeKubeletChains(family, backend);
  const nft = await Nftables.openIfAvailable();
  for (const table of ['ip wherry', 'ip6 wherry', 'inet wherry-nfs'] as const) await nft?.deleteTable(table);
  if (otherService !== undefined)
    return `those of kube-proxy stay until a reboot, because the service ${otherService} uses the same chains`;
}

/** With nftables, the kubelet opens the firewalls of other programs in both backends of iptables. */
async function removeKubeletChains(family: 4 | 6, backend: 'nft' | 'legacy'): Promise<void> {
  const found = await readIptables(family, backend);
  await found?.iptables.restore(diff({}, found.rules, { names: ['KUBE-IPTABLES-HINT'], prefixes: ['WHERRY-'] }).input);
}

/** Returns undefined if the programs of the backend are not installed, or if the kernel does not support it. */
export async function readIptables(
  family: 4 | 6,
  backend: 'nft' | 'legacy',
): Promise<{ iptables: Iptables; rules: ObservedRules } | undefined> {
  try {
    const iptables = await Iptables.open({ family, backend });
    return { iptables, rules: await iptables.save() };
  } catch (error) {
    if (error instanceof IptablesError && (error.code === 'missing' || error.code === 'refused')) return undefined;
    throw error;
  }
}

export async function removePodNetworkInterfaces(): Promise<string> {
  // /sys/class/net is not used, because it may show another network namespace.
  const links = JSON.parse((await runProgram('ip', ['-json', 'link', 'show'])) || '[]') as Link[];
  const ownLinks = links.filter(
    ({ ifname, master }) => master === bridge || ifname === bridge || tunnels.includes(ifname),
  );
  await runProgram('ip', ['route', 'flush', 'proto', routeProtocol]);
  if (existsSync('/proc/net/ipv6_route')) await runProgram('ip', ['-6', 'route', 'flush', 'proto', routeProtocol]);
  for (const family of [4, 6] as const) await removeRoutingRules(family);
  // Interfaces that are attached to the bridge are deleted before the bridge.
  ownLinks.sort((a, b) => Number(a.ifname === bridge) - Number(b.ifname === bridge));
  for (const { ifname } of ownLinks) await runProgram('ip', ['link', 'delete', ifname]);
  rmSync(networkManagerSettings, { force: true });
  return `${ownLinks.length} links removed`;
}

async function removeRoutingRules(family: 4 | 6): Promise<void> {
  try {
    await runProgram('ip', [`-${family}`, 'rule', 'flush', 'protocol', routeProtocol]);
  } catch (error) {
    // A kernel can lack IPv6 or policy routing.
    if (!(error as Error).message.includes('not supported')) throw error;
  }
}

interface Link {
  ifname: string;
  master?: string;
}

/** Removes the cgroups that the kubelet has created for pods. Their containers must have been removed. */
export async function removePodCgroups(paths: ClusterPaths): Promise<string | void> {
  let kept: string[] = [];
  const remove = async (): Promise<boolean> => {
    kept = await removeRecordedCgroups(join(paths.state, 'kubelet'));
    return kept.length === 0;
  };
  if (!(await poll(remove, { timeoutMs: releaseMs, intervalMs: 200 })))
    return `kept, because processes still run in ${kept.join(', ')}`;
}
