import { BlockList } from 'node:net';
import type { Match, RuleOption, Rule, RuleSet } from '@wherry/node-iptables';

/** The first packet of a connection. */
export interface Packet {
  readonly source: string;
  readonly destination: string;
  readonly protocol: string;
  readonly port: number;
  /** True if a process on this node sends the packet. */
  readonly fromHost: boolean;
}

export interface PacketOutcome {
  /** The endpoint (address:port) that receives the packet. */
  readonly sentTo?: string | undefined;
  /** Whether the source address is replaced with the node's address. */
  readonly masqueraded: boolean;
  /** The verdict of the filter table if no endpoint receives the packet. */
  readonly verdict: 'ACCEPT' | 'REJECT' | 'DROP';
}

/** Reports whether the rules of NetworkPolicies allow a packet that this node forwards to a pod. */
export function isAllowedByPolicyRules(rules: RuleSet, packet: Packet): boolean {
  return startSimulation(rules, packet, [], () => 0).run('FORWARD', 'mangle') !== 'DROP';
}

/**
 * Simulates how the kernel applies iptables rules to a packet.
 * @param own addresses of the node
 * @param random returns numbers from 0 to 1
 */
export function simulatePacket(
  rules: RuleSet,
  packet: Packet,
  own: readonly string[],
  random: () => number,
): PacketOutcome {
  const { state, run } = startSimulation(rules, packet, own, random);
  run(packet.fromHost ? 'OUTPUT' : 'PREROUTING', 'nat');
  let verdict: PacketOutcome['verdict'] = 'ACCEPT';
  if (state.sentTo === undefined) {
    const outwardHook = packet.fromHost ? 'OUTPUT' : 'FORWARD';
    const end = run(own.includes(packet.destination) ? 'INPUT' : outwardHook, 'filter');
    if (end === 'REJECT' || end === 'DROP') verdict = end;
  }
  return { sentTo: state.sentTo, masqueraded: run('POSTROUTING', 'nat') === 'MASQUERADE', verdict };
}

type Table = 'nat' | 'filter' | 'mangle';

interface Simulation {
  readonly state: { mark: number; sentTo: string | undefined };
  /** Returns the target that ended the processing of a built-in chain. */
  run(chain: string, table: Table): string;
}

function startSimulation(rules: RuleSet, packet: Packet, own: readonly string[], random: () => number): Simulation {
  const state: Simulation['state'] = { mark: 0, sentTo: undefined };
  return { state, run };

  function run(chain: string, table: Table): string {
    const jumps = rules[table]?.jumps.filter((jump) => jump.chain === chain).map((jump) => jump.rule) ?? [];
    return runRules(jumps, table) ?? 'ACCEPT';
  }

  /** Returns the target that ended the processing, or undefined if the packet reached the end of the chain. */
  function runRules(list: readonly Rule[], table: Table): string | undefined {
    for (const rule of list) {
      if (!rule.header.every(headerHolds) || !rule.matches.every(matchHolds)) continue;
      const { name = '', options = [] } = rule.target ?? {};
      if (name === 'RETURN') return undefined;
      if (name === 'MARK') {
        setMark(options[0]?.values[0] ?? '');
        continue;
      }
      if (name === 'DNAT') state.sentTo = options[0]?.values[0];
      const chain = rules[table]?.chains.find((candidate) => candidate.name === name);
      const end = chain === undefined ? name : runRules(chain.rules, table);
      if (end !== undefined) return end;
    }
    return undefined;
  }

  function setMark(text: string): void {
    const [value = 0, mask = 0] = text.split('/').map(Number);
    state.mark = (state.mark & ~mask) ^ value;
  }

  function headerHolds({ name, values, negated }: RuleOption): boolean {
    const value = values[0] ?? '';
    const address = name === '-s' ? packet.source : packet.destination;
    const holds = name === '-p' ? value === packet.protocol : inCidr(address, value);
    return holds !== negated;
  }

  function matchHolds({ name, options }: Match): boolean {
    return options.every((option) => optionHolds(name, option) !== option.negated);
  }

  function optionHolds(match: string, { name, values }: RuleOption): boolean {
    const value = values[0] ?? '';
    switch (name) {
      case '--dport':
        return match === packet.protocol && inPorts(packet.port, value);
      case '--dports':
        return value.split(',').some((ports) => inPorts(packet.port, ports));
      case '--dst-type':
        return own.includes(packet.destination);
      case '--src-type':
        return own.includes(packet.source);
      case '--probability':
        return random() < Number(value);
      case '--ctstate':
        return value.split(',').includes('NEW');
      case '--mark':
        return (state.mark & Number(value.split('/')[1])) === Number(value.split('/')[0]);
      case '--rcheck':
        return false;
      default:
        return true;
    }
  }
}

function inCidr(address: string, cidr: string): boolean {
  const [network = '', bits = '32'] = cidr.split('/');
  const list = new BlockList();
  const family = cidr.includes(':') ? 'ipv6' : 'ipv4';
  list.addSubnet(network, Number(bits), family);
  return list.check(address, family);
}

function inPorts(port: number, ports: string): boolean {
  const [first, last = first] = ports.split(':').map(Number);
  return port >= (first ?? 0) && port <= (last ?? 0);
}
