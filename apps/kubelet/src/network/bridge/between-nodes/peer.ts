import { isNodeReady, type Node } from '@wherry/api';
import { wireguard } from '@wherry/api/wireguard';
import { familyOf } from '@wherry/basics';
import { addressOfFamily, parseNetworkAnnotations, type NetworkAnnotations } from './network-annotations.ts';

const controlPlaneLabel = 'node-role.kubernetes.io/control-plane';

/** The properties of a Node object that the pod network needs for one family. */
export interface Peer {
  readonly name: string;
  /**
   * Creation time of the Node object. If the pod CIDR ranges of two nodes overlap, only the older node is connected.
   */
  readonly created: string;
  /** The CIDR range of the node's pods; undefined until it is assigned. */
  readonly podCidr: string | undefined;
  /** First InternalIP of the node. */
  readonly address: string | undefined;
  /** Network settings in the node's annotations. */
  readonly announced: NetworkAnnotations | undefined;
}

export function toPeer(node: Node, family: 4 | 6): Peer {
  const ranges = [...(node.spec.podCIDRs ?? []), node.spec.podCIDR];
  const addresses = (node.status?.addresses ?? []).filter(({ type }) => type === 'InternalIP');
  return {
    name: node.metadata.name ?? '',
    created: node.metadata.creationTimestamp ?? '',
    podCidr: ranges.find((range) => range && familyOf(range) === family),
    address: addresses.map(({ address }) => addressOfFamily(address, family)).find(Boolean),
    announced: parseNetworkAnnotations(node.metadata.annotations ?? {}, family),
  };
}

/** A kubelet cannot give its own Node the label of control planes. */
export function isReadyControlPlane(node: Node): boolean {
  return node.metadata.labels?.[controlPlaneLabel] !== undefined && isNodeReady(node);
}

/** Removes the fields of a Node object that the pod network does not read, to save memory in large clusters. */
export function trimNodeForNetwork(node: Node): Node {
  const { name, uid, creationTimestamp, resourceVersion, annotations = {} } = node.metadata;
  const kept = Object.entries(annotations).filter(
    ([key]) => key.startsWith('flannel.alpha.coreos.com/') || key.startsWith('wherry.io/'),
  );
  const labels = Object.entries(node.metadata.labels ?? {}).filter(
    ([key]) => key === controlPlaneLabel || key === wireguard.memberLabel,
  );
  const conditions = node.status?.conditions?.filter(({ type }) => type === 'Ready');
  return {
    metadata: {
      name,
      uid,
      creationTimestamp,
      resourceVersion,
      labels: Object.fromEntries(labels),
      annotations: Object.fromEntries(kept),
    },
    spec: { podCIDR: node.spec.podCIDR, podCIDRs: node.spec.podCIDRs },
    status: { addresses: node.status?.addresses, conditions },
  };
}
