import type { NetworkPolicyPort } from '@wherry/api';

export type PortProtocol = 'tcp' | 'udp' | 'sctp';

/** A range of ports, from `first` to `last` inclusive. */
export interface PortRange {
  readonly protocol: PortProtocol;
  readonly first: number;
  readonly last: number;
}

/** A port of a policy that is specified by its name in the pod's containers. */
export interface NamedPort {
  readonly protocol: PortProtocol;
  readonly name: string;
}

/** The ports of a rule in a NetworkPolicy. */
export interface PolicyPorts {
  readonly ranges: readonly PortRange[];
  readonly named: readonly NamedPort[];
}

export const allPorts = { first: 1, last: 65_535 };

/**
 * Parses the ports of a rule in a NetworkPolicy. Returns undefined if the rule allows all traffic, including ICMP.
 * Invalid ports match nothing, for example a range that ends before it begins.
 */
export function parsePolicyPorts(ports: readonly NetworkPolicyPort[] | undefined): PolicyPorts | undefined {
  if (ports === undefined || ports.length === 0) return undefined;
  const ranges: PortRange[] = [];
  const named: NamedPort[] = [];
  for (const { port, endPort, protocol: word } of ports) {
    const protocol = toPortProtocol(word);
    if (protocol === undefined) continue;
    if (port === undefined) {
      if (endPort === undefined) ranges.push({ protocol, ...allPorts });
    } else if (typeof port === 'string') {
      if (endPort === undefined) named.push({ protocol, name: port });
    } else if (isValidPort(port) && isValidPort(endPort ?? port) && (endPort ?? port) >= port) {
      ranges.push({ protocol, first: port, last: endPort ?? port });
    }
  }
  return { ranges, named };
}

export function toPortProtocol(word: string | undefined): PortProtocol | undefined {
  if (word === undefined || word === 'TCP') return 'tcp';
  if (word === 'UDP') return 'udp';
  return word === 'SCTP' ? 'sctp' : undefined;
}

export function isValidPort(number: number): boolean {
  return Number.isInteger(number) && number >= allPorts.first && number <= allPorts.last;
}

/** Returns sorted ranges that are neither overlapping nor adjacent within a protocol. */
export function mergePortRanges(ranges: readonly PortRange[]): PortRange[] {
  const result: PortRange[] = [];
  for (const range of ranges.toSorted((a, b) => a.protocol.localeCompare(b.protocol) || a.first - b.first)) {
    const previous = result.at(-1);
    if (previous?.protocol !== range.protocol || range.first > previous.last + 1) result.push(range);
    else result[result.length - 1] = { ...previous, last: Math.max(previous.last, range.last) };
  }
  return result;
}
