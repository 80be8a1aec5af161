// Run this file as a whole: tests need the network that earlier tests of their group leave.
import { clusterRoleBindings, clusterRoles } from '@wherry/api';
import { familyOf, joinHostPort } from '@wherry/basics';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { Machine } from '../harness/network/machine.ts';
import { PodNetwork, reaches, type TestNode, type TestPod } from '../harness/network/pod-network.ts';
import { eventually, until } from '../harness/wait.ts';

/** The rules of Docker 20.10 and 28 in the filter table. They drop forwarded packets that no earlier rule accepts. */
const dockerRules = `*filter
:INPUT ACCEPT [0:0]
:FORWARD DROP [0:0]
:OUTPUT ACCEPT [0:0]
:DOCKER - [0:0]
:DOCKER-ISOLATION-STAGE-1 - [0:0]
:DOCKER-ISOLATION-STAGE-2 - [0:0]
:DOCKER-USER - [0:0]
-A FORWARD -j DOCKER-USER
-A FORWARD -j DOCKER-ISOLATION-STAGE-1
-A FORWARD -o docker0 -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT
-A FORWARD -o docker0 -j DOCKER
-A FORWARD -i docker0 ! -o docker0 -j ACCEPT
-A FORWARD -i docker0 -o docker0 -j ACCEPT
-A DOCKER ! -i docker0 -o docker0 -j DROP
-A DOCKER-ISOLATION-STAGE-1 -i docker0 ! -o docker0 -j DOCKER-ISOLATION-STAGE-2
-A DOCKER-ISOLATION-STAGE-1 -j RETURN
-A DOCKER-ISOLATION-STAGE-2 -o docker0 -j DROP
-A DOCKER-ISOLATION-STAGE-2 -j RETURN
-A DOCKER-USER -j RETURN
COMMIT
`;

/** Returns a network that exists during the tests of the current `describe`. */
function useNetwork(families?: readonly (4 | 6)[]): PodNetwork {
  const network = new PodNetwork(families);
  beforeAll(() => network.start());
  afterAll(() => network[Symbol.asyncDispose]());
  return network;
}

/** Returns how many fragments a machine has created or reassembled so far. */
function fragmentsOf(machine: Machine): number {
  const [names, values] = machine.run('grep', '^Ip:', '/proc/self/net/snmp').split('\n');
  const count = (name: string): number => Number(values!.split(' ')[names!.split(' ').indexOf(name)]);
  return count('FragCreates') + count('ReasmReqds');
}

describe.each(['host-gw', 'vxlan'] as const)('pods of three nodes, with %s', (backend) => {
  const mtu = backend === 'vxlan' ? 1450 : 1500;
  const network = useNetwork();
  let n1: TestNode;
  let n2: TestNode;
  let n3: TestNode;
  let p1: TestPod;
  let p2: TestPod;
  let p3: TestPod;

  beforeAll(async () => {
    [n1, n2, n3] = await Promise.all([network.add(1), network.add(2), network.add(3)]);
    for (const node of [n1, n2, n3]) {
      node.host.feed(dockerRules, 'iptables-restore');
      for (const which of ['all', 'default', 'eth0']) node.host.sysctl(`ipv4.conf.${which}.rp_filter=1`);
    }
    await Promise.all([n1, n2, n3].map((node) => node.start({ backend })));
    [p1, p2, p3] = await Promise.all([n1.pod('a'), n2.pod('b'), n3.pod('c')]);
  });

  test('every pod reaches all others, which see its address', async () => {
    const pods = [p1, p2, p3];
    for (const from of pods) {
      for (const to of pods) {
        if (from === to) continue;
        await reaches(from, to);
        expect(await from.udp(to.address)).toBe(`${from.address} 10`);
      }
    }
  });

  test('hosts reach the pods of other hosts, and pods reach other hosts', async () => {
    expect(await n1.host.tcp(p2.address)).toMatch(/ 10$/);
    expect(await n1.host.tcp(p1.address)).toBe('10.244.1.1 10');
    // The reply to the address of the node must return through the tunnel too.
    expect(await n1.host.tcp(p2.address, { source: n1.address })).toMatch(/ 10$/);
    // Hosts outside of the pod network see the address of the node.
    expect(await p1.tcp(n2.address)).toBe(`${n1.address} 10`);
    expect(await p1.tcp('198.19.79.254', { port: network.api.server.port }).catch(String)).not.toContain('timeout');
  });

  test('packets up to the MTU are not fragmented, and larger ones are', async () => {
    const largest = mtu - 28;
    expect(await n1.order({ op: 'mtu' })).toBe(mtu);
    const count = (): number[] => [p1, p2, n1.host, n2.host].map(fragmentsOf);
    const before = count();
    expect(await p1.udp(p2.address, { size: largest })).toBe(`${p1.address} ${largest}`);
    expect(count()).toEqual(before);
    expect(await p1.udp(p2.address, { size: largest + 1 })).toBe(`${p1.address} ${largest + 1}`);
    // The sender fragments the packet, because it knows the MTU. Otherwise, hosts on the way would do so repeatedly.
    const [sent = 0] = count();
    expect(sent).toBeGreaterThan(before[0] ?? 0);
    const size = 20_000_000;
    expect(await p1.tcp(p2.address, { size, timeoutMs: 20_000 })).toBe(`${p1.address} ${size}`);
  });

  test('the nodes report that their network works, and announce how to reach it', async () => {
    expect(await n1.condition()).toEqual({
      status: 'False',
      reason: 'PodNetworkIsUp',
      message: `wherry's pod network (${backend}) is up on this node`,
    });
    const node = await until(
      () => network.nodes.get('node2'),
      ({ metadata }) => metadata.annotations?.['flannel.alpha.coreos.com/kube-subnet-manager'] === 'true',
    );
    expect(node.metadata.annotations).toMatchObject({
      'flannel.alpha.coreos.com/backend-type': backend,
      'flannel.alpha.coreos.com/backend-data': backend === 'vxlan' ? '{"VNI":1,"VtepMAC":"0a:58:0a:f4:02:00"}' : 'null',
      'flannel.alpha.coreos.com/public-ip': '198.19.79.2',
    });
  });

  test('a port of a node that is forwarded to a pod on another node works', async () => {
    const nat = (...rule: string[]): string => n1.host.run('iptables', '-t', 'nat', '-A', ...rule);
    const port = ['-p', 'tcp', '--dport'];
    nat('PREROUTING', ...port, '30080', '-j', 'DNAT', '--to-destination', `${p2.address}:80`);
    // The same rule as kube-proxy has for externalTrafficPolicy Cluster. The rules of the pod network follow after it.
    nat('POSTROUTING', '-d', p2.address, ...port, '80', '!', '-s', '10.244.0.0/16', '-j', 'MASQUERADE');
    const seen = backend === 'vxlan' ? '10.244.1.0' : n1.address;
    expect(await n3.host.tcp(n1.address, { port: 30080 })).toBe(`${seen} 10`);
    n1.host.run('iptables', '-t', 'nat', '-F', 'PREROUTING');
    await n1.order({ op: 'ensure' });
  });

  test('the bridge keeps its hardware address when pods are added and removed', async () => {
    const address = (): string | undefined =>
      /link\/ether (\S+)/.exec(n1.host.run('ip', 'link', 'show', 'wherry0'))?.[1];
    expect(address()).toBe('0a:58:0a:f4:01:01');
    const more = [await n1.pod('x'), await n1.pod('y')];
    expect(address()).toBe('0a:58:0a:f4:01:01');
    for (const pod of more) await pod[Symbol.asyncDispose]();
    for (const uid of ['x', 'y']) await n1.order({ op: 'tearDown', uid });
    expect(address()).toBe('0a:58:0a:f4:01:01');
  });

  test('a restart keeps the existing network without duplicates or interruptions', async () => {
    const stands = (): string[] => [
      n1.host.run('ip', 'route'),
      n1.host.run('iptables-save', '-t', 'nat').replaceAll(/\[\d+:\d+\]|^#.*$/gm, ''),
      ...(backend === 'vxlan'
        ? [
            n1.host.run('ip', 'neigh', 'show', 'dev', 'wherry.1'),
            n1.host.run('bridge', 'fdb', 'show', 'dev', 'wherry.1'),
          ]
        : []),
    ];
    const before = stands();
    await n1.kill();
    expect(await p1.tcp(p2.address)).toBe(`${p1.address} 10`);
    await n1.start({ backend });
    await eventually(async () => expect(await n1.condition()).toMatchObject({ status: 'False' }));
    expect(n1.log).not.toContain('pod routes changed');
    expect(n1.log).not.toContain('vxlan device changed');
    expect(stands()).toEqual(before);
    await reaches(p1, p2);
    await reaches(p2, p1);
  });

  test('removed routes and devices are restored, and those of other programs are kept', async () => {
    n1.host.run('ip', 'route', 'add', '10.244.77.0/24', 'via', n2.address);
    n1.host.run('ip', 'route', 'add', '10.77.0.0/16', 'via', n2.address, 'proto', 'static');
    n1.host.run('ip', 'route', 'del', '10.244.2.0/24');
    if (backend === 'vxlan') n1.host.run('ip', 'link', 'del', 'wherry.1');
    await n1.order({ op: 'ensure' });
    await reaches(p1, p2);
    const routes = n1.host.run('ip', 'route');
    expect(routes).toContain('10.244.77.0/24 via 198.19.79.2');
    expect(routes).toContain('10.77.0.0/16 via 198.19.79.2');
    n1.host.run('ip', 'route', 'del', '10.244.77.0/24');
    n1.host.run('ip', 'route', 'del', '10.77.0.0/16');
  });

  test('a route of another program to the pods of a node is kept and reported', async () => {
    n1.host.run('ip', 'route', 'replace', '10.244.3.0/24', 'via', n2.address, 'proto', 'static');
    await n1.order({ op: 'ensure' });
    expect(n1.host.run('ip', 'route', 'show', '10.244.3.0/24')).toContain('via 198.19.79.2 dev eth0 proto static');
    expect(n1.log).toContain('another program has created a route to 10.244.3.0/24');
    n1.host.run('ip', 'route', 'del', '10.244.3.0/24');
    await n1.order({ op: 'ensure' });
    await reaches(p1, p3);
  });

  test('an unreachable node does not affect the others', async () => {
    const api = network.nodes;
    const podCIDR = '10.244.0.0/24';
    await api.create({ metadata: { name: 'odd' }, spec: { podCIDR, podCIDRs: [podCIDR] } });
    const status = { addresses: [{ type: 'InternalIP', address: '198.19.79.255' }] };
    await api.patch('odd', { status }, { type: 'merge', subresource: 'status' });
    const words = backend === 'vxlan' ? 'node odd has no annotations' : 'Nexthop has invalid gateway';
    await eventually(() => expect(n1.log).toContain(words));
    n1.host.run('ip', 'route', 'del', '10.244.2.0/24');
    await n1.order({ op: 'ensure' });
    await reaches(p1, p2);
    expect(await n1.condition()).toMatchObject({ status: 'False' });
    await api.delete('odd');
  });

  test('the routes to a node are removed with it, and added when it returns', async () => {
    await network.nodes.delete('node3');
    await until(
      () => n1.routes(),
      (routes) => routes.length === 1,
    );
    if (backend === 'vxlan') {
      expect(n1.host.run('ip', 'neigh', 'show', 'dev', 'wherry.1')).not.toContain('10.244.3.0');
      expect(n1.host.run('bridge', 'fdb', 'show', 'dev', 'wherry.1')).not.toContain('198.19.79.3');
    }
    await expect(p1.tcp(p3.address, { timeoutMs: 300 })).rejects.toThrow();
    await n3.register();
    await reaches(p1, p3);
    await reaches(p3, p2);
  });

  test('a node that returns with another address can be reached again', async () => {
    await n3.kill();
    n3.host.run('ip', 'addr', 'del', '198.19.79.3/24', 'dev', 'eth0');
    n3.host.run('ip', 'addr', 'add', '198.19.79.33/24', 'dev', 'eth0');
    n3.host.run('ip', 'route', 'add', 'default', 'via', '198.19.79.253');
    n3.addresses = ['198.19.79.33'];
    const addresses = [{ type: 'InternalIP', address: n3.address }];
    await network.nodes.patch('node3', { status: { addresses } }, { type: 'merge', subresource: 'status' });
    await n3.start({ backend });
    await reaches(p1, p3);
    await reaches(p3, p2);
    expect(n1.routes()).toHaveLength(2);
  });

  test('wherry reset removes the devices and routes of the kubelet, and no others', async () => {
    await n3.kill();
    await p3[Symbol.asyncDispose]();
    n3.host.run('ip', 'route', 'add', '10.77.0.0/16', 'via', n2.address);
    const file = new URL('../../apps/wherry/src/life-cycle/remove/clean-host.ts', import.meta.url).pathname;
    n3.host.run(
      process.execPath,
      '--input-type=module',
      '-e',
      `await (await import('${file}')).removePodNetworkInterfaces()`,
    );
    const links = n3.host
      .run('ip', '-brief', 'link')
      .split('\n')
      .map((line) => line.split(/[@ ]/)[0]);
    expect(links.filter((name) => name !== '')).toEqual(['lo', 'eth0']);
    const routes = n3.host
      .run('ip', 'route')
      .split('\n')
      .map((line) => line.trim());
    expect(routes.filter((line) => line !== '')).toEqual([
      'default via 198.19.79.253 dev eth0',
      '10.77.0.0/16 via 198.19.79.2 dev eth0',
      '198.19.79.0/24 dev eth0 proto kernel scope link src 198.19.79.33',
    ]);
  });
});

const hostPort = { protocol: 'tcp', hostPort: 8080, hostIp: undefined, containerPort: 80 } as const;

describe.each([
  { families: [4, 6], backend: 'host-gw', rules: 'iptables', mtu: 1500 },
  { families: [4, 6], backend: 'vxlan', rules: 'nftables', mtu: 1430 },
  { families: [6], backend: 'vxlan', rules: 'iptables', mtu: 1430 },
  { families: [6], backend: 'host-gw', rules: 'nftables', mtu: 1500 },
] as const)('the families $families with $backend and $rules', ({ families, backend, rules, mtu }) => {
  const network = useNetwork(families);
  let n1: TestNode;
  let n2: TestNode;
  let p1: TestPod;
  let p2: TestPod;
  const ipv6 = ({ addresses }: TestNode | TestPod): string => addresses.at(-1)!;

  beforeAll(async () => {
    n1 = await network.add(1);
    n2 = await network.add(2, backend === 'vxlan' ? 'far' : 'near');
    for (const node of [n1, n2]) {
      for (const program of ['iptables', 'ip6tables']) node.host.feed(dockerRules, `${program}-restore`);
      // A wider route of the host's network covers the ranges of the pods.
      node.host.run('ip', 'route', 'add', 'fd00::/8', 'via', ipv6(node).replace(/\d+$/, '253'));
      node.host.sysctl('ipv6.conf.default.disable_ipv6=1');
    }
    await Promise.all([n1, n2].map((node) => node.start({ backend, rules })));
    [p1, p2] = await Promise.all([n1.pod('a'), n2.pod('b')]);
  });

  test('pods reach each other with their own addresses, and other hosts with those of their node', async () => {
    expect(p1.addresses.map(familyOf)).toEqual(families);
    await reaches(p1, p2);
    await reaches(p2, p1);
    for (const index of families.keys()) {
      expect(await p1.udp(p2.addresses[index]!)).toBe(`${p1.addresses[index]} 10`);
      expect(await p1.tcp(n2.addresses[index]!)).toBe(`${n1.addresses[index]} 10`);
      expect(await n1.host.tcp(p2.addresses[index]!)).toMatch(/ 10$/);
    }
    expect(await p1.tcp('::1')).toBe('::1 10');
    expect(await n1.condition()).toMatchObject({ status: 'False' });
  });

  test('the MTU leaves room for the tunnel', async () => {
    expect(await n1.order({ op: 'mtu' })).toBe(mtu);
    expect(await p1.udp(ipv6(p2), { size: mtu - 48 })).toBe(`${ipv6(p1)} ${mtu - 48}`);
    expect(await p1.tcp(ipv6(p2), { size: 2_000_000, timeoutMs: 20_000 })).toBe(`${ipv6(p1)} 2000000`);
  });

  test('the host still accepts router advertisements, but none from pods', () => {
    const names = ['all.forwarding', 'eth0.accept_ra', 'wherry0.accept_ra'].map((name) => `net.ipv6.conf.${name}`);
    expect(n1.host.run('sysctl', '-n', ...names)).toBe('1\n2\n0\n');
  });

  test('a host port answers other hosts, its node and its own pod, in the families of its hostIP', async () => {
    const onlyIpv6 = { ...hostPort, hostPort: 8081, hostIp: ipv6(n1) };
    await n1.order({ op: 'expose', uid: 'a', ports: [hostPort, { ...hostPort, protocol: 'udp' }, onlyIpv6] });
    for (const [index, address] of n1.addresses.entries()) {
      expect(await n2.host.tcp(address, { port: 8080 })).toBe(`${n2.addresses[index]} 10`);
      expect(await n2.host.udp(address, { port: 8080 })).toBe(`${n2.addresses[index]} 10`);
      for (const from of [n1.host, p1]) expect(await from.tcp(address, { port: 8080 })).toMatch(/ 10$/);
      const answer = await n2.host.tcp(address, { port: 8081 }).catch(String);
      expect(answer).toContain(familyOf(address) === 6 ? `${ipv6(n2)} 10` : 'ECONNREFUSED');
    }
    await expect(n1.host.tcp('::1', { port: 8080 })).rejects.toThrow('ECONNREFUSED');
  });

  test('a restart writes no route and no device', async () => {
    await n1.start({ backend, rules });
    await eventually(async () => expect(await n1.condition()).toMatchObject({ status: 'False' }));
    expect(n1.log).not.toMatch(/pod routes changed|vxlan device changed|sysctl set/);
    await reaches(p1, p2);
  });

  test('the entries of a node are removed with it', async () => {
    await network.nodes.delete('node2');
    await until(
      () =>
        n1.host.run(
          'sh',
          '-c',
          'ip -6 route show proto 201; ip -6 neigh show nud permanent; bridge fdb | grep dst; true',
        ),
      (entries) => entries === '',
    );
  });
});

describe('the rules of a dual-stack node', () => {
  const network = useNetwork([4, 6]);
  let node: TestNode;
  let outside: TestNode;
  let pod: TestPod;

  const restart = (rules: 'iptables' | 'nftables'): Promise<void> => node.start({ backend: 'none', rules });
  const savers = ['iptables', 'ip6tables'].flatMap((name) => [`${name}-nft-save`, `${name}-legacy-save`]);
  const iptablesChains = (): string[] => node.host.run('sh', '-c', savers.join(';')).match(/(?<=^:)WHERRY-\w+/gm) ?? [];
  const tables = (): string[] => node.host.run('nft', 'list', 'tables').match(/\w+ wherry/g) ?? [];
  const expectRulesToWork = async (): Promise<void> => {
    await node.order({ op: 'expose', uid: 'a', ports: [hostPort] });
    for (const [index, address] of node.addresses.entries()) {
      expect(await pod.tcp(outside.addresses[index]!)).toBe(`${address} 10`);
      expect(await outside.host.tcp(address, { port: 8080 })).toBe(`${outside.addresses[index]} 10`);
    }
    expect(await node.host.tcp('127.0.0.1', { port: 8080 })).toBe('10.244.1.1 10');
  };

  beforeAll(async () => {
    [node, outside] = await Promise.all([network.add(1), network.add(2)]);
  });

  test('a missing program is reported before anything changes, and nftables works without iptables', async () => {
    node.host.programs = ['ip', 'nsenter', 'sh', 'nft'];
    onTestFinished(() => (node.host.programs = undefined));
    await expect(restart('iptables')).rejects.toThrow('install iptables');
    expect(node.host.run('ip', 'link')).not.toContain('wherry');
    await restart('nftables');
    pod = await node.pod('a');
    await expectRulesToWork();
  });

  test('a change of the kind replaces the rules, and the pod keeps working', async () => {
    await restart('iptables');
    await expectRulesToWork();
    expect(tables()).toEqual([]);
    expect(iptablesChains()).toHaveLength(7);
    await restart('nftables');
    await expectRulesToWork();
    expect(tables()).toEqual(['ip wherry', 'ip6 wherry']);
    expect(iptablesChains()).toEqual([]);
  });

  test('intact tables are not written again, and flushed ones are', async () => {
    const handles = (): string => node.host.run('nft', '--handle', 'list', 'ruleset');
    const before = handles();
    await node.order({ op: 'ensure' });
    expect(handles()).toBe(before);
    node.host.run('nft', 'delete table ip wherry; flush chain ip6 wherry host-ports');
    await expect(outside.host.tcp(node.addresses[1]!, { port: 8080 })).rejects.toThrow('ECONNREFUSED');
    await node.order({ op: 'ensure' });
    await expectRulesToWork();
  });

  test('a Service with the number of a host port comes first', async () => {
    const service = `tcp dport 8080 dnat to ${joinHostPort(node.addresses[1]!, 81)}`;
    node.host.run('nft', `table ip6 services { chain pre { type nat hook prerouting priority dstnat; ${service}; }; }`);
    await expect(outside.host.tcp(node.addresses[1]!, { port: 8080 })).rejects.toThrow('ECONNREFUSED');
    node.host.run('nft', 'delete table ip6 services');
  });

  test.each(['nft', 'legacy'])('a policy DROP that appears later in iptables-%s is opened for pods', async (kind) => {
    const setPolicy = (policy: string): void => {
      for (const name of ['iptables', 'ip6tables']) node.host.run(`${name}-${kind}`, '-P', 'FORWARD', policy);
    };
    setPolicy('DROP');
    await expect(pod.tcp(outside.addresses[1]!, { timeoutMs: 300 })).rejects.toThrow('timeout');
    await node.order({ op: 'ensure' });
    await expectRulesToWork();
    expect(iptablesChains()).toEqual(['WHERRY-FORWARD', 'WHERRY-FORWARD']);
    setPolicy('ACCEPT');
    await node.order({ op: 'ensure' });
    expect(iptablesChains()).toEqual([]);
  });

  test('a policy DROP lets a NodePort reach an endpoint that is no pod, but no other translated traffic', async () => {
    await restart('nftables');
    const toOutside = `dnat to ${outside.addresses[0]}:80`;
    const rules = `tcp dport 30080 meta mark set 0x4000 ${toOutside}; tcp dport 30081 ${toOutside}`;
    const chains = [
      `chain pre { type nat hook prerouting priority dstnat; ${rules}; }`,
      'chain post { type nat hook postrouting priority srcnat; ct status dnat masquerade; }',
    ];
    node.host.run('nft', `table ip services { ${chains.join('; ')}; }`);
    await outside.host.tcp(node.addresses[0]!, { port: 30_081 });
    node.host.run('iptables', '-P', 'FORWARD', 'DROP');
    await node.order({ op: 'ensure' });
    expect(await outside.host.tcp(node.addresses[0]!, { port: 30_080 })).toContain(node.addresses[0]);
    await expect(outside.host.tcp(node.addresses[0]!, { port: 30_081, timeoutMs: 300 })).rejects.toThrow('timeout');
  });
});

describe('nodes on two networks with a router in between', () => {
  const network = useNetwork();
  let near: TestNode;
  let neighbour: TestNode;
  let far: TestNode;
  let p1: TestPod;
  let p2: TestPod;
  let p3: TestPod;
  const everyone = (): TestNode[] => [near, neighbour, far];

  const restart = async (backend: 'none' | 'host-gw' | 'vxlan'): Promise<void> => {
    await Promise.all(everyone().map((node) => node.start({ backend })));
  };

  beforeAll(async () => {
    [near, neighbour, far] = await Promise.all([network.add(1), network.add(2), network.add(3, 'far')]);
    await restart('none');
    [p1, p2, p3] = await Promise.all([near.pod('a'), neighbour.pod('b'), far.pod('c')]);
  });

  test('without a backend, there are no routes between nodes and no announcements', async () => {
    expect(await near.condition()).toBeNull();
    expect(near.routes()).toEqual([]);
    const { metadata } = await network.nodes.get('node1');
    expect(metadata.annotations).toBeUndefined();
  });

  test('vxlan works across the router, also for existing pods with a larger MTU', async () => {
    await restart('vxlan');
    for (const [from, to] of [
      [p1, p2],
      [p1, p3],
      [p3, p2],
    ] as const) {
      await reaches(from, to);
      await reaches(to, from);
    }
    expect(await near.order({ op: 'mtu' })).toBe(1450);
    // Existing pods still have an MTU of 1500 bytes, which is too large for the tunnel. They receive ICMP messages and
    // send smaller packets.
    const size = 5_000_000;
    expect(await p1.tcp(p3.address, { size, timeoutMs: 20_000 })).toBe(`${p1.address} ${size}`);
    expect(await p1.udp(p3.address, { size: 1472 })).toBe(`${p1.address} 1472`);
  });

  test('host-gw replaces vxlan, and reports the node that it cannot reach with a remedy', async () => {
    await restart('host-gw');
    await reaches(p1, p2);
    await reaches(p2, p1);
    for (const node of everyone()) expect(node.host.run('ip', 'link')).not.toContain('wherry.1');
    expect(near.routes()).toEqual(['10.244.2.0/24 via 198.19.79.2 dev eth0']);
    expect(far.routes()).toEqual([]);
    expect(await near.condition()).toMatchObject({ status: 'False', reason: 'PodNetworkIsUp' });
    await eventually(() =>
      expect(near.log).toContain('node node3 (198.19.80.3) is behind a router, which host-gw does not support'),
    );
    const said = await until(
      () => far.condition(),
      (condition) => condition?.status === 'True',
    );
    expect(said).toMatchObject({
      reason: 'NodeNotOnLink',
      message: expect.stringContaining('--pod-network-backend=vxlan') as string,
    });
  });

  test('different backends on two nodes are reported', async () => {
    await far.start({ backend: 'vxlan' });
    await eventually(() => expect(far.log).toContain('has the pod network backend host-gw, and this node vxlan'));
    await eventually(() => expect(near.log).toContain('has the pod network backend vxlan, and this node host-gw'));
  });

  test('everything is removed when the backend is disabled', async () => {
    await restart('none');
    for (const node of everyone()) {
      expect(node.routes()).toEqual([]);
      expect(node.host.run('ip', 'link')).not.toContain('wherry.1');
      await until(
        () => network.nodes.get(node.host.name),
        ({ metadata }) => Object.keys(metadata.annotations ?? {}).length === 0,
      );
    }
  });
});

describe('a node with flannel in the cluster', () => {
  const network = useNetwork();
  let ours: TestNode;
  let theirs: TestNode;
  let pod: TestPod;

  /** Configures a node as flannel does: the device, the routes to other nodes, and the annotations. */
  const flannel = async (mac: string): Promise<void> => {
    const lines = [
      `link add flannel.1 address ${mac} type vxlan id 1 local ${theirs.address} dev eth0 dstport 8472 nolearning`,
      'addr add 10.244.2.0/32 dev flannel.1',
      'link set flannel.1 up',
      `neigh replace 10.244.1.0 lladdr 0a:58:0a:f4:01:00 dev flannel.1 nud permanent`,
      'route add 10.244.1.0/24 via 10.244.1.0 dev flannel.1 onlink',
    ];
    theirs.host.ip(...lines);
    const fdb = `fdb add 0a:58:0a:f4:01:00 dev flannel.1 dst ${ours.address} self permanent`;
    theirs.host.run('bridge', ...fdb.split(' '));
    const prefix = 'flannel.alpha.coreos.com';
    const annotations = {
      [`${prefix}/backend-type`]: 'vxlan',
      [`${prefix}/backend-data`]: JSON.stringify({ VNI: 1, VtepMAC: mac }),
      [`${prefix}/public-ip`]: theirs.address,
      [`${prefix}/kube-subnet-manager`]: 'true',
    };
    await network.nodes.patch('node2', { metadata: { annotations } }, { type: 'merge' });
  };

  beforeAll(async () => {
    [ours, theirs] = await Promise.all([network.add(1), network.add(2)]);
    await ours.start();
    pod = await ours.pod('a');
    theirs.host.run('ip', 'addr', 'add', '10.244.2.5/32', 'dev', 'lo');
  });

  test('can be reached, and reaches the other nodes', async () => {
    await flannel('3e:0d:11:22:33:44');
    await reaches(pod, { addresses: ['10.244.2.5'] });
    expect(await theirs.host.tcp(pod.address, { source: '10.244.2.5' })).toBe('10.244.2.5 10');
  });

  test('can still be reached after its device was created again with another hardware address', async () => {
    theirs.host.run('ip', 'link', 'del', 'flannel.1');
    await flannel('3e:0d:55:66:77:88');
    await reaches(pod, { addresses: ['10.244.2.5'] });
    expect(ours.host.run('bridge', 'fdb', 'show', 'dev', 'wherry.1')).toBe(
      '3e:0d:55:66:77:88 dst 198.19.79.2 self permanent\n',
    );
  });

  test('keeps its annotations if Wherry’s backend is disabled there', async () => {
    await theirs.start({ backend: 'none' });
    await theirs.order({ op: 'ensure' });
    const { metadata } = await network.nodes.get('node2');
    expect(Object.keys(metadata.annotations ?? {})).toHaveLength(4);
    expect(theirs.host.run('ip', 'link')).toContain('flannel.1');
  });
});

describe('a kubelet with the permissions of a node', () => {
  const network = useNetwork();
  let node: TestNode;

  beforeAll(async () => {
    node = await network.add(1);
    await network.add(2);
  });

  test('reports a missing permission, and works when it is granted', async () => {
    await node.start({ config: await network.config('system:node:node1', ['system:nodes']), backend: 'host-gw' });
    const refused = await until(
      () => node.condition(),
      (condition) => condition !== null,
    );
    expect(refused).toMatchObject({ status: 'True', reason: 'NodesNotReadable' });
    expect(refused?.message).toContain('bind the ClusterRole wherry:pod-network to the group system:nodes');
    const apiGroup = 'rbac.authorization.k8s.io';
    const metadata = { name: 'wherry:pod-network' };
    await network.api.client.resource(clusterRoles).create({
      metadata,
      rules: [{ apiGroups: [''], resources: ['nodes'], verbs: ['list', 'watch'] }],
    });
    await network.api.client.resource(clusterRoleBindings).create({
      metadata,
      roleRef: { apiGroup, kind: 'ClusterRole', name: metadata.name },
      subjects: [{ apiGroup, kind: 'Group', name: 'system:nodes' }],
    });
    await eventually(async () => expect(await node.condition()).toMatchObject({ status: 'False' }));
    expect(node.routes()).toEqual(['10.244.2.0/24 via 198.19.79.2 dev eth0']);
    await until(
      () => network.nodes.get('node1'),
      (found) => found.metadata.annotations?.['wherry.io/pod-network'] === 'host-gw',
    );
  });
});
