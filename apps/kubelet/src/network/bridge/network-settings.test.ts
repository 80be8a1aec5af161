import { expect, test } from 'vitest';
import { parseNetworkSettings } from './network-settings.ts';

const given = { podNetworkBackend: 'vxlan', clusterCidr: '10.244.0.0/16', networkMtu: 0 };

test('the IPv4 range of the cluster is used, with its network address', () => {
  expect(parseNetworkSettings(given)).toEqual({ backend: 'vxlan', clusterCidr: '10.244.0.0/16', mtu: 0 });
  expect(parseNetworkSettings({ ...given, clusterCidr: 'fd00::/48,10.244.3.0/16' }).clusterCidr).toBe('10.244.0.0/16');
});

test.each([
  [{ networkMtu: 575 }, '--network-mtu: expected 0, or 576 to 65535, not 575'],
  [{ clusterCidr: 'fd00::/48' }, '--cluster-cidr: expected an IPv4 range such as 10.244.0.0/16, not "fd00::/48"'],
  [{ clusterCidr: '' }, '--cluster-cidr: expected an IPv4 range such as 10.244.0.0/16, not ""'],
  [{ clusterCidr: '10.244.0.0' }, '--cluster-cidr: expected an IPv4 range such as 10.244.0.0/16, not "10.244.0.0"'],
])('%j is rejected with the name of the flag', (flags, message) => {
  expect(() => parseNetworkSettings({ ...given, ...flags })).toThrow(new RangeError(message));
});
