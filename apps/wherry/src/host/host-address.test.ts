import type { NetworkInterfaceInfo } from 'node:os';
import { expect, test } from 'vitest';
import { addressToward, ownAddresses } from './host-address.ts';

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
  expect(ownAddresses(interfaces, routes.join('\n'))).toEqual([
    { address: '192.0.2.5', isDefault: true },
    { address: '192.168.77.15', isDefault: false },
    { address: '192.168.1.9', isDefault: false },
  ]);
});

test('the loopback address is never the address toward a server', async () => {
  expect(await addressToward('127.0.0.1')).toBeUndefined();
});
