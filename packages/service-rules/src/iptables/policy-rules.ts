import * as r from '@wherry/node-iptables/rules';
import { hostCidr } from '@wherry/basics/ip';
import type { Chain, DesiredTable, Jump, RulePart, Rule } from '@wherry/node-iptables/rules';
import {
  type AddressSet,
  numberToAddress,
  intersection,
  toCidrs,
  union,
  difference,
  type LocalPod,
  type PolicyModel,
  type PolicySet,
  allPorts,
  type PortRange,
} from '@wherry/network-policy';
import type { IpFamily } from '../model/family.ts';
import * as names from './chain-names.ts';

/**
 * Creates the rules for NetworkPolicies, in the mangle table. Its chain FORWARD drops forbidden traffic before a rule
 * of the filter table can accept it. If there are no policies, there are no rules.
 */
export function policyRules(model: PolicyModel): DesiredTable {
  const { hasPolicies, pods, podRange } = model;
  if (!hasPolicies) return { chains: [], jumps: [] };
  const blocks = Map.groupBy(pods, (pod) => pod.address - (pod.address % blockSize));
  const chains = [...blocks].flatMap(([first, inBlock]) =>
    directions.map((direction) => blockChain(direction, first, inBlock, model)),
  );
  const setChains = directions
    .flatMap((direction) => setsOf(pods, direction).map((set) => setChain(direction, set)))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const empty = difference(podRange, union([...blocks.keys()].map(blockAt)));
  return {
    chains: [{ name: names.policyChain, rules: entryRules([...blocks.keys()], empty, model) }, ...chains, ...setChains],
    jumps,
  };
}

/**
 * Number of addresses that share a chain, so that a packet is not compared with each pod of the node. Must be a power
 * of two.
 */
const blockSize = 32n;

function blockAt(first: bigint): AddressSet {
  return [{ first, last: first + blockSize - 1n }];
}

interface Direction {
  readonly block: 'FROM' | 'TO';
  readonly set: 'OUT' | 'IN';
  readonly type: 'egress' | 'ingress';
  /** Creates a match for the address of the pod that the policy selects. */
  readonly pod: (cidr: string) => RulePart;
  /** Creates a match for the address of the pod's peer, the other end of the connection. */
  readonly peer: (cidr: string) => RulePart;
}

const egress: Direction = { block: 'FROM', set: 'OUT', type: 'egress', pod: r.source, peer: r.destination };
const ingress: Direction = { block: 'TO', set: 'IN', type: 'ingress', pod: r.destination, peer: r.source };
const directions = [egress, ingress];

const jumps: readonly Jump[] = [
  {
    chain: 'FORWARD',
    place: 'first',
    rule: r.rule(r.comment('kubernetes network policies'), r.jump(names.policyChain)),
  },
];

/**
 * Neighbour solicitations and advertisements do the work of ARP, but are IPv6 packets, which pass FORWARD on a bridge.
 * Only a packet that no router has forwarded has the hop limit 255.
 */
const neighbourDiscovery = ['135', '136'].map((type) =>
  r.rule(
    r.comment('neighbour discovery'),
    r.protocol('ipv6-icmp'),
    r.match('icmp6', r.option('--icmpv6-type', type)),
    r.match('hl', r.option('--hl-eq', '255')),
    r.returnFromChain(),
  ),
);

function entryRules(blocks: readonly bigint[], empty: AddressSet, { family, podBridge }: PolicyModel): Rule[] {
  return [
    // Policies apply only to new connections, so replies and ICMP errors are accepted.
    r.rule(r.conntrackState('RELATED', 'ESTABLISHED'), r.returnFromChain()),
    ...(family === 6 ? neighbourDiscovery : []),
    ...(podBridge === undefined ? [] : dropLinkLocal(podBridge)),
    ...directions.flatMap((direction) => [
      ...blocks.map((first) =>
        r.rule(
          ...toCidrs(blockAt(first), family).map(direction.pod),
          r.jump(names.policyBlockChain(direction.block, numberToAddress(first, family))),
        ),
      ),
      ...dropUnknownPods(direction, empty, family),
    ]),
  ];
}

/**
 * Creates the chain for a block of addresses. For each pod in the block, it jumps to the chain with the policies of the
 * pod. Traffic of addresses without a known pod is dropped.
 */
function blockChain(
  direction: Direction,
  first: bigint,
  pods: readonly LocalPod[],
  { family, podRange }: PolicyModel,
): Chain {
  const rules = [...Map.groupBy(pods, (pod) => pod.address)].flatMap(([address, sharing]) => {
    const cidr = hostCidr(numberToAddress(address, family));
    const chains = setsOf(sharing, direction).map(({ key }) => names.policySetChain(direction.set, key));
    return [
      // A pod can always connect to itself.
      ...chains.map((chain) => r.rule(direction.pod(cidr), r.not(direction.peer(cidr)), r.jump(chain))),
      r.rule(direction.pod(cidr), r.returnFromChain()),
    ];
  });
  return {
    name: names.policyBlockChain(direction.block, numberToAddress(first, family)),
    rules: [...rules, ...dropUnknownPods(direction, intersection(blockAt(first), podRange), family)],
  };
}

function setsOf(pods: readonly LocalPod[], { type }: Direction): PolicySet[] {
  return [...new Set(pods.flatMap((pod) => pod[type] ?? []))];
}

function dropLinkLocal(bridge: string): Rule[] {
  return [r.source, r.destination].map((end) =>
    r.rule(
      r.comment('link-local addresses would bypass the policies'),
      r.inInterface(bridge),
      end('fe80::/10'),
      r.drop(),
    ),
  );
}

function dropUnknownPods(direction: Direction, addresses: AddressSet, family: IpFamily): Rule[] {
  return toCidrs(addresses, family).map((cidr) =>
    r.rule(r.comment('no pod of this node is known to have the address'), direction.pod(cidr), r.drop()),
  );
}

/** Creates the chain for a set of policies, which all pods with this set share. */
function setChain(direction: Direction, set: PolicySet): Chain {
  const allowed = set.allowed.flatMap(({ policy, peerCidrs, ports }) => {
    const words = r.comment(policy);
    const peers = peerCidrs?.map((cidr) => [direction.peer(cidr)]) ?? [[]];
    const matches = ports === undefined ? [[]] : portMatches(ports);
    return peers.flatMap((peer) => matches.map((match) => r.rule(words, ...peer, ...match, r.returnFromChain())));
  });
  return {
    name: names.policySetChain(direction.set, set.key),
    rules: [...allowed, r.rule(r.comment(`not allowed by the policies of ${set.namespace}`), r.drop())],
  };
}

/**
 * Creates as few matches as possible for the port ranges. A `multiport` match can contain 15 ports, and a range counts
 * as two.
 */
function portMatches(ranges: readonly PortRange[]): RulePart[][] {
  return (['tcp', 'udp', 'sctp'] as const).flatMap((protocol) => {
    const own = ranges.filter((range) => range.protocol === protocol);
    if (own.some(({ first, last }) => first === allPorts.first && last === allPorts.last))
      return [[r.protocol(protocol)]];
    return groups(own).map((group) => {
      const list = group.map(textOf).join(',');
      const ports =
        group.length === 1 ? r.destinationPort(protocol, list) : r.match('multiport', r.option('--dports', list));
      return [r.protocol(protocol), ports];
    });
  });
}

function groups(ranges: readonly PortRange[]): PortRange[][] {
  const all: PortRange[][] = [];
  let slots = 0;
  for (const range of ranges) {
    const needed = range.first === range.last ? 1 : 2;
    const current = all.at(-1);
    if (current === undefined || slots + needed > 15) all.push([range]);
    else current.push(range);
    slots = current === undefined || slots + needed > 15 ? needed : slots + needed;
  }
  return all;
}

function textOf({ first, last }: PortRange): string {
  return first === last ? String(first) : `${first}:${last}`;
}
