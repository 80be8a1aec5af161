import { cidrContains, parseCidr, parseIp } from '@wherry/basics';

/**
 * Returns the addresses of this node on which NodePorts are open, or undefined for all addresses.
 * @param cidrs the CIDRs of --nodeport-addresses; 'primary' stands for the primary address of the node
 * @throws {Error} if a CIDR is invalid
 */
export function nodePortAddresses(
  cidrs: readonly string[],
  own: readonly string[],
  primary: string | undefined,
): readonly string[] | undefined {
  if (cidrs.length === 0 || cidrs.includes('0.0.0.0/0')) return undefined;
  // IPv6 ranges are ignored, because this proxy handles only IPv4.
  const wanted = cidrs
    .filter((text) => text !== 'primary' && !text.includes(':'))
    .map((text) => {
      const cidr = parseCidr(text);
      if (cidr === undefined) throw new Error(`invalid CIDR address: ${JSON.stringify(text)} in --nodeport-addresses`);
      return cidr;
    });
  const chosen = own.filter((address) => {
    const ip = parseIp(address);
    return ip !== undefined && wanted.some((cidr) => cidrContains(cidr, ip));
  });
  if (cidrs.includes('primary') && primary !== undefined) chosen.push(primary);
  return [...new Set(chosen)].toSorted();
}
