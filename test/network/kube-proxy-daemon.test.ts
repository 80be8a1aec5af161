// Run this file as a whole: tests need the daemon and the rules that earlier tests leave.
import { networkPolicies, type Node, nodes, pods, type Service, serviceCidrs, type Taint } from '@wherry/api';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Daemon } from '../harness/daemon.ts';
import { exitCodeOf, inDefault, ourProxy, ProxyCluster } from '../harness/network/proxy-cluster.ts';
import { eventually, until } from '../harness/wait.ts';

const withoutTimes = (text: string): string => text.replace(/^#.*\n/gm, '').replace(/\[\d+:\d+\]/g, '');

describe('kube-proxy as a daemon', () => {
  const cluster = new ProxyCluster();
  const on = cluster.machines.get;
  let proxy: Daemon;
  let web: Service;

  const start = (...flags: string[]): Daemon => cluster.startProxy(['--iptables-sync-period=500ms', '--v=4', ...flags]);
  const askWeb = (): Promise<string> => on('outside').ask('tcp', '198.19.78.1', 30080);
  const setTaints = (taints: Taint[]): Promise<Node> =>
    cluster.resource(nodes).patch('node1', { spec: { taints } }, { type: 'merge' });
  const get = (path: string, port = 10_256): string =>
    on('node1').run('curl', '-s', '-w', ' %{http_code}', `http://127.0.0.1:${port}${path}`);
  const rules = (): string => on('node1').run('iptables-save');

  beforeAll(async () => {
    await cluster.start();
    for (const name of ['pod11', 'pod12'] as const) await on(name).serve('tcp', 8080);
    const spec = { type: 'NodePort', ports: [{ name: 'http', port: 80, nodePort: 30080 }] };
    web = await cluster.createService('web', { spec, endpoints: [] });
    proxy = start();
  });
  afterAll(() => cluster[Symbol.asyncDispose]());

  test('becomes healthy when its rules are written, and changes kernel settings that it needs', async () => {
    await eventually(() => expect(get('/healthz')).toMatch(/ 200$/));
    expect(JSON.parse(get('/healthz').replace(/ 200$/, ''))).toMatchObject({ nodeEligible: true });
    expect(rules()).toContain('-j KUBE-SERVICES');
    expect(on('node1').run('cat', '/proc/sys/net/ipv4/ip_forward').trim()).toBe('1');
    expect(on('node1').run('cat', '/proc/sys/net/bridge/bridge-nf-call-iptables').trim()).toBe('1');
  });

  test('reports the ports that processes of the host use', async () => {
    await on('node1').serve('tcp', 2222, 'host');
    expect(get('/host-ports?ports=tcp/8081,tcp/2222')).toBe('{"inUse":["tcp/2222"]} 200');
  });

  test('has metrics with upstream’s names', async () => {
    await cluster.writeEndpoints(web, ['pod12']);
    const programmed = /^kubeproxy_network_programming_duration_seconds_count{ip_family="IPv4"} [1-9]/m;
    await eventually(() => expect(get('/metrics', 10_249)).toMatch(programmed));
    const text = get('/metrics', 10_249);
    expect(text).toMatch(/^kubeproxy_sync_proxy_rules_duration_seconds_count{ip_family="IPv4"} [1-9]/m);
    expect(text).toMatch(/^kubeproxy_sync_proxy_rules_iptables_total{ip_family="IPv4",table="nat"} [1-9]/m);
    expect(text).toMatch(/^kubeproxy_sync_proxy_rules_iptables_restore_failures_total{ip_family="IPv4"} 0$/m);
    expect(text).toMatch(/^kubeproxy_sync_proxy_rules_service_changes_total [1-9]/m);
    expect(get('/proxyMode', 10_249)).toBe('iptables 200');
  });

  test('follows the labels of the pods that a NetworkPolicy selects', async () => {
    const reach = (): Promise<string> => on('pod11').ask('tcp', '10.244.1.12', 8080, 400);
    const setRole = (role: string | null) =>
      cluster.resource(pods).patch('pod11', { metadata: { labels: { role } } }, { type: 'merge', ...inDefault });
    for (const name of ['pod11', 'pod12'] as const) await cluster.createPod(name);
    const from = [{ podSelector: { matchLabels: { role: 'client' } } }, { ipBlock: { cidr: '198.19.78.0/24' } }];
    const spec = { podSelector: {}, ingress: [{ from }] };
    await cluster.resource(networkPolicies).create({ metadata: { ...inDefault, name: 'p' }, spec });
    await until(rules, (text) => text.includes('-s 10.244.1.11/32') && text.includes('KUBE-NP-IN-'));
    await expect(reach()).rejects.toThrow('timeout');
    await setRole('client');
    await until(reach, (answer) => answer.startsWith('pod12 '));
    await setRole(null);
    await eventually(() => expect(reach()).rejects.toThrow('timeout'));
  });

  test('keeps Services and policies in force while it is stopped, and until it has read them again', async () => {
    await cluster.stopApiserver();
    expect(await askWeb()).toMatch(/^pod12 /);
    expect(await exitCodeOf(proxy, 'SIGTERM')).toBe(0);
    const before = withoutTimes(rules());
    expect(before).toContain('KUBE-NP-IN-');
    proxy = start();
    await eventually(() => expect(proxy.log()).toContain('list or watch failed'));
    expect(withoutTimes(rules())).toBe(before);
    expect(await askWeb()).toMatch(/^pod12 /);
    await cluster.startApiserver();
    await cluster.writeEndpoints(web, ['pod11']);
    await until(askWeb, (answer) => answer.startsWith('pod11 '));
    expect(rules()).toContain('KUBE-NP-IN-');
    await cluster.resource(networkPolicies).delete('p', inDefault);
    await until(rules, (text) => !text.includes('KUBE-NP-'));
    expect(await on('pod11').ask('tcp', '10.244.1.12', 8080)).toMatch(/^pod12 /);
  });

  test.each(['iptables -t nat -F KUBE-SERVICES', 'nft flush ruleset', 'iptables -F; iptables -t nat -F'])(
    'restores all rules after "%s"',
    async (flush) => {
      const listed = () =>
        on('node1')
          .run('iptables-save')
          .match(/^-A .*KUBE-.*/gm)
          ?.toSorted()
          .join('\n') ?? '';
      const before = listed();
      expect(before).toContain('default/web:http cluster IP');
      on('node1').run('sh', '-c', flush);
      await until(listed, (text) => text === before);
    },
  );

  test('has nothing of IPv6 until the cluster gets a range of it', async () => {
    const ipv6Rules = (): string => on('node1').run('ip6tables-save');
    expect(ipv6Rules()).toBe('');
    expect(get('/metrics', 10_249)).not.toContain('IPv6');
    await cluster.resource(serviceCidrs).create({ metadata: { name: 'more' }, spec: { cidrs: ['fd00:96::/112'] } });
    await until(ipv6Rules, (text) => text.includes('-d fd00:96::/112'));
    await until(
      () => get('/metrics', 10_249),
      (text) => text.includes('iptables_total{ip_family="IPv6",table="nat"}'),
    );
    // Forwarding would make the host ignore router advertisements.
    expect(on('node1').run('cat', '/proc/sys/net/ipv6/conf/all/forwarding').trim()).toBe('0');
  });

  test('reports a node that is being removed to load balancers, but stays live', async () => {
    await setTaints([{ key: 'ToBeDeletedByClusterAutoscaler', effect: 'NoSchedule' }]);
    await eventually(() => expect(get('/healthz')).toMatch(/"nodeEligible":false.* 503$/s));
    expect(get('/livez')).toMatch(/ 200$/);
    await setTaints([]);
    await eventually(() => expect(get('/healthz')).toMatch(/ 200$/));
  });

  test('removes all its chains with --cleanup, and no other rules', async () => {
    expect(await exitCodeOf(proxy, 'SIGTERM')).toBe(0);
    on('node1').run('iptables', '-A', 'FORWARD', '-s', '203.0.113.0/24', '-j', 'DROP');
    const cleanup = on('node1').startDaemon('cleanup', [...ourProxy, '--cleanup']);
    expect(await exitCodeOf(cleanup)).toBe(0);
    expect(rules()).not.toContain('KUBE-');
    expect(on('node1').run('ip6tables-save')).not.toContain('KUBE-');
    expect(rules()).toContain('-A FORWARD -s 203.0.113.0/24 -j DROP');
  });

  test('refuses a range of IPv6 on a host that has switched it off, before it writes a rule', async () => {
    on('node1').sysctl('ipv6.conf.all.disable_ipv6=1');
    const refused = start('--cluster-cidr=10.244.0.0/16,fd00:244::/56');
    expect(await exitCodeOf(refused)).toBe(1);
    expect(refused.log()).toContain('sysctl -w net.ipv6.conf.all.disable_ipv6=0');
    expect(rules()).not.toContain('KUBE-');
  });

  test.each([
    ['--cluster-cidr=10.244.0.0', 'invalid CIDR address: "10.244.0.0" in --cluster-cidr'],
    ['--healthz-bind-address=0.0.0.0:99999', '--healthz-bind-address: expected ADDRESS:PORT'],
    ['--kubeconfig=/nonexistent', '/nonexistent: no such file or directory'],
    ['--no-such-flag', "unknown option '--no-such-flag'"],
  ])('refuses to start with %s', async (flag, words) => {
    const refused = start(flag);
    expect(await exitCodeOf(refused)).toBe(1);
    expect(refused.log().replaceAll('\\"', '"')).toContain(words);
    expect(rules()).not.toContain('KUBE-');
  });
});
