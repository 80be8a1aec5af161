import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  endpointSlices,
  type EndpointSlice,
  leases,
  namespaces,
  nodes,
  roleBindings,
  roles,
  services,
  type Service,
} from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import type { ResourceClient } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { kubeconfigText, ReachableApiserver } from './kube-proxy/apiserver.ts';
import { NodesNetwork } from './kube-proxy/nodes.ts';
import { Program, until } from './kube-proxy/processes.ts';

/** Tests an address from the pool on three nodes that only run kube-proxy, with a client on the same network. */
const address = '192.168.78.200';
const inDefault = { namespace: 'default' } as const;
/** Long enough for three daemons that start at the same time. */
const startMs = 180_000;
const tag = `lbp${process.pid % 10_000}`;
const folder = mkdtempSync(join(tmpdir(), 'load-balancer-'));
const parts = new AsyncDisposableStack();
const proxies = new Map<string, Program>();
let network: NodesNetwork;
let api: ReachableApiserver;

beforeAll(async () => {
  network = parts.use(new NodesNetwork(tag));
  const [pod] = network.pods;
  await pod?.host.serve('tcp', 8080, 'pod');
  api = parts.use(await ReachableApiserver.start(join(folder, 'apiserver.sock')));
  await applyLeaseObjects();
  const kubeconfig = join(folder, 'kubeconfig');
  writeFileSync(kubeconfig, kubeconfigText('https://127.0.0.1:6443', await api.running.configFor('system:kube-proxy')));
  await Promise.all(
    network.nodes.map(async ({ name, netns, podCidr }) => {
      const spec = { podCIDR: podCidr, podCIDRs: [podCidr] };
      await api.running.client.resource(nodes).create({ metadata: { name }, spec });
      const relay = parts.use(new Program(netns, './relay.ts', '6443', join(folder, 'apiserver.sock')));
      await relay.waitFor('listening');
      await startProxy(name);
    }),
  );
  const service = await createService();
  await createSlice(service, pod?.address ?? '');
}, startMs);
afterAll(async () => {
  await parts.disposeAsync();
  rmSync(folder, { recursive: true });
});

async function startProxy(name: string): Promise<void> {
  const netns = network.nodes.find((node) => node.name === name)?.netns ?? '';
  const flags = [
    `--kubeconfig=${join(folder, 'kubeconfig')}`,
    `--hostname-override=${name}`,
    '--cluster-cidr=10.244.0.0/16',
  ];
  const proxy = parts.use(new Program(netns, '../../../apps/kube-proxy/src/main.ts', ...flags));
  await proxy.waitFor('caches are synced');
  proxies.set(name, proxy);
}

/** Applies the objects in the manifest of the add-on that kube-proxy needs. */
async function applyLeaseObjects(): Promise<void> {
  const text = readFileSync(new URL('../../deploy/addons/load-balancer.yaml', import.meta.url), 'utf8');
  const objects = parseAllDocuments(text).map((document) => document.toJS() as KubeObject);
  const namespace = 'load-balancer-leases';
  const { client } = api.running;
  for (const [kind, resource] of Object.entries({ Namespace: namespaces, Role: roles, RoleBinding: roleBindings })) {
    const found = objects.find(
      (object) => object.kind === kind && [object.metadata.name, object.metadata.namespace].includes(namespace),
    );
    await (client.resource(resource) as ResourceClient<KubeObject>).create(found as KubeObject);
  }
}

async function createService(): Promise<Service> {
  const resource = api.running.client.resource(services);
  const annotations = { 'wherry.io/load-balancer-addresses': 'pool' };
  const ports = [{ name: 'http', port: 80, protocol: 'TCP' }];
  const service = await resource.create({
    metadata: { name: 'web', annotations, ...inDefault },
    spec: { type: 'LoadBalancer', ports },
  });
  const status = { loadBalancer: { ingress: [{ ip: address, ipMode: 'VIP' }] } };
  await resource.patch('web', { status }, { type: 'merge', subresource: 'status', ...inDefault });
  return service;
}

async function createSlice({ metadata }: Service, podAddress: string): Promise<void> {
  const slice: EndpointSlice = {
    metadata: { name: 'web-1', labels: { 'kubernetes.io/service-name': metadata.name }, ...inDefault },
    addressType: 'IPv4',
    ports: [{ name: 'http', port: 8080, protocol: 'TCP' }],
    endpoints: [{ addresses: [podAddress], nodeName: 'node1', conditions: { ready: true } }],
  };
  await api.running.client.resource(endpointSlices).create(slice);
}

const ask = (): Promise<string> => network.outside.ask('tcp', address, 80, 500);
/** Returns the indexes of the nodes whose interfaces have the address. */
const holders = (): string[] =>
  network.nodes
    .filter(({ netns }) => {
      const shown = execFileSync('ip', ['-n', netns, '-4', 'address', 'show', 'dev', 'eth0'], { encoding: 'utf8' });
      return shown.includes(`${address}/32`);
    })
    .map(({ name }) => name);
const holderOfLease = async (): Promise<string> =>
  (await api.running.client.resource(leases).get(address, { namespace: 'load-balancer-leases' })).spec.holderIdentity ??
  '';

test('can be reached from outside, and exactly one node has it', async () => {
  await until(ask, (answer) => answer.startsWith('pod '));
  expect(holders()).toEqual([await holderOfLease()]);
});

test('a client learns the hardware address of the new node after every move', async () => {
  const [first = ''] = holders();
  const other = first === 'node1' ? 'node2' : 'node1';
  const ip = (netns: string, ...args: string[]): string =>
    execFileSync('ip', ['-n', netns, ...args], { encoding: 'utf8' });
  const hardwareAddress = (text: string): string | undefined => /(?:ether|lladdr) (\S+)/.exec(text)?.[1];
  const change = (patch: object) =>
    api.running.client.resource(services).patch('web', patch, { type: 'merge', ...inDefault });
  const moveEndpoint = (node: string) => {
    const pod = network.pods.find((one) => one.node === node);
    const endpoints = [{ addresses: [pod?.address], nodeName: node, conditions: { ready: true } }];
    return api.running.client.resource(endpointSlices).patch('web-1', { endpoints }, { type: 'merge', ...inDefault });
  };
  await change({ spec: { externalTrafficPolicy: 'Local' } });
  // The client sends nothing meanwhile, so only an announcement can change its entry.
  for (const name of [other, first, other, first]) {
    await moveEndpoint(name);
    const netns = network.nodes.find((node) => node.name === name)?.netns ?? '';
    const expected = hardwareAddress(ip(netns, 'link', 'show', 'eth0'));
    await until(
      () => hardwareAddress(ip(network.outside.netns, 'neighbour', 'show', address)),
      (found) => found === expected,
    );
  }
  await change({ spec: { externalTrafficPolicy: 'Cluster' } });
  await moveEndpoint('node1');
  await until(ask, (answer) => answer.startsWith('pod '));
});

test('moves to another node when its node fails, and is never on two nodes', async () => {
  const [first = ''] = holders();
  // A paused process is the most difficult case, because the address must be removed without it.
  void proxies.get(first)?.stop('SIGSTOP');
  const seen = new Set<number>();
  const [next] = await until(
    () => {
      const all = holders();
      seen.add(all.length);
      return all;
    },
    (all) => all.length > 0 && !all.includes(first),
  );
  await until(ask, (answer) => answer.startsWith('pod '));
  expect(Math.max(...seen)).toBe(1);
  expect(await holderOfLease()).toBe(next);
  // The resumed process detects that it has lost the Lease, and does not add the address again.
  void proxies.get(first)?.stop('SIGCONT');
  expect(holders()).toEqual([next]);
});

test(
  'is removed when kube-proxy is killed, and returns with it if no other node has taken it',
  async () => {
    const [last = ''] = holders();
    for (const [name, proxy] of proxies) if (name !== last) await proxy.stop('SIGKILL');
    await proxies.get(last)?.stop('SIGKILL');
    await until(holders, (all) => all.length === 0);
    await startProxy(last);
    expect(await until(holders, (all) => all.length > 0)).toEqual([last]);
  },
  startMs,
);

test('is removed with its Lease when the Service no longer has an address', async () => {
  await api.running.client.resource(services).delete('web', inDefault);
  await until(holders, (all) => all.length === 0);
  await until(
    () => api.running.client.resource(leases).list({ namespace: 'load-balancer-leases' }),
    ({ items }) => items.length === 0,
  );
});
