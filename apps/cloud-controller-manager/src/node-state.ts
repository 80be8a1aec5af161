import { isNodeReady, type Node, uninitializedTaint } from '@wherry/api';
import { familyOf, formatIp, parseIp } from '@wherry/basics';

/** Label of nodes that load balancers must not use. */
const excludedLabel = 'node.kubernetes.io/exclude-from-external-load-balancers';
/** Taints of nodes that are not initialized yet, or will soon be removed. */
const unusableTaints: readonly string[] = [
  uninitializedTaint,
  'ToBeDeletedByClusterAutoscaler',
  'node.kubernetes.io/out-of-service',
];

/** Whether load balancers can use the node, as in upstream's service controller. */
export function isUsableByLoadBalancers(node: Node, mustBeReady: boolean): boolean {
  if (node.metadata.deletionTimestamp !== undefined) return false;
  if (node.metadata.labels?.[excludedLabel] !== undefined) return false;
  if ((node.spec?.taints ?? []).some(({ key }) => unusableTaints.includes(key))) return false;
  return !mustBeReady || isNodeReady(node);
}

/** Whether a node has changed in a way that matters for load balancers. */
export function hasNodeChanged(old: Node, node: Node): boolean {
  const relevant = (one: Node): string =>
    [
      isUsableByLoadBalancers(one, true),
      isUsableByLoadBalancers(one, false),
      ...internalIPsOf(one),
      ...(one.spec?.podCIDRs ?? []),
    ].join();
  return relevant(old) !== relevant(node);
}

/** Returns the InternalIPs of a node, in canonical form. */
export function internalIPsOf(node: Node): string[] {
  return (node.status?.addresses ?? []).flatMap(({ type, address }) => {
    const ip = type === 'InternalIP' ? parseIp(address) : undefined;
    return ip === undefined ? [] : [formatIp(ip)];
  });
}

export function internalIPOf(node: Node, family: 4 | 6): string | undefined {
  return internalIPsOf(node).find((address) => familyOf(address) === family);
}
