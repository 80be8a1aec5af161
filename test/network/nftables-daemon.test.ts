// Run this file as a whole: tests need the rules that earlier tests leave.
import { networkPolicies } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Daemon } from '../harness/daemon.ts';
import { exitCodeOf, inDefault, ProxyCluster } from '../harness/network/proxy-cluster.ts';
import { eventually, until } from '../harness/wait.ts';

/** Runs kube-proxy as a process in the nftables mode, and changes its mode. */
const cluster = new ProxyCluster();
const on = cluster.machines.get;

// A Service leads to port 8080 of pod11, and a policy closes the pod's other ports.
beforeAll(async () => {
  await cluster.start();
  for (const port of [8080, 9090]) await on('pod11').serve('tcp', port);
  for (const name of ['pod11', 'pod12'] as const) await cluster.createPod(name);
  const spec = { type: 'NodePort', clusterIP: '10.96.10.1', ports: [{ name: 'http', port: 80, nodePort: 30080 }] };
  await cluster.createService('web', { spec, endpoints: ['pod11'] });
  const policy = { podSelector: {}, ingress: [{ ports: [{ port: 8080 }] }] };
  await cluster.resource(networkPolicies).create({ metadata: { ...inDefault, name: 'web' }, spec: policy });
});
afterAll(() => cluster[Symbol.asyncDispose]());

const start = (...flags: string[]): Daemon => startWithOnly(undefined, ...flags);

/** Starts kube-proxy on a host that has only the named programs. */
function startWithOnly(programs: readonly string[] | undefined, ...flags: string[]): Daemon {
  on('node1').programs = programs;
  return cluster.startProxy(['--iptables-sync-period=500ms', ...flags]);
}

/** Returns the modes that have rules for Services and for policies. */
function installed(): string {
  const [saved, tables] = [on('node1').run('iptables-save'), on('node1').run('nft', 'list', 'tables')];
  return [
    ...(/KUBE-(?!NETWORK-POLICY|NP-)/.test(saved) ? ['iptables services'] : []),
    ...(/KUBE-(NETWORK-POLICY|NP-)/.test(saved) ? ['iptables policies'] : []),
    ...(tables.includes('kube-proxy\n') ? ['nftables services'] : []),
    ...(tables.includes('kube-proxy-policies') ? ['nftables policies'] : []),
  ].join(', ');
}

const untilOnly = (mode: string) => until(installed, (text) => text === `${mode} services, ${mode} policies`);
const metricsPort = (path: string): string => on('node1').run('curl', '-s', `http://127.0.0.1:10249${path}`);

test.each([
  ['--proxy-mode=nftables', 'the program nft was not found: install the package nftables'],
  ['--proxy-mode=userspace', 'the userspace mode was removed'],
])('%s on a host without nft is refused before anything changes', async (flag, words) => {
  const proxy = startWithOnly(['ip'], flag);
  expect(await exitCodeOf(proxy)).toBe(1);
  expect(proxy.log()).toContain(words);
  expect(on('node1').run('nft', 'list', 'ruleset')).toBe('');
});

test('on a host without iptables, the nftables mode works, repairs a flush and cleans up', async () => {
  const programs = ['ip', 'nft', 'conntrack'];
  const proxy = startWithOnly(programs, '--proxy-mode=nftables');
  await untilOnly('nftables');
  on('node1').run('nft', 'flush', 'ruleset');
  await untilOnly('nftables');
  expect(await on('outside').ask('tcp', '198.19.78.1', 30080)).toMatch(/^pod11 /);
  expect(on('node1').run('cat', '/proc/sys/net/ipv4/conf/all/route_localnet')).toBe('0\n');
  expect(on('node1').run('cat', '/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_close_wait')).toBe('3600\n');
  expect(metricsPort('/proxyMode')).toBe('nftables');
  expect(metricsPort('/metrics')).toContain(
    'kubeproxy_sync_proxy_rules_nftables_sync_failures_total{ip_family="IPv4"}',
  );
  expect(await exitCodeOf(proxy, 'SIGTERM')).toBe(0);
  expect(proxy.log()).not.toContain('iptables');
  expect(await exitCodeOf(startWithOnly(programs, '--cleanup'))).toBe(0);
  expect(on('node1').run('nft', 'list', 'ruleset')).toBe('');
});

test('no connection fails and no policy opens while the mode changes to nftables and back', async () => {
  let proxy = start();
  await untilOnly('iptables');
  const answers = new Set<string>();
  let isRunning = true;
  const repeat = async (name: string, ask: () => Promise<string>): Promise<void> => {
    while (isRunning) answers.add(`${name}: ${await ask().catch((error: Error) => error.message.split(': ')[1])}`);
  };
  const traffic = Promise.all([
    repeat('cluster IP', () => on('pod12').ask('tcp', '10.96.10.1', 80, 20_000)),
    repeat('NodePort', () => on('outside').ask('tcp', '198.19.78.1', 30080, 20_000)),
    repeat('closed port', () => on('pod12').ask('tcp', '10.244.1.11', 9090, 10)),
  ]);
  try {
    for (const mode of ['nftables', 'iptables']) {
      expect(await exitCodeOf(proxy, 'SIGTERM')).toBe(0);
      proxy = start(`--proxy-mode=${mode}`);
      // This wait does not block the test's process, which opens the connections.
      await eventually(() => expect(proxy.log()).toContain('removed the rules of another mode'));
      await untilOnly(mode);
    }
  } finally {
    isRunning = false;
    await traffic;
  }
  expect([...answers].toSorted()).toEqual([
    'NodePort: pod11 10.244.1.1',
    'closed port: timeout',
    'cluster IP: pod11 10.244.1.12',
  ]);
  expect(await exitCodeOf(proxy, 'SIGTERM')).toBe(0);
});

test('after the iptables mode, neighbours still cannot reach the loopback addresses', async () => {
  const proxy = start('--proxy-mode=nftables');
  await untilOnly('nftables');
  expect(await exitCodeOf(proxy, 'SIGTERM')).toBe(0);
  await on('node1').serve('tcp', 7000, 'host');
  on('outside').sysctl('ipv4.conf.all.route_localnet=1');
  on('outside').run('ip', 'route', 'add', '127.0.0.9', 'via', '198.19.78.1', 'table', 'local');
  await expect(on('outside').ask('tcp', '127.0.0.9', 7000, 300)).rejects.toThrow('timeout');
  on('node1').run('nft', 'flush chain ip kube-proxy filter-input');
  expect(await on('outside').ask('tcp', '127.0.0.9', 7000)).toMatch(/^host /);
});

test('--cleanup removes the rules of all modes, and no others', async () => {
  on('node1').run('iptables', '-t', 'nat', '-N', 'KUBE-SERVICES');
  on('node1').run('nft', 'add table ip6 kube-proxy; add table ip other');
  expect(installed()).toBe('iptables services, nftables services, nftables policies');
  expect(await exitCodeOf(start('--cleanup'))).toBe(0);
  expect(installed()).toBe('');
  expect(on('node1').run('nft', 'list', 'tables')).toContain('table ip other');
});

test('the mode none removes the rules of another mode, closes the loopback addresses, and is healthy', async () => {
  const before = start();
  await untilOnly('iptables');
  await exitCodeOf(before, 'SIGTERM');
  const proxy = start('--proxy-mode=none');
  await until(installed, (text) => text === '');
  expect(on('node1').run('cat', '/proc/sys/net/ipv4/conf/all/route_localnet')).toBe('0\n');
  // The old rules go during the first sync, and the daemon is healthy only after it.
  const health = await eventually(() => on('node1').run('curl', '-sf', 'http://127.0.0.1:10256/healthz'));
  expect(health).toContain('lastUpdated');
  expect(await exitCodeOf(proxy, 'SIGTERM')).toBe(0);
});
