import {
  formatIp,
  type Cidr,
  cidrContains,
  cidrsOverlap,
  familyOf,
  formatCidr,
  mustParseCidr,
  mustParseIp,
} from '@wherry/basics';
import { ascending } from '@wherry/basics/compare';
import { podNetworkNames, vxlanNetworkId } from '../pod-network-names.ts';
import { gatewayOf, macFromIp, mustParsePodRange, parsePodRange } from '../pod-range.ts';
import { findDeviceOnLink, type ObservedRoute } from './kernel-state.ts';
import type { RouteBackend } from './network-annotations.ts';
import type { Peer } from './peer.ts';

/** This node in one family. */
export interface OwnNode {
  readonly name: string;
  readonly backend: RouteBackend;
  readonly podCidr: string;
  readonly clusterCidr: string;
  /** All IP addresses of this host. Another node cannot have one of them. */
  readonly addresses: readonly string[];
}

export interface PodRoute {
  readonly dst: string;
  readonly via: string;
  readonly dev: string;
  /**
   * Whether the kernel must treat the next hop as directly reachable, although the device has no address in the same
   * network.
   */
  readonly onlink: boolean;
}

/**
 * The kinds of problems with the network between nodes. All except `own-range` are about another node.
 * - `own-range`: the podCIDR of this node has changed
 * - `off-link`: the other node is behind a router, which the backend host-gw does not support
 * - `waiting`: the other node is new, and some of its data is still missing
 * - `backend`: the other node uses another backend
 * - `range`: the podCIDR of the other node cannot be used
 * - `announcement`: the network annotations or the address of the other node cannot be used
 * - `foreign-route`: another program has created a route to the pods of the other node
 */
export type NetworkProblemKind =
  | 'own-range'
  | 'off-link'
  | 'waiting'
  | 'backend'
  | 'range'
  | 'announcement'
  | 'foreign-route';

export interface NetworkProblem {
  readonly node: string;
  readonly kind: NetworkProblemKind;
  /** Description of the problem, and what to do about it. */
  readonly message: string;
}

/** The routes, neighbours and forwarding entries that connect this node's pods to the pods of other nodes. */
export interface NetworkPlan {
  readonly routes: readonly PodRoute[];
  readonly neighbours: readonly { readonly address: string; readonly mac: string }[];
  readonly forwarding: readonly { readonly mac: string; readonly dst: string }[];
  readonly problems: readonly NetworkProblem[];
}

/** Unspecified, loopback, link-local (IPv6), multicast and reserved addresses cannot belong to another node. */
const notForHosts = ['0.0.0.0/8', '127.0.0.0/8', '224.0.0.0/3', '::/16', 'fe80::/10', 'ff00::/8'].map(mustParseCidr);

interface PeerConnection {
  readonly route: PodRoute;
  readonly mac?: string;
  readonly tunnelEnd?: string;
}

/**
 * Returns the MAC address of a node's VXLAN device. It is derived from the node's pod CIDR range, so it stays the same
 * after a reboot.
 */
export function vtepMacOf(podCidr: string): string {
  return macFromIp(tunnelAddressOf(podCidr));
}

/**
 * Returns the IP address of a node's tunnel device. As in flannel, it is the network address of the node's pod CIDR
 * range, which no pod gets. In IPv6 that is an anycast address of the bridge, so the device shares the gateway's address.
 */
export function tunnelAddressOf(podCidr: string): string {
  const cidr = mustParsePodRange(podCidr);
  return cidr.family === 4 ? formatIp(cidr) : gatewayOf(cidr);
}

/**
 * Computes the routes to the pods of all other nodes.
 * @param routes the main routing table, which shows which nodes are in the same network segment
 */
export function planPodRoutes(self: OwnNode, peers: readonly Peer[], routes: readonly ObservedRoute[]): NetworkPlan {
  const taken: { readonly name: string; readonly cidr: Cidr }[] = [
    { name: self.name, cidr: mustParsePodRange(self.podCidr) },
  ];
  const macs = new Map([[vtepMacOf(self.podCidr), self.name]]);
  const connections: PeerConnection[] = [];
  const problems: NetworkProblem[] = ownRange(self, peers);
  const oldestFirst = peers.filter(({ name }) => name !== self.name).toSorted(compareAge);
  for (const peer of oldestFirst) {
    const found = rangeFault(self, peer, taken) ?? connectionTo(self, peer, routes, macs);
    if ('kind' in found) {
      problems.push({ node: peer.name, ...found });
      continue;
    }
    connections.push(found);
    taken.push({ name: peer.name, cidr: mustParsePodRange(found.route.dst) });
    if (found.mac !== undefined) macs.set(found.mac, peer.name);
  }
  return {
    routes: connections.map(({ route }) => route),
    neighbours: connections.flatMap(({ route, mac }) => (mac === undefined ? [] : [{ address: route.via, mac }])),
    forwarding: connections.flatMap(({ mac, tunnelEnd: dst }) =>
      mac === undefined || dst === undefined ? [] : [{ mac, dst }],
    ),
    problems,
  };
}

export function ownRange({ name, podCidr }: OwnNode, peers: readonly Peer[]): NetworkProblem[] {
  const known = peers.find((peer) => peer.name === name)?.podCidr;
  const cidr = parsePodRange(known ?? '');
  if (known === undefined || (cidr && formatCidr(cidr)) === podCidr) return [];
  const message = `the pods of this node are in ${podCidr}, but its spec.podCIDR is ${known}: drain the node, and run wherry reset and join on it`;
  return [{ node: name, kind: 'own-range', message }];
}

export type Fault = Omit<NetworkProblem, 'node'>;

/**
 * Checks the pod CIDR range of another node. A route to a wrong range would redirect traffic of other nodes or hosts.
 */
export function rangeFault(
  self: OwnNode,
  { podCidr, name }: Peer,
  taken: readonly { readonly name: string; readonly cidr: Cidr }[],
): Fault | undefined {
  if (podCidr === undefined)
    return { kind: 'waiting', message: `node ${name} has no IPv${familyOf(self.podCidr)} podCIDR yet` };
  const cidr = parsePodRange(podCidr);
  if (cidr === undefined) return { kind: 'range', message: `the podCIDR ${podCidr} of node ${name} is invalid` };
  if (!cidrContains(mustParsePodRange(self.clusterCidr), cidr)) {
    const message = `the podCIDR ${podCidr} of node ${name} is outside the cluster CIDR ${self.clusterCidr}: start all kubelets and the controller-manager with the same --cluster-cidr`;
    return { kind: 'range', message };
  }
  const other = taken.find((one) => cidrsOverlap(one.cidr, cidr));
  if (other === undefined) return undefined;
  const message = `the podCIDR ${podCidr} of node ${name} overlaps that of node ${other.name}: delete the node ${name} and let it register again`;
  return { kind: 'range', message };
}

function connectionTo(
  self: OwnNode,
  peer: Peer,
  routes: readonly ObservedRoute[],
  macs: ReadonlyMap<string, string>,
): PeerConnection | Fault {
  if (self.backend === 'vxlan') return backendFault(self, peer) ?? tunnelTo(self, peer, macs);
  return backendFault(self, peer) ?? gatewayTo(self, peer, routes);
}

export function backendFault(self: OwnNode, { name, announced }: Peer): Fault | undefined {
  if (announced === undefined || announced.backend === self.backend) return undefined;
  const message = `node ${name} has the pod network backend ${announced.backend}, and this node ${self.backend}: start all kubelets with the same --pod-network-backend`;
  return { kind: 'backend', message };
}

function gatewayTo(
  self: OwnNode,
  { name, podCidr = '', address }: Peer,
  routes: readonly ObservedRoute[],
): PeerConnection | Fault {
  if (address === undefined)
    return { kind: 'waiting', message: `node ${name} has no IPv${familyOf(podCidr)} InternalIP yet` };
  const fault = addressFault(self, name, address);
  if (fault !== undefined) return fault;
  const dev = findDeviceOnLink(routes, address);
  if (dev === undefined) {
    const message = `node ${name} (${address}) is behind a router, which host-gw does not support: connect all nodes to one network segment, or start all kubelets with --pod-network-backend=vxlan`;
    return { kind: 'off-link', message };
  }
  return { route: { dst: formatCidr(mustParsePodRange(podCidr)), via: address, dev, onlink: false } };
}

function tunnelTo(
  self: OwnNode,
  { name, podCidr = '', announced }: Peer,
  macs: ReadonlyMap<string, string>,
): PeerConnection | Fault {
  if (announced === undefined) {
    return { kind: 'waiting', message: `node ${name} has no annotations for the pod network yet` };
  }
  const { address, vtepMac: mac } = announced;
  if (address === undefined || mac === undefined || announced.vni !== vxlanNetworkId) {
    const message = `node ${name} has invalid annotations for the pod network: it needs an address, a MAC address and the VXLAN identifier ${vxlanNetworkId}`;
    return { kind: 'announcement', message };
  }
  const fault = addressFault(self, name, address);
  if (fault !== undefined) return fault;
  const other = macs.get(mac);
  if (other !== undefined) {
    const message = `node ${name} has the same MAC address ${mac} for its tunnel as node ${other}: if one was cloned, restart its kubelet (or flannel)`;
    return { kind: 'announcement', message };
  }
  const dst = formatCidr(mustParsePodRange(podCidr));
  const family = familyOf(podCidr);
  const via = family === 4 ? tunnelAddressOf(podCidr) : linkLocalNextHop(mac);
  const route = { dst, via, dev: podNetworkNames.vxlanDevices[family], onlink: family === 4 };
  return { route, mac, tunnelEnd: address };
}

/**
 * The next hop only selects a neighbour entry, so no device needs to have it. Linux refuses a global IPv6 address as a
 * next hop if a route through another device covers it.
 */
function linkLocalNextHop(mac: string): string {
  return formatIp({ family: 6, value: (0xfe80n << 112n) | BigInt(`0x${mac.replaceAll(':', '')}`) });
}

/** Checks the address that another node announces. It must not be an address of this node or of a pod. */
export function addressFault(self: OwnNode, name: string, address: string): Fault | undefined {
  if (notForHosts.some((range) => cidrContains(range, mustParseIp(address)))) {
    return { kind: 'announcement', message: `node ${name} has the address ${address}, which cannot belong to a host` };
  }
  if (self.addresses.includes(address)) {
    const message = `node ${name} has the address ${address}, which belongs to this node: start each kubelet with its own --node-ip`;
    return { kind: 'announcement', message };
  }
  if (!cidrContains(mustParsePodRange(self.clusterCidr), mustParseIp(address))) return undefined;
  const message = `node ${name} has the address ${address}, which is in the cluster CIDR ${self.clusterCidr} of pods: start its kubelet with another --node-ip`;
  return { kind: 'announcement', message };
}

export function compareAge(a: Peer, b: Peer): number {
  return ascending(a.created, b.created) || ascending(a.name, b.name);
}
