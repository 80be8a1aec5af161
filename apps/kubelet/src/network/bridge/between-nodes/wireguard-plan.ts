import type { Node } from '@wherry/api';
import { isWireguardMember, wireguard } from '@wherry/api/wireguard';
import { type Cidr, familyOf, formatCidr, joinHostPort, shellWord } from '@wherry/basics';
import { mustParsePodRange } from '../pod-range.ts';
import { computeNetworkCondition, type NetworkCondition } from './network-condition.ts';
import {
  addressFault,
  backendFault,
  compareAge,
  type Fault,
  type NetworkProblem,
  type OwnNode,
  ownRange,
  rangeFault,
} from './network-plan.ts';
import { isReadyControlPlane, toPeer } from './peer.ts';

export interface WireguardPeer {
  readonly key: string;
  /** `host:port`. Without it, the other node must open the tunnel. */
  readonly endpoint: string | undefined;
  /** WireGuard sends packets for these ranges to the peer, and accepts only packets from them. Sorted. */
  readonly allowedIps: readonly string[];
}

export interface WireguardPlan {
  readonly peers: readonly WireguardPeer[];
  /** Names of the ready control planes to which this node has a tunnel. */
  readonly relays: readonly string[];
  readonly problems: readonly NetworkProblem[];
  readonly condition: NetworkCondition;
}

interface Member extends Pick<WireguardPeer, 'key' | 'endpoint'> {
  readonly node: Node;
  readonly ranges: readonly Cidr[];
}

/** 32 bytes in base64, in the only spelling that `wg` accepts. */
export const keyPattern: RegExp = /^[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=$/;

/**
 * Computes the peers of this node. A peer gets only the pod ranges of its Node, and never an address that it reports.
 *
 * If two nodes have no tunnel, their packets go through the oldest control plane that both name in their annotations.
 * Both ends must choose the same way, because each accepts packets only from the peer to which it would send them.
 *
 * @param families this node in each family; the first one carries the tunnel
 * @param connected keys of the peers with a current handshake
 */
export function planWireguard(
  families: readonly OwnNode[],
  nodes: readonly Node[],
  connected: ReadonlySet<string>,
): WireguardPlan {
  const [primary] = families;
  if (primary === undefined) throw new Error('the node has no IP family');
  const { name } = primary;
  const own = nodes.find(({ metadata }) => metadata.name === name);
  if (own === undefined || !isWireguardMember(own)) {
    const message = `this node is not a member of the WireGuard network: if you trust its host, run "kubectl label node ${shellWord(name)} ${wireguard.memberLabel}=true"`;
    return { peers: [], relays: [], problems: [], condition: { status: 'True', reason: 'NodeNotMember', message } };
  }
  const others = nodes.filter((node) => node !== own && isWireguardMember(node));
  const { members, problems } = findMembers(primary, families, others);
  problems.push(...families.flatMap((self) => ownRange(self, [toPeer(own, familyOf(self.podCidr))])));
  const planes = members.filter(({ node }) => isReadyControlPlane(node));
  const relays = planes.filter(({ key }) => connected.has(key));
  const byNextHop = Map.groupBy(members, (member) => {
    if (connected.has(member.key)) return member;
    return relays.find(({ node }) => hasRelay(own, node) && hasRelay(member.node, node)) ?? member;
  });
  const peers = members.map((member) => {
    const ranges = (byNextHop.get(member) ?? []).flatMap((target) => target.ranges);
    return { key: member.key, endpoint: member.endpoint, allowedIps: ranges.map(formatCidr).toSorted() };
  });
  const isCutOff = planes.length > 0 && relays.length === 0 && !isReadyControlPlane(own);
  const message = `this node has no tunnel to a control plane: allow ${wireguard.port}/udp to the control planes, also in firewalls outside of them`;
  return {
    peers,
    relays: relays.map(({ node }) => node.metadata.name),
    problems,
    condition: isCutOff
      ? { status: 'True', reason: 'NoTunnel', message }
      : computeNetworkCondition('wireguard', { routes: [], problems }, []),
  };
}

/** Returns the usable nodes, the oldest first. Of two nodes with the same key or range, the older one is usable. */
function findMembers(
  primary: OwnNode,
  families: readonly OwnNode[],
  nodes: readonly Node[],
): { members: Member[]; problems: NetworkProblem[] } {
  const taken = families.map(({ name, podCidr }) => ({ name, cidr: mustParsePodRange(podCidr) }));
  const members = new Map<string, Member>();
  const problems: NetworkProblem[] = [];
  const candidates = nodes.map((node) => ({ node, ...toPeer(node, familyOf(primary.podCidr)) }));
  for (const { node, ...peer } of candidates.toSorted(compareAge)) {
    const { name } = peer;
    const key = node.metadata.annotations?.[wireguard.keyAnnotation] ?? '';
    const inFamilies = families.map((self) => ({ self, other: toPeer(node, familyOf(self.podCidr)) }));
    const fault =
      backendFault(primary, peer) ??
      inFamilies.map(({ self, other }) => rangeFault(self, other, taken)).find(Boolean) ??
      keyFault(name, key, members);
    if (fault !== undefined) {
      problems.push({ node: name, ...fault });
      continue;
    }
    // The address of a node behind NAT belongs to another network, so an unusable one is not a fault.
    const address = peer.announced?.address;
    const isUsable = address !== undefined && addressFault(primary, name, address) === undefined;
    const ranges = inFamilies.map(({ other }) => mustParsePodRange(other.podCidr ?? ''));
    taken.push(...ranges.map((cidr) => ({ name, cidr })));
    members.set(key, { node, key, ranges, endpoint: isUsable ? joinHostPort(address, wireguard.port) : undefined });
  }
  return { members: [...members.values()], problems };
}

function keyFault(name: string, key: string, members: ReadonlyMap<string, Member>): Fault | undefined {
  if (key === '') return { kind: 'waiting', message: `node ${name} has no WireGuard key yet` };
  if (keyPattern.test(key) && !members.has(key)) return undefined;
  return { kind: 'announcement', message: `the WireGuard key of node ${name} is invalid, or belongs to another node` };
}

function hasRelay({ metadata }: Node, relay: Node): boolean {
  return `,${metadata.annotations?.[wireguard.relaysAnnotation] ?? ''},`.includes(`,${relay.metadata.name},`);
}
