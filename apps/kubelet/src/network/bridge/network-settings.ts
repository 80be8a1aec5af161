import { familyOf, formatCidr, parseClusterRanges } from '@wherry/basics';
import { parsePodRange } from './pod-range.ts';

/**
 * The way to pods on other nodes: through routes (host-gw), through tunnels (vxlan, wireguard), or by other means
 * that the kubelet does not manage (none).
 */
export type NodeNetworkBackend = 'none' | 'host-gw' | 'vxlan' | 'wireguard';

export type RulesKind = 'iptables' | 'nftables';

export interface NetworkSettings {
  /** `none` with a network add-on. */
  readonly backend: NodeNetworkBackend;
  readonly rules: RulesKind;
  /** One range, or one of each family. */
  readonly clusterCidrs: readonly string[];
  /** The ranges in --pod-cidr; empty if those of the Node object apply. */
  readonly podCidrs: readonly string[];
  /** MTU in bytes; 0 uses the MTU of the node's network device. */
  readonly mtu: number;
}

interface NetworkFlags {
  readonly podNetworkBackend: string;
  readonly podNetworkRules: string;
  readonly clusterCidr: string;
  readonly podCidr: string;
  readonly networkMtu: number;
}

/** Smallest MTU of each family (RFC 791, RFC 8200). Linux switches IPv6 off on a device with a smaller one. */
export const minMtu = { 4: 576, 6: 1280 } as const;

/**
 * Checks the flags for the pod network, and returns their values.
 * @throws {RangeError} with the name of the invalid flag
 */
export function parseNetworkSettings(flags: NetworkFlags): NetworkSettings {
  const { podNetworkBackend, networkMtu } = flags;
  const clusterCidrs = parseRanges(flags.clusterCidr, '--cluster-cidr');
  const smallest = Math.max(...clusterCidrs.map((range) => minMtu[familyOf(range)]));
  if (networkMtu !== 0 && networkMtu < smallest) {
    throw new RangeError(`--network-mtu: expected 0, or ${smallest} to 65535, not ${networkMtu}`);
  }
  // The flag parser accepts only the values of these types.
  return {
    backend: podNetworkBackend === 'cni' ? 'none' : (podNetworkBackend as NodeNetworkBackend),
    rules: flags.podNetworkRules as RulesKind,
    clusterCidrs,
    podCidrs: flags.podCidr === '' ? [] : parseRanges(flags.podCidr, '--pod-cidr'),
    mtu: networkMtu,
  };
}

/**
 * Checks that the node has an address for each family that it must connect to other nodes.
 * @throws {Error} with a remedy
 */
export function checkNodeAddresses({ backend, clusterCidrs }: NetworkSettings, addresses: readonly string[]): void {
  const lacking = clusterCidrs.find((range) => !addresses.map(familyOf).includes(familyOf(range)));
  if (backend === 'none' || lacking === undefined) return;
  throw new Error(
    `--pod-network-backend=${backend} needs an IPv${familyOf(lacking)} address of this node for the pods in ${lacking}: give the host such an address, and add it to --node-ip`,
  );
}

function parseRanges(list: string, flag: string): string[] {
  const ranges = parseClusterRanges(list.split(','), flag).map(formatCidr);
  const unusable = ranges.find((range) => parsePodRange(range) === undefined);
  if (unusable === undefined) return ranges;
  throw new RangeError(`${flag}: ${unusable} must have a prefix length of at least 8, and at least 4 addresses`);
}
