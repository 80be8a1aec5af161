import { nodes, type Node } from '@wherry/api';
import { isWireguardMember, wireguard } from '@wherry/api/wireguard';
import { deepEqual } from '@wherry/apimachinery';
import { cidrsOverlap, parseCidr } from '@wherry/basics';
import { findCachedObject, type Registry } from '../../registry/registry.ts';
import type { AdmissionRequest } from '../plugin.ts';
import { listCachedObjects } from './find-objects.ts';

// The rules of NodeRestriction for a cluster with WireGuard. Upstream has no such rules.

/** Returns why a bootstrap token may not make a change. RBAC cannot limit its permission to one label of a Node. */
export function bootstrapTokenRefusal(request: AdmissionRequest, registry: Registry): string | undefined {
  const { user, served, operation, object, old } = request;
  if (served.resource !== nodes || operation !== 'UPDATE' || !user.groups.some(isBootstrapGroup)) return undefined;
  const node = object as Node;
  const before = old as Node;
  const onlyJoins = isWireguardMember(node) && deepEqual(withoutMembership(node), withoutMembership(before));
  if (onlyJoins || !hasWireguard(registry)) return undefined;
  return `a bootstrap token can only set the label ${wireguard.memberLabel}`;
}

/** Returns why a kubelet may not write its Node: it takes the public key or the pod range of another node. */
export async function wireguardClaimRefusal(
  node: Node,
  old: Node | undefined,
  registry: Registry,
): Promise<string | undefined> {
  const key = keyOf(node) === keyOf(old) ? undefined : keyOf(node);
  const ranges = rangesOf(old).length > 0 ? [] : rangesOf(node);
  if ((key === undefined && ranges.length === 0) || !hasWireguard(registry)) return undefined;
  await registry.hub.sync();
  for (const other of listCachedObjects(registry, nodes)) {
    if (other.metadata.name === node.metadata.name) continue;
    const owner = `node ${JSON.stringify(other.metadata.name)}`;
    if (key !== undefined && key === keyOf(other)) return `the WireGuard key belongs to ${owner}`;
    if (rangesOf(other).some((taken) => ranges.some((range) => cidrsOverlap(range, taken))))
      return `the podCIDR overlaps that of ${owner}`;
  }
  return undefined;
}

function hasWireguard(registry: Registry): boolean {
  return findCachedObject(registry, 'rbac.authorization.k8s.io/v1/clusterroles', wireguard.joinRole) !== undefined;
}

function isBootstrapGroup(group: string): boolean {
  return group.startsWith('system:bootstrappers');
}

function withoutMembership({ metadata, spec }: Node): unknown {
  const labels = { ...metadata.labels, [wireguard.memberLabel]: undefined };
  return { spec, metadata: { ...metadata, labels, resourceVersion: undefined, managedFields: undefined } };
}

function keyOf(node: Node | undefined): string | undefined {
  return node?.metadata.annotations?.[wireguard.keyAnnotation];
}

/** The object is not validated yet. A valid one has at most two ranges. */
function rangesOf(node: Node | undefined) {
  const { podCIDR = '', podCIDRs } = node?.spec ?? {};
  return [podCIDR, ...(podCIDRs ?? []).slice(0, 2)].flatMap((text) => parseCidr(text) ?? []);
}
