import { isUninitialized, type Node, type NodeAddress, type Taint, uninitializedTaint } from '@wherry/api';
import type { Machine } from '../provider.ts';

const shutdownTaint: Taint = { key: 'node.cloudprovider.kubernetes.io/shutdown', effect: 'NoSchedule' };

export type NodeChange =
  | { readonly action: 'none' }
  | { readonly action: 'delete' }
  | ({ readonly action: 'patch' } & NodePatch);

/** Merge patches for the object and the status of a node. */
export interface NodePatch {
  readonly patch?: { readonly metadata?: object; readonly spec?: object } | undefined;
  readonly status?: { readonly addresses: readonly NodeAddress[] } | undefined;
}

/**
 * Returns the change that a node needs according to its machine, like upstream's cloud-node and cloud-node-lifecycle
 * controllers.
 */
export function nodeChangeFor(node: Node, machine: Machine, isReady: boolean): NodeChange {
  if (machine.state === 'gone') return isReady ? { action: 'none' } : { action: 'delete' };
  const taints = node.spec?.taints ?? [];
  const isNew = isUninitialized(node);
  const others = taints.filter(({ key }) => key !== uninitializedTaint && key !== shutdownTaint.key);
  const wanted = machine.state === 'shutdown' && !isReady ? [...others, shutdownTaint] : others;
  const addresses = machine.addresses;
  const status = addresses !== undefined && !isSame(node.status?.addresses, addresses) ? { addresses } : undefined;
  const spec = {
    ...(taints.length === wanted.length && taints.every((taint) => wanted.some(({ key }) => key === taint.key))
      ? {}
      : { taints: wanted }),
    ...(isNew && machine.providerId !== undefined && !node.spec?.providerID ? { providerID: machine.providerId } : {}),
  };
  const labels = isNew ? machineLabels(machine) : {};
  const patch = {
    ...(Object.keys(spec).length > 0 ? { spec } : {}),
    ...(Object.keys(labels).length > 0 ? { metadata: { labels } } : {}),
  };
  if (Object.keys(patch).length === 0 && status === undefined) return { action: 'none' };
  return { action: 'patch', status, patch: Object.keys(patch).length > 0 ? patch : undefined };
}

function machineLabels({ instanceType, zone, region }: Machine): Record<string, string> {
  return {
    ...(instanceType && { 'node.kubernetes.io/instance-type': instanceType }),
    ...(zone && { 'topology.kubernetes.io/zone': zone }),
    ...(region && { 'topology.kubernetes.io/region': region }),
  };
}

function isSame(old: readonly NodeAddress[] | undefined, addresses: readonly NodeAddress[]): boolean {
  const text = (list: readonly NodeAddress[]): string =>
    list
      .map(({ type, address }) => `${type} ${address}`)
      .toSorted()
      .join();
  return text(old ?? []) === text(addresses);
}
