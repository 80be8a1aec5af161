// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Cluster, loadPeerImage } from '../../harness/hosts/cluster.ts';
import { eventually } from '../../harness/wait.ts';
import { FamilyChecks, passedChecks } from './family-checks.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { type JoinLines, joinLines } from '../../harness/hosts/join-lines.ts';
import { type Traces, tracesOf } from '../../harness/hosts/traces.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';

/** Two control planes and a worker without IPv4, with iptables and VXLAN. The tests build on each other. */
const ranges = ['--pod-network-cidr=fd00:10:244::/56', '--service-cidr=fd00:10:96::/112'];
let hosts: Hosts;
let [first, second, third] = [] as unknown as [Host, Host, Host];
let untouched: Traces[];
let lines: JoinLines;
let cluster: Cluster;
let checks: FamilyChecks;

beforeAll(async () => {
  hosts = await startHosts(3, { families: [6] });
  [first, second, third] = hosts.all as [Host, Host, Host];
  untouched = await Promise.all(hosts.all.map(tracesOf));
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await hosts?.[Symbol.asyncDispose]();
});

const backupFile = (): string => join(hosts.folder, 'cluster.backup');

test('init prints join commands with the address in brackets', async () => {
  lines = joinLines(await first.wherryOk(['init', ...first.flagsWithoutAddress, ...ranges, '--upload-certs']));
  expect(lines.worker[1]).toBe(`[${first.address}]:6443`);
});

test('a second control plane joins', async () => {
  await second.wherryOk([...lines.controlPlane, ...second.flags]);
  expect(await second.wherryOk(['token', 'create', '--print-join-command'])).toContain(`join [${first.address}]:6443 `);
});

test('a worker joins with the address from which it reaches the cluster', async () => {
  await third.wherryOk([...lines.worker, ...third.flagsWithoutAddress]);
});

test('nodes, pods and Services have only IPv6 addresses', async () => {
  await loadPeerImage(hosts.all);
  cluster = new Cluster(hosts, 2);
  checks = await FamilyChecks.deploy(cluster);
  await checks.checkAddresses();
  for (const host of hosts.all)
    expect(await host.ok(['ip', '-brief', '-4', 'address'])).toMatch(/^lo +\S+ +127\.0\.0\.1\/8\s*$/);
});

test('pods reach each other through VXLAN, and a Service', async () => {
  await checks.checkTraffic();
  expect(await third.ok(['ip', '-6', 'route', 'show', 'proto', '201'])).toContain('dev wherry-v6.1');
  expect(await third.ok(['iptables-save'])).not.toMatch(/KUBE-|WHERRY-/);
});

test('DNS has AAAA and PTR records', () => checks.checkDns());

test('logs and exec work on all hosts', () => checks.checkLogsAndExec());

test('doctor, status and the metrics of nodes work', async () => {
  expect(await passedChecks(first)).toEqual(
    expect.arrayContaining(['IPv6', 'ip6tables-restore', 'kubelet ports', 'pod traffic', 'cluster DNS']),
  );
  const status = await eventually('the cluster is healthy', () => first.wherryOk(['status']));
  expect(status).toContain(`[${second.address}]:6443`);
  await eventually('the metrics of host3', () => first.kubectl(['top', 'node', 'host3']));
});

test('the address of a load balancer moves when its node is lost', () => checks.checkMovingLoadBalancer());

test('no error keeps repeating in the journals', () => expectQuietJournals(hosts.all));

test('reset leaves nothing', async () => {
  await cluster[Symbol.asyncDispose]();
  await first.wherryOk(['backup', backupFile()]);
  for (const host of [third, second, first]) await host.wherryOk(['reset', '--force']);
  // The kernel removes the address of a load balancer a few seconds after its last renewal.
  await eventually(async () => expect(await Promise.all(hosts.all.map(tracesOf))).toEqual(untouched));
});

test('a backup is restored on another host', async () => {
  const printed = await third.wherryOk([
    'restore',
    backupFile(),
    `--container-runtime-endpoint=${third.runtimeEndpoint}`,
  ]);
  expect(printed).toContain(`wherry join [${third.address}]:6443`);
  expect(await third.kubectl(['get', 'service', '-n', 'families', 'web'])).toContain('fd00:10:96::');
  await third.wherryOk(['reset', '--force']);
  expect(await tracesOf(third)).toEqual(untouched[2]);
});
