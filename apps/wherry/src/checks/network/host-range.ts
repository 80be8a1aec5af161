import { bitsOf, type Cidr, cidrContains, formatCidr, mustParseCidr, networkOf, parseCidr } from '@wherry/basics';

/** Tailscale takes its addresses from this range, and has a route for each peer instead of one for the range. */
const sharedAddressSpace = mustParseCidr('100.64.0.0/10');
/** A wider route leads to the internet, and not to a private network. */
const minPrefix = 8;

/**
 * Returns the range in which the other hosts are expected. VPNs and some clouds assign a single address without a
 * network, so the narrowest route around it takes the network's place.
 * @param own the node's address with the prefix that it has on its interface
 * @param destinations those of the interface's routes
 */
export function hostRangeOf(own: Cidr, destinations: readonly string[]): string {
  if (own.prefix < bitsOf(own)) return formatCidr(networkOf(own));
  const [range = own] = [...destinations.flatMap((text) => parseCidr(text) ?? []), sharedAddressSpace]
    .filter((one) => one.prefix >= minPrefix && cidrContains(one, own))
    .toSorted((a, b) => b.prefix - a.prefix);
  return formatCidr(range);
}
