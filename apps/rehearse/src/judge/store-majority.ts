import { isNodeReady, nodes, pods, type Node } from '@wherry/api';
import { isLoopback } from '@wherry/basics';
import type { StoreMajority } from '@wherry/rehearsal/report';
import type { Original } from '../copy/original.ts';

export interface StoreMembers {
  /** The node of each member. Undefined for a member on another machine. */
  readonly nodes: readonly (Node | undefined)[];
  /** Set if the members are not known for certain. */
  readonly assumption?: string;
}

/** Returns the members that are left without some nodes, or undefined if these have none. */
export function majorityWithout(original: Original, names: readonly string[]): StoreMajority | undefined {
  const members = findStoreMembers(original).nodes;
  const isLost = (node: Node | undefined): boolean => node !== undefined && names.includes(node.metadata.name);
  if (!members.some(isLost)) return undefined;
  const running = members.filter((node) => node === undefined || isNodeReady(node));
  // The cluster has answered, so its store has a majority, even if too few kubelets report.
  const counted = running.length > members.length / 2 ? running : members;
  const left = counted.filter((node) => !isLost(node)).length;
  return { members: members.length, left, hasMajority: left > members.length / 2 };
}

/** Whether some nodes have the store's majority, or all apiservers. */
export function losesApi(original: Original, names: readonly string[]): boolean {
  if (majorityWithout(original, names)?.hasMajority === false) return true;
  // Each member of Wherry's store is an apiserver.
  if (original.source.storeMembers !== undefined) return false;
  const controlPlanes = withRole(original.objects.list(nodes), 'control-plane').filter(isNodeReady);
  return controlPlanes.length > 0 && controlPlanes.every(({ metadata }) => names.includes(metadata.name));
}

export function findStoreMembers({ source, objects }: Original): StoreMembers {
  const all = objects.list(nodes);
  if (source.storeMembers !== undefined) {
    const named = source.storeMembers.flatMap(({ name }) => objects.get(nodes, name) ?? []);
    const nodeOf = ({ name, address }: { name: string; address: string }): Node | undefined => {
      // `wherry up` runs all its members on one machine.
      if (address === '' || isLoopback(address)) return named[0] ?? withRole(all, 'control-plane')[0];
      return (
        objects.get(nodes, name) ?? all.find(({ status }) => status?.addresses?.some((one) => one.address === address))
      );
    };
    return { nodes: source.storeMembers.map(nodeOf) };
  }
  const etcdPods = objects
    .list(pods)
    .filter(({ metadata }) => metadata.namespace === 'kube-system' && metadata.labels?.['component'] === 'etcd');
  if (etcdPods.length > 0) return { nodes: etcdPods.map(({ spec }) => objects.get(nodes, spec.nodeName)) };
  const role = ['etcd', 'control-plane'].find((one) => withRole(all, one).length > 0);
  if (role === undefined) return { nodes: [], assumption: 'The control plane runs on none of the nodes.' };
  return { nodes: withRole(all, role), assumption: `Each node with the role ${role} runs a member of the store.` };
}

function withRole(all: readonly Node[], role: string): Node[] {
  return all.filter(({ metadata }) => metadata.labels?.[`node-role.kubernetes.io/${role}`] !== undefined);
}
