import { addressAt, formatIp, parseCidr } from '@wherry/basics/ip';
import type { Node } from '../../types/core/node.ts';

/** Names that the parts of a cluster with the pod network backend `wireguard` share. */
export const wireguard = {
  device: 'wherry-wg',
  /** The usual port, 51820, stays free for a VPN of the host's owner. */
  port: 51_871,
  /**
   * Label of the Nodes that belong to the network, with the value `true`. A kubelet cannot set it, so a deleted node
   * that registers again stays outside.
   */
  memberLabel: 'node-restriction.kubernetes.io/wireguard',
  /** The ClusterRole with which a bootstrap token sets that label. */
  joinRole: 'wherry:wireguard-join',
  /** Annotation of a Node with its public key. */
  keyAnnotation: 'wherry.io/wireguard-key',
  /** Annotation of a Node with the control planes to which it has a tunnel, separated by commas. */
  relaysAnnotation: 'wherry.io/wireguard-relays',
} as const;

export function isWireguardMember({ metadata }: Node): boolean {
  return metadata.labels?.[wireguard.memberLabel] === 'true';
}

/**
 * Returns the address at which the daemons of a member answer through the tunnel, even behind NAT. It is the address of
 * the node's bridge. Returns undefined for other nodes.
 */
export function wireguardAddressOf(node: Node): string | undefined {
  const range = isWireguardMember(node) ? parseCidr(node.spec.podCIDR ?? '') : undefined;
  return range && formatIp(addressAt(range, 1));
}
