import type { Node } from '@wherry/api';
import { addressIn, cidrsIn, type IpFamily } from '@wherry/service-rules';

/** Taint that the cluster autoscaler sets on a node before it removes the node. */
const toBeDeletedTaint = 'ToBeDeletedByClusterAutoscaler';

/** Reports whether load balancers may send new connections to this node. They may not if the node is being removed. */
export function isNodeEligible(node: Node | undefined): boolean {
  if (node === undefined) return true;
  if (node.metadata.deletionTimestamp !== undefined) return false;
  return !(node.spec?.taints ?? []).some((taint) => taint.key === toBeDeletedTaint);
}

/** Returns the node's address in a family. An InternalIP has priority over an ExternalIP. */
export function primaryAddress(node: Node | undefined, family: IpFamily): string | undefined {
  const addresses = node?.status?.addresses ?? [];
  return ['InternalIP', 'ExternalIP']
    .flatMap((wanted) => addresses.filter(({ type }) => type === wanted))
    .flatMap(({ address }) => addressIn(family, address) ?? [])[0];
}

/** Returns the CIDR range of the node's pods in a family. */
export function podCidrOf(node: Node, family: IpFamily): string | undefined {
  return cidrsIn(family, [...(node.spec?.podCIDRs ?? []), node.spec?.podCIDR])[0];
}
