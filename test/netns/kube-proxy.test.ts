import { execFileSync, spawnSync } from 'node:child_process';
import type { EndpointSlice, Service } from '@wherry/api';
import { Iptables } from '@wherry/node-iptables';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Network } from './kube-proxy/network.ts';
import {
  removeProxyRules,
  requiredSysctls,
  createModelBuilder,
  Proxier,
  UdpFlowCleaner,
  type ProxyConfig,
  type ServiceView,
} from '@wherry/kube-proxy';

/** Needs root, iptables with both backends, and network namespaces. Only changes namespaces of its own. */
const config: ProxyConfig = {
  nodeName: 'node1',
  clusterCidr: '10.244.0.0/16',
  masqueradeAll: false,
  masqueradeMark: 0x4000,
  localhostNodePorts: true,
};

const foreign = `*nat
:DOCKER - [0:0]
-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER
-A DOCKER -i docker0 -j RETURN
COMMIT
*filter
:MINE - [0:0]
-A FORWARD -j MINE
-A MINE -s 203.0.113.0/24 -j DROP
COMMIT
`;

const pods = { pod1: '10.244.0.5', pod2: '10.244.0.6' };
const clusterIP = '10.96.10.1';
const nodeIP = '192.168.77.1';
const hasConntrack = spawnSync('conntrack', ['--version']).error === undefined;

function web(
  spec: Partial<NonNullable<Service['spec']>>,
  endpoints: readonly (keyof typeof pods)[],
  more = {},
): ServiceView {
  const service = {
    metadata: { namespace: 'default', name: 'web' },
    spec: {
      type: 'NodePort',
      clusterIP,
      ports: [
        { name: 'http', port: 80, protocol: 'TCP', nodePort: 30080 },
        { name: 'echo', port: 7, protocol: 'UDP', nodePort: 30007 },
      ],
      ...spec,
    },
  } as Service;
  const slice = {
    metadata: { namespace: 'default', name: 'web-1' },
    addressType: 'IPv4',
    ports: [
      { name: 'http', port: 8080, protocol: 'TCP' },
      { name: 'echo', port: 7007, protocol: 'UDP' },
    ],
    endpoints: endpoints.map((pod) => ({
      addresses: [pods[pod]],
      nodeName: 'node1',
      conditions: { ready: true },
      ...more,
    })),
  } as EndpointSlice;
  return { service, slices: [slice] };
}

describe.each(['nft', 'legacy'] as const)('Services over iptables (%s)', (backend) => {
  const tag = `kp${process.pid % 10_000}${backend[0]}`;
  const prefix = ['ip', 'netns', 'exec', `${tag}-node`];
  let network: Network;
  let iptables: Iptables;
  let proxier: Proxier;
  const buildModel = createModelBuilder(config);
  const write = (full: boolean) => proxier.sync(buildModel(views), full);
  let views: ServiceView[] = [];

  const sync = async (...next: ServiceView[]): Promise<void> => {
    views = next;
    await write(false);
  };
  const rulesNow = (): string =>
    ['nat', 'filter']
      .map((table) => network.node.run(`iptables-${backend}-save`, '-t', table))
      .join('')
      .replace(/^#.*\n/gm, '')
      .replace(/\[\d+:\d+\]/g, '[0:0]');

  beforeAll(async () => {
    network = Network.create(tag);
    for (const { path, value } of requiredSysctls(true))
      network.node.run('sh', '-c', `echo ${value} > /proc/sys/${path}`);
    execFileSync('ip', ['netns', 'exec', `${tag}-node`, `iptables-${backend}-restore`], { input: foreign });
    for (const [name, host] of [
      ['pod1', network.pod1],
      ['pod2', network.pod2],
    ] as const) {
      await host.serve('tcp', 8080, name);
      await host.serve('udp', 7007, name);
    }
    iptables = await Iptables.open({ prefix });
    proxier = new Proxier(iptables);
    await write(true);
  });
  afterAll(async () => {
    await network[Symbol.asyncDispose]();
  });

  test('uses the iptables backend with existing rules', () => {
    expect(iptables.backend.kind).toBe(backend);
  });

  test('reject connections from everywhere if there are no endpoints', async () => {
    await sync(web({}, []));
    await expect(network.node.ask('tcp', clusterIP, 80)).rejects.toThrow('ECONNREFUSED');
    await expect(network.pod1.ask('tcp', clusterIP, 80)).rejects.toThrow('ECONNREFUSED');
    await expect(network.outside.ask('tcp', nodeIP, 30080)).rejects.toThrow('ECONNREFUSED');
    await expect(network.pod1.ask('udp', clusterIP, 7)).rejects.toThrow('ECONNREFUSED');
  });

  test('can be reached at the cluster IP from the host, with masquerading', async () => {
    await sync(web({}, ['pod2']));
    expect(await network.node.ask('tcp', clusterIP, 80)).toBe('pod2 10.244.0.1');
    expect(await network.node.ask('udp', clusterIP, 7)).toBe('pod2 10.244.0.1');
  });

  test('can be reached at the cluster IP from a pod, which keeps its address', async () => {
    expect(await network.pod1.ask('tcp', clusterIP, 80)).toBe('pod2 10.244.0.5');
    expect(await network.pod1.ask('udp', clusterIP, 7)).toBe('pod2 10.244.0.5');
  });

  test('can be reached at NodePorts from outside, from a pod, from the host and on localhost', async () => {
    expect(await network.outside.ask('tcp', nodeIP, 30080)).toBe('pod2 10.244.0.1');
    expect(await network.outside.ask('udp', nodeIP, 30007)).toBe('pod2 10.244.0.1');
    expect(await network.pod1.ask('tcp', nodeIP, 30080)).toMatch(/^pod2 /);
    expect(await network.node.ask('tcp', nodeIP, 30080)).toMatch(/^pod2 /);
    expect(await network.node.ask('tcp', '127.0.0.1', 30080)).toMatch(/^pod2 /);
  });

  test('connect a pod with itself', async () => {
    await sync(web({}, ['pod1']));
    expect(await network.pod1.ask('tcp', clusterIP, 80)).toBe('pod1 10.244.0.1');
  });

  test('distribute connections over all endpoints', async () => {
    await sync(web({}, ['pod1', 'pod2']));
    const seen = await askRepeatedly(() => network.node.ask('tcp', clusterIP, 80), 40);
    // Each endpoint is missed by all 40 connections once in 2^40 runs.
    expect([...new Set(seen)].toSorted()).toEqual(['pod1', 'pod2']);
  });

  test('send a client to the same endpoint with ClientIP affinity', async () => {
    await sync(web({ sessionAffinity: 'ClientIP' }, ['pod1', 'pod2']));
    const seen = await askRepeatedly(() => network.outside.ask('tcp', nodeIP, 30080), 20);
    expect(new Set(seen).size).toBe(1);
    const other = seen[0] === 'pod1' ? 'pod2' : 'pod1';
    await sync(web({ sessionAffinity: 'ClientIP' }, [other]));
    expect(await network.outside.ask('tcp', nodeIP, 30080)).toContain(other);
  });

  test('keep the address of outside clients with externalTrafficPolicy Local, and drop traffic without local endpoints', async () => {
    await sync(web({ externalTrafficPolicy: 'Local' }, ['pod2']));
    expect(await network.outside.ask('tcp', nodeIP, 30080)).toBe('pod2 192.168.77.2');
    await sync(web({ externalTrafficPolicy: 'Local' }, ['pod2'], { nodeName: 'node2' }));
    await expect(network.outside.ask('tcp', nodeIP, 30080, 300)).rejects.toThrow('timeout');
    expect(await network.node.ask('tcp', nodeIP, 30080)).toMatch(/^pod2 /);
  });

  test('use endpoints that are terminating but still serving if there are no others', async () => {
    await sync(web({}, ['pod1'], { conditions: { ready: false, serving: true, terminating: true } }));
    expect(await network.pod2.ask('tcp', clusterIP, 80)).toBe('pod1 10.244.0.6');
  });

  // Some hosts have no conntrack program. kube-proxy logs a warning then.
  test.skipIf(!hasConntrack)('move an active UDP client to another endpoint when its own is removed', async () => {
    const ask = (): Promise<string> => network.pod1.ask('udp', clusterIP, 7, 5_000, 5555);
    const cleaner = new UdpFlowCleaner(prefix, () => [nodeIP]);
    await sync(web({}, ['pod2']));
    expect(await ask()).toMatch(/^pod2 /);
    views = [web({}, ['pod1'])];
    await write(false);
    const udp = buildModel(views).udpPorts;
    expect(await ask()).toMatch(/^pod2 /);
    expect(await cleaner.clean(udp)).toBeGreaterThan(0);
    expect(await ask()).toMatch(/^pod1 /);
    expect(await cleaner.clean(udp)).toBe(0);
  });

  test.skipIf(!hasConntrack)('move an active UDP client to a new target port of the same endpoint', async () => {
    const ask = (): Promise<string> => network.pod1.ask('udp', clusterIP, 7, 5_000, 5556);
    const cleaner = new UdpFlowCleaner(prefix, () => [nodeIP]);
    await network.pod2.serve('udp', 7008, 'new');
    const { service, slices } = web({}, ['pod2']);
    await sync({ service, slices });
    expect(await ask()).toMatch(/^pod2 /);
    views = [
      { service, slices: slices.map((one) => ({ ...one, ports: [{ name: 'echo', port: 7008, protocol: 'UDP' }] })) },
    ];
    await write(false);
    await cleaner.clean(buildModel(views).udpPorts);
    expect(await ask()).toMatch(/^new /);
  });

  test('are the only ones that answer at their address from the pool', async () => {
    const pool = '192.168.77.200';
    network.node.run('ip', 'address', 'add', `${pool}/32`, 'dev', 'eth0');
    await network.node.serve('tcp', 6443, 'host');
    await network.node.serve('udp', 6443, 'host');
    const { service, slices } = web({ type: 'LoadBalancer' }, ['pod2']);
    const metadata = { ...service.metadata, annotations: { 'wherry.io/load-balancer-addresses': 'pool' } };
    await sync({ service: { ...service, metadata, status: { loadBalancer: { ingress: [{ ip: pool }] } } }, slices });
    for (const client of [network.outside, network.pod1, network.node]) {
      expect(await client.ask('tcp', pool, 80)).toMatch(/^pod2 /);
      expect(await client.ask('tcp', nodeIP, 6443)).toMatch(/^host /);
      for (const port of [6443, 30080]) await expect(client.ask('tcp', pool, port)).rejects.toThrow('ECONNREFUSED');
    }
    await expect(network.outside.ask('udp', pool, 6443)).rejects.toThrow('ECONNREFUSED');
    expect((await write(true)).input).toBe('');
  });

  test('restore rules that another program has removed, in the next full sync', async () => {
    await sync(web({}, ['pod2']));
    const before = rulesNow();
    network.node.run(`iptables-${backend}`, '-t', 'nat', '-F', 'KUBE-SERVICES');
    network.node.run(`iptables-${backend}`, '-t', 'nat', '-F', 'POSTROUTING');
    network.node.run(
      `iptables-${backend}`,
      '-t',
      'filter',
      '-D',
      'FORWARD',
      '-m',
      'comment',
      '--comment',
      'kubernetes forwarding rules',
      '-j',
      'KUBE-FORWARD',
    );
    await write(true);
    expect(await network.outside.ask('tcp', nodeIP, 30080)).toBe('pod2 10.244.0.1');
    expect(sortedLines(rulesNow())).toEqual(sortedLines(before));
  });

  test('recover when the chains in the kernel differ from the remembered ones', async () => {
    network.node.run(`iptables-${backend}`, '-t', 'nat', '-F');
    network.node.run(`iptables-${backend}`, '-t', 'nat', '-X');
    execFileSync('ip', ['netns', 'exec', `${tag}-node`, `iptables-${backend}-restore`, '--noflush'], {
      input: foreign.slice(0, foreign.indexOf('*filter')),
    });
    views = [web({}, ['pod1'])];
    await write(false).catch(() => write(false));
    await write(true);
    expect(await network.node.ask('tcp', clusterIP, 80)).toMatch(/^pod1 /);
  });

  test('lose their chains when they are deleted', async () => {
    await sync();
    expect(rulesNow()).not.toMatch(/KUBE-(SVC|SEP|EXT|SVL)-/);
    await expect(network.outside.ask('tcp', nodeIP, 30080)).rejects.toThrow('ECONNREFUSED');
  });

  test('lose all their rules in a cleanup, which keeps rules of other programs', async () => {
    await sync(web({}, ['pod1']));
    expect(await removeProxyRules(prefix)).toBeGreaterThan(8);
    expect(sortedLines(rulesNow())).toEqual(sortedLines(foreign + builtins));
    expect(await removeProxyRules(prefix)).toBe(0);
  });
});

const builtins = `:PREROUTING ACCEPT [0:0]
:INPUT ACCEPT [0:0]
:OUTPUT ACCEPT [0:0]
:POSTROUTING ACCEPT [0:0]
:INPUT ACCEPT [0:0]
:FORWARD ACCEPT [0:0]
:OUTPUT ACCEPT [0:0]
`;

function sortedLines(text: string): string[] {
  return text.split('\n').filter(Boolean).toSorted();
}

/** Returns the names of the servers that answered. */
async function askRepeatedly(ask: () => Promise<string>, times: number): Promise<string[]> {
  const names: string[] = [];
  for (let n = 0; n < times; n++) names.push((await ask()).split(' ')[0] ?? '');
  return names;
}
