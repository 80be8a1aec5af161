import { randomBytes } from 'node:crypto';
import { appendFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, sharedCluster } from '../../harness/hosts/cluster.ts';
import { controlPort, type Peer, peerImage, peerPod } from '../../harness/hosts/peers.ts';
import { Space } from '../../harness/hosts/space.ts';
import { nodes, type Pod, pods, readyCondition } from '@wherry/api';
import { isSoak } from '../../harness/soak.ts';
import { eventually } from '../../harness/wait.ts';

/** One pod on every node of a cluster with VXLAN. */
let cluster: Cluster;
let space: Space;
let all: { pod: Pod; peer: Peer }[];
beforeAll(async () => {
  cluster = await sharedCluster();
  space = await Space.open(cluster, 'pods');
  const wanted = cluster.hosts.all.map(({ name }) => ({ name: `on-${name}`, node: name, serve: ['tcp:80', 'udp:80'] }));
  all = [...(await space.peers(wanted)).values()];
});
afterAll(async () => {
  await space?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
});

const addressOf = ({ status }: Pod): string => status?.podIP as string;

test('there are five nodes, and the three control planes run no pods of users', async () => {
  const { items } = await cluster.client.resource(nodes).list();
  const label = 'node-role.kubernetes.io/control-plane';
  expect(
    items.map(({ metadata, spec, status }) => ({
      name: metadata.name,
      ready: readyCondition({ status })?.status,
      address: status?.addresses?.find(({ type }) => type === 'InternalIP')?.address,
      role: metadata.labels?.[label],
      taints: spec.taints?.map(({ key, effect }) => `${key}:${effect}`),
    })),
  ).toEqual([
    ...cluster.controlPlanes.map(({ name, address }) => {
      return { name, ready: 'True', address, role: '', taints: [`${label}:NoSchedule`] };
    }),
    ...cluster.workers.map(({ name, address }) => ({
      name,
      ready: 'True',
      address,
      role: undefined,
      taints: undefined,
    })),
  ]);
  expect(new Set(items.map(({ spec }) => spec.podCIDR)).size).toBe(5);
});

test('every pod reaches all others, which see its own address', async () => {
  for (const { pod, peer } of all)
    for (const { pod: other } of all)
      for (const protocol of ['tcp', 'udp'] as const)
        expect(await peer.ask(protocol, addressOf(other), 80)).toBe(`${other.metadata.name} ${addressOf(pod)}`);
});

test('every host reaches all pods, and every pod all hosts', async () => {
  for (const host of cluster.hosts.all) {
    const agent = await cluster.agent(host);
    await agent.one({ do: 'serve', protocol: 'tcp', port: 8081 });
    for (const { pod, peer } of all) {
      expect(await agent.ask('tcp', addressOf(pod), 80)).toContain(`${pod.metadata.name} `);
      // As with flannel, other hosts than the pod's own see the address of its node.
      const node = cluster.host(pod.spec.nodeName as string);
      const seen = node === host ? addressOf(pod) : node.address;
      expect(await peer.ask('tcp', host.address, 8081)).toBe(`${host.name} ${seen}`);
    }
  }
});

test('hosts outside the cluster see the address of the node', async () => {
  const outside = await cluster.agent(cluster.hosts.outside);
  for (const protocol of ['tcp', 'udp'] as const) {
    await outside.one({ do: 'serve', protocol, port: 9000 });
    for (const { pod, peer } of all)
      expect(await peer.ask(protocol, cluster.hosts.outside.address, 9000)).toBe(
        `outside ${cluster.host(pod.spec.nodeName as string).address}`,
      );
  }
});

test('a megabyte passes between nodes, and the MTU of pods leaves room for the tunnel', async () => {
  const [from, to] = [all.at(-1)!, all.at(-2)!];
  const body = JSON.stringify([{ do: 'lookup', name: 'x'.repeat(1 << 20) }]);
  const url = `http://${addressOf(to.pod)}:${controlPort}/do`;
  expect(await from.peer.one({ do: 'http', url, method: 'POST', body, timeoutMs: 20_000 })).toMatch(/^200 .*error/);
  const mtu = await cluster.first.kubectl([
    'exec',
    '-n',
    space.name,
    from.pod.metadata.name as string,
    '--',
    'cat',
    '/sys/class/net/eth0/mtu',
  ]);
  expect(mtu.trim()).toBe('1450');
});

test('logs and exec work for pods on every node', async () => {
  for (const { pod } of all) {
    const name = pod.metadata.name as string;
    expect(await cluster.first.kubectl(['logs', '-n', space.name, name])).toBe('serving\n');
    expect((await cluster.first.kubectl(['exec', '-n', space.name, name, '--', 'cat', '/etc/hostname'])).trim()).toBe(
      name,
    );
  }
});

test('names of the cluster are resolved on every node', async () => {
  await cluster.ready('kube-system', 'k8s-app=kube-dns', 2);
  await space.service('web', { selector: { app: 'on-host4' }, ports: [{ port: 80 }] });
  for (const { peer } of all) {
    const lookup = (name: string): Promise<string> => peer.one({ do: 'lookup', name });
    const address = await eventually('the short name is resolved', () => lookup('web'));
    for (const name of ['web.pods', 'web.pods.svc', 'web.pods.svc.cluster.local', 'web.pods.svc.cluster.local.'])
      expect(await lookup(name)).toBe(address);
    expect(await lookup('kubernetes.default')).toBe('10.96.0.1');
    // Only names of the cluster are tested, because the hosts have no other DNS server.
    await expect(lookup('nobody.pods.svc.cluster.local')).rejects.toThrow('ENOTFOUND');
    expect(await peer.one({ do: 'resolve', type: 'PTR', name: address })).toBe('["web.pods.svc.cluster.local"]');
  }
});

test('image load transfers an image from one host to two others, which run it', async () => {
  const { first, workers, hosts } = cluster;
  const docker = (...args: string[]): Promise<string> => first.ok(['docker', ...args]);
  const layer = join(hosts.folder, 'layer');
  const megabytes = isSoak ? 200 : 30;
  writeFileSync(layer, '');
  for (let i = 0; i < megabytes; i++) appendFileSync(layer, randomBytes(1_000_000));
  const container = (await docker('create', peerImage)).trim();
  await docker('cp', layer, `${container}:/layer`);
  await docker('commit', container, 'shop/web:1');
  await docker('rm', container);
  rmSync(layer);

  const names = workers.map(({ name }) => name);
  const printed = await first.wherryOk(['image', 'load', 'shop/web:1', `--nodes=${names.join(',')}`]);
  for (const name of names) expect(printed).toContain(`${name}: shop/web:1 loaded, sent `);
  for (const name of names) {
    const { spec } = peerPod({ name: `loaded-${name}`, node: name, namespace: space.name });
    const containers = spec.containers.map((peer) => ({ ...peer, image: 'shop/web:1', imagePullPolicy: 'Never' }));
    const metadata = { name: `loaded-${name}`, namespace: space.name };
    await cluster.client.resource(pods).create({ metadata, spec: { ...spec, containers } });
  }
  for (const name of names) await cluster.readyPod(space.name, `loaded-${name}`);
});
