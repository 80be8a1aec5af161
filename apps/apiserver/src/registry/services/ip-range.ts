import { cidrSize, formatCidr, formatIp, networkOf, parseCidr, parseIp } from '@wherry/basics';

/**
 * An IPv4 range for cluster IPs. Addresses in its lower part are assigned automatically only if the rest is in use, so
 * that users can choose them (KEP-3070).
 */
export interface IpRange {
  readonly cidr: string;
  readonly base: number;
  /**
   * The number of usable addresses, from base + 1 to base + size. This excludes the network and broadcast addresses.
   */
  readonly size: number;
}

const minBand = 16;
const maxBand = 256;
const bandStep = 16;

/**
 * Parses an IPv4 CIDR.
 * @throws {Error} unless the length of its prefix is within the bounds
 */
export function parseIpRange(cidr: string, [minPrefix, maxPrefix]: readonly [number, number] = [8, 30]): IpRange {
  const parsed = parseCidr(cidr);
  if (parsed?.family !== 4 || parsed.prefix < minPrefix || parsed.prefix > maxPrefix)
    throw new Error(`not an IPv4 service range: ${cidr}`);
  const network = networkOf(parsed);
  return { cidr: formatCidr(network), base: Number(network.value), size: Math.max(0, Number(cidrSize(network)) - 2) };
}

/** Whether the address belongs to the usable addresses of the range. */
export function isInRange(address: string, { base, size }: IpRange): boolean {
  const ip = parseIp(address);
  return ip?.family === 4 && ip.value > base && ip.value <= base + size;
}

/** Returns the address at an offset from the network address. */
export function addressInRange({ base }: IpRange, offset: number): string {
  return formatIp({ family: 4, value: BigInt(base + offset) });
}

/**
 * Returns the size of the lower part of a range. Its numbers are assigned automatically only if the upper part is full,
 * so that users can choose them (KEP-3070).
 */
export function staticBandSize(size: number): number {
  return size <= minBand ? 0 : Math.min(Math.max(minBand, Math.floor(size / bandStep)), maxBand);
}

/**
 * Returns a free number from 1 to `size`, if possible above `band`, the size of the lower part. The search starts at a
 * random position. Returns undefined if all numbers are in use.
 * @param random a random number in [0, 1)
 */
export function pickFreeOffset(
  size: number,
  band: number,
  isUsed: (offset: number) => boolean,
  random: number,
): number | undefined {
  return scan(band + 1, size, isUsed, random) ?? scan(1, band, isUsed, random);
}

function scan(from: number, to: number, isUsed: (offset: number) => boolean, random: number): number | undefined {
  const count = to - from + 1;
  if (count <= 0) return undefined;
  const start = Math.floor(random * count);
  for (let i = 0; i < count; i++) {
    const offset = from + ((start + i) % count);
    if (!isUsed(offset)) return offset;
  }
  return undefined;
}
