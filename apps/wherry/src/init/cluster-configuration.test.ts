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
