import { networkInterfaces } from 'node:os';
import { familyOf, formatIp, joinHostPort, parseIp, unmapIp, isLoopback } from '@wherry/basics';
import type { Logger } from '@wherry/daemon';
import { waitForLink } from '@wherry/host';
import type { ApiserverOptions } from './options.ts';
import { ipFamilyOf } from './registry/services/ip-families.ts';
import { parseServiceRanges, type IpRange } from './registry/services/ip-range.ts';
import { isProxyableAddress } from './registry/services/proxyable-addresses.ts';

interface AddressFlags {
  readonly advertiseAddress: string | undefined;
  readonly bindAddress: string;
  readonly serviceClusterIpRange: string;
}

/** Waits for a late link if no flag has the address to advertise, which would be the loopback address otherwise. */
export async function waitForAdvertiseAddress(flags: AddressFlags, log: Logger): Promise<void> {
  if (flags.advertiseAddress !== undefined || !isWildcard(flags.bindAddress)) return;
  const [{ family }] = parseServiceRanges(flags.serviceClusterIpRange);
  await waitForLink(family === 'IPv4' ? 4 : 6, { onWait: (reason) => log.warn({ reason }, 'waiting for the network') });
}

/**
 * Returns the address to advertise, in canonical form: the given one, the bind address, or the first address of this
 * host in the primary family of Services.
 * @throws {Error} if the ranges for Services are invalid, or the address does not fit them
 */
export function chooseAdvertiseAddress(flags: AddressFlags, interfaces = networkInterfaces): string {
  const [primary] = parseServiceRanges(flags.serviceClusterIpRange);
  const detect = (): string =>
    Object.values(interfaces())
      .flatMap((addresses) => addresses ?? [])
      // Link-local IPv6 addresses have a scope.
      .find(({ family, internal, scopeid }) => family === primary.family && !internal && !scopeid)?.address ??
    '127.0.0.1';
  const text = flags.advertiseAddress ?? (isWildcard(flags.bindAddress) ? detect() : flags.bindAddress);
  const ip = parseIp(text);
  const address = ip === undefined ? text : formatIp(unmapIp(ip));
  checkAdvertiseAddress(address, primary);
  return address;
}

/**
 * The address becomes an endpoint of the Service default/kubernetes, which has the primary family. A loopback address
 * does not, so it may have any family.
 */
export function checkAdvertiseAddress(address: string, primary: IpRange): void {
  if (isLoopback(address)) return;
  if (parseIp(address) !== undefined && !isProxyableAddress(address))
    throw new Error(
      `"${address}" cannot be an endpoint of the Service default/kubernetes; ` +
        'set --advertise-address to an IP address that is not unspecified, link-local or multicast',
    );
  if (ipFamilyOf(address) === primary.family) return;
  throw new Error(
    `service IP family "${primary.cidr}" must match public address family "${address}"; ` +
      `set --advertise-address to an ${primary.family} address, or change the first range of --service-cluster-ip-range`,
  );
}

/** In upstream, 0.0.0.0 includes IPv6. Here it does so only if the advertised address would be unreachable otherwise. */
export function listenAddress(options: Pick<ApiserverOptions, 'advertiseAddress' | 'bindAddress'>): string {
  return options.bindAddress === '0.0.0.0' && familyOf(options.advertiseAddress) === 6 ? '::' : options.bindAddress;
}

/** Returns the URL of the server for clients on this host. */
export function localUrl(bindAddress: string, port: number): string {
  return `https://${joinHostPort(isWildcard(bindAddress) ? '127.0.0.1' : bindAddress, port)}`;
}

function isWildcard(address: string): boolean {
  return address === '' || parseIp(address)?.value === 0n;
}
