import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { endpointSlices, networkPolicies, nodes, pods, services } from '@wherry/api';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { kubeconfigText, ReachableApiserver } from '../harness/network/kube-proxy/apiserver.ts';
import { Network } from '../harness/network/kube-proxy/network.ts';
import { Program } from '../harness/network/kube-proxy/processes.ts';
import { until } from '../harness/wait.ts';

vi.setConfig({ testTimeout: 240_000 });

/** Runs kube-proxy as a process in the nftables mode, and changes its mode. */
const tag = `nfd${process.pid % 10_000}`;
const folder = mkdtempSync(join(tmpdir(), 'kube-proxy-'));
const kubeconfig = join(folder, 'kubeconfig');
const parts = new AsyncDisposableStack();
let network: Network;

beforeAll(async () => {
  network = parts.use(Network.create(tag));
  await Promise.all([8080, 9090].map((port) => network.pod1.serve('tcp', port, 'pod1')));
  const socket = join(folder, 'apiserver.sock');
  const { running } = parts.use(await ReachableApiserver.start(socket));
  writeFileSync(kubeconfig, kubeconfigText('https://127.0.0.1:6443', await running.configFor('system:kube-proxy')));
  await network.node.relay(6443, socket);
  await createObjects(running.client);
});
afterAll(async () => {
  await parts.disposeAsync();
  rmSync(folder, { recursive: true });
});

/** Creates a Service for port 8080 of pod1, and a policy that closes the pod's other ports. */
async function createObjects(client: ReachableApiserver['running']['client']): Promise<void> {
  const metadata = { namespace: 'default', name: 'web' };
  await client.resource(nodes).create({ metadata: { name: 'node1' }, spec: { podCIDRs: ['10.244.0.0/24'] } });
  for (const [name, ip] of Object.entries({ pod1: '10.244.0.5', pod2: '10.244.0.6' })) {
    const spec = { nodeName: 'node1', containers: [{ name: 'c', image: 'none' }] };
    await client.resource(pods).create({ metadata: { ...metadata, name }, spec });
    const status = { phase: 'Running', podIP: ip, podIPs: [{ ip }] };
    await client.resource(pods).patch(name, { status }, { type: 'merge', namespace: 'default', subresource: 'status' });
  }
  const spec = { type: 'NodePort', clusterIP: '10.96.10.1', ports: [{ port: 80, nodePort: 30080 }] };
  await client.resource(services).create({ metadata, spec });
  await client.resource(endpointSlices).create({
    metadata: { ...metadata, labels: { 'kubernetes.io/service-name': 'web' } },
    addressType: 'IPv4',
    ports: [{ name: '', port: 8080 }],
    endpoints: [{ addresses: ['10.244.0.5'] }],
  });
  const policy = { podSelector: {}, ingress: [{ ports: [{ port: 8080 }] }] };
  await client.resource(networkPolicies).create({ metadata, spec: policy });
}

function start(...flags: string[]): Program {
  const common = [`--kubeconfig=${kubeconfig}`, '--hostname-override=node1', '--cluster-cidr=10.244.0.0/16'];
  const periods = ['--iptables-min-sync-period=0', '--iptables-sync-period=500ms'];
  return parts.use(
    new Program(network.node.netns, '../../../apps/kube-proxy/src/main.ts', ...common, ...periods, ...flags),
  );
}

/** Starts kube-proxy on a host that has only the named programs. */
function startWithOnly(programs: readonly string[], ...flags: string[]): Program {
  const path = join(mkdtempSync(join(folder, 'host-')), 'bin');
  mkdirSync(path);
  for (const name of programs)
    symlinkSync(execFileSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).trim(), join(path, name));
  vi.stubEnv('PATH', path);
  try {
    return start(...flags);
  } finally {
    vi.unstubAllEnvs();
  }
}

/** Returns the modes that have rules for Services and for policies. */
function installed(): string {
  const [saved, tables] = [network.node.run('iptables-save'), network.node.run('nft', 'list', 'tables')];
  return [
    ...(/KUBE-(?!NETWORK-POLICY|NP-)/.test(saved) ? ['iptables services'] : []),
    ...(/KUBE-(NETWORK-POLICY|NP-)/.test(saved) ? ['iptables policies'] : []),
    ...(tables.includes('kube-proxy\n') ? ['nftables services'] : []),
    ...(tables.includes('kube-proxy-policies') ? ['nftables policies'] : []),
  ].join(', ');
}

const untilOnly = (mode: string) => until(installed, (text) => text === `${mode} services, ${mode} policies`);
const metricsPort = (path: string): string => network.node.run('curl', '-s', `http://127.0.0.1:10249${path}`);

test.each([
  ['--proxy-mode=nftables', 'the program nft was not found: install the package nftables'],
  ['--proxy-mode=userspace', 'the userspace mode was removed'],
])('%s on a host without nft is refused before anything changes', async (flag, words) => {
  const proxy = startWithOnly(['ip'], flag);
  expect(await proxy.exited).toBe(1);
  expect(proxy.output).toContain(words);
  expect(network.node.run('nft', 'list', 'ruleset')).toBe('');
});

test('on a host without iptables, the nftables mode works, repairs a flush and cleans up', async () => {
  const programs = ['ip', 'nft', 'conntrack'];
  const proxy = startWithOnly(programs, '--proxy-mode=nftables');
  await untilOnly('nftables');
  network.node.run('nft', 'flush', 'ruleset');
  await untilOnly('nftables');
  expect(await network.outside.ask('tcp', '192.168.77.1', 30080)).toMatch(/^pod1 /);
  await expect(network.node.ask('tcp', '127.0.0.1', 30080)).rejects.toThrow('ECONNREFUSED');
  expect(network.node.run('cat', '/proc/sys/net/ipv4/conf/all/route_localnet')).toBe('0\n');
  expect(network.node.run('cat', '/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_close_wait')).toBe('3600\n');
  expect(metricsPort('/proxyMode')).toBe('nftables');
  expect(metricsPort('/metrics')).toContain(
    'kubeproxy_sync_proxy_rules_nftables_sync_failures_total{ip_family="IPv4"}',
  );
  expect(await proxy.stop()).toBe(0);
  expect(proxy.output).not.toContain('iptables');
  expect(await startWithOnly(programs, '--cleanup').exited).toBe(0);
  expect(network.node.run('nft', 'list', 'ruleset')).toBe('');
});

test('no connection fails and no policy opens while the mode changes to nftables and back', async () => {
  let proxy = start();
  await untilOnly('iptables');
  const answers = new Set<string>();
  let isRunning = true;
  const repeat = async (name: string, ask: () => Promise<string>): Promise<void> => {
    while (isRunning) answers.add(`${name}: ${await ask().catch((error: Error) => error.message)}`);
  };
  const traffic = Promise.all([
    repeat('cluster IP', () => network.pod2.ask('tcp', '10.96.10.1', 80, 20_000)),
    repeat('NodePort', () => network.outside.ask('tcp', '192.168.77.1', 30080, 20_000)),
    repeat('closed port', () => network.pod2.ask('tcp', '10.244.0.5', 9090, 10)),
  ]);
  try {
    for (const mode of ['nftables', 'iptables']) {
      expect(await proxy.stop()).toBe(0);
      proxy = start(`--proxy-mode=${mode}`);
      // This wait does not block the test's process, which opens the connections.
      await proxy.waitFor('removed the rules of another mode');
      await untilOnly(mode);
    }
  } finally {
    isRunning = false;
    await traffic;
  }
  expect([...answers].toSorted()).toEqual([
    'NodePort: pod1 10.244.0.1',
    'closed port: timeout',
    'cluster IP: pod1 10.244.0.6',
  ]);
  expect(await proxy.stop()).toBe(0);
});

test('after the iptables mode, neighbours still cannot reach the loopback addresses', async () => {
  const proxy = start('--proxy-mode=nftables');
  await untilOnly('nftables');
  expect(await proxy.stop()).toBe(0);
  await network.node.serve('tcp', 7000, 'host');
  network.outside.run('sh', '-c', 'echo 1 > /proc/sys/net/ipv4/conf/all/route_localnet');
  network.outside.run('ip', 'route', 'add', '127.0.0.9', 'via', '192.168.77.1', 'table', 'local');
  await expect(network.outside.ask('tcp', '127.0.0.9', 7000, 300)).rejects.toThrow('timeout');
  network.node.run('nft', 'flush chain ip kube-proxy filter-input');
  expect(await network.outside.ask('tcp', '127.0.0.9', 7000)).toMatch(/^host /);
});

test('--cleanup removes the rules of all modes, and no others', async () => {
  network.node.run('iptables', '-t', 'nat', '-N', 'KUBE-SERVICES');
  network.node.run('nft', 'add table ip6 kube-proxy; add table ip other');
  expect(installed()).toBe('iptables services, nftables services, nftables policies');
  expect(await start('--cleanup').exited).toBe(0);
  expect(installed()).toBe('');
  expect(network.node.run('nft', 'list', 'tables')).toContain('table ip other');
});
