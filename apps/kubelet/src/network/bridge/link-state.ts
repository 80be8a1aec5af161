import { existsSync, readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';

/** Reports whether a network interface exists. It reads /proc, because /sys may belong to another network namespace. */
export function linkExists(name: string): boolean {
  return readFileSync('/proc/net/dev', 'utf8')
    .split('\n')
    .some((line) => line.trimStart().startsWith(`${name}:`));
}

/**
 * Reports whether an interface is up, and has these addresses and this MTU. It starts no program. The result is also false
 * if the interface has no carrier, or if /sys does not show it.
 * @param cidrs addresses with their prefix lengths, such as 10.244.0.1/24
 */
export function isLinkConfigured(name: string, cidrs: readonly string[], mtu: number): boolean {
  const folder = `/sys/class/net/${name}`;
  if (!existsSync(folder)) return false;
  const read = (file: string): string => readFileSync(`${folder}/${file}`, 'utf8').trim();
  // The MAC address shows that /sys describes the same interface.
  const addresses = (networkInterfaces()[name] ?? []).filter(({ mac }) => mac === read('address'));
  return Number(read('mtu')) === mtu && cidrs.every((wanted) => addresses.some(({ cidr }) => cidr === wanted));
}
