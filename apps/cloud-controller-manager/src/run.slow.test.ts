import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { configMaps, events, type Node, nodes, pods, type Pod, type Service, services } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { createLogger } from '@wherry/daemon';
import { mainFileOf } from '@wherry/harness/programs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { HostsProvider } from './hosts/provider.ts';
import type { ProviderFactory } from './provider.ts';
import { runNodeAndServiceControllers } from './run.ts';

let api: TestApiserver;
/** Stands for the kube-proxy of the only node, which has the address 127.0.0.1. */
let kubeProxy: Server;
let inUse: string[] = ['tcp/22'];
const log = createLogger('test');
log.level = 'silent';

beforeAll(async () => {
  api = await startTestApiserver();
  kubeProxy = createServer((request, response) => {
    const asked = new URL(request.url ?? '', 'http://node').searchParams.get('ports')?.split(',') ?? [];
    response.end(JSON.stringify({ inUse: inUse.filter((port) => asked.includes(port)) }));
  });
  await new Promise<void>((resolve) => kubeProxy.listen(0, '127.0.0.1', resolve));
  await createNode('one', '127.0.0.1');
});
afterAll(async () => {
  kubeProxy?.close();
  await api?.close();
});
const inDefault = { namespace: 'default' } as const;

async function createNode(name: string, address: string, spec: Node['spec'] = {}, ready = 'True'): Promise<void> {
  const resource = api.client.resource(nodes);
  await resource.create({ metadata: { name }, spec });
  const conditions = [{ type: 'Ready', status: ready }];
  const addresses = address === '' ? [] : [{ type: 'InternalIP', address }];
  await resource.patch(name, { status: { conditions, addresses } }, { type: 'merge', subresource: 'status' });
}

async function start(createProvider: ProviderFactory): Promise<AsyncDisposable> {
  const client = new RestClient(api.config);
  const stop = new AbortController();
  const running = runNodeAndServiceControllers(client, createProvider, { log }, stop.signal).catch((error: unknown) => {
    if (!stop.signal.aborted) throw error;
  });
  return {
    async [Symbol.asyncDispose]() {
      stop.abort();
      await running;
      await client[Symbol.asyncDispose]();
    },
  };
}

const startHosts = (): Promise<AsyncDisposable> =>
  start((context) => new HostsProvider(context, { kubeProxyPort: (kubeProxy.address() as AddressInfo).port }));

const create = (name: string, port: number, spec: Partial<Service['spec']> = {}): Promise<Service> =>
  api.client.resource(services).create({
    metadata: { name, namespace: 'default' },
    spec: { type: 'LoadBalancer', selector: { app: name }, ports: [{ port, protocol: 'TCP' }], ...spec },
  });
const get = (name: string): Promise<Service> => api.client.resource(services).get(name, inDefault);
const addressOf = async (name: string): Promise<string | undefined> =>
  (await get(name)).status?.loadBalancer?.ingress?.[0]?.ip;
const remove = async (name: string): Promise<void> => {
  await api.client.resource(services).delete(name, inDefault);
  await eventually(() => expect(get(name)).rejects.toThrow('not found'));
};
async function eventsOf(name: string): Promise<string[]> {
  const { items } = await api.client.resource(events).list({ fieldSelector: `involvedObject.name=${name}` });
  return items.map(({ reason, message }) => `${reason}: ${message}`);
}

describe('on hosts without a cloud, a Service of type LoadBalancer', () => {
  test('has the address of the node, the annotation for kube-proxy and a finalizer, until its type changes', async () => {
    await using _running = await startHosts();
    await create('web', 80);
    await eventually(async () => expect(await addressOf('web')).toBe('127.0.0.1'));
    const { metadata, status } = await get('web');
    expect(metadata.finalizers).toEqual(['service.kubernetes.io/load-balancer-cleanup']);
    expect(metadata.annotations).toEqual({ 'wherry.io/load-balancer-addresses': 'nodes' });
    expect(status?.loadBalancer?.ingress).toEqual([{ ip: '127.0.0.1', ipMode: 'Proxy' }]);
    await eventually(async () =>
      expect(await eventsOf('web')).toEqual([
        'EnsuringLoadBalancer: Ensuring load balancer',
        'EnsuredLoadBalancer: Ensured load balancer',
      ]),
    );
    await api.client.resource(services).patch('web', { spec: { type: 'ClusterIP' } }, { type: 'merge', ...inDefault });
    await eventually(async () => expect((await get('web')).metadata.finalizers).toBeUndefined());
    expect(await addressOf('web')).toBeUndefined();
    await remove('web');
  });

  test('gets a warning if another load balancer replaces its address', async () => {
    await using _running = await startHosts();
    await create('contested', 80);
    await eventually(async () => expect(await addressOf('contested')).toBe('127.0.0.1'));
    const status = { loadBalancer: { ingress: [{ ip: '192.0.2.1' }] } };
    await api.client
      .resource(services)
      .patch('contested', { status }, { type: 'merge', subresource: 'status', ...inDefault });
    await eventually(async () =>
      expect((await eventsOf('contested')).join()).toMatch(
        /LoadBalancerConflict: .*wherry addon disable load-balancer/,
      ),
    );
    await remove('contested');
  });

  test('has its address when the program runs as a process, with a leader election', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'cloud-controller-manager-'));
    const kubeconfig = join(folder, 'kubeconfig');
    const { servers, ca, cert, key } = api.config;
    const data = (pem: string | undefined): string => Buffer.from(pem ?? '').toString('base64');
    const cluster = { server: servers[0], 'certificate-authority-data': data(ca) };
    const user = { 'client-certificate-data': data(cert), 'client-key-data': data(key) };
    const contexts = [{ name: 'c', context: { cluster: 'c', user: 'u' } }];
    const clusters = [{ name: 'c', cluster }];
    const users = [{ name: 'u', user }];
    writeFileSync(kubeconfig, JSON.stringify({ 'current-context': 'c', contexts, clusters, users }));
    const { port } = kubeProxy.address() as AddressInfo;
    const main = mainFileOf('cloud-controller-manager');
    const flags = [`--kubeconfig=${kubeconfig}`, `--kube-proxy-port=${port}`, '--bind-address=127.0.0.1', '--port=0'];
    await create('process', 80);
    for (const more of [[], ['--leader-elect']]) {
      const child = spawn(process.execPath, [main, ...flags, ...more], { stdio: 'ignore' });
      const exited = once(child, 'exit');
      await eventually(async () => expect(await addressOf('process')).toBe('127.0.0.1'));
      const status = { loadBalancer: { ingress: null } };
      child.kill('SIGTERM');
      expect(await exited).toEqual([0, null]);
      const options = { type: 'merge', subresource: 'status', ...inDefault } as const;
      await api.client.resource(services).patch('process', { status }, options);
    }
    rmSync(folder, { recursive: true });
    await using _running = await startHosts();
    await remove('process');
  });

  test('stays pending while a process or a pod uses its port, with an event that names both', async () => {
    await using _running = await startHosts();
    const container = { name: 'c', image: 'i', ports: [{ containerPort: 80, hostPort: 8080 }] };
    const pod = { metadata: { name: 'p', ...inDefault }, spec: { nodeName: 'one', containers: [container] } };
    await api.client.resource(pods).create(pod as Pod);
    await create('ssh', 22);
    await create('alt', 8080);
    const failed = 'SyncLoadBalancerFailed: Error syncing load balancer: failed to ensure load balancer:';
    await eventually(async () => {
      expect(await eventsOf('ssh')).toContain(`${failed} port TCP/22 of node one is used by a process`);
      expect(await eventsOf('alt')).toContain(`${failed} port TCP/8080 of node one is used by pod default/p`);
    });
    expect(await addressOf('ssh')).toBeUndefined();
    await api.client.resource(pods).delete('p', { ...inDefault, gracePeriodSeconds: 0 });
    await eventually(async () => expect(await addressOf('alt')).toBe('127.0.0.1'));
    await remove('ssh');
    await remove('alt');
  });

  test('keeps its address when this program starts again, and passes it on when it is deleted', async () => {
    {
      await using _running = await startHosts();
      await create('first', 80);
      await eventually(async () => expect(await addressOf('first')).toBe('127.0.0.1'));
    }
    await create('second', 80);
    await using _running = await startHosts();
    await eventually(async () =>
      expect(await eventsOf('second')).toContainEqual(expect.stringContaining('used by Service default/first')),
    );
    expect(await addressOf('first')).toBe('127.0.0.1');
    await remove('first');
    await eventually(async () => expect(await addressOf('second')).toBe('127.0.0.1'));
    await remove('second');
  });

  test('has the address of the node although it requests another one, with an event about this', async () => {
    await using _running = await startHosts();
    await create('choosy', 80, { loadBalancerIP: '192.0.2.77' });
    await eventually(async () =>
      expect(await eventsOf('choosy')).toContainEqual(expect.stringContaining('192.0.2.77 needs a pool of addresses')),
    );
    expect(await addressOf('choosy')).toBe('127.0.0.1');
    await remove('choosy');
  });

  test('is ignored if it has the class of another load balancer', async () => {
    await using _running = await startHosts();
    await create('foreign', 80, { loadBalancerClass: 'example.com/other' });
    await create('own', 81, { loadBalancerClass: 'wherry.io/load-balancer' });
    await eventually(async () => expect(await addressOf('own')).toBe('127.0.0.1'));
    const { metadata, status } = await get('foreign');
    expect([metadata.finalizers, metadata.annotations, status?.loadBalancer]).toEqual([undefined, undefined, {}]);
    await remove('own');
    await remove('foreign');
  });

  test('moves to the pool when there is one, and mistakes in the pool are events', async () => {
    await using _running = await startHosts();
    await create('web', 80);
    await eventually(async () => expect(await addressOf('web')).toBe('127.0.0.1'));
    const resource = api.client.resource(configMaps);
    const metadata = { name: 'load-balancer', namespace: 'kube-system' };
    await resource.create({ metadata, data: { addresses: '10.96.0.0/24 192.0.2.7' } });
    await eventually(async () => expect(await addressOf('web')).toBe('192.0.2.7'));
    expect((await get('web')).metadata.annotations).toEqual({ 'wherry.io/load-balancer-addresses': 'pool' });
    await eventually(async () =>
      expect(await eventsOf('load-balancer')).toEqual([
        expect.stringMatching(
          /^InvalidAddressPool: 10.96.0.0\/24 overlaps .*, the cluster IPs of Services; it is not used$/,
        ),
      ]),
    );
    await create('late', 81);
    await eventually(async () =>
      expect(await eventsOf('late')).toContainEqual(expect.stringContaining('the pool has no free address')),
    );
    await resource.delete('load-balancer', { namespace: 'kube-system' });
    await eventually(async () => expect(await addressOf('late')).toBe('127.0.0.1'));
    await remove('web');
    await remove('late');
  });
});

describe('nodes', () => {
  const taints = [{ key: 'node.cloudprovider.kubernetes.io/uninitialized', value: 'true', effect: 'NoSchedule' }];

  test('are initialized with the data of their machines, and deleted only when the provider reports that a machine is gone', async () => {
    const gone = new Set<string>();
    await using _running = await start(() => ({
      describeMachine: ({ metadata: { name } }) =>
        Promise.resolve({
          state: gone.has(name) ? 'gone' : 'exists',
          providerId: `test://${name}`,
          addresses: [{ type: 'InternalIP', address: '192.0.2.2' }],
          zone: 'north',
        }),
    }));
    await createNode('new', '', { taints }, 'False');
    const node = await eventually(async () => {
      const found = await api.client.resource(nodes).get('new');
      expect(found.spec?.taints).toBeUndefined();
      return found;
    });
    expect(node.spec?.providerID).toBe('test://new');
    expect(node.status?.addresses).toEqual([{ type: 'InternalIP', address: '192.0.2.2' }]);
    expect(node.metadata.labels).toMatchObject({ 'topology.kubernetes.io/zone': 'north' });
    gone.add('new').add('one');
    const conditions = [{ type: 'Ready', status: 'Unknown' }];
    await api.client.resource(nodes).patch('new', { status: { conditions } }, { type: 'merge', subresource: 'status' });
    await eventually(() => expect(api.client.resource(nodes).get('new')).rejects.toThrow('not found'));
    expect((await api.client.resource(nodes).get('one')).metadata.deletionTimestamp).toBeUndefined();
  });

  test('on hosts without a cloud get a provider ID, and stay when they are not ready', async () => {
    await using _running = await startHosts();
    await createNode('bare', '192.0.2.3', { taints }, 'Unknown');
    await eventually(async () => {
      expect((await api.client.resource(nodes).get('bare')).spec).toMatchObject({ providerID: 'wherry://bare' });
    });
    expect((await api.client.resource(nodes).get('bare')).spec?.taints).toBeUndefined();
    await api.client.resource(nodes).delete('bare');
  });
});
