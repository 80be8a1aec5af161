import { execSync, spawn } from 'node:child_process';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { checkFirewall } from '../../apps/wherry/src/checks/host/check-firewall.ts';
import { anyOwnAddress } from '../../apps/wherry/src/host/network/host-address.ts';
import { defaultClusterConfiguration } from '../../apps/wherry/src/config/cluster-configuration.ts';
import { eventually } from '../harness/wait.ts';

// The sandbox is a worker with one pod, and its gateway is another node.
const nodeIp = anyOwnAddress()!;
const podIp = '10.244.9.2';
const cluster = { ...defaultClusterConfiguration(), podNetwork: { backend: 'host-gw' as const } };
const onOtherNode = 'nsenter --net=/run/gateway';
const timeout = 300_000;
const sh = (script: string): string => execSync(`set -e; ${script}`, { encoding: 'utf8', stdio: 'pipe' });
const check = async () => (await checkFirewall({ nodeIp, role: 'worker', cluster }))[0];
/** Nothing listens, so a packet that arrives is refused. */
const arrives = (address: string, port: number): boolean =>
  sh(`LC_ALL=C ${onOtherNode} timeout 5 bash -c ': < /dev/tcp/${address}/${port}' 2>&1 || true`).includes('refused');

// The firewalls are installed only in the sandbox, and only for this file.
beforeAll(() => {
  sh(`mount -t overlay overlay -o "lowerdir=$WHERRY_CLIENTS/firewalls/usr:/usr" /usr
    cp -a "$WHERRY_CLIENTS/firewalls/etc" /
    cp /usr/share/ufw/ufw.conf /usr/share/ufw/iptables/*.rules /etc/ufw/`);
  return () => void sh('umount --lazy /usr');
});

beforeAll(() => {
  sh(`ip netns add guarded-pod
    ip link add guarded up type veth peer name eth0 netns guarded-pod
    ip address add 10.244.9.1/24 dev guarded
    ip -n guarded-pod address add ${podIp}/24 dev eth0
    ip -n guarded-pod link set eth0 up
    ip -n guarded-pod route add default via 10.244.9.1
    ${onOtherNode} ip route add ${podIp} via ${nodeIp}
    echo 1 > /proc/sys/net/ipv4/ip_forward`);
});
afterAll(() => void sh(`ip link delete guarded; ip netns delete guarded-pod; ${onOtherNode} ip route delete ${podIp}`));

test('the remedy for firewalld opens pods and ports of the cluster only', { timeout }, async () => {
  // With the settings of a session, the bus needs neither its own user nor polkit.
  const bus = sh(`mkdir -p /run/dbus
    dbus-daemon --session --address=unix:path=/run/dbus/system_bus_socket --fork --print-pid`);
  const firewalld = spawn('firewalld', ['--nofork'], { stdio: 'ignore' });
  const ended = new Promise((resolve) => firewalld.once('exit', resolve));
  onTestFinished(async () => {
    firewalld.kill();
    await ended;
    process.kill(Number(bus));
  });
  await eventually(() => expect(sh('firewall-cmd --state')).toBe('running\n'));
  expect(arrives(podIp, 80)).toBe(false);
  sh((await check())!.remedy!);
  expect(await check()).toMatchObject({ ok: true });
  expect([arrives(podIp, 80), arrives(nodeIp, 10_250), arrives(nodeIp, 5432)]).toEqual([true, true, false]);
  expect(arrives(nodeIp, 10_256)).toBe(true);
});

test('the remedy for ufw takes precedence over rules that deny', { timeout }, async () => {
  onTestFinished(() => void sh('ufw --force reset'));
  sh('ufw logging off; ufw deny 10000:11000/tcp; ufw allow 10250/tcp; ufw deny from 10.244.0.0/16; ufw --force enable');
  expect(arrives(nodeIp, 10_250)).toBe(false);
  sh((await check())!.remedy!);
  expect(await check()).toMatchObject({ ok: true });
  expect(arrives(nodeIp, 10_250)).toBe(true);
});

test('with WireGuard, the remedy opens its port to all addresses, and not that of the kubelet', {
  timeout,
}, async () => {
  onTestFinished(() => void sh('ufw --force reset'));
  sh('ufw logging off; ufw --force enable');
  const host = { nodeIp, role: 'worker', cluster: { ...cluster, podNetwork: { backend: 'wireguard' } } } as const;
  sh((await checkFirewall(host))[0]!.remedy!);
  expect(await checkFirewall(host)).toMatchObject([{ ok: true }]);
  expect(sh('ufw status')).toMatch(/^51871\/udp +ALLOW +Anywhere/m);
  expect(arrives(nodeIp, 10_250)).toBe(false);
});

test('on the node that exports shared volumes, the remedy opens the port of NFS to the hosts', {
  timeout,
}, async () => {
  onTestFinished(() => void sh('ufw --force reset'));
  sh('ufw logging off; ufw --force enable');
  expect(arrives(nodeIp, 2049)).toBe(false);
  sh((await checkFirewall({ nodeIp, role: 'worker', cluster }, { exportsNfs: true }))[0]!.remedy!);
  expect(arrives(nodeIp, 2049)).toBe(true);
  expect(sh('ufw status')).not.toMatch(/^2049.*Anywhere/m);
});
