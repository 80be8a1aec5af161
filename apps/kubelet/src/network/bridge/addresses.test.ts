import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { AddressAllocator } from './address-allocator.ts';
import { hostInterfaceName } from './bridge.ts';
import { mustParsePodRange, gatewayOf, nextFreeAddress, macFromIp } from './pod-range.ts';

let dir: string;
beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'addresses-'));
});
afterEach(() => rm(dir, { recursive: true }));

test('the first address is the gateway, and pods get all others except the broadcast address', () => {
  const cidr = mustParsePodRange('10.244.3.0/29');
  expect(gatewayOf(cidr)).toBe('10.244.3.1');
  const taken = new Set<string>();
  for (
    let address = nextFreeAddress(cidr, taken, undefined);
    address !== undefined;
    address = nextFreeAddress(cidr, taken, address)
  ) {
    taken.add(address);
  }
  expect([...taken]).toEqual(['10.244.3.2', '10.244.3.3', '10.244.3.4', '10.244.3.5', '10.244.3.6']);
});

test('a released address is reused only after all other free ones', () => {
  const cidr = mustParsePodRange('10.244.3.0/29');
  expect(nextFreeAddress(cidr, new Set(['10.244.3.3']), '10.244.3.3')).toBe('10.244.3.4');
  expect(nextFreeAddress(cidr, new Set(['10.244.3.2']), '10.244.3.6')).toBe('10.244.3.3');
});

test.each(['10.244.0.0', '10.244.0.0/31', '10.244.0/24', 'x/24'])('%s is rejected as a pod range', (text) => {
  expect(() => mustParsePodRange(text)).toThrow(RangeError);
});

test('an address survives a restart, is returned again for the same sandbox, and can be released', async () => {
  const cidr = mustParsePodRange('10.244.3.0/29');
  const key = { podUid: 'a', attempt: 1 };
  const first = await AddressAllocator.open(dir);
  const address = await first.reserve(key, cidr);
  expect(await first.reserve(key, cidr)).toBe(address);
  const second = await AddressAllocator.open(dir);
  expect(second.find('a', 1)).toBe(address);
  expect(await second.reserve({ podUid: 'b', attempt: 0 }, cidr)).not.toBe(address);
  await second.release(key);
  expect((await AddressAllocator.open(dir)).holders()).toEqual([{ podUid: 'b', attempt: 0 }]);
});

test('a reservation fails if no address is left', async () => {
  const addresses = await AddressAllocator.open(dir);
  const cidr = mustParsePodRange('10.244.3.0/30');
  await addresses.reserve({ podUid: 'a', attempt: 0 }, cidr);
  await expect(addresses.reserve({ podUid: 'b', attempt: 0 }, cidr)).rejects.toThrow('no free IP address');
});

test('names of links have 15 characters, and MAC addresses are derived from IP addresses', () => {
  expect(hostInterfaceName({ podUid: 'a-very-long-uid-indeed', attempt: 12 })).toMatch(/^wh[0-9a-f]{12}$/);
  expect(macFromIp('10.244.0.5')).toBe('0a:58:0a:f4:00:05');
});
