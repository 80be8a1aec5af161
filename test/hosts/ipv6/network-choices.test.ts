// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { isModuleAvailable } from '../../../apps/wherry/src/checks/facts/gather-kernel.ts';
import type { Result } from '../../harness/run.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { type Traces, tracesOf } from '../../harness/hosts/traces.ts';
import { eventually } from '../../harness/wait.ts';

/** The ranges and proxy modes that `up` and `init` refuse on a real host, and `up` with dual stack. */
const ipv6First = ['--pod-network-cidr=fd00:10:244::/56,10.244.0.0/16', '--service-cidr=fd00:10:96::/112,10.96.0.0/16'];
const commands = ['up', 'init'];
let hosts: Hosts;
let host: Host;
let untouched: Traces;
let runtime: string;

beforeAll(async () => {
  hosts = await startHosts(1, { families: [4, 6] });
  host = hosts.all[0] as Host;
  runtime = `--container-runtime-endpoint=${host.runtimeEndpoint}`;
  untouched = await tracesOf(host);
});
afterAll(async () => {
  await hosts?.[Symbol.asyncDispose]();
});

async function expectRefusal({ code, stderr }: Result, message: RegExp): Promise<void> {
  expect(stderr).toMatch(message);
  expect(code).toBe(1);
  expect(await tracesOf(host)).toEqual(untouched);
}

test.each(commands)('%s refuses ranges that do not fit each other or the host', async (command) => {
  const attempt = (...flags: string[]): Promise<Result> => host.wherry([command, runtime, ...flags]);
  await expectRefusal(await attempt('--pod-network-cidr=fd00:10:244::/56'), /for example with --service-cidr=fd00:/);
  const around = [`--pod-network-cidr=fd00:10:244::/56`, `--service-cidr=fd19:${hosts.fabric.run}::1:0/112`];
  await expectRefusal(await attempt(...around), /overlaps with .* of eth0 on this host; choose another range/);
});

test.each(commands)('%s refuses IPv6 ranges on a host that has IPv6 switched off', async (command) => {
  await host.ok(['sysctl', '-qw', 'net.ipv6.conf.default.disable_ipv6=1']);
  const result = await host.wherry([command, runtime, ...ipv6First]);
  await host.ok(['sysctl', '-qw', 'net.ipv6.conf.default.disable_ipv6=0']);
  await expectRefusal(result, /IPv6 is switched off on this host, and the cluster uses it; run "sysctl -w /);
});

test.skipIf(isModuleAvailable('ip_vs') === true).each(commands)(
  '%s refuses ipvs if the kernel lacks it',
  async (command) => {
    const result = await host.wherry([command, runtime, '--proxy-mode=ipvs']);
    await expectRefusal(result, /the kernel module ip_vs is not available; .*"modprobe ip_vs"/);
  },
);

test('init refuses nftables without the program nft', async () => {
  const layer = join(hosts.folder, 'without-nft');
  mkdirSync(layer);
  // In an overlay, the device 0:0 hides a file of the lower layer. Only this command sees the mounts.
  const script = `mount -t tmpfs tmpfs ${layer} && mknod ${layer}/nft c 0 0 && mount -t overlay overlay -o lowerdir=${layer}:/usr/sbin /usr/sbin && exec "$@"`;
  const init = [host.installation.wherry, 'init', runtime, `--home=${host.home}`, '--proxy-mode=nftables'];
  const result = await host.run(['unshare', '--mount', 'sh', '-c', script, 'sh', ...init]);
  await expectRefusal(result, /nft is not installed: .*; apt-get install nftables/);
});

test('up starts a cluster with two ranges, of which the first is IPv6', async () => {
  const { code, stderr } = await host.wherry(['up', runtime, ...ipv6First]);
  expect(code, stderr).toBe(0);
  expect(stderr).toMatch(/http:\/\/\[fd00:10:96::\w+\] and http:\/\/\[fd19:\d+::1\]:\d+ return "Hello/);
  const addresses = ['get', 'pods', '-l', 'app=demo', '-o', 'jsonpath={.items[0].status.podIPs[*].ip}'];
  expect(await host.kubectl(addresses)).toMatch(/^fd00:10:244:\S+ 10\.244\.\S+$/);
});

test('up keeps the ranges and changes the proxy mode, and down leaves nothing', async () => {
  expect((await host.wherry(['up', '--pod-network-cidr=fd00:1::/56,10.244.0.0/16'])).stderr).toContain(
    'the ranges of a cluster cannot be changed',
  );
  await host.wherryOk(['up', '--proxy-mode=nftables']);
  expect(await host.ok(['nft', 'list', 'tables'])).toContain('table ip6 kube-proxy');
  await host.wherryOk(['down']);
  expect(await tracesOf(host)).toEqual(untouched);
});

test('init creates a cluster whose pods reach the API in another DNS domain', async () => {
  await host.wherryOk(['init', ...host.flags, '--service-cidr=10.43.0.0/16', '--service-dns-domain=lab.test']);
  const script = `console.log(fs.readFileSync('/etc/resolv.conf', 'utf8'));
    const ca = fs.readFileSync('/var/run/secrets/kubernetes.io/serviceaccount/ca.crt');
    https.get('https://kubernetes.default.svc.lab.test/version', { ca }, (response) => response.resume());`;
  const command = ['-n', 'kube-system', 'exec', 'deployment/metrics-server', '--', 'node', '-e', script];
  expect(await eventually('the name resolves', () => host.kubectl(command))).toContain('kube-system.svc.lab.test');
});
