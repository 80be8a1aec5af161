import { addressAt, cidrSize, formatIp, parseCidr, parseIp } from '@wherry/basics';

/** A range of addresses, as numbers. It includes both ends. */
export interface AddressRange {
  readonly family: 4 | 6;
  readonly first: bigint;
  readonly last: bigint;
  /** The text of the range in the configuration, for messages. */
  readonly text: string;
}

/** Parses an address, a range such as `10.0.0.5-10.0.0.9`, or a CIDR. Returns undefined if the text is invalid. */
export function parseAddressRange(text: string): AddressRange | undefined {
  const cidr = parseCidr(text);
  if (cidr !== undefined)
    return {
      family: cidr.family,
      first: addressAt(cidr, 0).value,
      last: addressAt(cidr, cidrSize(cidr) - 1n).value,
      text,
    };
  const ends = text.split('-').map((part) => parseIp(part.trim()));
  const first = ends[0];
  const last = ends.at(-1);
  if (first === undefined || last?.family !== first.family || ends.length > 2 || first.value > last.value)
    return undefined;
  return { family: first.family, first: first.value, last: last.value, text };
}

export function rangesOverlap(a: AddressRange, b: AddressRange): boolean {
  return a.family === b.family && a.first <= b.last && b.first <= a.last;
}

export function rangesContain(ranges: readonly AddressRange[], address: string): boolean {
  const ip = parseIp(address);
  return ranges.some(({ family, first, last }) => ip?.family === family && first <= ip.value && ip.value <= last);
}

/** Returns the canonical form of an address, so that it can be compared as text. Keeps an invalid address. */
export function canonicalAddress(text: string): string {
  const ip = parseIp(text);
  return ip === undefined ? text : formatIp(ip);
}
