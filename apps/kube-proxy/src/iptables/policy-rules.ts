import * as r from '@wherry/node-iptables';
import type { Chain, DesiredTable, Jump, RulePart, Rule } from '@wherry/node-iptables';
import {
  type AddressSet,
  numberToAddress,
  intersection,
  toCidrs,
  union,
  difference,
} from '../core/policy/address-set.ts';
import type { LocalPod, PolicyModel, PolicySet } from '../core/policy/policy-model.ts';
import { allPorts, type PortRange } from '../core/policy/policy-ports.ts';
import * as names from './chain-names.ts';

/**
 * Creates the rules for NetworkPolicies, in the mangle table. Its chain FORWARD drops forbidden traffic before a rule
 * of the filter table can accept it. If there are no policies, there are no rules.
 */
export function policyRules({ hasPolicies, pods, podRange }: PolicyModel): DesiredTable {
  if (!hasPolicies) return { chains: [], jumps: [] };
  const blocks = Map.groupBy(pods, (pod) => Math.floor(pod.address / blockSize) * blockSize);
  const chains = [...blocks].flatMap(([first, inBlock]) =>
    directions.map((direction) => blockChain(direction, first, inBlock, podRange)),
  );
  const setChains = directions
    .flatMap((direction) => setsOf(pods, direction).map((set) => setChain(direction, set)))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const ranges = [...blocks.keys()].map((first) => ({ first, last: first + blockSize - 1 }));
  const empty = difference(podRange, union(ranges.map((range) => [range])));
  return {
    chains: [{ name: names.policyChain, rules: entryRules([...blocks.keys()], empty) }, ...chains, ...setChains],
    jumps,
  };
}

/**
 * Number of addresses that share a chain, so that a packet is not compared with each pod of the node. Must be a power
 * of two.
 */
const blockSize = 32;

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

function entryRules(blocks: readonly number[], empty: AddressSet): Rule[] {
  return [
    // Policies apply only to new connections, so replies are accepted.
    r.rule(r.conntrackState('RELATED', 'ESTABLISHED'), r.returnFromChain()),
    ...directions.flatMap((direction) => [
      ...blocks.map((first) =>
        r.rule(
          direction.pod(`${numberToAddress(first)}/${32 - Math.log2(blockSize)}`),
          r.jump(names.policyBlockChain(direction.block, numberToAddress(first))),
        ),
      ),
      ...dropUnknownPods(direction, empty),
    ]),
  ];
}

/**
 * Creates the chain for a block of addresses. For each pod in the block, it jumps to the chain with the policies of the
 * pod. Traffic of addresses without a known pod is dropped.
 */
function blockChain(direction: Direction, first: number, pods: readonly LocalPod[], podRange: AddressSet): Chain {
  const rules = [...Map.groupBy(pods, (pod) => pod.address)].flatMap(([address, sharing]) => {
    const cidr = `${numberToAddress(address)}/32`;
    const chains = setsOf(sharing, direction).map(({ key }) => names.policySetChain(direction.set, key));
    return [
      // A pod can always connect to itself.
      ...chains.map((chain) => r.rule(direction.pod(cidr), r.not(direction.peer(cidr)), r.jump(chain))),
      r.rule(direction.pod(cidr), r.returnFromChain()),
    ];
  });
  const block = [{ first, last: first + blockSize - 1 }];
  return {
    name: names.policyBlockChain(direction.block, numberToAddress(first)),
    rules: [...rules, ...dropUnknownPods(direction, intersection(block, podRange))],
  };
}

function setsOf(pods: readonly LocalPod[], { type }: Direction): PolicySet[] {
  return [...new Set(pods.flatMap((pod) => pod[type] ?? []))];
}

function dropUnknownPods(direction: Direction, addresses: AddressSet): Rule[] {
  return toCidrs(addresses).map((cidr) =>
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
