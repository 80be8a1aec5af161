import type { NetworkInterfaceInfo } from 'node:os';
import { expect, test } from 'vitest';
import { chooseAdvertiseAddress, listenAddress } from './addresses.ts';

const [v4, v6] = ['10.96.0.0/16', 'fd00:96::/112'];
const eth0 = [
  { address: '::1', family: 'IPv6', internal: true, scopeid: 0 },
  { address: 'fe80::1', family: 'IPv6', internal: false, scopeid: 2 },
  { address: '192.0.2.1', family: 'IPv4', internal: false },
  { address: '2001:db8::1', family: 'IPv6', internal: false, scopeid: 0 },
] as NetworkInterfaceInfo[];

const choose = (serviceClusterIpRange: string, bindAddress = '::', advertiseAddress?: string): string =>
  chooseAdvertiseAddress({ serviceClusterIpRange, bindAddress, advertiseAddress }, () => ({ eth0 }));

test('the advertised address has the primary family of Services, and is not link-local', () => {
  expect(choose(`${v4},${v6}`)).toBe('192.0.2.1');
  expect(choose(`${v6},${v4}`, '0.0.0.0')).toBe('2001:db8::1');
  expect(choose(v6, '::', '2001:DB8:0::2')).toBe('2001:db8::2');
  expect(choose(v6, '127.0.0.1')).toBe('127.0.0.1');
  expect(() => choose(v6, '192.0.2.1')).toThrow(`service IP family "${v6}" must match public address family`);
});

test('an apiserver that advertises an IPv6 address listens on IPv6', () => {
  expect(listenAddress({ bindAddress: '0.0.0.0', advertiseAddress: '2001:db8::1' })).toBe('::');
  expect(listenAddress({ bindAddress: '0.0.0.0', advertiseAddress: '192.0.2.1' })).toBe('0.0.0.0');
});

test.each([
  ['', 'must contain at least one valid cidr'],
  [`${v4},10.97.0.0/16`, 'must be of different IP family'],
  [`${v4},fd00::/63`, 'fd00::/63 is too large'],
  ['fd00::/126', 'fd00::/126 is too small'],
  ['10.96.0.0/31', '10.96.0.0/31 is too small'],
])('the ranges "%s" are rejected', (ranges, message) => {
  expect(() => choose(ranges)).toThrow(message);
});

test.each(['0.0.0.0', '169.254.1.1', '224.0.0.1'])('%s cannot be advertised', (address) => {
  expect(() => choose(v4, '::', address)).toThrow('cannot be an endpoint of the Service default/kubernetes');
});
