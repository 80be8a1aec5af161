import { expect, test } from 'vitest';
import {
  apiServiceIp,
  rangeConflicts,
  defaultClusterConfiguration,
  dnsServiceIp,
  isClusterAddress,
  parseEndpoint,
  configurationProblems,
  apiserverUrls,
  withoutOwnEndpoint,
} from './cluster-configuration.ts';

const defaults = defaultClusterConfiguration();
const ranges = (podSubnet: string, serviceSubnet = '10.96.0.0/16') => ({
  ...defaults,
  networking: { ...defaults.networking, podSubnet, serviceSubnet },
});

test('accepts the default configuration', () => {
  expect(configurationProblems(defaults)).toEqual([]);
  expect([apiServiceIp(defaults), dnsServiceIp(defaults)]).toEqual(['10.96.0.1', '10.96.0.10']);
});

test('derives the Service addresses from the configured range', () => {
  const other = ranges('10.1.0.0/16', '172.20.4.0/22');
  expect([apiServiceIp(other), dnsServiceIp(other)]).toEqual(['172.20.4.1', '172.20.4.10']);
});

test('rejects overlapping ranges for pods and Services', () => {
  const message = 'overlap; choose ranges that do not overlap';
  for (const [pods, services] of [
    ['10.96.0.0/16', '10.96.0.0/16'],
    ['10.0.0.0/8', '10.96.0.0/16'],
    ['10.96.128.0/20', '10.96.0.0/16'],
  ])
    expect(configurationProblems(ranges(pods as string, services)).join()).toContain(message);
  expect(configurationProblems(ranges('10.97.0.0/16'))).toEqual([]);
});

test('rejects invalid ranges and ranges that are too small', () => {
  for (const text of ['', '10.244.0.0', '10.244.0.0/33', '256.0.0.0/8', '10.244.0.0/24', 'fd00::/48', '10.1.2/16'])
    expect(configurationProblems(ranges(text))).toHaveLength(1);
  expect(configurationProblems(ranges('10.244.0.0/16', '10.96.0.0/30'))).toHaveLength(1);
});

const [pods6, services6] = ['fd00:10:244::/56', 'fd00:10:96::/112'];
const dualStack = ranges(`10.244.0.0/16,${pods6}`, `10.96.0.0/16,${services6}`);

test('accepts IPv6 and dual stack, and takes the addresses of Services from the first range', () => {
  const ipv6First = ranges(`${pods6}, 10.244.0.0/16`, `${services6}, 10.96.0.0/16`);
  const all = [dualStack, ranges(pods6, services6), ipv6First];
  expect(all.flatMap(configurationProblems)).toEqual([]);
  expect(all.map(apiServiceIp)).toEqual(['10.96.0.1', 'fd00:10:96::1', 'fd00:10:96::1']);
  expect(all.map(dnsServiceIp)).toEqual(['10.96.0.10', 'fd00:10:96::a', 'fd00:10:96::a']);
});

test.each([
  [pods6, 'fd00:10:244:1::/112', 'overlap; choose ranges that do not overlap'],
  ['fd00:10:244::/64', services6, 'fd00:10:244::/64 is too small: choose an IPv6 range between /48 and /63'],
  ['fd00:10:200::/40', services6, 'fd00:10:200::/40 is too large: choose an IPv6 range between /48 and /63'],
  [pods6, 'fd00:10:96::/124', 'is too small: choose an IPv6 range between /108 and /123'],
  [pods6, 'fd00:10:96::/64', 'is too large: choose an IPv6 range between /108 and /123'],
  ['10.244.0.0/16,10.245.0.0/16', '10.96.0.0/16', 'has two ranges of one IP family; give one range, or one of each'],
  [pods6, `${services6},10.96.0.0/16,fd00:1::/112`, 'has two ranges of one IP family'],
  [
    pods6,
    '10.96.0.0/16',
    `is IPv6, but --service-cidr is IPv4; give both the same IP families in the same order, for example with --service-cidr=${services6}`,
  ],
  ['10.244.0.0/16', `10.96.0.0/16,${services6}`, `for example with --pod-network-cidr=10.244.0.0/16,${pods6}`],
  [`${pods6},10.244.0.0/16`, `10.96.0.0/16,${services6}`, 'in the same order'],
  ['fe80::/56', services6, 'has reserved addresses'],
  [pods6, '::ffff:10.96.0.0/112', 'has reserved addresses'],
  [`${pods6},`, services6, '"" is not a range such as'],
])('rejects pods in %s with Services in %s', (pods, services, message) => {
  expect(configurationProblems(ranges(pods, services))).toEqual([expect.stringContaining(message)]);
});

test('accepts a single /64 for pods if the nodes get smaller ranges', () => {
  const withMask = (value: string) => ({
    ...ranges('2001:db8::/64', services6),
    controllerManager: { extraArgs: [{ name: 'node-cidr-mask-size-ipv6', value }] },
  });
  expect(configurationProblems(withMask('80'))).toEqual([]);
  expect(configurationProblems(withMask('96')).join()).toContain('too large');
  expect(configurationProblems(withMask('x')).join()).toContain('must be a number');
});

test('compares both ranges with the networks and addresses of the host', () => {
  expect(rangeConflicts(dualStack, [{ name: 'eth0', cidr: 'fd00:10:244:3::7/64' }])).toEqual([
    `--pod-network-cidr ${pods6} overlaps with fd00:10:244:3::7/64 of eth0 on this host; choose another range`,
  ]);
  expect(['fd00:10:96::9', 'fd00:10:97::9'].map((ip) => isClusterAddress(dualStack, ip))).toEqual([true, false]);
});

test('parses an IPv6 endpoint', () => {
  expect(parseEndpoint('[2001:DB8:0::1]:8443')).toEqual({ host: '2001:db8::1', port: 8443 });
  for (const text of ['[2001:db8::1]', '2001:db8::1']) {
    expect(parseEndpoint(text)).toEqual({ host: '2001:db8::1', port: 6443 });
    expect(apiserverUrls({ ...defaults, controlPlaneEndpoint: text }, [])).toEqual(['https://[2001:db8::1]:6443']);
  }
  for (const text of ['[]', '[192.0.2.1]:1', '[a]', '[::1', '[::1]:0', '[fe80::1%eth0]:1'])
    expect(parseEndpoint(text)).toBeUndefined();
});

test('recognizes an endpoint that is the apiserver itself', () => {
  const kept = (controlPlaneEndpoint: string, nodeIp = '192.0.2.1') =>
    withoutOwnEndpoint({ ...defaults, controlPlaneEndpoint }, nodeIp).controlPlaneEndpoint;
  for (const own of ['192.0.2.1', '192.0.2.1:6443']) expect(kept(own)).toBeUndefined();
  expect(kept('[2001:db8:0::1]:6443', '2001:db8::1')).toBeUndefined();
  for (const other of ['192.0.2.1:8443', 'lb.example.com']) expect(kept(other)).toBe(other);
});

test('rejects ranges that contain a network of the host, and names both', () => {
  const networks = [
    { name: 'eth0', cidr: '192.0.2.7/24' },
    { name: 'eth1', cidr: '10.244.7.1/24' },
  ];
  expect(rangeConflicts(defaults, networks)).toEqual([
    '--pod-network-cidr 10.244.0.0/16 overlaps with 10.244.7.1/24 of eth1 on this host; choose another range',
  ]);
  expect(rangeConflicts(ranges('10.245.0.0/16'), networks)).toEqual([]);
  expect(rangeConflicts(ranges('10.245.0.0/16', '192.0.0.0/16'), networks)).toHaveLength(1);
});

test('detects hosts whose address is in the range of pods or Services', () => {
  expect(['10.244.3.4', '10.96.0.10', '192.0.2.1'].map((ip) => isClusterAddress(defaults, ip))).toEqual([
    true,
    true,
    false,
  ]);
});

test('parses an endpoint with or without a port, and rejects others', () => {
  expect(parseEndpoint('k8s.example.com')).toEqual({ host: 'k8s.example.com', port: 6443 });
  expect(parseEndpoint('192.0.2.1:8443')).toEqual({ host: '192.0.2.1', port: 8443 });
  for (const text of ['', ':6443', 'https://a:1', 'a:0', 'a:65536', 'a b', '192.0.2', '1.2.3.256', 'a:1/x', '-a'])
    expect(parseEndpoint(text)).toBeUndefined();
});

test('lists all apiservers, or only the control plane endpoint if there is one', () => {
  expect(apiserverUrls(defaults, ['192.0.2.1:6443', '192.0.2.2:6443', '192.0.2.1:6443'])).toEqual([
    'https://192.0.2.1:6443',
    'https://192.0.2.2:6443',
  ]);
  const balanced = { ...defaults, controlPlaneEndpoint: 'lb.example.com' };
  expect(apiserverUrls(balanced, ['192.0.2.1:6443'])).toEqual(['https://lb.example.com:6443']);
});
