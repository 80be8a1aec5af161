import { bitsOf, cidrSize, formatIp, mustParseIp, networkOf, parseCidr, parseIp, unmapIp } from '@wherry/basics/ip';

export type IpFamily = 4 | 6;

/** A range of addresses as numbers, from `first` to `last` inclusive. */
interface Range {
  readonly first: bigint;
  readonly last: bigint;
}

/** A set of addresses of one family, as sorted ranges that are neither overlapping nor adjacent. */
export type AddressSet = readonly Range[];

const lastAddress = 2n ** 128n - 1n;

/** Contains every address of either family. It has no CIDR ranges, so callers compare with it before `toCidrs`. */
export const allAddresses: AddressSet = [{ first: 0n, last: lastAddress }];

export function addressToNumber(address: string): bigint {
  return mustParseIp(address).value;
}

/** Returns the first valid address of a family as a number. */
export function addressOfFamily(family: IpFamily, texts: readonly (string | undefined)[]): bigint | undefined {
  for (const text of texts) {
    const ip = parseIp(text ?? '');
    // No packet has an IPv4-mapped address.
    if (ip?.family === family && unmapIp(ip).family === family) return ip.value;
  }
  return undefined;
}

export function numberToAddress(value: bigint, family: IpFamily): string {
  return formatIp({ family, value });
}

export function compareAddresses(a: bigint, b: bigint): number {
  if (a < b) return -1;
  return a > b ? 1 : 0;
}

/** Returns the addresses in a CIDR range, or undefined if the text is no range of the family. */
export function cidrAddresses(text: string, family: IpFamily): AddressSet | undefined {
  const cidr = parseCidr(text);
  if (cidr?.family !== family) return undefined;
  const first = networkOf(cidr).value;
  return [{ first, last: first + cidrSize(cidr) - 1n }];
}

export function hasAddress(set: AddressSet, address: bigint): boolean {
  return set.some(({ first, last }) => first <= address && address <= last);
}

export function union(sets: readonly AddressSet[]): AddressSet {
  return mergeRanges(sets.flat().toSorted((a, b) => compareAddresses(a.first, b.first)));
}

export function toAddressSet(numbers: readonly bigint[]): AddressSet {
  return mergeRanges(numbers.toSorted(compareAddresses).map((number) => ({ first: number, last: number })));
}

export function difference(set: AddressSet, taken: AddressSet): AddressSet {
  return intersection(set, complement(taken));
}

export function intersection(a: AddressSet, b: AddressSet): AddressSet {
  const both: Range[] = [];
  let i = 0;
  let j = 0;
  while (i < a.length && j < b.length) {
    const left = a[i] as Range;
    const right = b[j] as Range;
    const first = left.first > right.first ? left.first : right.first;
    const last = left.last < right.last ? left.last : right.last;
    if (first <= last) both.push({ first, last });
    if (left.last < right.last) i++;
    else j++;
  }
  return both;
}

/** Returns the smallest list of CIDR ranges that contain exactly these addresses. */
export function toCidrs(set: AddressSet, family: IpFamily): string[] {
  const cidrs: string[] = [];
  for (const { first, last } of set) {
    for (let at = first; at <= last; ) {
      let size = 1n;
      let prefix = bitsOf({ family });
      while ((at & size) === 0n && at + 2n * size - 1n <= last) {
        size *= 2n;
        prefix--;
      }
      cidrs.push(`${numberToAddress(at, family)}/${prefix}`);
      at += size;
    }
  }
  return cidrs;
}

function complement(set: AddressSet): AddressSet {
  const left: Range[] = [];
  let next = 0n;
  for (const { first, last } of set) {
    if (first > next) left.push({ first: next, last: first - 1n });
    next = last + 1n;
  }
  return next <= lastAddress ? [...left, { first: next, last: lastAddress }] : left;
}

/** Merges overlapping and adjacent ranges, which must be sorted by their first address. */
function mergeRanges(ranges: readonly Range[]): AddressSet {
  const merged: Range[] = [];
  for (const range of ranges) {
    const previous = merged.at(-1);
    if (previous === undefined || range.first > previous.last + 1n) merged.push(range);
    else if (range.last > previous.last) merged[merged.length - 1] = { first: previous.first, last: range.last };
  }
  return merged;
}
