import { ipToNumber } from './cidr.ts';

/**
 * Returns a MAC address that is derived from an IPv4 address. Neighbour caches thus stay correct when the IP address is
 * reused.
 */
export function macFromIp(address: string): string {
  const bytes = ipToNumber(address).toString(16).padStart(8, '0').match(/../g) ?? [];
  return ['0a', '58', ...bytes].join(':');
}
