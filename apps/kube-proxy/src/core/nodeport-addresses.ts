import { cidrContains, mustParseCidr, mustParseIp, parseCidr } from '@wherry/basics';
import { addressesIn, type IpFamily } from '@wherry/service-rules';

/** IPv6 cannot route packets from its loopback address, and a link-local address is ambiguous without its interface. */
const withoutNodePorts = ['::1/128', 'fe80::/10'].map(mustParseCidr);

/**
 * Returns the addresses of this node on which NodePorts are open, or undefined for all addresses of the family.
 * @param cidrs the CIDRs of --nodeport-addresses; 'primary' stands for the primary address of the node
 * @throws {Error} if a CIDR is invalid
 */
export function nodePortAddresses(
  family: IpFamily,
  cidrs: readonly string[],
  own: readonly string[],
  primary: string | undefined,
): readonly string[] | undefined {
  const wanted = cidrs
    .filter((text) => text !== 'primary')
    .map((text) => {
      const cidr = parseCidr(text);
      if (cidr === undefined) throw new Error(`invalid CIDR address: ${JSON.stringify(text)} in --nodeport-addresses`);
      return cidr;
    });
  if (cidrs.length === 0 || wanted.some((cidr) => cidr.family === family && cidr.prefix === 0)) return undefined;
  const chosen = addressesIn(family, own).filter((address) => {
    const ip = mustParseIp(address);
    return wanted.some((cidr) => cidrContains(cidr, ip)) && !withoutNodePorts.some((cidr) => cidrContains(cidr, ip));
  });
  return addressesIn(family, [...chosen, cidrs.includes('primary') ? primary : undefined]).toSorted();
}
