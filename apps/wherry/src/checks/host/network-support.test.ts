import { expect, test } from 'vitest';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import { type NetworkFlags, withNetworkFlags } from '../../config/network-flags.ts';
import { whyIpv6IsOff } from '../../host/network/host-address.ts';
import { proxyPrograms } from '../../host/packages.ts';
import { blockingProblems, warningTexts } from '../host-checks.ts';
import { evaluateNetworkSupport, type NetworkSupport } from './network-support.ts';

const iptables = { version: '1.8.9', backend: 'nf_tables', rules: { nf_tables: 12, legacy: 0 } } as const;
const healthy: NetworkSupport = {
  root: true,
  packageManager: 'apt-get',
  ipv6Off: undefined,
  programs: { 'iptables-restore': true, 'ip6tables-restore': true, nft: true, ipvsadm: true },
  modules: {},
  iptables,
};
const dualStack = { podCidr: '10.244.0.0/16,fd00:1::/56', serviceCidr: '10.96.0.0/16,fd00:2::/112' };
const clusterOf = (flags: NetworkFlags) => withNetworkFlags(defaultClusterConfiguration(), flags);
const findings = (flags: NetworkFlags, facts: Partial<NetworkSupport>) =>
  evaluateNetworkSupport(clusterOf(flags), { ...healthy, ...facts });
const refusals = (flags: NetworkFlags, facts: Partial<NetworkSupport>) => blockingProblems(findings(flags, facts));

test.each([
  [{}, ['iptables-restore']],
  [dualStack, ['iptables-restore', 'ip6tables-restore']],
  [{ ...dualStack, proxyMode: 'nftables' }, ['nft']],
  [{ proxyMode: 'ipvs' }, ['iptables-restore', 'ipvsadm']],
])('a cluster with %j needs %j', (flags, programs) => {
  expect(proxyPrograms(clusterOf(flags))).toEqual(programs);
  expect(findings(flags, {}).filter(({ ok }) => !ok)).toEqual([]);
  expect(refusals(flags, { programs: {} })).toEqual(
    programs.map((name) =>
      expect.stringMatching(
        new RegExp(`^${name} is not installed: .*; apt-get install \\w+ -o DPkg::Lock::Timeout=600$`),
      ),
    ),
  );
});

test.each([
  [
    'a sysctl',
    (path: string) => (path.includes('/all/') ? '1\n' : '0\n'),
    'sysctl -w net.ipv6.conf.all.disable_ipv6=0',
  ],
  [
    'the default for new interfaces',
    (path: string) => (path.includes('/all/') ? '0\n' : '1\n'),
    'default.disable_ipv6=0',
  ],
  ['the command line of the kernel', () => undefined, 'remove ipv6.disable=1'],
])('only IPv6 clusters are refused when %s disables IPv6', (_, read, remedy) => {
  const ipv6Off = whyIpv6IsOff(read);
  expect(refusals(dualStack, { ipv6Off })).toEqual([expect.stringContaining(remedy)]);
  expect(refusals({}, { ipv6Off })).toEqual([]);
});

test('a missing module is refused, and one that cannot be detected is not', () => {
  expect(refusals({ proxyMode: 'ipvs' }, { modules: { ip_vs: false, ip_vs_rr: undefined } })).toEqual([
    'the kernel module ip_vs is not available; it is needed for the proxy mode ipvs; load it with "modprobe ip_vs", install a kernel that includes it, or use the proxy mode iptables',
  ]);
});

test('warns about rules in both backends of iptables', () => {
  const mixed = { iptables: { ...iptables, rules: { nf_tables: 3, legacy: 7 } } };
  expect(warningTexts(findings({}, mixed))).toEqual([expect.stringContaining('added 7 rules with legacy')]);
});

test('iptables that cannot read its rules is refused, unless the user is not root or the mode is nftables', () => {
  const broken = { iptables: { ...iptables, problem: 'Permission denied' } };
  expect(refusals({}, broken)).toEqual([expect.stringContaining('cannot read its rules: Permission denied')]);
  expect(refusals({}, { ...broken, root: false })).toEqual([]);
  expect(refusals({ proxyMode: 'nftables' }, broken)).toEqual([]);
});
