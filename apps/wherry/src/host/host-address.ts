import { networkInterfaces } from 'node:os';
import type { HostNetwork } from '../init/cluster-configuration.ts';

/** Network interfaces of containers and clusters, which do not identify the host. */
const virtualInterfaces = /^(lo|docker|br-|veth|wherry|wh|flannel|cni|kube-)/;

/** Returns the IP address at which other hosts reach this one: that of the first physical network interface. */
export function hostAddress(): string {
  for (const [name, addresses] of Object.entries(networkInterfaces())) {
    if (virtualInterfaces.test(name)) continue;
    const found = addresses?.find((address) => address.family === 'IPv4' && !address.address.startsWith('169.254.'));
    if (found) return found.address;
  }
  throw new Error(
    'this host has no IPv4 address except the loopback address; add one (a dummy interface is sufficient)',
  );
}

/** Returns the IPv4 networks of this host, except pod networks. */
export function hostNetworks(): HostNetwork[] {
  return Object.entries(networkInterfaces()).flatMap(([name, addresses]) =>
    /^(lo|veth|wherry|wh)/.test(name)
      ? []
      : (addresses ?? []).flatMap(({ family, cidr }) => (family === 'IPv4' && cidr !== null ? [{ name, cidr }] : [])),
  );
}

export function hasAddress(address: string): boolean {
  return Object.values(networkInterfaces()).some((found) => found?.some((one) => one.address === address));
}
