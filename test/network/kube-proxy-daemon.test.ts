import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { KubeObject } from '@wherry/apimachinery';
import {
  endpointSlices,
  networkPolicies,
  nodes,
  pods,
  serviceCidrs,
  services,
  type EndpointSlice,
  type NetworkPolicy,
  type Node,
  type Pod,
  type Resource,
  type Service,
  type Taint,
} from '@wherry/api';
import type { ResourceClient } from '@wherry/client';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { kubeconfigText, ReachableApiserver } from '../harness/network/kube-proxy/apiserver.ts';
import { Network } from '../harness/network/kube-proxy/network.ts';
import { Program } from '../harness/network/kube-proxy/processes.ts';
import { until } from '../harness/wait.ts';

/** Runs the daemon as a process on a simulated node, with a real apiserver. */
const main = '../../../apps/kube-proxy/src/main.ts';

const web: Service = {
  metadata: { namespace: 'default', name: 'web' },
  spec: {
    type: 'NodePort',
    clusterIP: '10.96.10.1',
    ports: [{ name: 'http', port: 80, nodePort: 30080, protocol: 'TCP' }],
  },
};
const webSlice = (...addresses: string[]): EndpointSlice => ({
  metadata: {
    namespace: 'default',
    name: 'web-1',
    labels: { 'kubernetes.io/service-name': 'web' },
    annotations: { 'endpoints.kubernetes.io/last-change-trigger-time': new Date().toISOString() },
  },
  addressType: 'IPv4',
  ports: [{ name: 'http', port: 8080, protocol: 'TCP' }],
  endpoints: addresses.map((address) => ({ addresses: [address], conditions: { ready: true } })),
});

const inDefault = { type: 'merge', namespace: 'default' } as const;
const policy = (podLabels: Record<string, string>): NetworkPolicy => ({
  metadata: { namespace: 'default', name: 'p' },
  spec: {
    podSelector: { matchLabels: podLabels },
    policyTypes: ['Ingress'],
    ingress: [{ from: [{ podSelector: { matchLabels: { role: 'client' } } }], ports: [{ port: 'web' }] }],
  },
});
const podOf = (name: string): Pod => ({
  metadata: { namespace: 'default', name, labels: { app: name } },
  spec: {
    nodeName: 'node1',
    containers: [{ name: 'c', image: 'none', ports: [{ name: 'web', containerPort: 8080 }] }],
  },
});
const running = (ip: string): Pick<Pod, 'status'> => ({ status: { phase: 'Running', podIP: ip, podIPs: [{ ip }] } });

const withoutTimes = (text: string): string => text.replace(/^#.*\n/gm, '').replace(/\[\d+:\d+\]/g, '');

describe('kube-proxy as a daemon', () => {
  const tag = `kpd${process.pid % 10_000}`;
  const directory = mkdtempSync(join(tmpdir(), 'kube-proxy-'));
  const kubeconfig = join(directory, 'kubeconfig');
  const flags = [
    `--kubeconfig=${kubeconfig}`,
    '--hostname-override=node1',
    '--cluster-cidr=10.244.0.0/16',
    '--iptables-min-sync-period=0',
    '--iptables-sync-period=500ms',
    '--v=4',
  ];
  const parts = new AsyncDisposableStack();
  let network: Network;
  let api: ReachableApiserver;
  let proxy: Program;

  const resource = <T extends KubeObject>(of: Resource<T>): ResourceClient<T> => api.running.client.resource(of);
  const setTaints = (taints: Taint[]): Promise<Node> =>
    resource(nodes).patch('node1', { spec: { taints } }, { type: 'merge' });
  const get = (path: string, port = 10_256): string =>
    network.node.run('curl', '-s', '-w', ' %{http_code}', `http://127.0.0.1:${port}${path}`);
  const rules = (): string => network.node.run('iptables-save');

  beforeAll(async () => {
    network = parts.use(Network.create(tag));
    await network.pod1.serve('tcp', 8080, 'pod1');
    await network.pod2.serve('tcp', 8080, 'pod2');
    network.node.run('iptables', '-A', 'FORWARD', '-s', '203.0.113.0/24', '-j', 'DROP');
    api = parts.use(await ReachableApiserver.start(join(directory, 'apiserver.sock')));
    writeFileSync(
      kubeconfig,
      kubeconfigText('https://127.0.0.1:6443', await api.running.configFor('system:kube-proxy')),
    );
    await network.node.relay(6443, join(directory, 'apiserver.sock'));
    await resource(nodes).create({
      metadata: { name: 'node1' },
      spec: { podCIDR: '10.244.0.0/24', podCIDRs: ['10.244.0.0/24'] },
    });
    proxy = parts.use(new Program(`${tag}-node`, main, ...flags));
  });
  afterAll(async () => {
    await parts.disposeAsync();
    rmSync(directory, { recursive: true });
  });

  test('becomes healthy when its rules are written, and changes kernel settings that it needs', async () => {
    await until(
      () => get('/healthz'),
      (answer) => answer.endsWith(' 200'),
    );
    expect(JSON.parse(get('/healthz').replace(/ 200$/, ''))).toMatchObject({ nodeEligible: true });
    expect(rules()).toContain('-j KUBE-SERVICES');
    expect(network.node.run('cat', '/proc/sys/net/ipv4/ip_forward').trim()).toBe('1');
    expect(network.node.run('cat', '/proc/sys/net/bridge/bridge-nf-call-iptables').trim()).toBe('1');
  });

  test('follows a new Service, its endpoints, its changes and its deletion', async () => {
    const ask = (): Promise<string> => network.outside.ask('tcp', '192.168.77.1', 30080, 1_000);
    await resource(services).create(web);
    await until(rules, (text) => text.includes('has no endpoints'));
    await resource(endpointSlices).create(webSlice('10.244.0.5'));
    await until(ask, (answer) => answer.startsWith('pod1'));
    await resource(endpointSlices).patch('web-1', webSlice('10.244.0.6'), { type: 'merge', namespace: 'default' });
    await until(ask, (answer) => answer.startsWith('pod2'));
    expect(await network.pod1.ask('tcp', '10.96.10.1', 80)).toBe('pod2 10.244.0.5');
    await resource(services).delete('web', { namespace: 'default' });
    await until(rules, (text) => !text.includes('default/web'));
    await resource(services).create(web);
    await until(ask, (answer) => answer.startsWith('pod2'));
  });

  test('answers the health check of a Service with externalTrafficPolicy Local', async () => {
    const balanced = { ...web.spec, type: 'LoadBalancer', clusterIP: '10.96.10.2', externalTrafficPolicy: 'Local' };
    const ports = [{ name: 'http', port: 80, nodePort: 30081, protocol: 'TCP' }];
    const named = { namespace: 'default', name: 'lb' };
    await resource(services).create({ metadata: named, spec: { ...balanced, ports, healthCheckNodePort: 30999 } });
    const slice = webSlice('10.244.0.5');
    const labels = { 'kubernetes.io/service-name': 'lb' };
    const url = 'http://192.168.77.1:30999/';
    const check = (): string => network.outside.run('sh', '-c', `curl -s -w ' %{http_code}' ${url} || true`);
    const none = await until(check, (answer) => answer.endsWith(' 503'));
    const service = { namespace: 'default', name: 'lb' };
    expect(JSON.parse(none.slice(0, -4))).toEqual({ service, localEndpoints: 0, serviceProxyHealthy: true });
    const endpoints = (slice.endpoints ?? []).map((endpoint) => ({ ...endpoint, nodeName: 'node1' }));
    await resource(endpointSlices).create({
      ...slice,
      metadata: { namespace: 'default', name: 'lb-1', labels },
      endpoints,
    });
    const some = await until(check, (answer) => answer.endsWith(' 200'));
    expect(JSON.parse(some.slice(0, -4))).toEqual({ service, localEndpoints: 1, serviceProxyHealthy: true });
    await resource(services).delete('lb', { namespace: 'default' });
    await until(check, (answer) => answer.endsWith(' 000'));
  });

  test('reports the ports that processes of the host use', async () => {
    await network.node.serve('tcp', 2222, 'host');
    expect(get('/host-ports?ports=tcp/8081,tcp/2222')).toBe('{"inUse":["tcp/2222"]} 200');
  });

  test('has metrics with upstream’s names', () => {
    const text = get('/metrics', 10_249);
    expect(text).toMatch(/^kubeproxy_sync_proxy_rules_duration_seconds_count{ip_family="IPv4"} [1-9]/m);
    expect(text).toMatch(/^kubeproxy_sync_proxy_rules_iptables_total{ip_family="IPv4",table="nat"} [1-9]/m);
    expect(text).toMatch(/^kubeproxy_network_programming_duration_seconds_count{ip_family="IPv4"} [1-9]/m);
    expect(text).toMatch(/^kubeproxy_sync_proxy_rules_iptables_restore_failures_total{ip_family="IPv4"} 0$/m);
    expect(text).toMatch(/^kubeproxy_sync_proxy_rules_service_changes_total [1-9]/m);
    expect(get('/proxyMode', 10_249)).toBe('iptables 200');
  });

  test('follows NetworkPolicies and the pods that they select', async () => {
    const reach = (): Promise<string> =>
      network.pod1.ask('tcp', '10.244.0.6', 8080, 400).catch((error: Error) => error.message);
    expect(await reach()).toMatch(/^pod2 /);
    await resource(networkPolicies).create(policy({ app: 'two' }));
    // The pod is not known yet, so traffic to its address is blocked.
    await until(reach, (answer) => answer === 'timeout');
    for (const [name, ip] of [
      ['one', '10.244.0.5'],
      ['two', '10.244.0.6'],
    ] as const) {
      await resource(pods).create(podOf(name));
      await resource(pods).patch(name, running(ip), { type: 'merge', namespace: 'default', subresource: 'status' });
    }
    await until(rules, (text) => text.includes('-s 10.244.0.5/32') && text.includes('KUBE-NP-IN-'));
    expect(await reach()).toBe('timeout');
    await resource(pods).patch('one', { metadata: { labels: { role: 'client' } } }, inDefault);
    await until(reach, (answer) => answer.startsWith('pod2 '));
    await resource(pods).patch('one', { metadata: { labels: { role: null } } }, inDefault);
    await until(reach, (answer) => answer === 'timeout');
  });

  test('keeps policies in force while it is stopped, and until it has read them again', async () => {
    expect(await proxy.stop()).toBe(0);
    const before = withoutTimes(rules());
    await api.goAway();
    proxy = parts.use(new Program(`${tag}-node`, main, ...flags));
    await proxy.waitFor('list or watch failed');
    expect(withoutTimes(rules())).toBe(before);
    await api.comeBack();
    await until(
      () => get('/healthz'),
      (answer) => answer.endsWith(' 200'),
    );
    expect(rules()).toContain('KUBE-NP-IN-');
    await resource(networkPolicies).delete('p', { namespace: 'default' });
    await until(rules, (text) => !text.includes('KUBE-NP-'));
    expect(await network.pod1.ask('tcp', '10.244.0.6', 8080)).toMatch(/^pod2 /);
  });

  test('restores rules that another program has removed', async () => {
    network.node.run('iptables', '-t', 'nat', '-F', 'KUBE-SERVICES');
    await until(
      () => network.node.run('iptables', '-t', 'nat', '-S', 'KUBE-SERVICES'),
      (text) => text.includes('default/web:http cluster IP'),
    );
  });

  test.each(['nft flush ruleset', 'iptables -F; iptables -t nat -F'])(
    'restores all rules after "%s"',
    async (flush) => {
      const listed = () =>
        network.node
          .run('iptables-save')
          .match(/^-A .*KUBE-.*/gm)
          ?.toSorted()
          .join('\n') ?? '';
      const before = listed();
      expect(before).toContain('default/web:http cluster IP');
      network.node.run('sh', '-c', flush);
      await until(listed, (text) => text === before);
      // The test of --cleanup needs this rule of another program.
      network.node.run('iptables', '-A', 'FORWARD', '-s', '203.0.113.0/24', '-j', 'DROP');
    },
  );

  test('has nothing of IPv6 until the cluster gets a range of it', async () => {
    const ipv6Rules = (): string => network.node.run('ip6tables-save');
    expect(ipv6Rules()).toBe('');
    expect(get('/metrics', 10_249)).not.toContain('IPv6');
    await resource(serviceCidrs).create({ metadata: { name: 'more' }, spec: { cidrs: ['fd00:96::/112'] } });
    await until(ipv6Rules, (text) => text.includes('-d fd00:96::/112'));
    await until(
      () => get('/metrics', 10_249),
      (text) => text.includes('iptables_total{ip_family="IPv6",table="nat"}'),
    );
    // Forwarding would make the host ignore router advertisements.
    expect(network.node.run('cat', '/proc/sys/net/ipv6/conf/all/forwarding').trim()).toBe('0');
  });

  test('reports a node that is being removed to load balancers, but stays live', async () => {
    await setTaints([{ key: 'ToBeDeletedByClusterAutoscaler', effect: 'NoSchedule' }]);
    expect(
      await until(
        () => get('/healthz'),
        (answer) => answer.endsWith(' 503'),
      ),
    ).toContain('"nodeEligible":false');
    expect(get('/livez')).toMatch(/ 200$/);
    await setTaints([]);
    await until(
      () => get('/healthz'),
      (answer) => answer.endsWith(' 200'),
    );
  });

  test('keeps its rules when it is stopped, and uses them while the apiserver is unreachable', async () => {
    await api.goAway();
    expect(await network.outside.ask('tcp', '192.168.77.1', 30080)).toMatch(/^pod2/);
    expect(await proxy.stop()).toBe(0);
    const before = rules();
    expect(before).toContain('KUBE-SVC-');
    proxy = parts.use(new Program(`${tag}-node`, main, ...flags));
    await proxy.waitFor('list or watch failed');
    expect(await network.outside.ask('tcp', '192.168.77.1', 30080)).toMatch(/^pod2/);
    await api.comeBack();
    await resource(endpointSlices).patch('web-1', webSlice('10.244.0.5'), { type: 'merge', namespace: 'default' });
    await until(
      () => network.outside.ask('tcp', '192.168.77.1', 30080),
      (answer) => answer.startsWith('pod1'),
    );
  });

  test('removes all its chains with --cleanup, and no other rules', async () => {
    expect(await proxy.stop()).toBe(0);
    const cleanup = new Program(`${tag}-node`, main, '--cleanup');
    expect(await cleanup.exited).toBe(0);
    expect(rules()).not.toContain('KUBE-');
    expect(network.node.run('ip6tables-save')).not.toContain('KUBE-');
    expect(rules()).toContain('-A FORWARD -s 203.0.113.0/24 -j DROP');
  });

  test('refuses a range of IPv6 on a host that has switched it off, before it writes a rule', async () => {
    network.node.run('sysctl', '-q', '-w', 'net.ipv6.conf.all.disable_ipv6=1');
    await using refused = new Program(`${tag}-node`, main, ...flags, '--cluster-cidr=10.244.0.0/16,fd00:244::/56');
    expect(await refused.exited).toBe(1);
    expect(refused.output).toContain('sysctl -w net.ipv6.conf.all.disable_ipv6=0');
    expect(rules()).not.toContain('KUBE-');
  });

  test.each([
    ['--cluster-cidr=10.244.0.0', 'invalid CIDR address: "10.244.0.0" in --cluster-cidr'],
    ['--iptables-min-sync-period=1m', '--iptables-min-sync-period must not be greater than --iptables-sync-period'],
    ['--healthz-bind-address=0.0.0.0:99999', '--healthz-bind-address: expected ADDRESS:PORT'],
    ['--kubeconfig=/nonexistent', '/nonexistent: no such file or directory'],
    ['--no-such-flag', "unknown option '--no-such-flag'"],
  ])('refuses to start with %s', async (flag, words) => {
    await using refused = new Program(`${tag}-node`, main, `--kubeconfig=${kubeconfig}`, flag);
    expect(await refused.exited).toBe(1);
    expect(refused.output.replaceAll('\\"', '"')).toContain(words);
    expect(rules()).not.toContain('KUBE-');
  });
});
