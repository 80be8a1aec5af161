import { formatIp, parseIp } from '@wherry/basics';

/** Converts an IP to a DNS label such as `1-2-3-4`, for endpoints without a hostname. The format is that of CoreDNS. */
export function ipToLabel(ip: string): string {
  if (!ip.includes(':')) return ip.replaceAll('.', '-');
  const label = ip.toLowerCase().replaceAll(':', '-');
  return label.replace(/^-/, '0-').replace(/-$/, '-0');
}

/** Converts a label such as `1-2-3-4` or `2001-db8--1` to an IP. Returns undefined for other labels. */
export function labelToIp(label: string): string | undefined {
  const ip = parseIp(label.replaceAll('-', '.')) ?? parseIp(label.replaceAll('-', ':'));
  return ip && formatIp(ip);
}

/**
 * Extracts the IP from a name below in-addr.arpa or ip6.arpa. Returns undefined if the name contains no complete IP.
 */
export function ipFromReverseName(labels: readonly string[]): string | undefined {
  const digits = labels.slice(0, -2).toReversed();
  if (labels.at(-2) === 'in-addr') {
    const ip = digits.join('.');
    return digits.length === 4 && parseIp(ip)?.family === 4 ? ip : undefined;
  }
  if (digits.length !== 32 || !digits.every((digit) => /^[\da-f]$/.test(digit))) return undefined;
  return normalizeIp(digits.join('').replace(/.{4}(?=.)/g, '$&:'));
}

export function isReverseName(labels: readonly string[]): boolean {
  return labels.at(-1) === 'arpa' && (labels.at(-2) === 'in-addr' || labels.at(-2) === 'ip6');
}

/** Returns the canonical form of an address, so that it can be used as a key. Keeps an invalid address. */
export function normalizeIp(text: string): string {
  const ip = parseIp(text);
  return ip === undefined ? text.toLowerCase() : formatIp(ip);
}
