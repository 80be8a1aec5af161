import { expect, test } from 'vitest';
import { addressState, type LinkFacts } from './late-link.ts';

const link = (ifname: string, flags: string, local?: string, tentative = false): LinkFacts => ({
  ifname,
  flags: flags.split(' '),
  addr_info: [{ local: 'fe80::1', scope: 'link' }, ...(local ? [{ local, scope: 'global', tentative }] : [])],
});
const late = link('eth0', 'NO-CARRIER UP', '192.0.2.1');
const second = link('eth1', 'UP', '198.51.100.1');
const vpn = link('tailscale0', 'POINTOPOINT UP', '100.64.0.1');
const bridges = ['docker0', 'virbr0'].map((name) => link(name, 'NO-CARRIER UP', '172.17.0.1'));

test.each([
  ['the only link is late', 4, [late], false, 'eth0 has no carrier'],
  ['the link of the default route is late', 4, [second, late], true, 'eth0 has no carrier'],
  ['the link of the given address is late', '192.0.2.1', [second, late], false, 'eth0 has no carrier'],
  ['the link is down', 4, [link('eth0', '', '192.0.2.1')], false, 'eth0 is down'],
  ['DHCP waits for the carrier', '192.0.2.1', [second, link('eth0', 'NO-CARRIER UP')], false, 'eth0 has no carrier'],
  ['DHCP has not answered', 4, [link('eth0', 'UP')], false, 'eth0 has no address'],
  ['a VPN is up before DHCP answers', '192.0.2.1', [link('eth0', 'UP'), vpn], false, 'eth0 has no address'],
  ['IPv6 looks for duplicates', 6, [link('eth0', 'UP', 'fd00::1', true)], false, 'the address of eth0 is tentative'],
  ['another link is late', '198.51.100.1', [second, late], true, undefined],
  ['a spare port has no cable', 4, [link('eth2', 'NO-CARRIER UP'), second], true, undefined],
  ['bridges have no guests', 4, bridges, false, undefined],
  ['the host lacks the family', 6, [second], false, undefined],
] as const)('the reason to wait for an address when %s', (_, wanted, links, isUsable, delay) => {
  expect(addressState(wanted, links, 'eth0')).toMatchObject({ isUsable, delay });
});
