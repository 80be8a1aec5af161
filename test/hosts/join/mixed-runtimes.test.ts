// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { daemonSets, networkPolicies, nodes, type Pod, pods, readyCondition, services } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ensureNodeImage } from '../../../apps/wherry/src/add-ons/images/node-image.ts';
import { requireHostRuntime } from '../../../apps/wherry/src/runtimes/open-runtime.ts';
import { Cluster, loadPeerImage } from '../../harness/hosts/cluster.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { joinLines } from '../../harness/hosts/join-lines.ts';
import { type Peer, peerPod } from '../../harness/hosts/peers.ts';
import { filesBelow } from '../../harness/hosts/traces.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { programPath } from '../../harness/programs.ts';
import { eventually } from '../../harness/wait.ts';

const namespace = 'default';
let hosts: Hosts;
let cluster: Cluster;

/** On a real host, these are /etc/cni/net.d and /opt/cni/bin. */
const cniFolder = (host: Host, name: 'net.d' | 'bin'): string => join(host.folder, 'containerd', name);

/** The hosts have containerd 2.1, Docker and containerd 1.7. With the built-in network, all are control planes. */
const backend = process.env['WHERRY_POD_NETWORK'] ?? 'vxlan';
const hasAddOn = backend === 'none';
let all: { pod: Pod; peer: Peer }[];

beforeAll(async () => {
  hosts = await startHosts(3);
  const [first, withDocker, last] = hosts.all as [Host, Host, Host];
  await first.useContainerd('containerd-2.1', hasAddOn ? cniFolder(first, 'bin') : undefined);
  await last.useContainerd('containerd-1.7', hasAddOn ? cniFolder(last, 'bin') : undefined);
  process.env['PATH'] = first.containerd?.path;
  const printed = await first.wherryOk(['init', ...first.flags, '--upload-certs', `--pod-network-backend=${backend}`]);
  expect(printed.includes('Nodes are not ready until you install a network add-on')).toBe(hasAddOn);
  const kubeletExtraArgs = {
    'cni-conf-dir': cniFolder(withDocker, 'net.d'),
    'cni-bin-dir': cniFolder(withDocker, 'bin'),
  };
  const config = join(hosts.folder, 'join.yaml');
  writeFileSync(
    config,
    JSON.stringify({
      apiVersion: 'wherry.io/v1',
      kind: 'JoinConfiguration',
      nodeRegistration: { kubeletExtraArgs },
    }),
  );
  const line = joinLines(printed)[hasAddOn ? 'worker' : 'controlPlane'];
  await withDocker.wherryOk([...line, ...withDocker.flags, `--config=${config}`]);
  await last.wherryOk([...line, ...last.flags]);
  await loadPeerImage(hosts.all);
  cluster = new Cluster(hosts, 1);
}, 600_000);
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await hosts?.[Symbol.asyncDispose]();
});

const nodeStates = async (): Promise<string[]> =>
  (await cluster.client.resource(nodes).list()).items.map(({ status }) => {
    const ready = readyCondition({ status })?.status;
    return `${/^\w+:\/\/(\d\.\d)?/.exec(status?.nodeInfo?.containerRuntimeVersion ?? '')?.[0]} ${ready}`;
  });
const states = (ready: string): string[] =>
  ['containerd://2.1', 'docker://', 'containerd://1.7'].map((name) => `${name} ${ready}`);

test.runIf(hasAddOn)('the nodes become ready when a DaemonSet has installed the network', async () => {
  expect(await nodeStates()).toEqual(states('False'));
  const published = await cluster.first.kubectl([
    'get',
    'configmap',
    'kubeadm-config',
    '-n',
    'kube-system',
    '-o',
    'yaml',
  ]);
  expect(published).toContain('podSubnet: 10.244.0.0/16');
  await installAddOn();
  await eventually(async () => expect(await nodeStates()).toEqual(states('True')), 240_000);
  await cluster.ready('kube-system', 'app=network', 3);
  const written =
    'jsonpath={.items[*].metadata.annotations.example\\.com/backend} {..conditions[?(@.type=="NetworkUnavailable")].reason}';
  await eventually('the add-on has written to its nodes', async () =>
    /^(host-gw ){3}(AddOnIsUp ?){3}$/.test(await cluster.first.kubectl(['get', 'nodes', '-o', written])),
  );
});

test('pods reach each other with their own addresses', async () => {
  expect(await nodeStates()).toEqual(states('True'));
  all = await Promise.all(
    hosts.all.map(async ({ name }) => {
      const wanted = peerPod({
        name: `on-${name}`,
        node: name,
        labels: { app: 'peer', host: name },
        serve: ['tcp:80'],
      });
      await cluster.client.resource(pods).create(wanted);
      const pod = await cluster.readyPod(namespace, wanted.metadata.name);
      return { pod, peer: await cluster.peer(pod) };
    }),
  );
  for (const { pod, peer } of all)
    for (const { pod: other } of all)
      expect(await peer.ask('tcp', other.status!.podIP!, 80)).toBe(`${other.metadata.name} ${pod.status?.podIP}`);
});

test('pods reach a Service on each node by its DNS name', async () => {
  for (const { name } of hosts.all)
    await cluster.client
      .resource(services)
      .create({ metadata: { name, namespace }, spec: { selector: { host: name }, ports: [{ port: 80 }] } });
  for (const { peer } of all)
    for (const { name } of hosts.all)
      expect(
        await eventually(`${peer.name} reaches ${name}`, () => peer.ask('tcp', name, 80, 2_000), 180_000),
      ).toContain(`on-${name} `);
});

test('a NetworkPolicy admits only one of the pods, on each runtime', async () => {
  const from = [{ podSelector: { matchLabels: { host: 'host1' } } }];
  const spec = { podSelector: { matchLabels: { app: 'peer' } }, ingress: [{ from }] };
  await cluster.client.resource(networkPolicies).create({ metadata: { name: 'only-first', namespace }, spec });
  const [allowed, second, third] = all as [(typeof all)[0], (typeof all)[0], (typeof all)[0]];
  for (const [client, server] of [
    [second, third],
    [third, second],
    [second, allowed],
  ] as const) {
    const ask = () => client.peer.ask('tcp', server.pod.status!.podIP!, 80, 1_000).catch(String);
    await eventually(async () => expect(await ask()).toContain('timeout'));
    expect(await allowed.peer.ask('tcp', server.pod.status!.podIP!, 80)).toContain(server.pod.metadata.name);
  }
});

test('top, exec, status and doctor work across the runtimes', async () => {
  const { first } = cluster;
  const hasThree = async (kind: string): Promise<boolean> =>
    (await first.kubectl(['top', kind, '--no-headers'])).match(/^\S+ +\d+m .* [1-9]\d*Mi/gm)?.length === 3;
  for (const kind of ['nodes', 'pods']) await eventually(`top shows three ${kind}`, () => hasThree(kind), 180_000);
  for (const { pod } of all)
    expect(await first.kubectl(['exec', pod.metadata.name, '--', 'cat', '/etc/hostname'])).toBe(
      `${pod.metadata.name}\n`,
    );
  // Both commands report a problem if an answer takes seconds, as it can on a busy machine.
  await eventually(() => first.wherryOk(['status']));
  expect(await eventually(() => first.wherryOk(['doctor']))).toMatch(/^containerd +ok +2\.1\S+ CRI v1/m);
});

test.skipIf(hasAddOn)('two members accept a write while the first is cut off, and it catches up', async () => {
  await cluster.first.cutOff();
  const input = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'late' } });
  await eventually(() =>
    cluster
      .host('host2')
      .kubectl(['--server=https://127.0.0.1:6443', '--request-timeout=5s', 'apply', '-f-'], { input }),
  );
  await cluster.first.restore();
  await eventually(() => cluster.first.kubectl(['get', 'configmap', 'late']));
});

test('no error keeps repeating in the journals', () => expectQuietJournals(hosts.all));

test('reset leaves no container, image, address or mount', async () => {
  for (const host of hosts.all.toReversed()) {
    await host.wherryOk(['reset', '--force']);
    expect([filesBelow(host.home), await host.ok(['iptables-save'])]).toEqual([
      [],
      expect.not.stringMatching(/KUBE-|WHERRY-|CNI-DN/),
    ]);
    const ipam = join(host.folder, 'ipam/cbr0');
    if (hasAddOn) expect(readdirSync(ipam).filter((name) => /^\d/.test(name))).toEqual([]);
    const { containerd } = host;
    if (containerd === undefined) continue;
    expect([
      await containerd.ctr('containers', 'list', '-q'),
      await containerd.ctr('images', 'list', '-q'),
      host.mountsBelow(containerd.folder),
    ]).toEqual(['', '', []]);
    expect(existsSync(join(containerd.cniFolder, '00-wherry.conflist'))).toBe(false);
  }
});

/** Creates the objects of Flannel's manifest. Each host has its own DaemonSet, because the hosts share a file system. */
async function installAddOn(): Promise<void> {
  const kubectl = (line: string) => cluster.first.kubectl(['-n', 'kube-system', ...line.split(' ')]);
  await kubectl('create serviceaccount network');
  await kubectl('create clusterrole network --verb=list,patch --resource=nodes,nodes/status');
  await kubectl('create clusterrolebinding network --clusterrole=network --serviceaccount=kube-system:network');
  const plugins = ['bridge', 'host-local', 'loopback', 'portmap'];
  for (const host of hosts.all) {
    // Flannel adds these rules itself.
    for (const side of ['-s', '-d'])
      await host.ok(['iptables', '-A', 'FORWARD', side, '10.244.0.0/16', '-j', 'ACCEPT']);
    mkdirSync(join(host.folder, 'containerd'), { recursive: true });
    const image = await ensureNodeImage(await requireHostRuntime(host.runtimeEndpoint), {
      name: 'wherry-test/network:1',
      content: 'network',
      script: { source: new URL('network-add-on.ts', import.meta.url).pathname, target: '/srv/network.ts' },
      files: plugins.map((name) => ({ source: programPath(`cni-plugins/${name}`), target: `/plugins/${name}` })),
      programs: ['ip'],
      env: {
        PATH: '/usr/local/bin:/usr/bin:/bin:/usr/sbin:/sbin',
        NODE_EXTRA_CA_CERTS: '/var/run/secrets/kubernetes.io/serviceaccount/ca.crt',
      },
    });
    const labels = { app: 'network', host: host.name };
    const env = [
      { name: 'NODE_NAME', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } },
      { name: 'IPAM_FOLDER', value: join(host.folder, 'ipam') },
    ];
    const spec = {
      nodeSelector: { 'kubernetes.io/hostname': host.name },
      hostNetwork: true,
      priorityClassName: 'system-node-critical',
      tolerations: [{ operator: 'Exists', effect: 'NoSchedule' }],
      serviceAccountName: 'network',
      initContainers: [
        { name: 'install', image, args: ['install'], volumeMounts: [{ name: 'bin', mountPath: '/opt/cni/bin' }] },
      ],
      containers: [
        {
          name: 'run',
          image,
          env,
          securityContext: { capabilities: { add: ['NET_ADMIN', 'NET_RAW'] } },
          volumeMounts: [
            { name: 'conf', mountPath: '/etc/cni/net.d' },
            { name: 'lock', mountPath: '/run/xtables.lock' },
          ],
        },
      ],
      volumes: [
        { name: 'bin', hostPath: { path: cniFolder(host, 'bin') } },
        { name: 'conf', hostPath: { path: cniFolder(host, 'net.d') } },
        { name: 'lock', hostPath: { path: '/run/xtables.lock', type: 'FileOrCreate' } },
      ],
    };
    await cluster.client.resource(daemonSets).create({
      metadata: { name: `network-${host.name}`, namespace: 'kube-system' },
      spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
    });
  }
}
