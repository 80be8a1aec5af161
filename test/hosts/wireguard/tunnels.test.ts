// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { wireguard } from '@wherry/api/wireguard';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { PodNetwork, reaches, type TestNode, type TestPod } from '../../harness/network/pod-network.ts';
import { eventually, until } from '../../harness/wait.ts';
import { capture } from './capture.ts';

const podAddress = /10\.244\.|fd00:244:/;
const briefly = { timeoutMs: 500 };

describe.each([
  ['iptables', [4, 6]],
  ['nftables', [6, 4]],
] as const)('two control planes and two workers behind NAT, with %s and the families %s', (rules, families) => {
  const network = new PodNetwork(families);
  const start = (node: TestNode) => node.start({ backend: 'wireguard', rules });
  let nodes: [TestNode, TestNode, TestNode, TestNode];
  let pods: [TestPod, TestPod, TestPod, TestPod];
  const allReach = () =>
    Promise.all(pods.flatMap((from) => pods.filter((to) => to !== from).map((to) => reaches(from, to))));
  const fails = (from: Pick<TestPod, 'udp'>, to: TestPod) =>
    Promise.all(to.addresses.map((address) => expect(from.udp(address, briefly)).rejects.toThrow()));
  const setReady = (name: string, status: string) =>
    network.nodes.patch(
      name,
      { status: { conditions: [{ type: 'Ready', status }] } },
      { type: 'merge', subresource: 'status' },
    );

  beforeAll(async () => {
    await network.start();
    nodes = [await network.add(1), await network.add(2), await network.add(3, 'nat'), await network.add(4, 'nat')];
    for (const [index, node] of nodes.entries()) {
      await node.joinWireguard(index < 2 ? { 'node-role.kubernetes.io/control-plane': '' } : {});
      await setReady(node.host.name, 'True');
      node.host.sysctl('ipv4.conf.all.rp_filter=1');
      node.host.run('iptables', '-P', 'FORWARD', 'DROP');
      await start(node);
    }
    pods = (await Promise.all(nodes.map((node) => node.pod(node.host.name)))) as typeof pods;
  });
  afterAll(() => network[Symbol.asyncDispose]());

  test('all pods reach each other, and no packet between the hosts shows their addresses', async () => {
    const packets = await capture(network.fabric, allReach);
    expect(packets).toContain(`.${wireguard.port}: UDP`);
    expect(packets).not.toMatch(podAddress);
  });

  test('large transfers pass the relay, also over a link with a smaller MTU', async () => {
    expect(await nodes[2].order({ op: 'mtu' })).toBe(1420);
    nodes[2].host.ip('link set eth0 mtu 1400');
    await nodes[2].order({ op: 'ensure' });
    expect(await nodes[2].order({ op: 'mtu' })).toBe(1320);
    for (const address of pods[3].addresses) expect(await pods[2].tcp(address, { size: 3e6 })).toMatch(/ 3000000$/);
    nodes[2].host.ip('link set eth0 mtu 1500');
    await nodes[2].order({ op: 'ensure' });
  });

  test('a node cannot send with the address of a pod of another node', async () => {
    const { host } = nodes[3];
    const forged = '10.244.3.99';
    pods[0].run('iptables', '-A', 'INPUT', '-s', forged);
    host.ip(`address add ${forged}/32 dev lo`);
    await expect(host.udp('10.244.1.2', { ...briefly, source: forged })).rejects.toThrow('timeout');
    host.ip(`address delete ${forged}/32 dev lo`);
    await reaches(pods[3], pods[0]);
    expect(pods[0].run('iptables-save', '-c')).toContain(`[0:0] -A INPUT -s ${forged}`);
  });

  test('a neighbour does not reach pods without the tunnel', async () => {
    const { host } = await network.add(5);
    await reaches(pods[1], pods[0]);
    for (const [index, range] of nodes[0].podCidrs.entries())
      host.ip(`route add ${range} via ${nodes[0].addresses[index]}`);
    await fails(host, pods[0]);
  });

  test('the tunnel works while the kubelet is down', async () => {
    await nodes[0].kill();
    await allReach();
  });

  test('without the device, nothing leaves in plain text: neither with a foreign route nor without rules', async () => {
    const { host } = nodes[0];
    const routes = nodes[1].podCidrs.map((range, index) => `${range} via ${nodes[1].addresses[index]}`);
    const packets = await capture(network.fabric, async () => {
      host.ip(`link delete ${wireguard.device}`, ...routes.map((route) => `route add ${route}`));
      for (const from of [host, pods[0]]) await fails(from, pods[1]);
      host.ip(...routes.map((route) => `route delete ${route}`));
      host.run('nft', 'flush', 'ruleset');
      for (const from of [host, pods[0]]) await fails(from, pods[1]);
    });
    expect(packets).not.toMatch(podAddress);
  });

  test('the workers use the other control plane when their relay is not ready', async () => {
    await setReady('node1', 'Unknown');
    await reaches(pods[2], pods[3]);
  });

  test('idle workers behind NAT find a control plane that has lost its sessions', async () => {
    await start(nodes[0]);
    for (const pod of pods.slice(1)) await reaches(pods[0], pod);
    await setReady('node1', 'True');
  });

  test('a lost device and a damaged key are replaced', async () => {
    const path = `${nodes[2].dir}/wireguard.key`;
    writeFileSync(path, 'damaged');
    nodes[2].host.ip(`link delete ${wireguard.device}`);
    await allReach();
    expect(statSync(path).mode & 0o777).toBe(0o600);
    expect(nodes[2].log).not.toContain(readFileSync(path, 'utf8').trim());
  });

  test('a worker reports a closed port until it is open', async () => {
    const rule = (verb: string) =>
      nodes[2].host.run(
        families[0] === 4 ? 'iptables' : 'ip6tables',
        verb,
        'OUTPUT',
        '-p',
        'udp',
        '--dport',
        String(wireguard.port),
        '-j',
        'DROP',
      );
    rule('-A');
    nodes[2].host.ip(`link delete ${wireguard.device}`);
    await until(
      () => nodes[2].condition(),
      (condition) => condition?.reason === 'NoTunnel',
    );
    rule('-D');
    await until(
      () => nodes[2].condition(),
      (condition) => condition?.status === 'False',
    );
  });

  test('a deleted node that keeps its key and its peers reaches no pod', async () => {
    await allReach();
    await nodes[3].kill();
    const { annotations } = (await network.nodes.get('node4')).metadata;
    await network.nodes.delete('node4');
    await nodes[3].register();
    await network.nodes.patch('node4', { metadata: { annotations } }, { type: 'merge' });
    for (const node of nodes.slice(0, 3))
      await eventually(() => node.log.includes(`${annotations![wireguard.keyAnnotation]} remove`));
    for (const pod of pods.slice(0, 3)) await fails(pods[3], pod);
  });

  test('another backend removes the device, its routes and its rules', async () => {
    const { host } = nodes[1];
    await nodes[1].start({ backend: 'none', rules });
    expect(host.ip('link show', 'route show table all')).not.toMatch(/wherry-wg|proto 201/);
    expect(host.run('sh', '-c', 'iptables-save; nft list ruleset')).not.toContain(wireguard.device);
  });
});
