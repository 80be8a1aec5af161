import { fieldInvalid } from '@wherry/apimachinery';
import { formatIp, networkOf, parseCidr, parseIp, unmapIp, type Cidr, isLoopback } from '@wherry/basics/ip';
import { invalidIf, type FieldErrors } from './rules.ts';
import { asNewerRule } from './stored-errors.ts';

export function isIp(text: string): boolean {
  return parseIp(text) !== undefined;
}

/** Converts an IP address to its canonical form (RFC 5952). An IPv4-mapped IPv6 address becomes the IPv4 address. */
export function toCanonicalIp(text: string): string {
  const ip = parseIp(text);
  return ip === undefined ? text : formatIp(unmapIp(ip));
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
  if (!isIp(text)) return ['must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)'];
  const canonical = toCanonicalIp(text);
  if (isMapped(text)) return [mappedMessage];
  return text === canonical ? [] : [`must be in canonical form ("${canonical}")`];
}

const ipMessage = 'must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)';
const mappedMessage = 'must not be an IPv4-mapped IPv6 address';
const cidrMessage = 'must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)';

/** As since 1.36, an address must not be ambiguous: it has no leading zeros, and is no IPv4-mapped IPv6 address. */
export function validateIp(text: string, field: string): FieldErrors {
  if (isIp(text)) return asNewerRule(invalidIf(isMapped(text), field, text, mappedMessage));
  const hasZeros = parseIp(text.replaceAll(/\b0+(?=\d)/g, ''))?.family === 4;
  return [fieldInvalid(field, text, hasZeros ? 'must not have leading 0s' : ipMessage)];
}

export function* validateCidr(text: string, field: string): FieldErrors {
  const cidr = parseCidr(text);
  if (cidr === undefined) yield fieldInvalid(field, text, cidrMessage);
  else if (isMapped(text.slice(0, text.indexOf('/'))))
    yield fieldInvalid(field, text, 'must not have an IPv4-mapped IPv6 address');
  else
    yield* invalidIf(
      networkOf(cidr).value !== cidr.value,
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

function validateCanonicalForm(text: string, { prefix }: Cidr, field: string): FieldErrors {
  const canonical = `${toCanonicalIp(text.slice(0, text.indexOf('/')))}/${prefix}`;
  return invalidIf(text !== canonical, field, text, `must be in canonical form ("${canonical}")`);
}

function isMapped(address: string): boolean {
  return address.includes(':') && !toCanonicalIp(address).includes(':');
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
  yield* invalid(isLoopback(ip), 'may not be in the loopback range (127.0.0.0/8, ::1/128)');
  yield* invalid(
    ip.startsWith('169.254.') || /^fe[89ab]/.test(ip),
    'may not be in the link-local range (169.254.0.0/16, fe80::/10)',
  );
  yield* invalid(
    ip.startsWith('224.0.0.') || /^ff02:/.test(ip),
    'may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)',
  );
}
