import { lookup } from 'node:dns/promises';
import { badRequest, serviceUnavailable } from '@wherry/apimachinery';
import { cidrContains, mustParseCidr, parseIp, unmapIp } from '@wherry/basics';
import type { Registry } from '../registry.ts';

/**
 * Addresses of the apiserver's host, link-local addresses and multicast groups. The apiserver does not connect to them
 * on behalf of clients.
 */
const forbidden = [
  ['0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '224.0.0.0/4', '255.255.255.255/32'],
  ['::/128', '::1/128', 'fe80::/10', 'ff00::/8'],
].flatMap((ranges) => ranges.map(mustParseCidr));

/** Whether the proxies may connect to an IP address. */
export function isProxyableAddress(address: string): boolean {
  const ip = parseIp(address);
  return ip !== undefined && !forbidden.some((range) => cidrContains(range, unmapIp(ip)));
}

/**
 * Resolves a host to a single IP address. The caller connects to that address, so the name cannot resolve to another
 * one after the check.
 * @throws {StatusError} 400 if an address is not allowed, and 503 if there is none
 */
export async function resolveProxyableAddress(host: string, options: { allowLoopback: boolean }): Promise<string> {
  const found = parseIp(host) !== undefined ? [host] : await addressesOf(host);
  if (!options.allowLoopback && !found.every(isProxyableAddress)) throw badRequest('address not allowed');
  return found[0]!;
}

/**
 * A simulated address may belong to another machine in the real network of the user.
 * @throws {StatusError} 503 if the host is such an address
 */
export function checkNotSimulated({ isSimulatedAddress }: Registry, host: string): void {
  if (isSimulatedAddress?.(host))
    throw serviceUnavailable(`the address ${host} is simulated, so no program listens there`);
}

async function addressesOf(host: string): Promise<string[]> {
  try {
    const found = await lookup(host, { all: true });
    if (found.length > 0) return found.map(({ address }) => address);
  } catch (error) {
    throw serviceUnavailable(`the address of ${host} is not known: ${(error as Error).message}`);
  }
  throw serviceUnavailable(`the address of ${host} is not known`);
}
