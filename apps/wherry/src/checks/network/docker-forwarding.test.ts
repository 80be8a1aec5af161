import { expect, test } from 'vitest';
import { enablesForwarding, requiresForwarding } from './docker-forwarding.ts';

test.each([
  ['{ "firewall-backend": "nftables" }', true],
  ['{ "firewall-backend": "nftables", "ip-forward": false }', false],
  ['{ "firewall-backend": "iptables" }', false],
  ['', false],
])('with %j, Docker needs forwarding at its start: %s', (configuration, expected) => {
  expect(requiresForwarding(configuration)).toBe(expected);
});

test.each([
  ['# /etc/sysctl.d/99-sysctl.conf\n#net.ipv4.ip_forward=1\n', false],
  ['net.ipv4.ip_forward = 1\n', true],
  ['-net/ipv4/conf/all/forwarding=1\n', true],
  ['net.ipv4.ip_forward=1\nnet.ipv4.ip_forward=0\n', false],
])('the settings %j switch forwarding on: %s', (settings, expected) => {
  expect(enablesForwarding(settings)).toBe(expected);
});
