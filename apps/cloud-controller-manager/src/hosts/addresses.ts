import { addressAt, cidrSize, parseCidr, parseIp } from '@wherry/basics';

/** A range of IPv4 addresses, as numbers. It includes both ends. */
export interface AddressRange {
  readonly first: bigint;
  readonly last: bigint;
  /** The text of the range in the configuration, for messages. */
  readonly text: string;
}

/** Parses an address, a range such as `10.0.0.5-10.0.0.9`, or a CIDR. Returns undefined if the text is invalid. */
export function parseAddressRange(text: string): AddressRange | undefined {
  const cidr = parseCidr(text);
  if (cidr?.family === 4)
    return { first: addressAt(cidr, 0).value, last: addressAt(cidr, cidrSize(cidr) - 1n).value, text };
  const ends = text.split('-').map((part) => parseIp(part.trim()));
  const [first, last] = [ends[0], ends.at(-1)];
  if (first?.family !== 4 || last?.family !== 4 || ends.length > 2 || first.value > last.value) return undefined;
  return { first: first.value, last: last.value, text };
}

export function rangesOverlap(a: AddressRange, b: AddressRange): boolean {
  return a.first <= b.last && b.first <= a.last;
}

export function rangesContain(ranges: readonly AddressRange[], address: string): boolean {
  const ip = parseIp(address);
  return ip?.family === 4 && ranges.some(({ first, last }) => first <= ip.value && ip.value <= last);
}
