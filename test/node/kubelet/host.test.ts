// These tests run in order: later ones use the state that earlier ones leave. Run the whole file, without -t.

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { events, pods, type Pod } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { runtimeUnderTest } from '../../harness/node/containerd.ts';
import { startKubeletNode, type KubeletNode } from '../../harness/node/kubelet-fixture.ts';
import { eventually } from '../../harness/wait.ts';

const namespace = 'default';
const isDocker = runtimeUnderTest === 'docker';
let node: KubeletNode;
const servers: ChildProcess[] = [];

beforeAll(async () => {
  node = await startKubeletNode();
  // These rules are typical for hosts with a firewall.
  await node.run('iptables', '-A', 'FORWARD', '-m', 'conntrack', '--ctstate', 'ESTABLISHED', '-j', 'ACCEPT');
  await node.run('iptables', '-A', 'FORWARD', '-j', 'REJECT', '--reject-with', 'icmp-host-prohibited');
  await node.startKubelet();
});
afterAll(async () => {
  for (const server of servers) server.kill('SIGKILL');
  await node?.close();
});

const isRunning = (pod: Pod): boolean => pod.status?.phase === 'Running';
const restartsOf = (pod: Pod): number => pod.status?.containerStatuses?.[0]?.restartCount ?? 0;

/** Runs a Node program in the network namespace of a pod, and waits for its first output. */
async function runInPod(name: string, program: string): Promise<string> {
  const [id = ''] = await node.runtime.ids({ pod: name, container: 'app' });
  const pid = String(await node.runtime.pidOf(id));
  const args = ['-t', pid, '-n', process.execPath, '-e', program];
  const child = spawn('nsenter', args, { stdio: ['ignore', 'pipe', 'inherit'] });
  servers.push(child);
  const [output] = (await once(child.stdout, 'data')) as [Buffer];
  return output.toString().trim();
}

const connect = (host: string, port: number): string =>
  `require('net').connect(${port}, '${host}').on('data', (data) => console.log(String(data)))
    .on('error', (error) => console.log(error.code)).setTimeout(20000, () => process.exit(console.log('timeout')))`;
const greet = (words: string): string =>
  `require('net').createServer((socket) => socket.end('${words}')).listen(8080, () => console.log('listening'))`;

test('host ports are open on localhost, and only on the configured address', async () => {
  const address = (await node.run('ip', '-4', '-o', 'addr', 'show', 'eth0')).match(/inet ([\d.]+)/)?.[1] ?? '';
  const ports = [
    { containerPort: 8080, hostPort: 31_999 },
    { containerPort: 8080, hostPort: 31_998, hostIP: '127.0.0.1' },
  ];
  const command = ['sleep', '1000'];
  await node.create('ports', { containers: [{ name: 'app', image: node.image, command, ports }] });
  await node.pod('ports', isRunning);
  await runInPod('ports', greet('hello'));
  const ask = (host: string, port: number) => node.run(process.execPath, '-e', connect(host, port));
  expect(await ask('127.0.0.1', 31_999)).toBe('hello');
  expect(await ask('127.0.0.1', 31_998)).toBe('hello');
  expect(await ask(address, 31_999)).toBe('hello');
  expect(await ask(address, 31_998)).toBe('ECONNREFUSED');
});

test('pods can connect to other hosts although the firewall of the node rejects forwarded traffic', async () => {
  const [host, port] = node.outside;
  const program = `require('net').connect(${port}, '${host}', () => console.log('connected')).on('error', console.log)`;
  expect(await runInPod('ports', program)).toBe('connected');
});

test('many pods in the host network that are created together start without delay', async () => {
  const names = Array.from({ length: 12 }, (_, index) => `host-network-${index}`);
  await Promise.all(names.map((name) => node.create(name, { hostNetwork: true })));
  for (const name of names) await node.pod(name, isRunning);
  const { items } = await node.client.resource(events).list({ namespace });
  const warnings = items.filter(({ reason, involvedObject }) => {
    return reason === 'Failed' && names.includes(involvedObject.name ?? '');
  });
  expect(warnings.map(({ message }) => message)).toEqual([]);
  for (const name of names) await node.client.resource(pods).delete(name, { namespace, gracePeriodSeconds: 0 });
});

// containerd kills only the command itself, which test/node/runtimes shows.
test.runIf(isDocker)('an exec probe that exceeds its time limit is killed with its child processes', async () => {
  // The probe runs once.
  const exec = { command: ['sh', '-c', 'sleep 54321; true'] };
  const readinessProbe = { exec, periodSeconds: 3_600, timeoutSeconds: 5 };
  const app = { name: 'app', image: node.image, command: ['sleep', '1000'], readinessProbe };
  await node.create('hanging', { containers: [app] });
  const processes = async (): Promise<number> =>
    (await node.run('ps', 'axo', 'args')).match(/sleep 54321/g)?.length ?? 0;
  await eventually('the probe runs', async () => expect(await processes()).toBeGreaterThan(0));
  await eventually('no process of the probe is left', async () => expect(await processes()).toBe(0));
  await node.pod('hanging', isRunning);
});

test('a container that cannot start is in CrashLoopBackOff', async () => {
  await node.create('unable', { containers: [{ name: 'app', image: node.image, command: ['no-such-program'] }] });
  const { status } = await node.pod('unable', (pod) => {
    return pod.status?.containerStatuses?.[0]?.state?.waiting?.reason === 'CrashLoopBackOff';
  });
  const [container] = status?.containerStatuses ?? [];
  expect(container?.state?.waiting?.message).toMatch(/^back-off \d+s restarting failed container=app/);
  expect(container?.lastState?.terminated).toMatchObject({ reason: 'StartError', exitCode: isDocker ? 127 : 128 });
});

test('a line of 40,000 characters has one timestamp', async () => {
  const command = ['sh', '-c', 'printf "%040000d\\nlast\\n" 0; sleep 1000'];
  await node.create('long-line', { containers: [{ name: 'app', image: node.image, command }] });
  const log = await eventually('the whole log', async () => {
    const text = await node.logs('long-line', 'timestamps=true');
    if (!text.endsWith('last\n')) throw new Error(`${text.length} characters`);
    return text;
  });
  expect(log).toMatch(/^\S+Z 0{40000}\n\S+Z last\n$/);
});

test('Ctrl-P and Ctrl-Q reach the program in a terminal', async () => {
  const query = { command: ['sh', '-c', 'stty raw -echo; echo ready; od -An -tx1 -N3'], container: 'app' };
  const streams = { stdin: 'true', stdout: 'true', tty: 'true' };
  const path = `/api/v1/namespaces/${namespace}/pods/long-line/exec`;
  const socket = await node.client.webSocket(path, { ...query, ...streams }, ['v4.channel.k8s.io']);
  let output = '';
  socket.on('message', (data: Buffer) => {
    if (data[0] !== 1) return;
    if (output === '' && data.length > 1) socket.send(Buffer.from([0, 0x10, 0x11, 0x71]));
    output += data.subarray(1).toString();
  });
  await once(socket, 'close');
  expect(output).toContain('10 11 71');
});

test('a restart of the engine restarts each container once', async () => {
  const before = await node.pod('ports', isRunning);
  // Docker stops its containers when it ends. containerd leaves them, so they are killed as in a reboot.
  const pids = await Promise.all((await node.runtime.ids()).map((id) => node.runtime.pidOf(id)));
  await node.runtime.kill();
  if (node.runtime.name !== 'docker') for (const pid of pids) process.kill(pid, 'SIGKILL');
  await node.runtime.start();
  const after = await node.pod('ports', (pod) => isRunning(pod) && restartsOf(pod) > restartsOf(before));
  expect(restartsOf(after)).toBe(restartsOf(before) + 1);
  const { items } = await node.client.resource(pods).list({ namespace });
  expect(items.length).toBeGreaterThan(1);
  await eventually('all containers run again', async () => {
    const pod = await node.client.resource(pods).get('long-line', { namespace });
    expect(pod.status?.containerStatuses?.[0]?.state?.running).toBeDefined();
    expect(restartsOf(pod)).toBe(1);
  });
});
