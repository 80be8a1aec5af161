import { describe, expect, test } from 'vitest';
import { checkProxyFlags, ipv4ClusterCidr, parseListenAddress, type ProxyFlags } from './flags.ts';

const flags = (parts: Partial<ProxyFlags>): ProxyFlags =>
  ({ iptablesSyncPeriod: 30_000, iptablesMinSyncPeriod: 1_000, ...parts }) as ProxyFlags;

describe('parseListen', () => {
  test.each([
    ['0.0.0.0:10256', { host: '0.0.0.0', port: 10_256 }],
    [':80', { host: '0.0.0.0', port: 80 }],
    ['127.0.0.1', { host: '127.0.0.1', port: 1 }],
    ['[::1]:80', { host: '::1', port: 80 }],
    ['localhost:0', { host: 'localhost', port: 0 }],
    ['', undefined],
  ])('reads %j', (text, listen) => {
    expect(parseListenAddress('--x', text, 1)).toEqual(listen);
  });

  test.each(['1.2.3.4:99999', '::1', '1.2.3.4:http'])('rejects %j with the name of the flag', (text) => {
    expect(() => parseListenAddress('--x', text, 1)).toThrow(`--x: expected ADDRESS:PORT, not "${text}"`);
  });
});

describe('checkFlags', () => {
  test('accepts CIDRs of both address families and uses the IPv4 one', () => {
    const both = flags({ clusterCidr: 'fd00::/56,10.244.0.0/16' });
    expect(() => checkProxyFlags(both)).not.toThrow();
    expect(ipv4ClusterCidr(both)).toBe('10.244.0.0/16');
  });

  test('rejects an invalid CIDR', () => {
    expect(() => checkProxyFlags(flags({ clusterCidr: '10.244.0.0/33' }))).toThrow(
      /invalid CIDR address: "10.244.0.0\/33"/,
    );
  });
});
