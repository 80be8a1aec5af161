import { formatCidr, formatIp, networkOf, parseCidr, parseIp, unmapIp } from '@wherry/basics/ip';
import type { IpFamily } from '@wherry/network-policy';
import { isIPv4 } from '#platform';

export type { IpFamily };

/** Returns the name of a family in the API and in metrics. */
export function familyName(family: IpFamily): 'IPv4' | 'IPv6' {
  return family === 4 ? 'IPv4' : 'IPv6';
}

/**
 * Returns an address in its canonical spelling, or undefined if the text is no address of the family. All addresses of
 * a model have this spelling, so they can be compared as text.
 */
export function addressIn(family: IpFamily, text: string | undefined): string | undefined {
  if (text === undefined) return undefined;
  if (family === 4) return isIPv4(text) ? text : undefined;
  const ip = parseIp(text);
  // No IPv6 packet has an IPv4-mapped address.
  return ip !== undefined && unmapIp(ip).family === 6 ? formatIp(ip) : undefined;
}

/** Returns the addresses of a family in their canonical spelling, without duplicates. */
export function addressesIn(family: IpFamily, texts: readonly (string | undefined)[]): string[] {
  return [...new Set(texts.flatMap((text) => addressIn(family, text) ?? []))];
}

/** Returns the CIDR ranges of a family in their canonical spelling, without host bits and duplicates. */
export function cidrsIn(family: IpFamily, texts: readonly (string | undefined)[]): string[] {
  const cidrs = texts.map((text) => parseCidr(text?.trim() ?? ''));
  return [...new Set(cidrs.flatMap((cidr) => (cidr?.family === family ? [formatCidr(networkOf(cidr))] : [])))];
}
