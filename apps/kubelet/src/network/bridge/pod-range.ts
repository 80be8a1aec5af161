import { type Cidr, parseCidr, networkOf, formatIp, addressAt, cidrSize, mustParseIp } from '@wherry/basics';

/** Parses an IPv4 range with a prefix length from 8 to 30, and clears its host bits. */
export function parsePodRange(text: string): Cidr | undefined {
  const cidr = parseCidr(text);
  return cidr?.family === 4 && cidr.prefix >= 8 && cidr.prefix <= 30 ? networkOf(cidr) : undefined;
}

/** @throws {RangeError} if parsePodRange() rejects the text */
export function mustParsePodRange(text: string): Cidr {
  const cidr = parsePodRange(text);
  if (cidr === undefined) throw new RangeError(`invalid IPv4 CIDR range for pods: ${text}`);
  return cidr;
}

/** Returns the gateway of a node's pods: the first address of their CIDR range, which the bridge has. */
export function gatewayOf(cidr: Cidr): string {
  return formatIp(addressAt(cidr, 1));
}

/**
 * Returns the next free pod address after `last`, and continues at the start of the range. Released addresses are thus
 * reused as late as possible. Returns undefined if no address is free.
 */
export function nextFreeAddress(cidr: Cidr, taken: ReadonlySet<string>, last: string | undefined): string | undefined {
  // Pods get all addresses except the network address, the gateway and the broadcast address.
  const count = Number(cidrSize(cidr)) - 3;
  const from = last === undefined ? 0 : Number(mustParseIp(last).value - cidr.value) - 1;
  for (let i = 0; i < count; i++) {
    const address = formatIp(addressAt(cidr, 2 + ((((from + i) % count) + count) % count)));
    if (!taken.has(address)) return address;
  }
  return undefined;
}

/**
 * Returns a MAC address that is derived from an IPv4 address. Neighbour caches thus stay correct when the IP address is
 * reused.
 */
export function macFromIp(address: string): string {
  const bytes = mustParseIp(address).value.toString(16).padStart(8, '0').match(/../g) ?? [];
  return ['0a', '58', ...bytes].join(':');
}
