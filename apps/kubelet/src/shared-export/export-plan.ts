import type { Node } from '@wherry/api';
import { exportStatusOf, internalAddressesOf, type SharedExport, validAddresses } from '@wherry/api/shared-export';
import { familyOf } from '@wherry/basics';
import { podNetworkNames } from '../network/bridge/pod-network-names.ts';

/** A rule drops the packets that match all of its conditions. Without addresses, it applies to both families. */
export interface GuardRule {
  readonly input?: string;
  readonly from?: string;
  readonly to?: string;
  readonly notTo?: string | undefined;
  /** The destination was translated, as for a Service. */
  readonly isTranslated?: true;
}

/** The rules that keep pods from an NFS server. They never apply to the packets that the host itself sends. */
export interface Guard {
  /**
   * For leaving packets to the port of NFS, after Services are resolved and before the pod gets the address of its node.
   * They also apply to connections from a port below 1024, which the server trusts: IPVS on the server's host can
   * change the destination port after all filters.
   */
  readonly leaving: readonly GuardRule[];
  /** For packets to the port of NFS on this host. */
  readonly arriving: readonly GuardRule[];
}

export function guardOf(
  wanted: SharedExport,
  nodes: readonly Node[],
  { nodeName, clusterCidrs }: { nodeName: string; clusterCidrs: readonly string[] },
): Guard {
  const [server] = validAddresses([wanted.server]);
  if (server === undefined) return { leaving: [], arriving: [] };
  if (wanted.node === undefined) {
    // A NAS may also serve virtual machines and containers of this host that are no pods.
    const fromPods = clusterCidrs.filter((range) => isSameFamily(range, server)).map((from) => ({ from, to: server }));
    return { leaving: [...fromPods, { to: server, isTranslated: true }], arriving: [] };
  }
  if (wanted.node !== nodeName) {
    // These rules also hold while the server's host boots, and has none yet.
    const { addresses = [] } = exportStatusOf(nodes.find(({ metadata }) => metadata.name === wanted.node));
    return { leaving: [...new Set([server, ...addresses])].map((to) => ({ to })), arriving: [] };
  }
  // Other nodes do not know a new address of this host at once, such as that of a load balancer.
  const toOtherAddresses = nodes
    .flatMap(internalAddressesOf)
    .sort()
    .map((from) => ({ from, notTo: isSameFamily(from, server) ? server : undefined }));
  const fromPods = [{ input: podNetworkNames.bridge }, ...clusterCidrs.map((from) => ({ from }))];
  return { leaving: [], arriving: [...fromPods, { isTranslated: true }, ...toOtherAddresses] };
}

/** Returns the addresses to which the export is open: the server's own, and those of the nodes that have their rules. */
export function clientsOf({ server }: SharedExport, nodes: readonly Node[]): string[] {
  const guarded = nodes.filter((node) => exportStatusOf(node).guarded === server);
  const addresses = guarded.flatMap((node) => internalAddressesOf(node).find((one) => isSameFamily(one, server)) ?? []);
  return [...new Set([server, ...addresses])].sort();
}

function isSameFamily(a: string, b: string): boolean {
  return familyOf(a) === familyOf(b);
}
