import { BlockList, isIP } from 'node:net';
import type { Environment } from '../language/environment.ts';

type Family = 'ipv4' | 'ipv6';

class Address {
  /** The address in canonical form. */
  readonly text: string;
  readonly family: Family;
  /** @throws Error if the text is no address */
  constructor(text: string) {
    const version = isIP(text);
    if (version === 0 || text.includes('%')) throw new Error(`IP Address ${JSON.stringify(text)} parse error`);
    this.family = version === 4 ? 'ipv4' : 'ipv6';
    this.text = version === 4 ? text : new URL(`http://[${text}]`).hostname.slice(1, -1);
  }

  equals({ text }: Address): boolean {
    return text === this.text;
  }

  isIn(blocks: BlockList): boolean {
    return blocks.check(this.text, this.family);
  }
}

class Network {
  readonly address: Address;
  readonly bits: number;
  #blocks: BlockList | undefined;

  /** @throws Error if the text is no address block */
  constructor(text: string) {
    const [, address = '', bits = ''] = /^(.*)\/(\d{1,3})$/.exec(text) ?? [];
    this.bits = Number(bits);
    if (isIP(address) === 0 || this.bits > (isIP(address) === 4 ? 32 : 128))
      throw new Error(`network address parse error during conversion from string: ${JSON.stringify(text)}`);
    this.address = new Address(address);
  }

  get text(): string {
    return `${this.address.text}/${this.bits}`;
  }

  equals({ text }: Network): boolean {
    return text === this.text;
  }

  contains({ text, family }: Address): boolean {
    if (family !== this.address.family) return false;
    this.#blocks ??= blocksOf(this.text);
    return this.#blocks.check(text, family);
  }

  containsBlock(other: Network): boolean {
    return other.bits >= this.bits && this.contains(other.address);
  }

  /** Returns the address block with all bits after the prefix set to 0, such as `10.0.0.0/8` for `10.1.2.3/8`. */
  get masked(): Network {
    const isIpv4 = this.address.family === 'ipv4';
    const [size, radix, separator] = isIpv4 ? [8, 10, '.'] : [16, 16, ':'];
    const parts = (isIpv4 ? this.address.text.split('.') : groupsOf(this.address.text)).map((part, i) => {
      const kept = Math.min(Math.max(this.bits - i * size, 0), size);
      return (Number.parseInt(part, radix) & (((1 << kept) - 1) << (size - kept))).toString(radix);
    });
    return new Network(`${parts.join(separator)}/${this.bits}`);
  }
}

/** Returns all eight groups of an IPv6 address in canonical form. */
function groupsOf(address: string): string[] {
  const [left = '', right] = address.split('::');
  const [before, after] = [left, right ?? ''].map((half) => (half === '' ? [] : half.split(':'))) as [
    string[],
    string[],
  ];
  return [...before, ...Array.from({ length: 8 - before.length - after.length }, () => '0'), ...after];
}

function succeeds(make: () => unknown): boolean {
  try {
    make();
    return true;
  } catch {
    return false;
  }
}

function blocksOf(...networks: readonly string[]): BlockList {
  const list = new BlockList();
  for (const text of networks) {
    const { address, bits } = new Network(text);
    list.addSubnet(address.text, bits, address.family);
  }
  return list;
}

const loopback = blocksOf('127.0.0.0/8', '::1/128');
const linkLocal = blocksOf('169.254.0.0/16', 'fe80::/10');
const linkLocalMulticast = blocksOf('224.0.0.0/24', 'ff02::/16');
const multicast = blocksOf('224.0.0.0/4', 'ff00::/8');

const isUnspecified = ({ text }: Address): boolean => text === '0.0.0.0' || text === '::';
const isLoopback = (address: Address): boolean => address.isIn(loopback);
const isLinkLocalUnicast = (address: Address): boolean => address.isIn(linkLocal);
const isMulticast = (address: Address): boolean => address.isIn(multicast);

/** Declares the functions for IP addresses and address blocks. */
export function registerAddresses(environment: Environment): void {
  environment
    .type('net.IP', Address, 'opaque')
    .type('net.CIDR', Network, 'opaque')
    .function('ip(string): net.IP', (text: string) => new Address(text))
    .function('isIP(string): bool', (text: string) => isIP(text) !== 0)
    .function('ip.isCanonical(string): bool', (text: string) => new Address(text).text === text)
    .function('string(net.IP): string', ({ text }: Address) => text)
    .function('net.IP.family(): int', ({ family }: Address) => (family === 'ipv4' ? 4n : 6n))
    .function('net.IP.isUnspecified(): bool', isUnspecified)
    .function('net.IP.isLoopback(): bool', isLoopback)
    .function('net.IP.isLinkLocalMulticast(): bool', (address: Address) => address.isIn(linkLocalMulticast))
    .function('net.IP.isLinkLocalUnicast(): bool', isLinkLocalUnicast)
    .function('net.IP.isGlobalUnicast(): bool', (address: Address) => {
      const others = [isUnspecified, isLoopback, isLinkLocalUnicast, isMulticast];
      return address.text !== '255.255.255.255' && !others.some((matches) => matches(address));
    })
    .function('cidr(string): net.CIDR', (text: string) => new Network(text))
    .function('isCIDR(string): bool', (text: string) => succeeds(() => new Network(text)))
    .function('string(net.CIDR): string', ({ text }: Network) => text)
    .function('net.CIDR.prefixLength(): int', ({ bits }: Network) => BigInt(bits))
    .function('net.CIDR.ip(): net.IP', ({ address }: Network) => address)
    .function('net.CIDR.masked(): net.CIDR', ({ masked }: Network) => masked)
    .function('net.CIDR.containsIP(string): bool', (network: Network, text: string) =>
      network.contains(new Address(text)),
    )
    .function('net.CIDR.containsIP(net.IP): bool', (network: Network, address: Address) => network.contains(address))
    .function('net.CIDR.containsCIDR(string): bool', (network: Network, text: string) =>
      network.containsBlock(new Network(text)),
    )
    .function('net.CIDR.containsCIDR(net.CIDR): bool', (network: Network, other: Network) =>
      network.containsBlock(other),
    );
}
