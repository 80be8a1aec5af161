import { formatIp } from '@wherry/basics';
import { rangesContain, rangesOverlap, parseAddressRange, type AddressRange } from './addresses.ts';

/**
 * The pool of addresses for load balancers, parsed from the configuration. The nodes announce assigned addresses to the
 * network.
 */
export interface AddressPool {
  /** The valid ranges. */
  readonly ranges: readonly AddressRange[];
  /** Messages about invalid ranges and addresses. */
  readonly problems: readonly string[];
}

/** A range that the pool must not contain, such as `{cidr: '10.96.0.0/16', owner: 'the cluster IPs of Services'}`. */
export interface ReservedRange {
  readonly cidr: string;
  readonly owner: string;
}

const maxAddresses = 65_536;

/** Parses a pool: a list of addresses and ranges, separated by commas or white space. */
export function parseAddressPool(text: string, reserved: readonly ReservedRange[]): AddressPool {
  const ranges: AddressRange[] = [];
  const problems: string[] = [];
  const entries = text
    .replace(/\s*-\s*/g, '-')
    .split(/[\s,]+/)
    .filter((entry) => entry !== '');
  if (entries.length === 0) problems.push('the pool is empty');
  for (const entry of entries) {
    const range = parseAddressRange(entry);
    const problem =
      range === undefined ? `"${entry}" is not an IPv4 address or range` : problemOf(range, ranges, reserved);
    if (problem === undefined) ranges.push(range as AddressRange);
    else problems.push(`${problem}; it is not used`);
  }
  return { ranges, problems };
}

/** Returns a message for each node address in the pool. These addresses are never assigned. */
export function nodeAddressesInPool(
  pool: AddressPool,
  nodes: readonly { readonly name: string; readonly address: string }[],
): string[] {
  return nodes
    .filter(({ address }) => rangesContain(pool.ranges, address))
    .map(({ name, address }) => `${address} is the address of node ${name}; it is not assigned`);
}

/**
 * Returns the lowest free address of the pool. Skips addresses that end with 0 or 255, because some clients do not
 * accept them.
 */
export function findFreeAddress(pool: AddressPool, isFree: (address: string) => boolean): string | undefined {
  for (const { first, last } of pool.ranges) {
    for (let address = first; address <= last; address++) {
      if (address % 256n === 0n || address % 256n === 255n) continue;
      const text = formatIp({ family: 4, value: address });
      if (isFree(text)) return text;
    }
  }
  return undefined;
}

function problemOf(
  range: AddressRange,
  others: readonly AddressRange[],
  reserved: readonly ReservedRange[],
): string | undefined {
  if (range.last - range.first >= maxAddresses) return `${range.text} has more than ${maxAddresses} addresses`;
  const other = others.find((candidate) => rangesOverlap(candidate, range));
  if (other !== undefined) return `${range.text} overlaps ${other.text}`;
  const owner = reserved.find(({ cidr }) => {
    const taken = parseAddressRange(cidr);
    return taken !== undefined && rangesOverlap(taken, range);
  });
  return owner && `${range.text} overlaps ${owner.cidr}, ${owner.owner}`;
}
