import { cidrSize, formatIp, mustParseIp, networkOf, parseCidr } from '@wherry/basics';

/** A range of IPv4 addresses as numbers, from `first` to `last` inclusive. */
interface Range {
  readonly first: number;
  readonly last: number;
}

/** A set of IPv4 addresses, as sorted ranges that are neither overlapping nor adjacent. */
export type AddressSet = readonly Range[];

export const allAddresses: AddressSet = [{ first: 0, last: 0xffffffff }];

export function addressToNumber(address: string): number {
  return Number(mustParseIp(address).value);
}

/** Returns the addresses in an IPv4 CIDR range, or undefined if the text is not one. */
export function cidrAddresses(text: string): AddressSet | undefined {
  const cidr = parseCidr(text);
  if (cidr?.family !== 4) return undefined;
  const first = Number(networkOf(cidr).value);
  return [{ first, last: first + Number(cidrSize(cidr)) - 1 }];
}

export function union(sets: readonly AddressSet[]): AddressSet {
  return mergeRanges(sets.flat().toSorted((a, b) => a.first - b.first));
}

export function toAddressSet(numbers: readonly number[]): AddressSet {
  return mergeRanges(numbers.toSorted((a, b) => a - b).map((number) => ({ first: number, last: number })));
}

export function difference(set: AddressSet, taken: AddressSet): AddressSet {
  return intersection(set, complement(taken));
}

export function intersection(a: AddressSet, b: AddressSet): AddressSet {
  const both: Range[] = [];
  for (let [i, j] = [0, 0]; i < a.length && j < b.length; ) {
    const [left, right] = [a[i] as Range, b[j] as Range];
    const first = Math.max(left.first, right.first);
    const last = Math.min(left.last, right.last);
    if (first <= last) both.push({ first, last });
    if (left.last < right.last) i++;
    else j++;
  }
  return both;
}

function complement(set: AddressSet): AddressSet {
  const left: Range[] = [];
  let next = 0;
  for (const { first, last } of set) {
    if (first > next) left.push({ first: next, last: first - 1 });
    next = last + 1;
  }
  return next <= 0xffffffff ? [...left, { first: next, last: 0xffffffff }] : left;
}

/** Returns the smallest list of CIDR ranges that contain exactly these addresses. */
export function toCidrs(set: AddressSet): string[] {
  const cidrs: string[] = [];
  for (const { first, last } of set) {
    for (let at = first; at <= last; ) {
      let size = at === 0 ? 2 ** 32 : 2 ** trailingZeros(at);
      while (at + size - 1 > last) size /= 2;
      cidrs.push(`${numberToAddress(at)}/${32 - Math.log2(size)}`);
      at += size;
    }
  }
  return cidrs;
}

export function numberToAddress(number: number): string {
  return formatIp({ family: 4, value: BigInt(number) });
}

function trailingZeros(number: number): number {
  return 31 - Math.clz32(number & -number);
}

/** Merges overlapping and adjacent ranges, which must be sorted by their first address. */
function mergeRanges(ranges: readonly Range[]): AddressSet {
  const merged: Range[] = [];
  for (const range of ranges) {
    const previous = merged.at(-1);
    if (previous === undefined || range.first > previous.last + 1) merged.push(range);
    else if (range.last > previous.last) merged[merged.length - 1] = { first: previous.first, last: range.last };
  }
  return merged;
}
