import { fieldInvalid } from '@wherry/apimachinery';
import { invalidIf, type FieldErrors } from './rules.ts';
import { asNewerRule } from './stored-errors.ts';

/** Whether the text is an IPv4 address in dotted decimal notation without leading zeros. */
export function isIPv4(text: string): boolean {
  const parts = text.split('.');
  return parts.length === 4 && parts.every((part) => /^(0|[1-9][0-9]{0,2})$/.test(part) && Number(part) <= 255);
}

/**
 * Whether the text is an IPv6 address according to RFC 4291, without zone and brackets. The last 32 bits may be written
 * as an IPv4 address.
 */
export function isIPv6(text: string): boolean {
  if (text.length > 45 || !text.includes(':')) return false;
  const halves = text.split('::');
  if (halves.length > 2) return false;
  const groups = halves.flatMap((half) => (half === '' ? [] : half.split(':')));
  const tail = groups.at(-1) ?? '';
  let count = groups.length;
  if (tail.includes('.')) {
    if (!isIPv4(tail) || text.endsWith('::')) return false;
    groups.pop();
    count++;
  }
  if (!groups.every((group) => /^[0-9a-fA-F]{1,4}$/.test(group))) return false;
  return halves.length === 2 ? count < 8 : count === 8;
}

/** An address block: the width of its address family in bits, the base address as a number, and the prefix length. */
interface Cidr {
  readonly width: 32 | 128;
  readonly base: bigint;
  readonly bits: number;
}

export function parseCidr(text: string): Cidr | undefined {
  const slashIndex = text.indexOf('/');
  const bits = text.slice(slashIndex + 1);
  if (slashIndex < 0 || !/^(0|[1-9][0-9]{0,2})$/.test(bits)) return undefined;
  const address = parseIpAddress(text.slice(0, slashIndex));
  return address === undefined || Number(bits) > address.width ? undefined : { ...address, bits: Number(bits) };
}

/** Whether the address block `inner` lies within `outer` and is smaller. */
export function isCidrStrictSubset(inner: Cidr, outer: Cidr): boolean {
  return (
    inner.width === outer.width &&
    inner.bits > outer.bits &&
    networkAddress(inner, outer.bits) === networkAddress(outer)
  );
}

/** Validates that a CIDR is in canonical form, as the kind ServiceCIDR requires. Older kinds accept other forms too. */
export function validateCanonicalCidr(text: string, field: string): FieldErrors {
  const errors = [...validateCidr(text, field)];
  return errors.length > 0 ? errors : validateCanonicalForm(text, parseCidr(text)!, field);
}

/**
 * Checks the name of an IPAddress object, which must be an IP address in canonical form.
 * @returns upstream's error messages; empty for a valid name
 */
export function isCanonicalIp(text: string): string[] {
  if (!isIPv4(text) && !isIPv6(text)) return ['must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)'];
  const canonical = toCanonicalIp(text);
  if (isMapped(text)) return [mappedMessage];
  return text === canonical ? [] : [`must be in canonical form ("${canonical}")`];
}

/** Converts an IP address to its canonical form (RFC 5952). An IPv4-mapped IPv6 address becomes the IPv4 address. */
export function toCanonicalIp(text: string): string {
  if (!isIPv6(text)) return text;
  const host = new URL(`http://[${text}]`).hostname.slice(1, -1);
  const mapped = /^::ffff:([0-9a-f]{1,4}):([0-9a-f]{1,4})$/.exec(host);
  if (mapped === null) return host;
  const [high, low] = [Number.parseInt(mapped[1] ?? '', 16), Number.parseInt(mapped[2] ?? '', 16)];
  return `${high >> 8}.${high & 255}.${low >> 8}.${low & 255}`;
}

/**
 * Returns the network that a CIDR belongs to, such as 10.0.0.0/8 for 10.1.2.3/8, or undefined if the CIDR already is a
 * network.
 */
export function canonicalNetwork(cidr: Cidr): string | undefined {
  const base = networkAddress(cidr);
  return base === cidr.base ? undefined : `${formatAddress(base, cidr.width)}/${cidr.bits}`;
}

function formatAddress(address: bigint, width: 32 | 128): string {
  const [size, radix, separator] = width === 32 ? [8, 10, '.'] : [16, 16, ':'];
  const parts = Array.from(
    { length: width / size },
    (_, i) => (address >> BigInt(width - size * (i + 1))) & ((1n << BigInt(size)) - 1n),
  );
  return toCanonicalIp(parts.map((part) => part.toString(radix)).join(separator));
}

function networkAddress(cidr: Cidr, bits = cidr.bits): bigint {
  const host = BigInt(cidr.width - bits);
  return (cidr.base >> host) << host;
}

function parseIpAddress(text: string): { width: 32 | 128; base: bigint } | undefined {
  if (isIPv4(text)) return { width: 32, base: joinBits(text.split('.'), 8n, 10) };
  if (!isIPv6(text)) return undefined;
  const host = new URL(`http://[${text}]`).hostname.slice(1, -1);
  const [head = '', tail] = host.split('::');
  const [left, right] = [head, tail ?? ''].map((part) => (part === '' ? [] : part.split(':'))) as [string[], string[]];
  const zeros = Array.from({ length: 8 - left.length - right.length }, () => '0');
  return { width: 128, base: joinBits([...left, ...zeros, ...right], 16n, 16) };
}

function joinBits(parts: readonly string[], shift: bigint, radix: number): bigint {
  return parts.reduce((sum, part) => (sum << shift) | BigInt(Number.parseInt(part, radix)), 0n);
}

const ipMessage = 'must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)';
const mappedMessage = 'must not be an IPv4-mapped IPv6 address';
const cidrMessage = 'must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)';

export function isIp(text: string): boolean {
  return isIPv4(text) || isIPv6(text);
}

/** As since 1.36, an address must not be ambiguous: it has no leading zeros, and is no IPv4-mapped IPv6 address. */
export function validateIp(text: string, field: string): FieldErrors {
  if (isIp(text)) return asNewerRule(invalidIf(isMapped(text), field, text, mappedMessage));
  const hasZeros = isIPv4(text.replaceAll(/\b0+(?=\d)/g, ''));
  return [fieldInvalid(field, text, hasZeros ? 'must not have leading 0s' : ipMessage)];
}

export function* validateCidr(text: string, field: string): FieldErrors {
  const cidr = parseCidr(text);
  if (cidr === undefined) yield fieldInvalid(field, text, cidrMessage);
  else if (isMapped(text.slice(0, text.indexOf('/'))))
    yield fieldInvalid(field, text, 'must not have an IPv4-mapped IPv6 address');
  else
    yield* invalidIf(
      networkAddress(cidr) !== cidr.base,
      field,
      text,
      'must not have bits set beyond the prefix length',
    );
}

/** Validates the address of a network interface with its prefix length, such as 10.9.8.7/24. */
export function* validateInterfaceAddress(text: string, field: string): FieldErrors {
  const cidr = parseCidr(text);
  if (cidr === undefined) {
    yield fieldInvalid(field, text, 'must be a valid address in CIDR form, (e.g. 10.9.8.7/24 or 2001:db8::1/64)');
  } else yield* validateCanonicalForm(text, cidr, field);
}

function validateCanonicalForm(text: string, { bits }: Cidr, field: string): FieldErrors {
  const canonical = `${toCanonicalIp(text.slice(0, text.indexOf('/')))}/${bits}`;
  return invalidIf(text !== canonical, field, text, `must be in canonical form ("${canonical}")`);
}

function isMapped(address: string): boolean {
  return isIPv6(address) && isIPv4(toCanonicalIp(address));
}

/** Whether a list of addresses or CIDRs has at most one of each IP family. */
export function hasOneOfEachFamily(list: readonly string[]): boolean {
  return new Set(list.map((text) => text.includes(':'))).size === list.length;
}

/**
 * Validates the address of an endpoint, which must not be unspecified, loopback or link-local (CVE-2021-25737).
 * IPv4-mapped IPv6 addresses are checked as IPv4 addresses.
 */
export function* validateNonSpecialIp(text: string, field: string): FieldErrors {
  yield* validateIp(text, field);
  if (!isIp(text)) return;
  const ip = toCanonicalIp(text);
  const invalid = (condition: boolean, detail: string): FieldErrors => invalidIf(condition, field, text, detail);
  yield* invalid(ip === '0.0.0.0' || ip === '::', 'may not be unspecified (0.0.0.0 or ::)');
  yield* invalid(ip.startsWith('127.') || ip === '::1', 'may not be in the loopback range (127.0.0.0/8, ::1/128)');
  yield* invalid(
    ip.startsWith('169.254.') || /^fe[89ab]/.test(ip),
    'may not be in the link-local range (169.254.0.0/16, fe80::/10)',
  );
  yield* invalid(
    ip.startsWith('224.0.0.') || /^ff02:/.test(ip),
    'may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)',
  );
}
