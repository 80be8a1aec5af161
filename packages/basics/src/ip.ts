/** An IPv4 or IPv6 address. */
export interface Ip {
  readonly family: 4 | 6;
  readonly value: bigint;
}

/** An address with a prefix length. `value` is the address as it was written; `networkOf` clears its host bits. */
export interface Cidr extends Ip {
  readonly prefix: number;
}

const decimal = /^(0|[1-9]\d{0,2})$/;
const maxAddressLength = 45;

/**
 * Parses an address as strictly as Kubernetes does. Programs disagree on the meaning of leading zeros, so `010.0.0.1` is
 * invalid. Zones and brackets are invalid too.
 */
export function parseIp(text: string): Ip | undefined {
  if (text.length > maxAddressLength) return undefined;
  const family = text.includes(':') ? 6 : 4;
  const value = family === 4 ? parseIPv4(text) : parseIPv6(text);
  return value === undefined ? undefined : { family, value };
}

/** Parses a range such as `10.0.0.0/8` or `2001:db8::/64`. */
export function parseCidr(text: string): Cidr | undefined {
  const [address = '', length = '', rest] = text.split('/', 3);
  const ip = parseIp(address);
  if (ip === undefined || rest !== undefined || !decimal.test(length) || Number(length) > bitsOf(ip)) return undefined;
  return { family: ip.family, value: ip.value, prefix: Number(length) };
}

/** @throws {RangeError} if the text is not an address */
export function mustParseIp(text: string): Ip {
  return parseIp(text) ?? fail(`invalid IP address: ${text}`);
}

/** @throws {RangeError} if the text is not a range */
export function mustParseCidr(text: string): Cidr {
  return parseCidr(text) ?? fail(`invalid CIDR address: ${text}`);
}

/** Formats an address in its canonical form (RFC 5952). */
export function formatIp({ family, value }: Ip): string {
  if (family === 4) return [24, 16, 8, 0].map((shift) => (Number(value) >>> shift) & 255).join('.');
  const groups = Array.from({ length: 8 }, (_, i) => ((value >> BigInt(112 - 16 * i)) & 0xffffn).toString(16));
  return new URL(`http://[${groups.join(':')}]`).hostname.slice(1, -1);
}

export function formatCidr(cidr: Cidr): string {
  return `${formatIp(cidr)}/${cidr.prefix}`;
}

/** Converts an IPv4-mapped IPv6 address, such as `::ffff:10.0.0.1`, to IPv4. Returns other addresses unchanged. */
export function unmapIp(ip: Ip): Ip {
  return ip.family === 6 && ip.value >> 32n === 0xffffn ? { family: 4, value: ip.value & 0xffff_ffffn } : ip;
}

/** Returns the number of bits in an address: 32 or 128. */
export function bitsOf({ family }: Pick<Ip, 'family'>): number {
  return family === 4 ? 32 : 128;
}

/** Returns the number of addresses in a range, including the first and the last. */
export function cidrSize(cidr: Cidr): bigint {
  return 1n << BigInt(bitsOf(cidr) - cidr.prefix);
}

/** Clears the host bits: `10.1.2.3/8` becomes `10.0.0.0/8`. */
export function networkOf(cidr: Cidr): Cidr {
  return { family: cidr.family, value: cidr.value & -cidrSize(cidr), prefix: cidr.prefix };
}

/** Returns the address at a position in a range. Position 0 is the network address. */
export function addressAt(cidr: Cidr, position: number | bigint): Ip {
  return { family: cidr.family, value: networkOf(cidr).value + BigInt(position) };
}

/** Whether a range contains an address, or all of another range. It contains nothing of the other family. */
export function cidrContains(cidr: Cidr, inner: Ip | Cidr): boolean {
  if (cidr.family !== inner.family || ('prefix' in inner && inner.prefix < cidr.prefix)) return false;
  return (cidr.value ^ inner.value) < cidrSize(cidr);
}

export function cidrsOverlap(a: Cidr, b: Cidr): boolean {
  return cidrContains(a, b) || cidrContains(b, a);
}

/** Returns the family of a valid address or range. */
export function familyOf(text: string): 4 | 6 {
  return text.includes(':') ? 6 : 4;
}

/** Returns the CIDR range that contains only this address. */
export function hostCidr(address: string): string {
  return `${address}/${bitsOf({ family: familyOf(address) })}`;
}

/**
 * Parses the ranges of a cluster: one, or one of each family. The first has the primary family. Host bits are cleared.
 * @param name the flag or setting, for the messages, which are upstream's
 * @throws {RangeError}
 */
export function parseClusterRanges(texts: readonly string[], name: string): [Cidr] | [Cidr, Cidr] {
  if (texts.length > 2) fail(`${name} must not contain more than two entries`);
  const [first, second] = texts.map((text, index) => {
    const cidr = parseCidr(text.trim());
    if (cidr !== undefined && unmapIp(cidr).family === cidr.family) return networkOf(cidr);
    return fail(`${name}[${index}] is not a valid cidr: ${JSON.stringify(text)}`);
  });
  if (first === undefined) fail(`${name} must contain at least one valid cidr`);
  if (first.family === second?.family) fail(`${name}[0] and ${name}[1] must be of different IP family`);
  return second === undefined ? [first] : [first, second];
}

/** Returns `host:port`. An IPv6 address gets brackets, as in a URL. */
export function joinHostPort(host: string, port: number | string): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Returns the host of a URL as sockets and certificates need it: an IPv6 address has no brackets. */
export function hostOfUrl(url: URL): string {
  return url.hostname.replace(/^\[(.*)\]$/, '$1');
}

function parseIPv4(text: string): bigint | undefined {
  const parts = text.split('.');
  if (parts.length !== 4 || !parts.every((part) => decimal.test(part) && Number(part) <= 255)) return undefined;
  return BigInt(parts.reduce((sum, part) => sum * 256 + Number(part), 0));
}

function parseIPv6(text: string): bigint | undefined {
  // The last 32 bits may be written as an IPv4 address.
  const tailStart = text.lastIndexOf(':') + 1;
  if (text.includes('.', tailStart)) {
    const head = parseIPv6(`${text.slice(0, tailStart)}0:0`);
    const tail = parseIPv4(text.slice(tailStart));
    return head === undefined || tail === undefined ? undefined : head | tail;
  }
  const [left = [], right, third] = text.split('::').map((half) => (half === '' ? [] : half.split(':')));
  const zeros = 8 - left.length - (right?.length ?? 0);
  if (third !== undefined || (right === undefined ? zeros !== 0 : zeros < 1)) return undefined;
  const groups = [...left, ...new Array<string>(zeros).fill('0'), ...(right ?? [])];
  if (!groups.every((group) => /^[\da-f]{1,4}$/i.test(group))) return undefined;
  return groups.reduce((value, group) => (value << 16n) | BigInt(`0x${group}`), 0n);
}

function fail(message: string): never {
  throw new RangeError(message);
}

/** Returns whether an address in canonical form is a loopback address. */
export function isLoopback(address: string): boolean {
  return address.startsWith('127.') || address === '::1';
}
