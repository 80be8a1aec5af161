import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { AddressAllocator } from './address-allocator.ts';
import { hostInterfaceName } from './bridge.ts';
import { matchPodRanges, mustParsePodRange, gatewayOf, nextFreeAddress, macFromIp } from './pod-range.ts';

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

test.each(['10.244.0.0', '10.244.0.0/31', '10.244.0/24', 'x/24', 'fd00::/127', '::/0'])(
  '%s is rejected as a pod range',
  (text) => {
    expect(() => mustParsePodRange(text)).toThrow(RangeError);
  },
);

test('an address survives a restart, is returned again for the same sandbox, and can be released', async () => {
  const cidr = mustParsePodRange('10.244.3.0/29');
  const key = { podUid: 'a', attempt: 1 };
  const first = await AddressAllocator.open(dir, console);
  const address = await first.reserve(key, [cidr]);
  expect(await first.reserve(key, [cidr])).toEqual(address);
  const second = await AddressAllocator.open(dir, console);
  expect(second.find(key)).toEqual(address);
  expect(await second.reserve({ podUid: 'b', attempt: 0 }, [cidr])).not.toEqual(address);
  await second.release(key);
  expect((await AddressAllocator.open(dir, console)).holders()).toEqual([{ podUid: 'b', attempt: 0 }]);
});

test('a reservation fails if no address is left', async () => {
  const addresses = await AddressAllocator.open(dir, console);
  const cidr = mustParsePodRange('10.244.3.0/30');
  await addresses.reserve({ podUid: 'a', attempt: 0 }, [cidr]);
  await expect(addresses.reserve({ podUid: 'b', attempt: 0 }, [cidr])).rejects.toThrow('no free IP address');
});

test('names of links have 15 characters, and MAC addresses are derived from IP addresses', () => {
  expect(hostInterfaceName({ podUid: 'a-very-long-uid-indeed', attempt: 12 })).toMatch(/^wh[0-9a-f]{12}$/);
  expect(macFromIp('10.244.0.5')).toBe('0a:58:0a:f4:00:05');
  expect(macFromIp('fd00::5')).toMatch(/^0e(:[0-9a-f]{2}){5}$/);
  expect(macFromIp('FD00:0::5')).toBe(macFromIp('fd00::5'));
  expect(macFromIp('fd00:1::5')).not.toBe(macFromIp('fd00::5'));
});

test('addresses of a /64 are counted exactly, also at its end', () => {
  const cidr = mustParsePodRange('fd00:1::/64');
  expect(nextFreeAddress(cidr, new Set(), 'fd00:1::ffff:ffff:ffff:fffd')).toBe('fd00:1::ffff:ffff:ffff:fffe');
  expect(nextFreeAddress(cidr, new Set(['fd00:1::2']), 'fd00:1::ffff:ffff:ffff:fffe')).toBe('fd00:1::3');
});

test('dual-stack allocation is atomic and reads old records', async () => {
  await writeFile(join(dir, '10.244.3.2'), '{"podUid":"old","attempt":0}');
  const cidrs = ['fd00:3::/64', '10.244.3.0/30'].map(mustParsePodRange);
  const [old, key] = [
    { podUid: 'old', attempt: 0 },
    { podUid: 'new', attempt: 0 },
  ] as const;
  const first = await AddressAllocator.open(dir, console);
  expect(first.find(old)).toEqual(['10.244.3.2']);
  await expect(first.reserve(key, cidrs)).rejects.toThrow('no free IP address');
  expect(first.holders()).toEqual([old]);
  await first.release(old);
  expect(await first.reserve(key, cidrs)).toEqual(['fd00:3::2', '10.244.3.2']);
  const second = await AddressAllocator.open(dir, console);
  expect(second.find(key)).toEqual(['10.244.3.2', 'fd00:3::2']);
  await second.release(key);
  expect((await AddressAllocator.open(dir, console)).holders()).toEqual([]);
});

test('a node uses its ranges in the families of the cluster', () => {
  expect(matchPodRanges(['fd00:3::/64', '10.244.3.0/24'], ['10.244.0.0/16'])).toEqual([
    { podCidr: '10.244.3.0/24', clusterCidr: '10.244.0.0/16' },
  ]);
  expect(() => matchPodRanges(['fd00:3::/64'], ['10.244.0.0/16'])).toThrow('with the same --cluster-cidr');
});
