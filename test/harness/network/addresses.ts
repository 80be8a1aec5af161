import type { Family } from './fabric.ts';

/** The number of the Fabric that is the local network. */
export const lanNumber = 78;

/** The addresses of the test network in one family. */
export interface AddressPlan {
  readonly family: Family;
  readonly clusterCidr: string;
  readonly serviceCidr: string;
  /** Contains the addresses of `routed`. The machine outside routes it and `serviceCidr` to the first node. */
  readonly routedCidr: string;
  /** The prefix length of the local network and of the pod range of a node. */
  readonly prefix: number;
  readonly everything: string;
  readonly loopback: string;
  readonly unusedClusterIP: string;
  /** Returns an address on the local network. */
  lan(number: number): string;
  /** Returns an address in the pod range of a node. The bridge of the node has the number 1. */
  pod(node: number, number: number): string;
  /** Returns an address for an external IP or a load balancer. */
  routed(number: number): string;
  /** Returns the range with this number of host bits around an address. */
  around(address: string, hostBits: number): string;
}

export const addressPlans: Readonly<Record<Family, AddressPlan>> = {
  4: {
    family: 4,
    clusterCidr: '10.244.0.0/16',
    serviceCidr: '10.96.0.0/16',
    routedCidr: '203.0.113.0/24',
    prefix: 24,
    everything: '0.0.0.0/0',
    loopback: '127.0.0.1',
    unusedClusterIP: '10.96.0.99',
    lan: (number) => `198.19.${lanNumber}.${number}`,
    pod: (node, number) => `10.244.${node}.${number}`,
    routed: (number) => `203.0.113.${number}`,
    around: (address, hostBits) => `${address}/${32 - hostBits}`,
  },
  6: {
    family: 6,
    clusterCidr: 'fd00:244::/56',
    serviceCidr: 'fd00:96::/112',
    routedCidr: '2001:db8:113::/64',
    prefix: 64,
    everything: '::/0',
    loopback: '::1',
    unusedClusterIP: 'fd00:96::63',
    lan: (number) => `fd19:${lanNumber}::${number.toString(16)}`,
    pod: (node, number) => `fd00:244:0:${node}::${number === 0 ? '' : number.toString(16)}`,
    routed: (number) => `2001:db8:113::${number.toString(16)}`,
    around: (address, hostBits) => `${address}/${128 - hostBits}`,
  },
};

export function podCidr(plan: AddressPlan, node: number): string {
  return `${plan.pod(node, 0)}/${plan.prefix}`;
}
