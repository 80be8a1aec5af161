// These tests run in order: later ones use the state that earlier ones leave. Run the whole file, without -t.

import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { type Container, nodes, type Pod, pods } from '@wherry/api';
import { runProgram } from '@wherry/basics';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { runProbe } from '../../../apps/kubelet/src/probes/run-probe.ts';
import { type KubeletNode, nodeAddress, startKubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { programPath } from '../../harness/programs.ts';
import { eventually } from '../../harness/wait.ts';

const [hostIpv6, nodeIpv6] = ['fd97:213::1', 'fd97:213::2'];
let node: KubeletNode;
let podServer: ChildProcess | undefined;
let podRequests = '';

beforeAll(async () => {
  // Without --node-ip, the first range makes IPv6 the primary family.
  node = await startKubeletNode([
    '--node-ip=',
    '--cluster-cidr=fd00:244::/56,10.244.0.0/16',
    '--cluster-dns=fd00:96::a',
  ]);
  await runProgram('ip', ['addr', 'add', `${hostIpv6}/64`, 'dev', 'kubelettest0', 'nodad']);
});
afterAll(async () => {
  podServer?.kill();
  await node?.close();
});

/** Serves HTTP in the network of the pod: on port 80 in both families, and on port 81 only in IPv6. */
async function serveInPod(name: string): Promise<void> {
  const [id = ''] = await node.runtime.ids({ pod: name, container: 'POD' });
  const program = `for (const port of [80, 81])
    require('http').createServer((request, response) => (console.log(request.url), response.end('hello')))
      .listen({ port, host: '::', ipv6Only: port === 81 })`;
  const enter = ['-t', String(await node.runtime.pidOf(id)), '-n'];
  podServer = spawn('nsenter', [...enter, process.execPath, '-e', program], { stdio: ['ignore', 'pipe', 'inherit'] });
  podServer.stdout?.on('data', (chunk: Buffer) => (podRequests += chunk.toString()));
}

const isReady = (pod: Pod): boolean => pod.status?.containerStatuses?.[0]?.ready === true;
const get = async (url: string): Promise<string> => (await fetch(url, { headers: { connection: 'close' } })).text();
const expectHostPort = (): Promise<void> =>
  eventually('the host port answers in both families', async () => {
    for (const host of [`[${nodeIpv6}]`, nodeAddress]) expect(await get(`http://${host}:8080`)).toBe('hello');
  });

test('a host without IPv6 is refused with a remedy before anything changes', async () => {
  const refusal = async (text: string): Promise<void> => {
    node.spawnKubelet();
    await eventually('the kubelet refuses', () => expect(node.kubeletLog()).toContain(text));
    await node.killKubelet();
  };
  await node.run('sysctl', '-qw', 'net.ipv6.conf.all.disable_ipv6=1');
  await refusal('sysctl -w net.ipv6.conf.all.disable_ipv6=0');
  await node.run('sysctl', '-qw', 'net.ipv6.conf.all.disable_ipv6=0');
  await refusal('this host has no IPv6 address');
  expect((await node.client.resource(nodes).list()).items).toEqual([]);
  expect(await node.run('ip', 'link')).not.toContain('wherry');
});

test('a pod gets both addresses, and its probes and host port work over IPv6', async () => {
  await node.run('ip', 'addr', 'add', `${nodeIpv6}/64`, 'dev', 'eth0', 'nodad');
  node.spawnKubelet(['--pod-network-rules=nftables']);
  await node.assignPodCidr(['fd00:244:0:9::/64', '10.244.9.0/24']);
  await node.readiness('True');
  const { status: nodeStatus } = await node.client.resource(nodes).get('node');
  expect(nodeStatus?.addresses?.map(({ address }) => address)).toEqual([nodeIpv6, nodeAddress, 'node']);

  const env = ['podIPs', 'hostIPs'].map((name) => ({
    name,
    valueFrom: { fieldRef: { fieldPath: `status.${name}` } },
  }));
  const app: Container = {
    name: 'app',
    image: node.image,
    env,
    command: ['sh', '-c', 'echo started; exec sleep 1000'],
    ports: [{ containerPort: 80, hostPort: 8080 }],
    startupProbe: { tcpSocket: { port: 81 }, periodSeconds: 1, failureThreshold: 300 },
    readinessProbe: { httpGet: { port: 81 }, periodSeconds: 1 },
    lifecycle: { preStop: { httpGet: { port: 81, path: '/stop' } } },
  };
  await node.create('web', { containers: [app], terminationGracePeriodSeconds: 3 });
  await node.pod('web', ({ status }) => status?.phase === 'Running');
  await serveInPod('web');
  const { status } = await node.pod('web', isReady);
  const podIps = (status?.podIPs ?? []).map(({ ip }) => ip);
  expect(podIps.join()).toMatch(/^fd00:244:0:9::\w+,10\.244\.9\.\d+$/);
  expect(status?.hostIPs).toEqual([{ ip: nodeIpv6 }, { ip: nodeAddress }]);
  const { output } = await node.exec('web', ['sh', '-c', 'echo $podIPs $hostIPs; cat /etc/hosts /etc/resolv.conf']);
  expect(output).toContain(`${podIps.join()} ${nodeIpv6},${nodeAddress}\n`);
  expect(output).toContain(podIps.map((ip) => `${ip}\tweb\n`).join(''));
  expect(output).toContain('nameserver fd00:96::a\n');
  expect(await node.logs('web')).toBe('started\n');
  await expectHostPort();
  // Neither the kubelet nor a CNI plugin has used iptables.
  expect(await node.run('nft', 'list', 'tables')).toBe('table ip6 wherry\ntable ip wherry');
  expect(await node.run('sh', '-c', 'iptables-legacy-save; ip6tables-legacy-save')).not.toContain('-A ');
});

test('port-forward reaches a server that listens only in IPv6', async () => {
  const kubectl = spawn(programPath('kubectl-1.36'), [
    `--kubeconfig=${node.kubeconfig}`,
    'port-forward',
    'pod/web',
    ':81',
  ]);
  onTestFinished(() => void kubectl.kill());
  const [first] = (await once(kubectl.stdout, 'data')) as [Buffer];
  expect(await get(`http://${/127\.0\.0\.1:\d+/.exec(first.toString())?.[0]}`)).toBe('hello');
});

test('a change to iptables restarts no pod, and a deleted pod runs its hook and leaves nothing', async () => {
  const before = await node.runtime.ids({ pod: 'web' });
  await node.killKubelet();
  await node.startKubelet();
  await eventually('the tables are gone', async () =>
    expect(await node.run('nft', 'list', 'tables')).not.toContain('wherry'),
  );
  await expectHostPort();
  expect(await node.runtime.ids({ pod: 'web' })).toEqual(before);
  await node.client.resource(pods).delete('web', { namespace: 'default' });
  await node.gone('web');
  expect(podRequests).toContain('/stop');
  await eventually('nothing is left', async () => expect(await node.traces()).toEqual([]));
});

test('a gRPC probe reaches an IPv6 address', async () => {
  const server = createServer((_, response) => response.end(Buffer.from([0, 0, 0, 0, 2, 8, 1]))).listen(0, hostIpv6);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const grpc = { port: (server.address() as AddressInfo).port };
  expect(await runProbe({ ip: hostIpv6 } as never, { grpc, timeoutSeconds: 60 })).toEqual({ ok: true, message: '' });
});
