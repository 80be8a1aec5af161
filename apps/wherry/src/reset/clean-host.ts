import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '@wherry/basics';
import { AttachmentFiles, deleteAttachment } from '@wherry/cni';
import { diff, Iptables } from '@wherry/node-iptables';
import { programPath } from '../daemons/program-path.ts';
import { routeProtocol } from '../doctor/check-ranges.ts';
import { isOnPath } from '../host/packages.ts';
import type { ClusterPaths } from '../host/paths.ts';
import type { HostRuntime } from '../runtimes/host-runtime.ts';
import { logFolders } from '../runtimes/pod-logs.ts';
import { mountPoints } from './mounts.ts';
import { removeIfEmpty } from './remove-folder.ts';

const bridge = 'wherry0';
/** Name of the VXLAN interface to the pods of other nodes. */
const tunnel = 'wherry.1';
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
  const files = new AttachmentFiles(join(paths.state, 'kubelet'));
  const warnings = new Set<string>();
  const warn = (error: Error): void => void warnings.add(`the network of a pod may remain: ${error.message}`);
  for (const attachment of await files.readAll((_, error) => warn(error)))
    await deleteAttachment(attachment, pluginTimeoutMs).catch(warn);
  return [...warnings];
}

/** Removes the iptables rules of kube-proxy and those of the kubelet, which have the prefix WHERRY-. */
export async function removeIptablesRules(): Promise<string | void> {
  if (!isOnPath('iptables-save')) return 'iptables is not installed';
  await runProgram(process.execPath, [programPath('kube-proxy'), '--cleanup'], { timeoutMs: 60_000 });
  const iptables = await Iptables.open();
  await iptables.restore(diff({}, await iptables.save(), { names: [], prefixes: ['WHERRY-'] }).input);
}

export async function removePodNetworkInterfaces(): Promise<string> {
  // /sys/class/net is not used, because it may show another network namespace.
  const links = JSON.parse((await runProgram('ip', ['-json', 'link', 'show'])) || '[]') as Link[];
  const ownLinks = links.filter(({ ifname, master }) => master === bridge || ifname === bridge || ifname === tunnel);
  await runProgram('ip', ['route', 'flush', 'proto', routeProtocol]);
  // Interfaces that are attached to the bridge are deleted before the bridge.
  ownLinks.sort((a, b) => Number(a.ifname === bridge) - Number(b.ifname === bridge));
  for (const { ifname } of ownLinks) await runProgram('ip', ['link', 'delete', ifname]);
  return `${ownLinks.length} links removed`;
}

interface Link {
  ifname: string;
  master?: string;
}
