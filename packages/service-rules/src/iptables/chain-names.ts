import { familyOf } from '@wherry/basics/ip';
import type { Ownership } from '@wherry/node-iptables/rules';
import { sha256Hex } from '#platform';
import type { IpFamily } from '../model/family.ts';

/** The names of these chains are the same as in upstream, because administrators and tools know them. */
export const servicesChain = 'KUBE-SERVICES';
export const externalServicesChain = 'KUBE-EXTERNAL-SERVICES';
export const nodePortsChain = 'KUBE-NODEPORTS';
export const postroutingChain = 'KUBE-POSTROUTING';
export const forwardChain = 'KUBE-FORWARD';
export const firewallChain = 'KUBE-FIREWALL';
export const markMasqueradeChain = 'KUBE-MARK-MASQ';
export const sourceRangesChain = 'KUBE-PROXY-FIREWALL';
/** Chain for load balancer ports at this node's own addresses. Upstream's kube-proxy has no such chain. */
export const nodeAddressesChain = 'KUBE-NODE-ADDRESSES';
/** Chain for load balancer ports at this node's own addresses, for connections that the host itself opens. */
export const nodeLocalChain = 'KUBE-NODE-LOCAL';
/** Entry chain for NetworkPolicies, in the mangle table. Upstream's kube-proxy has no such chain. */
export const policyChain = 'KUBE-NETWORK-POLICY';
/** Temporary chain that tests which matches the kernel supports. */
export const canaryChain = 'KUBE-PROXY-CANARY';

/**
 * The chains that belong to kube-proxy, including those of an upstream kube-proxy that ran on this node before.
 * KUBE-KUBELET-CANARY and KUBE-IPTABLES-HINT belong to the kubelet.
 */
export const chainOwnership: Ownership = {
  names: [
    servicesChain,
    externalServicesChain,
    nodePortsChain,
    postroutingChain,
    forwardChain,
    firewallChain,
    markMasqueradeChain,
    sourceRangesChain,
    nodeAddressesChain,
    nodeLocalChain,
    policyChain,
    canaryChain,
  ],
  prefixes: ['KUBE-SVC-', 'KUBE-SVL-', 'KUBE-SEP-', 'KUBE-EXT-', 'KUBE-FW-', 'KUBE-NP-'],
};

/**
 * Returns the name of a chain for a Service port, which is the same as in upstream. SVC: all endpoints. SVL: endpoints
 * on this node. EXT: traffic from outside the cluster. FW: traffic that loadBalancerSourceRanges restricts.
 */
export function servicePortChain(kind: 'SVC' | 'SVL' | 'EXT' | 'FW', port: string, protocol: string): string {
  return `KUBE-${kind}-${hash(port + protocol)}`;
}

/** Returns the name of the chain for one endpoint of a Service port. `endpoint` is address:port. */
export function endpointChain(port: string, protocol: string, endpoint: string): string {
  return `KUBE-SEP-${hash(port + protocol + endpoint)}`;
}

/**
 * Returns the name of a list for the iptables match `recent`. The list contains the addresses of this node at which the
 * port is free. The kernel has one set of lists for both families.
 */
export function freePortList(family: IpFamily, protocol: string, port: number): string {
  return `KUBE-FREE${family === 4 ? '' : 6}-${protocol}-${port}`;
}

/** Returns the name of the chain that accepts the traffic allowed by a set of policies: received (IN) or sent (OUT). */
export function policySetChain(direction: 'IN' | 'OUT', set: string): string {
  return `KUBE-NP-${direction}-${hash(set)}`;
}

/**
 * Returns the name of the chain for the pods in a block of addresses, as senders (FROM) or receivers (TO). The kernel
 * limits names to 28 characters.
 */
export function policyBlockChain(direction: 'FROM' | 'TO', firstAddress: string): string {
  return `KUBE-NP-${direction}-${familyOf(firstAddress) === 4 ? firstAddress : hash(firstAddress).slice(0, 15)}`;
}

const base32 = 'ABCDEFGHIJKLMNOPQRSTUVWXYZ234567';

/** Returns the first 16 characters of the SHA-256 hash in base32 (80 bits). */
function hash(text: string): string {
  let bits = BigInt(`0x${sha256Hex(text).slice(0, 20)}`);
  let name = '';
  for (let i = 0; i < 16; i++) {
    name = base32.charAt(Number(bits & 31n)) + name;
    bits >>= 5n;
  }
  return name;
}
