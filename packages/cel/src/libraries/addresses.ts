import {
  cidrContains,
  formatCidr,
  formatIp,
  mustParseCidr,
  networkOf,
  parseCidr,
  parseIp,
  unmapIp,
  type Cidr,
  type Ip,
} from '@wherry/basics/ip';
import type { Environment } from '../language/environment.ts';

class Address {
  readonly ip: Ip;

  constructor(ip: Ip) {
    this.ip = ip;
  }

  equals({ ip }: Address): boolean {
    return ip.family === this.ip.family && ip.value === this.ip.value;
  }
}

class Network {
  readonly cidr: Cidr;

  constructor(cidr: Cidr) {
    this.cidr = cidr;
  }

  equals({ cidr }: Network): boolean {
    return cidr.family === this.cidr.family && cidr.value === this.cidr.value && cidr.prefix === this.cidr.prefix;
  }
}

/** As in upstream, IPv4-mapped addresses such as `::ffff:10.0.0.1` are invalid, because their family is ambiguous. */
function isValid<T extends Ip>(ip: T | undefined): ip is T {
  return ip !== undefined && unmapIp(ip).family === ip.family;
}

function toAddress(text: string): Address {
  const ip = parseIp(text);
  if (!isValid(ip)) throw new Error(`IP Address ${JSON.stringify(text)} parse error`);
  return new Address(ip);
}

function toNetwork(text: string): Network {
  const cidr = parseCidr(text);
  if (!isValid(cidr))
    throw new Error(`network address parse error during conversion from string: ${JSON.stringify(text)}`);
  return new Network(cidr);
}

function isIn(...ranges: readonly string[]): (address: Address) => boolean {
  const cidrs = ranges.map(mustParseCidr);
  return ({ ip }) => cidrs.some((cidr) => cidrContains(cidr, ip));
}

const isUnspecified = isIn('0.0.0.0/32', '::/128');
const isLoopback = isIn('127.0.0.0/8', '::1/128');
const isLinkLocalUnicast = isIn('169.254.0.0/16', 'fe80::/10');
const isNotUnicast = isIn('224.0.0.0/4', '255.255.255.255/32', 'ff00::/8');

/** Declares the functions for IP addresses and address blocks. */
export function registerAddresses(environment: Environment): void {
  environment
    .type('net.IP', Address, 'opaque')
    .type('net.CIDR', Network, 'opaque')
    .function('ip(string): net.IP', toAddress)
    .function('isIP(string): bool', (text: string) => isValid(parseIp(text)))
    .function('ip.isCanonical(string): bool', (text: string) => formatIp(toAddress(text).ip) === text)
    .function('string(net.IP): string', ({ ip }: Address) => formatIp(ip))
    .function('net.IP.family(): int', ({ ip }: Address) => BigInt(ip.family))
    .function('net.IP.isUnspecified(): bool', isUnspecified)
    .function('net.IP.isLoopback(): bool', isLoopback)
    .function('net.IP.isLinkLocalMulticast(): bool', isIn('224.0.0.0/24', 'ff02::/16'))
    .function('net.IP.isLinkLocalUnicast(): bool', isLinkLocalUnicast)
    .function('net.IP.isGlobalUnicast(): bool', (address: Address) =>
      [isUnspecified, isLoopback, isLinkLocalUnicast, isNotUnicast].every((matches) => !matches(address)),
    )
    .function('cidr(string): net.CIDR', toNetwork)
    .function('isCIDR(string): bool', (text: string) => isValid(parseCidr(text)))
    .function('string(net.CIDR): string', ({ cidr }: Network) => formatCidr(cidr))
    .function('net.CIDR.prefixLength(): int', ({ cidr }: Network) => BigInt(cidr.prefix))
    .function('net.CIDR.ip(): net.IP', ({ cidr: { family, value } }: Network) => new Address({ family, value }))
    .function('net.CIDR.masked(): net.CIDR', ({ cidr }: Network) => new Network(networkOf(cidr)))
    .function('net.CIDR.containsIP(string): bool', ({ cidr }: Network, text: string) =>
      cidrContains(cidr, toAddress(text).ip),
    )
    .function('net.CIDR.containsIP(net.IP): bool', ({ cidr }: Network, { ip }: Address) => cidrContains(cidr, ip))
    .function('net.CIDR.containsCIDR(string): bool', ({ cidr }: Network, text: string) =>
      cidrContains(cidr, toNetwork(text).cidr),
    )
    .function('net.CIDR.containsCIDR(net.CIDR): bool', ({ cidr }: Network, other: Network) =>
      cidrContains(cidr, other.cidr),
    );
}
