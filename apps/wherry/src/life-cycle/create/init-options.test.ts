import { expect, test } from 'vitest';
import { defaultClusterConfiguration } from '../../config/cluster-configuration.ts';
import { networkFlagProblems } from '../../config/network-flags.ts';
import { type InitFlags, initOptions, initProblems } from './init-options.ts';
import { type JoinFlags, joinOptions, joinProblems } from './join-options.ts';

const defaults = { nodeName: 'Host', runtimeEndpoint: 'unix:///var/run/docker.sock' };
const init = (flags: InitFlags = {}, file = {}) => initOptions(flags, file, defaults);
const cluster = defaultClusterConfiguration();

test('works without any flags', () => {
  const options = init();
  expect(options).toEqual({
    nodeName: 'host',
    givenIps: [],
    runtimeEndpoint: 'unix:///var/run/docker.sock',
    cluster: { ...cluster, backup: { interval: '24h' } },
    certificateKey: undefined,
    token: undefined,
    tokenTtlMs: 86_400_000,
  });
  expect(initProblems(options)).toEqual([]);
});

test('prefers flags to the file, and the file to the default values', () => {
  const file = {
    cluster: { ...cluster, podNetwork: { backend: 'host-gw' as const } },
    init: { nodeRegistration: { name: 'a', criSocket: '/run/x.sock' }, bootstrapTokens: [{ ttl: '1h' }] },
  };
  expect(init({}, file)).toMatchObject({
    nodeName: 'a',
    runtimeEndpoint: 'unix:///run/x.sock',
    tokenTtlMs: 3_600_000,
    cluster: { podNetwork: { backend: 'host-gw' } },
  });
  const flags = { nodeName: 'b', backend: 'vxlan', tokenTtlMs: 0, podCidr: '10.5.0.0/16' };
  expect(init(flags, file)).toMatchObject({
    nodeName: 'b',
    tokenTtlMs: 0,
    cluster: { podNetwork: { backend: 'vxlan' }, networking: { podSubnet: '10.5.0.0/16' } },
  });
});

test('stores the proxy mode as a flag of kube-proxy, in place of the one in the file', () => {
  const [verbose, mode] = [
    { name: 'v', value: '2' },
    { name: 'proxy-mode', value: 'nftables' },
  ];
  const file = { cluster: { ...cluster, proxy: { extraArgs: [{ ...mode, value: 'ipvs' }, verbose] } } };
  expect(init({ proxyMode: 'nftables' }, file).cluster.proxy).toEqual({ extraArgs: [verbose, mode] });
});

test('rejects a scheduler without the proxy mode ipvs', () => {
  const problems = (flags: InitFlags): string[] => networkFlagProblems(init(flags).cluster, flags);
  expect(problems({ ipvsScheduler: 'lc', proxyMode: 'ipvs' })).toEqual([]);
  expect(problems({ ipvsScheduler: 'lc' }).join()).toContain('can only be used with --proxy-mode=ipvs');
});

test.each([
  [{ nodeName: 'a_b' }, '--node-name: "a_b"'],
  [{ nodeName: '' }, '--node-name: ""'],
  [{ nodeIp: '192.0.2.256' }, '--node-ip: "192.0.2.256" is not an IP address'],
  [{ nodeIp: '::' }, '--node-ip: "::" is not an IP address'],
  [{ nodeIp: '192.0.2.1,192.0.2.2' }, 'has two addresses of one IP family; give one address, or one of each'],
  [{ nodeIp: 'FE80::1' }, 'fe80::1 is a link-local address; give a global'],
  [{ proxyMode: 'userspace' }, '--proxy-mode: "userspace" is not one of iptables, nftables, ipvs'],
  [{ proxyMode: 'ipvs', ipvsScheduler: 'wrr' }, '--ipvs-scheduler: "wrr" is not one of rr, lc, sh'],
  [{ runtimeEndpoint: 'tcp://x:1' }, 'a socket of the form unix:///'],
  [{ token: 'abc' }, '--token: the bootstrap token was not of the form'],
  [{ tokenTtlMs: -1 }, '--token-ttl'],
  [{ certificateKey: 'abcd' }, '--certificate-key: the key must have 64 hexadecimal digits'],
  [{ podCidr: '10.96.0.0/12' }, 'overlap'],
  [{ backend: 'ipip' }, '--pod-network-backend: "ipip" is not one of vxlan, host-gw'],
  [{ announceEndpoint: true }, 'needs --control-plane-endpoint with an IP address'],
  [{ announceEndpoint: true, controlPlaneEndpoint: '192.0.2.9:443' }, 'needs the port 6443'],
  [{ announceEndpoint: true, controlPlaneEndpoint: '2001:db8::9' }, 'an IP family of the cluster'],
  [{ announceEndpoint: true, controlPlaneEndpoint: '10.96.0.9' }, 'outside the ranges'],
  [{ controlPlaneEndpoint: 'https://a' }, '--control-plane-endpoint: "https://a"'],
])('init rejects %j', (flags, message) => {
  expect(initProblems(init(flags)).join('\n')).toContain(message);
});

const hash = `sha256:${'a'.repeat(64)}`;
const good: JoinFlags = { endpoint: '192.0.2.9', token: 'abcdef.0123456789abcdef', caCertHashes: [hash] };
const join = (flags: JoinFlags, file = {}) => joinOptions({ ...good, ...flags }, file, defaults);

test('join accepts the arguments that kubeadm prints', () => {
  const options = join({});
  expect(options).toMatchObject({ role: 'worker', endpoint: '192.0.2.9:6443', nodeName: 'host' });
  expect(joinProblems(options)).toEqual([]);
  expect(joinProblems(join({ caCertHashes: [], unsafeSkipCaVerification: true }))).toEqual([]);
});

test('join accepts an IPv6 endpoint, and gives addresses their canonical spelling', () => {
  const options = join({ endpoint: '[2001:DB8:0::1]', nodeIp: '2001:db8:0:0::2, 192.0.2.2' });
  expect(options).toMatchObject({ endpoint: '[2001:db8::1]:6443', givenIps: ['2001:db8::2', '192.0.2.2'] });
  expect(joinProblems(options)).toEqual([]);
});

test('join accepts the same options from a file', () => {
  const bootstrapToken = { apiServerEndpoint: 'a:1', token: 'abcdef.0123456789abcdef', caCertHashes: [hash] };
  const file = { discovery: { bootstrapToken }, controlPlane: { localAPIEndpoint: { advertiseAddress: '192.0.2.5' } } };
  expect(joinOptions({}, file, defaults)).toMatchObject({
    role: 'control-plane',
    endpoint: 'a:1',
    token: good.token,
    caCertHashes: [hash],
    givenIps: ['192.0.2.5'],
  });
});

test.each([
  [{ endpoint: '' }, 'the address of an apiserver is missing'],
  [{ endpoint: 'a b' }, '"a b" is not HOST or HOST:PORT'],
  [{ token: '' }, '--token is missing'],
  [{ token: 'x' }, '--token: the bootstrap token was not of the form'],
  [{ caCertHashes: [] }, '--discovery-token-ca-cert-hash is missing'],
  [{ caCertHashes: ['sha256:ab'] }, '--discovery-token-ca-cert-hash: expected a SHA-256 hash'],
  [{ caCertHashes: ['md5:ab'] }, 'unknown hash format'],
  [{ certificateKey: 'a'.repeat(64) }, '--certificate-key can only be used with --control-plane'],
  [{ controlPlane: true, certificateKey: 'zz' }, '64 hexadecimal digits'],
])('join rejects %j', (flags, message) => {
  const problems = joinProblems(join(flags));
  expect(problems).toHaveLength(1);
  expect(problems[0]).toContain(message);
});
