import { execSync } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { waitForLink } from '@wherry/basics';
import type { Logger } from '@wherry/daemon';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { findNodeAddresses } from '../../apps/kubelet/src/node/node-addresses.ts';
import { anyOwnAddress, hasAddress } from '../../apps/wherry/src/host/network/host-address.ts';
import { clusterPaths } from '../../apps/wherry/src/host/paths.ts';
import { Progress } from '../../apps/wherry/src/host/progress.ts';
import { defaultClusterConfiguration } from '../../apps/wherry/src/config/cluster-configuration.ts';
import { firstControlPlane } from '../../apps/wherry/src/life-cycle/create/init.ts';
import { checkClusterNetwork } from '../../apps/wherry/src/life-cycle/steps/check-host.ts';
import { followAddress } from '../../apps/wherry/src/life-cycle/maintenance/follow-address.ts';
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
