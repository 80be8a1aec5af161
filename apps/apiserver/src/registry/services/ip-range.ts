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
  const [address, bits] = cidr.split('/');
  const prefix = Number(bits);
  const ip = parseIp(address ?? '');
  if (ip === undefined || bits === undefined || !Number.isInteger(prefix) || prefix < minPrefix || prefix > maxPrefix) {
    throw new Error(`not an IPv4 service range: ${cidr}`);
  }
  const total = 2 ** (32 - prefix);
  const base = Math.floor(ip / total) * total;
  return { cidr: `${formatIp(base)}/${prefix}`, base, size: Math.max(0, total - 2) };
}

/** Whether the address belongs to the usable addresses of the range. */
export function isInRange(ip: number, { base, size }: IpRange): boolean {
  return ip > base && ip <= base + size;
}

export function parseIp(text: string): number | undefined {
  const parts = text.split('.');
  if (parts.length !== 4) return undefined;
  let value = 0;
  for (const part of parts) {
    if (!/^(0|[1-9]\d{0,2})$/.test(part) || Number(part) > 255) return undefined;
    value = value * 256 + Number(part);
  }
  return value;
}

export function formatIp(value: number): string {
  return [24, 16, 8, 0].map((shift) => Math.floor(value / 2 ** shift) % 256).join('.');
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
