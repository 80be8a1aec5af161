// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { pods } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Cluster, loadPeerImage } from '../../harness/hosts/cluster.ts';
import { eventually } from '../../harness/wait.ts';
import { FamilyChecks, passedChecks } from './family-checks.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { joinLines } from '../../harness/hosts/join-lines.ts';
import { identities } from '../../harness/hosts/served.ts';
import { type Traces, tracesOf } from '../../harness/hosts/traces.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';

/** A control plane and two workers with IPv4, IPv6 and nftables. The tests build on each other. */
const ranges = ['--pod-network-cidr=10.244.0.0/16,fd00:10:244::/56', '--service-cidr=10.96.0.0/16,fd00:10:96::/112'];
let hosts: Hosts;
let [first, second, third] = [] as unknown as [Host, Host, Host];
let untouched: Traces[];
let joinLine: string[];
let cluster: Cluster;
let checks: FamilyChecks;

beforeAll(async () => {
  hosts = await startHosts(3, { families: [4, 6] });
  [first, second, third] = hosts.all as [Host, Host, Host];
  untouched = await Promise.all(hosts.all.map(tracesOf));
  const flags = [...first.flags, ...ranges, '--proxy-mode=nftables', '--upload-certs'];
  joinLine = joinLines(await first.wherryOk(['init', ...flags])).worker;
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await hosts?.[Symbol.asyncDispose]();
});

/** Returns the tables of nftables and the chains of iptables that belong to the daemons. */
async function rulesOf(host: Host): Promise<{ tables: string[]; chains: string[] }> {
  const saved = (await host.ok(['iptables-save'])) + (await host.ok(['ip6tables-save']));
  const tables = (await host.ok(['nft', 'list', 'tables'])).match(/ip6? (kube-proxy|wherry)$/gm) ?? [];
  return { tables: tables.toSorted(), chains: saved.match(/(?<=^:)(KUBE|WHERRY)-\S+/gm) ?? [] };
}
const tables = ['ip kube-proxy', 'ip wherry', 'ip6 kube-proxy', 'ip6 wherry'];

test('join refuses a host on which IPv6 is switched off, and changes nothing', async () => {
  const { outside } = hosts;
  await outside.ok(['sysctl', '-qw', 'net.ipv6.conf.default.disable_ipv6=1']);
  const flags = ['--node-name=outside', `--container-runtime-endpoint=${third.runtimeEndpoint}`];
  const listFiles = () => outside.ok(['find', outside.folder, '-type', 'f', '-not', '-path', '*/.cache/*']);
  const before = await listFiles();
  const { code, stderr } = await outside.wherry([...joinLine, ...flags]);
  expect(stderr).toMatch(/IPv6 is switched off on this host, and the cluster uses it; run "sysctl -w /);
  expect(code).toBe(1);
  expect(await listFiles()).toBe(before);
});

test('workers join over either family', async () => {
  const overIpv6 = joinLine.with(1, `[${first.addressOf(6)}]:6443`);
  await Promise.all([
    second.wherryOk([...joinLine, ...second.flagsWithoutAddress, `--node-ip=${second.addressOf(6)},${second.address}`]),
    third.wherryOk([...overIpv6, ...third.flagsWithoutAddress]),
  ]);
});

test('nodes, pods and Services get an address of each family', async () => {
  await loadPeerImage(hosts.all);
  cluster = new Cluster(hosts, 1);
  checks = await FamilyChecks.deploy(cluster);
  await checks.checkAddresses();
});

test('pods reach each other and a Service, also on a host whose FORWARD policy is DROP as with Docker', async () => {
  await checks.checkTraffic();
  for (const program of ['iptables', 'ip6tables'])
    expect(await second.ok([program, '-S', 'FORWARD'])).toContain('-P FORWARD DROP');
});

test('all hosts use nftables, and iptables only to pass a firewall of another program', async () => {
  expect(await Promise.all(hosts.all.map(rulesOf))).toEqual([
    { tables, chains: [] },
    { tables, chains: ['WHERRY-FORWARD', 'WHERRY-FORWARD'] },
    { tables, chains: [] },
  ]);
});

test('DNS has A, AAAA and PTR records', () => checks.checkDns());

test('logs and exec work on all hosts', () => checks.checkLogsAndExec());

test('doctor checks nftables and the pod traffic of both families', async () => {
  const passed = await passedChecks(second);
  expect(passed).toEqual(expect.arrayContaining(['IPv6', 'nft', 'nf_tables', 'pod traffic', 'pod traffic, IPv6']));
  expect(passed).not.toContain('iptables-restore');
});

test('both addresses of a load balancer move when their node is lost', () => checks.checkMovingLoadBalancer());

test('one node changes to iptables while its pods run, and the old rules go', async () => {
  const running = async () => identities((await cluster.client.resource(pods).list({ namespace: 'families' })).items);
  const before = await running();
  expect(await first.wherryOk(['settings', 'set', 'kube-proxy.proxy-mode=iptables'])).toContain(
    'Restarted kubelet, kube-proxy.\nRun "wherry settings apply" on the other hosts, one at a time: host2, host3',
  );
  await eventually('the tables are gone', async () => (await rulesOf(first)).tables.length === 0);
  for (const program of ['iptables-save', 'ip6tables-save'])
    expect(await first.ok([program])).toMatch(/^:KUBE-SERVICES [^]*^:WHERRY-POSTROUTING /m);
  expect((await rulesOf(third)).tables).toEqual(tables);
  await checks.checkTraffic();
  expect(await running()).toEqual(before);
});

test('a worker follows a new IPv6 address', async () => {
  const [before, after] = [third.addressOf(6), hosts.fabric.address(33, 6)];
  const replace = (from: string, to: string): Promise<string> =>
    third.ok(['ip', '-batch', '-'], {
      input: `address add ${to}/64 dev eth0 nodad\naddress del ${from}/64 dev eth0\n`,
    });
  await replace(before, after);
  await eventually('maintain has run', () => third.wherryOk(['maintain']));
  await eventually('the Node has the address', async () => (await checks.nodeAddresses(third))[1] === after);
  await checks.checkTraffic();
  await replace(after, before);
  await eventually('move has run', () => third.wherryOk(['move', `--node-ip=${before}`]));
  await eventually('the Node has the first address', async () => (await checks.nodeAddresses(third))[1] === before);
});

test('no error keeps repeating in the journals', () => expectQuietJournals(hosts.all));

test('reset leaves nothing in either mode', async () => {
  await cluster[Symbol.asyncDispose]();
  await Promise.all([second, third].map((host) => host.wherryOk(['reset', '--force'])));
  await first.wherryOk(['reset', '--force']);
  // The kernel removes the address of a load balancer a few seconds after its last renewal.
  await eventually(async () => expect(await Promise.all(hosts.all.map(tracesOf))).toEqual(untouched));
});
