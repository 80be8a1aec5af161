import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { networkInterfaces } from 'node:os';
import type { HostNetwork } from '../init/cluster-configuration.ts';
import { readFileIfExists } from './proc.ts';

/** Network interfaces of containers and clusters, which do not identify the host. */
const virtualInterfaces = /^(lo$|lo:|docker|br-|veth|wherry|wh|flannel|cni|cali|tunl|vxlan\.calico|kube-)/;
/** kube-proxy labels the addresses of load balancers as `eth0:lb`, unless the name of the interface is too long. */
const poolLabel = ':lb';
const maxLabelLength = 15;

export interface OwnAddress {
  address: string;
  /** Whether the default route uses the interface of this address. */
  isDefault: boolean;
}

/**
 * Returns the IPv4 addresses at which other hosts may reach this one, those of the default route's interface first.
 * Link-local addresses and those of pods, bridges and load balancers are left out.
 */
export function ownAddresses(
  interfaces: ReturnType<typeof networkInterfaces> = networkInterfaces(),
  routes: string = readFileIfExists('/proc/net/route') ?? '',
): OwnAddress[] {
  const device = defaultRouteDevice(routes);
  const found = Object.entries(interfaces).flatMap(([name, addresses = []]) => {
    if (virtualInterfaces.test(name) || name.endsWith(poolLabel)) return [];
    const hasNoLabels = name.length + poolLabel.length > maxLabelLength;
    return addresses
      .filter(({ family, address }) => family === 'IPv4' && !address.startsWith('169.254.'))
      .filter(({ cidr }) => !(hasNoLabels && cidr?.endsWith('/32') === true))
      .map(({ address }) => ({ address, isDefault: name === device }));
  });
  return found.toSorted((a, b) => Number(b.isDefault) - Number(a.isDefault));
}

/** Returns the IP address at which other hosts reach this one, if no flag gives it. */
export function hostAddress(): string {
  const [first] = ownAddresses();
  if (first !== undefined) return first.address;
  throw new Error(
    'this host has no IPv4 address except the loopback address; add one (a dummy interface is sufficient)',
  );
}

/** Returns the own address from which this host would reach another one, if it has a route. Sends no packet. */
export async function addressToward(host: string): Promise<string | undefined> {
  await using socket = createSocket('udp4');
  socket.connect(1, host);
  try {
    await once(socket, 'connect');
  } catch {
    // The caller reports a name that does not resolve and a missing route when it connects.
    return undefined;
  }
  const source = socket.address().address;
  return ownAddresses().find(({ address }) => address === source)?.address;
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

/** Returns the interface of the default route with the lowest metric in /proc/net/route. */
function defaultRouteDevice(routes: string): string | undefined {
  const rows = routes.split('\n').map((line) => line.split('\t'));
  const defaults = rows.filter(([, destination, , , , , , mask]) => destination === '00000000' && mask === '00000000');
  return defaults.toSorted((a, b) => Number(a[6]) - Number(b[6]))[0]?.[0];
}
