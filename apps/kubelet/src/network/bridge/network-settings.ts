import { formatCidr } from '@wherry/basics';
import { parsePodRange } from './pod-range.ts';
import type { NodeNetworkBackend } from './rules.ts';

export interface NetworkSettings {
  /** `none` with a network add-on. */
  readonly backend: NodeNetworkBackend;
  readonly clusterCidr: string;
  /** MTU in bytes; 0 uses the MTU of the node's network device. */
  readonly mtu: number;
}

interface NetworkFlags {
  readonly podNetworkBackend: string;
  readonly clusterCidr: string;
  readonly networkMtu: number;
}

/** Smallest MTU that --network-mtu accepts. Every IPv4 host must support packets of this size (RFC 791). */
const minMtu = 576;

/**
 * Checks the flags for the pod network, and returns their values.
 * @throws {RangeError} with the name of the invalid flag
 */
export function parseNetworkSettings({ podNetworkBackend, clusterCidr, networkMtu }: NetworkFlags): NetworkSettings {
  if (networkMtu !== 0 && networkMtu < minMtu) {
    throw new RangeError(`--network-mtu: expected 0, or ${minMtu} to 65535, not ${networkMtu}`);
  }
  // The flag parser accepts only the values of this type.
  return {
    backend: podNetworkBackend === 'cni' ? 'none' : (podNetworkBackend as NodeNetworkBackend),
    clusterCidr: firstIPv4Range(clusterCidr),
    mtu: networkMtu,
  };
}

/** Returns the IPv4 CIDR range in --cluster-cidr, which can also contain an IPv6 range, as in kube-proxy. */
function firstIPv4Range(ranges: string): string {
  const found = ranges.split(',').find((range) => !range.includes(':'));
  const cidr = parsePodRange((found ?? '').trim());
  if (cidr !== undefined) return formatCidr(cidr);
  throw new RangeError(`--cluster-cidr: expected an IPv4 range such as 10.244.0.0/16, not ${JSON.stringify(ranges)}`);
}
