import { execSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import type { Logger } from '@wherry/daemon';
import { waitForLink } from '@wherry/host';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { findNodeAddresses } from '../../apps/kubelet/src/node/node-addresses.ts';
import { checkFirewall } from '../../apps/wherry/src/checks/host/check-firewall.ts';
import { checkNodeLinks } from '../../apps/wherry/src/checks/network/check-node-link.ts';
import type { Finding } from '../../apps/wherry/src/host/finding.ts';
import { anyOwnAddress, hasAddress } from '../../apps/wherry/src/host/network/host-address.ts';
import { clusterPaths } from '../../apps/wherry/src/host/paths.ts';
import { Progress } from '../../apps/wherry/src/host/progress.ts';
import { defaultClusterConfiguration } from '../../apps/wherry/src/config/cluster-configuration.ts';
import { firstControlPlane } from '../../apps/wherry/src/life-cycle/create/init.ts';
import { checkClusterNetwork } from '../../apps/wherry/src/life-cycle/steps/check-host.ts';
import { findNewAddress, followAddress } from '../../apps/wherry/src/life-cycle/maintenance/follow-address.ts';
import { runCommand } from '../../apps/wherry/src/testing/run-command.ts';
import { checkUpHost } from '../../apps/wherry/src/life-cycle/create/up.ts';
import { eventually } from '../harness/wait.ts';

// The host of these tests is the sandbox itself.
const nodeIp = anyOwnAddress()!;
const cluster = defaultClusterConfiguration();
const paths = clusterPaths(mkdtempSync('/tmp/wherry-checks-'));
const host = firstControlPlane({
  nodeName: 'a',
  nodeIp,
  followsAddress: true,
  runtimeEndpoint: 'unix:///none',
  cluster,
});
const setPeer = (state: string): void => void execSync(`nsenter --net=/run/gateway ip link set eth0 ${state}`);
const doctor = async (): Promise<string> => (await runCommand(['doctor'], { folder: paths.home })).out;

async function setCarrier(isOn: boolean): Promise<void> {
  setPeer(isOn ? 'up' : 'down');
  await eventually(() => expect(hasAddress(nodeIp)).toBe(isOn));
}

afterEach(async () => {
  vi.restoreAllMocks();
  await setCarrier(true);
});

test('up names a link without a carrier, and waits for it', async () => {
  await setCarrier(false);
  const write = vi.spyOn(process.stderr, 'write').mockImplementationOnce(() => {
    setPeer('up');
    return true;
  });
  await checkUpHost(cluster, true);
  expect(write).toHaveBeenCalledWith('  warn eth0 has no carrier; waiting for it\n');
});

test('a kubelet without --node-ip waits for the link', async () => {
  await setCarrier(false);
  const log = { warn: () => setPeer('up') } as unknown as Logger;
  expect(await findNodeAddresses('', ['10.244.0.0/16'], log)).toEqual([nodeIp]);
});

test('the wait for a link ends', async () => {
  await setCarrier(false);
  expect(await waitForLink(4, { onWait: vi.fn(), timeoutMs: 1 })).toMatchObject({ delay: 'eth0 has no carrier' });
});

test('a host whose link is late does not move to its other interface', async () => {
  execSync(
    'ip link add eth1 up type veth peer name veth1 && ip link set veth1 up && ip address add 192.0.2.1/24 dev eth1',
  );
  onTestFinished(() => void execSync('ip link delete eth1'));
  await setCarrier(false);
  const print = vi.fn();
  expect(await followAddress(paths, host, print, { isStarting: true })).toBe(false);
  expect(print).toHaveBeenCalledWith(expect.stringContaining('eth0 has no carrier; this host keeps the address'));
});

test('doctor names a link without a carrier', async () => {
  await setCarrier(false);
  expect(await doctor()).toMatch(/^address +FAIL +eth0 has no carrier/m);
});

test.each([
  ['10.244.0.0/16 dev eth0', true],
  ['10.96.5.0/24 dev eth0 table 52', true],
  ['blackhole 10.0.0.0/8', true],
  ['10.244.1.0/24 dev eth0 proto 201', false],
  ['local 10.96.0.10 dev eth0', false],
])('doctor and the commands that set up a host agree on the route %s', async (route, isConflict) => {
  execSync(`ip route add ${route}`);
  onTestFinished(() => void execSync(`ip route delete ${route}`));
  const progress = new Progress();
  const warn = vi.spyOn(progress, 'warn').mockReturnValue();
  await checkClusterNetwork(host, [], progress);
  expect(warn.mock.calls.join().includes('overlaps')).toBe(isConflict);
  expect(await doctor()).toMatch(isConflict ? /^ranges +warn +the route to/m : /^ranges +ok/m);
});

/** Adds an interface like Tailscale's until the end of the test. */
async function startVpn(): Promise<void> {
  execSync('wireguard-go vpn0', { stdio: 'ignore' });
  onTestFinished(() => void execSync('ip link delete vpn0'));
  execSync(
    'ip link set vpn0 mtu 1280 up && ip address add 100.64.0.1/32 dev vpn0 && ip address add fd7a::1/128 dev vpn0',
  );
  await eventually(() => expect(hasAddress('100.64.0.1')).toBe(true));
}

function runRemedy(finding: Finding | undefined): void {
  execSync(/run "(.*?)"/.exec(finding!.remedy!)![1]!);
}

test('a control plane does not move to the address of a VPN', async () => {
  await startVpn();
  await setCarrier(false);
  expect(await findNewAddress(paths, host)).toBeUndefined();
});

test('a VPN with the MTU 1280 suits VXLAN with IPv4, but not IPv6 or host-gw', async () => {
  await startVpn();
  const onVpn = { ...host, nodeIp: '100.64.0.1' };
  expect(await checkNodeLinks(onVpn)).toEqual([]);
  expect(await checkNodeLinks({ ...onVpn, secondaryNodeIp: 'fd7a::1' })).toMatchObject([
    { problem: 'the MTU of vpn0 is 1280, but IPv6 in VXLAN needs 1350' },
  ]);
  expect(await checkNodeLinks({ ...onVpn, cluster: { ...cluster, podNetwork: { backend: 'host-gw' } } })).toMatchObject(
    [{ problem: expect.stringContaining('is on the tunnel vpn0') }],
  );
});

test('the remedy for a VPN that takes the local network ends the problem', async () => {
  await startVpn();
  execSync('ip route add default dev vpn0 table 52 && ip rule add priority 5270 lookup 52');
  onTestFinished(() => void execSync('ip rule delete priority 5270 && ip rule delete priority 2500'));
  runRemedy((await checkNodeLinks(host))[0]);
  expect(await checkNodeLinks(host)).toEqual([]);
});

test('the remedy for a chain of nftables that drops forwarded packets ends the problem', async () => {
  execSync(
    "nft 'add table inet own; add chain inet own forward { type filter hook forward priority 0; policy drop; }'",
  );
  onTestFinished(() => void execSync('nft delete table inet own'));
  runRemedy((await checkFirewall(host))[0]);
  expect(await checkFirewall(host)).toEqual([]);
});
