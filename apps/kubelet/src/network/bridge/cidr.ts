/** An IPv4 CIDR range. The network address is stored as a number, to simplify comparisons. */
export interface Cidr {
  readonly network: number;
  readonly prefix: number;
}

/**
 * Parses an IPv4 CIDR range.
 * @throws {RangeError} unless the text is a.b.c.d/n with n from 8 to 30
 */
export function parseCidr(text: string): Cidr {
  const [address = '', bits = ''] = text.split('/');
  const prefix = Number(bits);
  if (!Number.isInteger(prefix) || prefix < 8 || prefix > 30)
    throw new RangeError(`invalid IPv4 CIDR range for pods: ${text}`);
  const mask = (0xffffffff << (32 - prefix)) >>> 0;
  return { network: (ipToNumber(address) & mask) >>> 0, prefix };
}

export function ipToNumber(address: string): number {
  const parts = address.split('.').map(Number);
  if (parts.length !== 4 || parts.some((part) => !Number.isInteger(part) || part < 0 || part > 255)) {
    throw new RangeError(`invalid IPv4 address: ${address}`);
  }
  return parts.reduce((number, part) => number * 256 + part, 0);
}

export function numberToIp(number: number): string {
  return [24, 16, 8, 0].map((shift) => (number >>> shift) & 255).join('.');
}

/** Returns the gateway of a node's pods: the first address of their CIDR range, which the bridge has. */
export function gatewayOf(cidr: Cidr): string {
  return numberToIp(cidr.network + 1);
}

/**
 * Returns the number of addresses for pods in a CIDR range: all except the network address, the gateway and the
 * broadcast address.
 */
export function podAddressCount(cidr: Cidr): number {
  return 2 ** (32 - cidr.prefix) - 3;
}

/**
 * Returns the next free pod address after `last`, and continues at the start of the range. Released addresses are thus
 * reused as late as possible. Returns undefined if no address is free.
 */
export function nextFreeAddress(cidr: Cidr, taken: ReadonlySet<string>, last: string | undefined): string | undefined {
  const count = podAddressCount(cidr);
  const first = cidr.network + 2;
  const from = last === undefined ? 0 : ipToNumber(last) - first + 1;
  for (let i = 0; i < count; i++) {
    const address = numberToIp(first + ((((from + i) % count) + count) % count));
    if (!taken.has(address)) return address;
  }
  return undefined;
}

export function formatCidr({ network, prefix }: Cidr): string {
  return `${numberToIp(network)}/${prefix}`;
}

export function isCidrWithin(inner: Cidr, outer: Cidr): boolean {
  return inner.prefix >= outer.prefix && cidrsOverlap(inner, outer);
}

export function cidrsOverlap(a: Cidr, b: Cidr): boolean {
  const size = 2 ** (32 - Math.min(a.prefix, b.prefix));
  return Math.floor(a.network / size) === Math.floor(b.network / size);
}
