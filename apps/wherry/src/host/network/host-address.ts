import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { networkInterfaces } from 'node:os';
import { cidrContains, familyOf, formatIp, mustParseIp } from '@wherry/basics';
import { virtualInterfaces } from '@wherry/host';
import type { HostNetwork } from '../../config/cluster-configuration.ts';
import type { Family } from '../../config/cluster-ranges.ts';
import { readFileIfExists } from '../processes/proc.ts';

/** kube-proxy labels the addresses of load balancers as `eth0:lb`, unless the name of the interface is too long. */
const poolLabel = ':lb';
const maxLabelLength = 15;
/**
 * Flags of IPv6 addresses that do not last or do not work: temporary, duplicate, deprecated and tentative. kube-proxy
 * adds the addresses of load balancers as deprecated ones.
 */
const unusableIpv6Flags = 0x01 | 0x08 | 0x20 | 0x40;
/** The flag of an address that was configured by hand, and has no lifetime. */
const permanentFlag = 0x80;

export interface OwnAddress {
  address: string;
  /** Whether the default route uses the interface of this address. */
  isDefault: boolean;
}

/**
 * Returns the addresses at which other hosts may reach this one, those of the default route's interface first.
 * Link-local addresses and those of pods, bridges and load balancers are left out.
 */
export function ownAddresses(family: Family): OwnAddress[] {
  return family === 4 ? ownIpv4Addresses() : ownIpv6Addresses().filter(({ address }) => hasAddress(address));
}

/** @param routes the content of /proc/net/route */
export function ownIpv4Addresses(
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

/**
 * @param table the content of /proc/net/if_inet6, which unlike Node's list has the flags of the addresses
 * @param routes the content of /proc/net/ipv6_route
 */
export function ownIpv6Addresses(
  table: string = readFileIfExists('/proc/net/if_inet6') ?? '',
  routes: string = readFileIfExists('/proc/net/ipv6_route') ?? '',
): OwnAddress[] {
  const device = defaultIpv6RouteDevice(routes);
  const rows = [...table.matchAll(/^([\da-f]{32}) +\S+ +\S+ +00 +(\S+) +(\S+)$/gm)];
  return rows
    .map(([, hex, flags = '', name = '']) => ({ hex, flags: Number.parseInt(flags, 16), name }))
    .filter(({ flags, name }) => (flags & unusableIpv6Flags) === 0 && !virtualInterfaces.test(name))
    .toSorted((a, b) => (b.flags & permanentFlag) - (a.flags & permanentFlag))
    .map(({ hex, name }) => ({
      address: formatIp({ family: 6, value: BigInt(`0x${hex}`) }),
      isDefault: name === device,
    }))
    .toSorted((a, b) => Number(b.isDefault) - Number(a.isDefault));
}

/** Returns an address of this host, for checks that run before the families of the cluster are known. */
export function anyOwnAddress(): string | undefined {
  return (ownAddresses(4)[0] ?? ownAddresses(6)[0])?.address;
}

/**
 * Returns the own addresses from which this host would reach another one: one for each family in which it has a route.
 * Sends no packet to that host.
 */
export async function addressesToward(host: string): Promise<string[]> {
  // The caller reports a name that does not resolve and a missing route when it connects.
  const found = await lookup(host, { all: true }).catch(() => []);
  const targets = [4, 6].flatMap((family) => found.find((one) => one.family === family)?.address ?? []);
  const sources = await Promise.all(targets.map(sourceToward));
  return sources.flatMap((source) => (source === undefined ? [] : (lastingAddressBeside(source) ?? [])));
}

/** Returns the networks of this host, except pod networks. */
export function hostNetworks(): HostNetwork[] {
  return Object.entries(networkInterfaces()).flatMap(([name, addresses]) =>
    /^(lo|veth|wherry|wh)/.test(name)
      ? []
      : (addresses ?? []).flatMap(({ cidr }) => (cidr === null ? [] : [{ name, cidr }])),
  );
}

export function hasAddress(address: string): boolean {
  return Object.values(networkInterfaces()).some((found) => found?.some((one) => one.address === address));
}

/** The interfaces of TUN and WireGuard have no hardware address. */
export function isTunnelAddress(address: string): boolean {
  const all = Object.values(networkInterfaces()).flatMap((found) => found ?? []);
  return all.some((one) => one.address === address && one.mac === '00:00:00:00:00:00');
}

/** Returns the interface of the default route with the lowest metric in /proc/net/route. */
function defaultRouteDevice(routes: string): string | undefined {
  const rows = routes.split('\n').map((line) => line.split('\t'));
  const defaults = rows.filter(([, destination, , , , , , mask]) => destination === '00000000' && mask === '00000000');
  return defaults.toSorted((a, b) => Number(a[6]) - Number(b[6]))[0]?.[0];
}

/** Returns the interface of the default route with the lowest metric in /proc/net/ipv6_route. */
function defaultIpv6RouteDevice(routes: string): string | undefined {
  const rows = routes.split('\n').map((line) => line.split(/ +/));
  // The kernel lists a default route on `lo` that rejects all packets.
  const defaults = rows.filter((row) => row[1] === '00' && row[9] !== 'lo');
  const metricOf = (row: readonly string[]): number => Number.parseInt(row[5] ?? '', 16);
  return defaults.toSorted((a, b) => metricOf(a) - metricOf(b))[0]?.[9];
}

async function sourceToward(address: string): Promise<string | undefined> {
  await using socket = createSocket(familyOf(address) === 4 ? 'udp4' : 'udp6');
  socket.connect(1, address);
  return await once(socket, 'connect').then(
    () => socket.address().address.replace(/%.*/, ''),
    () => undefined,
  );
}

/** The kernel prefers a temporary IPv6 address as the source, so another one of the same network replaces it. */
function lastingAddressBeside(source: string): string | undefined {
  const own = ownAddresses(familyOf(source)).map(({ address }) => address);
  if (own.includes(source) || familyOf(source) === 4) return own.find((address) => address === source);
  const network = { ...mustParseIp(source), prefix: 64 };
  return own.find((address) => cidrContains(network, mustParseIp(address)));
}

/** Returns why this host cannot use IPv6, and the remedy. Returns undefined if it can. */
export function whyIpv6IsOff(
  read: (path: string) => string | undefined = readFileIfExists,
): { problem: string; remedy: string } | undefined {
  // `default` applies to the interfaces that the pod network creates.
  const values = ['all', 'default'].map((name) => read(`/proc/sys/net/ipv6/conf/${name}/disable_ipv6`)?.trim());
  if (values.every((value) => value === '0')) return undefined;
  const problem = 'IPv6 is switched off on this host, and the cluster uses it';
  const remedy = values.includes(undefined)
    ? 'remove ipv6.disable=1 from the command line of the kernel, and reboot'
    : 'run "sysctl -w net.ipv6.conf.all.disable_ipv6=0 net.ipv6.conf.default.disable_ipv6=0", and remove these settings from /etc/sysctl.conf and /etc/sysctl.d';
  return { problem, remedy };
}
