import { bitsOf, formatIp, networkOf, parseCidr, parseIp, unmapIp } from '@wherry/basics/ip';
import { toCanonicalIp } from '../ip.ts';

/** Warns of addresses that are not written in the canonical form, because other programs compare them as text. */
export function* addressWarnings(address: string | undefined, path: string): Iterable<string> {
  if (address === undefined) return;
  const withoutZeros = address.replaceAll(/\b0+(?=\d)/g, '');
  if (parseIp(withoutZeros) === undefined) return;
  const canonical = toCanonicalIp(withoutZeros);
  if (canonical === address) return;
  if (!canonical.includes(':'))
    yield `${path}: non-standard IP address ${JSON.stringify(address)} is invalid: use ${JSON.stringify(canonical)}`;
  else
    yield `${path}: IPv6 address ${JSON.stringify(address)} should be in RFC 5952 canonical format (${JSON.stringify(canonical)})`;
}

/**
 * Warns of CIDRs such as `10.1.2.3/8`, whose address is not the first one of the network. It is unclear whether the
 * author means the network or the address.
 */
export function* cidrWarnings(block: string | undefined, path: string): Iterable<string> {
  const parsed = block === undefined ? undefined : parseCidr(block);
  if (block === undefined || parsed === undefined) return;
  const address = block.slice(0, block.indexOf('/'));
  if (networkOf(parsed).value !== parsed.value) {
    const network = `${formatIp(unmapIp(networkOf(parsed)))}/${parsed.prefix}`;
    const choices = `${JSON.stringify(network)} or ${JSON.stringify(`${address}/${bitsOf(parsed)}`)}`;
    yield `${path}: CIDR value ${JSON.stringify(block)} is ambiguous in this context (should be ${choices}?)`;
    return;
  }
  const canonical = `${toCanonicalIp(address)}/${parsed.prefix}`;
  if (parsed.family === 6 && canonical !== block)
    yield `${path}: IPv6 CIDR value ${JSON.stringify(block)} should be in RFC 5952 canonical format (${JSON.stringify(canonical)})`;
}
