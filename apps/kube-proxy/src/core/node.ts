import { isIPv4 } from 'node:net';
import type { Node } from '@wherry/api';
import { parseCidr } from '@wherry/basics';

/** Taint that the cluster autoscaler sets on a node before it removes the node. */
const toBeDeletedTaint = 'ToBeDeletedByClusterAutoscaler';

/** Reports whether load balancers may send new connections to this node. They may not if the node is being removed. */
export function isNodeEligible(node: Node | undefined): boolean {
  if (node === undefined) return true;
  if (node.metadata.deletionTimestamp !== undefined) return false;
  return !(node.spec?.taints ?? []).some((taint) => taint.key === toBeDeletedTaint);
}

/** Returns the node's IPv4 address. An InternalIP has priority over an ExternalIP. */
export function primaryAddress(node: Node | undefined): string | undefined {
  const addresses = node?.status?.addresses ?? [];
  for (const type of ['InternalIP', 'ExternalIP']) {
    const found = addresses.find((address) => address.type === type && isIPv4(address.address));
    if (found !== undefined) return found.address;
  }
  return undefined;
}

/** Returns the IPv4 CIDR range of the node's pods. */
export function podCidrOf(node: Node): string | undefined {
  const ranges = [...(node.spec?.podCIDRs ?? []), node.spec?.podCIDR];
  return ranges.find((range) => parseCidr(range ?? '')?.family === 4);
}
