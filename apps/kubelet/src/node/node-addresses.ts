import { readFile } from 'node:fs/promises';
import { networkInterfaces } from 'node:os';
import { cidrContains, familyOf, formatIp, type Ip, mustParseCidr, parseIp, unmapIp } from '@wherry/basics';
import { waitForLink } from '@wherry/host';
import type { Logger } from '../logger.ts';
import { podNetworkNames } from '../network/bridge/pod-network-names.ts';
import { checkIpv6IsOn } from '../network/bridge/sysctl.ts';

const ownDevices: readonly string[] = [
  podNetworkNames.bridge,
  podNetworkNames.wireguardDevice,
  ...Object.values(podNetworkNames.vxlanDevices),
];
const unusableRanges = ['169.254.0.0/16', '224.0.0.0/4', 'fe80::/10', 'ff00::/8'].map(mustParseCidr);
/** The flags temporary, DAD failed and deprecated in /proc/net/if_inet6. Such an address will not last. */
const unstableFlags = 0x01 | 0x08 | 0x20;
/** The flag of a route that rejects all packets. Linux always has such a default route for IPv6. */
const rejectFlag = 0x200;

/**
 * Returns the addresses of this node, the primary one first: those in --node-ip, or else one for each family of the
 * cluster. The host may lack the second family.
 * @throws {Error} with a remedy, if the flag is invalid or the host cannot have the addresses
 */
export async function findNodeAddresses(
  nodeIp: string,
  clusterCidrs: readonly string[],
  log: Logger,
): Promise<string[]> {
  const given = parseNodeIp(nodeIp);
  const families = clusterCidrs.map(familyOf);
  if ([...families, ...given.map(({ family }) => family)].includes(6)) await checkIpv6IsOn();
  const [first] = given;
  if (first !== undefined && first.value !== 0n) return given.map(formatIp);
  // As in upstream, 0.0.0.0 and :: only choose the primary family.
  const wanted = [...new Set([...(first ? [first.family] : []), ...families])];
  const onWait = (reason: string): void => log.warn({ reason }, 'waiting for the network');
  const [primary] = await Promise.all(wanted.map((family) => waitForLink(family, { onWait })));
  const found = await Promise.all(
    wanted.map((family) => (family === 4 ? findIpv4Address(wanted[0] === 4) : findIpv6Address())),
  );
  if (found[0] !== undefined) return found.filter((address) => address !== undefined);
  if (primary?.delay !== undefined) throw new Error(`${primary.delay}: connect that interface, or set --node-ip`);
  const except = wanted[0] === 4 ? 'the loopback' : 'the loopback, link-local and temporary ones';
  throw new Error(`this host has no IPv${wanted[0]} address except ${except}: set --node-ip`);
}

/** @throws {RangeError} with upstream's message */
export function parseNodeIp(text: string): Ip[] {
  const fail = (reason: string): never => {
    throw new RangeError(`bad --node-ip ${JSON.stringify(text)}: ${reason}`);
  };
  const parts = text === '' ? [] : text.split(',');
  const ips = parts.map((part) => unmapIp(parseIp(part.trim()) ?? fail(`could not parse ${JSON.stringify(part)}`)));
  if (ips.length > 2 || (ips.length === 2 && ips[0]?.family === ips[1]?.family))
    fail('must contain either a single IP or a dual-stack pair of IPs');
  if (ips.length === 2 && ips.some(({ value }) => value === 0n))
    fail("dual-stack node IP cannot include '0.0.0.0' or '::'");
  // Released versions accept a single IPv4 address of any kind.
  if (
    ips.some(({ family }) => family === 6) &&
    ips.some((ip) => unusableRanges.some((range) => cidrContains(range, ip)))
  )
    fail("nodeIP can't be a multicast or link-local address");
  return ips;
}

/**
 * Chooses a lasting IPv6 address with global scope, preferably of the device with the default route.
 * @param addresses the content of /proc/net/if_inet6
 * @param routes the content of /proc/net/ipv6_route
 */
export function chooseIpv6Address(addresses: string, routes: string): string | undefined {
  const [preferred] = rows(routes)
    .filter((route) => route[1] === '00' && (Number.parseInt(route[8] ?? '', 16) & rejectFlag) === 0)
    .toSorted((a, b) => Number.parseInt(a[5] ?? '', 16) - Number.parseInt(b[5] ?? '', 16))
    .map((route) => route[9]);
  // The kernel lists the addresses in another order after each boot.
  const usable = rows(addresses.split('\n').toSorted().join('\n')).filter(
    ([, , , scope, flags = '', device = '']) =>
      scope === '00' && (Number.parseInt(flags, 16) & unstableFlags) === 0 && !ownDevices.includes(device),
  );
  const [digits] = usable.find((address) => address[5] === preferred) ?? usable[0] ?? [];
  return digits === undefined ? undefined : formatIp({ family: 6, value: BigInt(`0x${digits}`) });
}

async function findIpv6Address(): Promise<string | undefined> {
  return chooseIpv6Address(
    await readFile('/proc/net/if_inet6', 'utf8'),
    await readFile('/proc/net/ipv6_route', 'utf8'),
  );
}

/**
 * Returns the address of the device with the default route, or else of the first device that is not the loopback.
 * @param isRequired whether even the bridge of the pods is better than no address, as on a laptop that is offline
 */
async function findIpv4Address(isRequired: boolean): Promise<string | undefined> {
  const [device = ''] = rows(await readFile('/proc/net/route', 'utf8')).find((route) => route[1] === '00000000') ?? [];
  const interfaces = networkInterfaces();
  const others = Object.entries(interfaces).filter(([name]) => isRequired || !ownDevices.includes(name));
  const all = [...(interfaces[device] ?? []), ...others.flatMap(([, list]) => list ?? [])];
  return all.find((one) => one.family === 'IPv4' && !one.internal)?.address;
}

function rows(text: string): string[][] {
  return text.split('\n').map((line) => line.trim().split(/\s+/));
}
