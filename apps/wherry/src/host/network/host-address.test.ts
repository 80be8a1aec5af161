import type { NetworkInterfaceInfo } from 'node:os';
import { expect, test } from 'vitest';
import { addressesToward, ownIpv4Addresses, ownIpv6Addresses } from './host-address.ts';
import { selectAddresses } from './node-addresses.ts';

const entry = (cidr: string) => ({ family: 'IPv4', address: cidr.split('/')[0], cidr }) as NetworkInterfaceInfo;
const route = (device: string, destination: string, metric: number, mask: string): string =>
  [device, destination, '0100000A', '0003', '0', '0', metric, mask, '0', '0', '0'].join('\t');

test('the address of the default route comes first, and those of pools, pods and links do not count', () => {
  const interfaces = {
    lo: [entry('127.0.0.1/8')],
    eth0: [entry('169.254.3.4/16'), entry('192.168.77.15/24')],
    wlan0: [entry('192.168.1.9/24')],
    'eth1:lb': [entry('192.0.2.200/32')],
    eth1: [entry('192.0.2.5/32')],
    enx0123456789ab: [entry('198.51.100.200/32')],
    wherry0: [entry('10.244.0.1/24')],
    'wherry.1': [entry('10.244.0.0/32')],
    docker0: [entry('172.17.0.1/16')],
  };
  const routes = [
    route('eth0', '00000000', 0, '00000080'),
    route('wlan0', '00000000', 600, '00000000'),
    route('eth1', '00000000', 100, '00000000'),
  ];
  expect(ownIpv4Addresses(interfaces, routes.join('\n'))).toEqual([
    { address: '192.0.2.5', isDefault: true },
    { address: '192.168.77.15', isDefault: false },
    { address: '192.168.1.9', isDefault: false },
  ]);
});

test('the loopback address is never the address toward a server', async () => {
  expect(await addressesToward('127.0.0.1')).toEqual([]);
});

test('an IPv6 address counts only if it lasts, and one that was configured by hand comes first', () => {
  const table = `00000000000000000000000000000001 01 80 10 80       lo
20010db8000900000000000000000001 03 40 00 80     eth1
fe800000000000000000000000000001 02 40 20 80     eth0
20010db80000000011112222333300aa 02 40 00 01     eth0
20010db80000000000000000000000f0 02 80 00 22     eth0
20010db80000000000000000000000d0 02 40 00 c8     eth0
20010db80000000002163efffe000001 02 40 00 00     eth0
20010db8000000000000000000000005 02 40 00 80     eth0
fd000010024400000000000000000001 04 40 00 82  wherry0
`;
  const zero = '0'.repeat(32);
  const defaultRoute = (metric: string, device: string): string =>
    `${zero} 00 ${zero} 00 ${zero} ${metric} 00000001 00000000 00000003 ${device.padStart(8)}`;
  const routes = [defaultRoute('00000000', 'lo'), defaultRoute('00000400', 'eth1'), defaultRoute('000000ff', 'eth0')];
  expect(ownIpv6Addresses(table, routes.join('\n'))).toEqual([
    { address: '2001:db8::5', isDefault: true },
    { address: '2001:db8::216:3eff:fe00:1', isDefault: true },
    { address: '2001:db8:9::1', isDefault: false },
  ]);
});

test('a node gets one address of each family of the cluster, in the order of the ranges', () => {
  const detected = ['192.0.2.1', '192.0.2.2', '2001:db8::1'];
  expect(selectAddresses([4], [], detected)).toEqual({ nodeIp: '192.0.2.1' });
  expect(selectAddresses([6, 4], ['192.0.2.9'], detected)).toEqual({
    nodeIp: '2001:db8::1',
    secondaryNodeIp: '192.0.2.9',
  });
  expect(() => selectAddresses([4], ['2001:db8::1'], detected)).toThrow('are IPv4 only; give an IPv4 address');
  expect(() => selectAddresses([4, 6], [], ['192.0.2.1'])).toThrow(/no IPv6 address .*; add one/);
});
