// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { readFile } from 'node:fs/promises';
import { nodes, pods } from '@wherry/api';
import { wireguard } from '@wherry/api/wireguard';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, makeCluster } from '../../harness/hosts/cluster.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { type Hosts, startHosts } from '../../harness/hosts/hosts.ts';
import { Agent, peerPod } from '../../harness/hosts/peers.ts';
import { type Traces, tracesOf } from '../../harness/hosts/traces.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { eventually } from '../../harness/wait.ts';
import { capture } from './capture.ts';

/** A control plane, and two workers behind routers that masquerade. The tests build on each other. */
let hosts: Hosts;
let [plane, second, third] = [] as unknown as [Host, Host, Host];
let untouched: Traces[];
let cluster: Cluster;

/** A pod answers with its name, so the name is its payload. */
const podName = (host: Host): string => `confidential-${host.name}`;
const podOn = (host: Host) => cluster.readyPod('default', podName(host));

async function ask(from: Host, to: Host): Promise<void> {
  const [client, server] = [await podOn(from), await podOn(to)];
  const answer = await (await cluster.peer(client)).ask('tcp', server.status!.podIP!, 80, 2_000);
  expect(answer).toBe(`${podName(to)} ${client.status!.podIP}`);
}

async function allReach(): Promise<void> {
  for (const from of hosts.all)
    for (const to of hosts.all) await eventually(`${from.name} reaches ${to.name}`, () => ask(from, to));
}

beforeAll(async () => {
  hosts = await startHosts(3);
  [plane, second, third] = hosts.all as [Host, Host, Host];
  for (const host of [second, third]) await host.moveBehindNat();
  untouched = await Promise.all(hosts.all.map(tracesOf));
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  await hosts?.[Symbol.asyncDispose]();
});

test('init refuses a port that is in use, and changes nothing', async () => {
  {
    await using agent = await Agent.on(plane);
    await agent.serve('udp', wireguard.port);
    const printed = await plane.wherryFails(['init', ...plane.flags, '--pod-network-backend=wireguard']);
    expect(printed).toContain(`the port ${wireguard.port}/udp is in use`);
  }
  expect(await tracesOf(plane)).toEqual(untouched[0]);
});

test('workers behind NAT join', async () => {
  cluster = await makeCluster(hosts, 1, ['--pod-network-backend=wireguard']);
  for (const host of hosts.all)
    await cluster.client.resource(pods).create(peerPod({ name: podName(host), node: host.name, serve: ['tcp:80'] }));
  await expect((await cluster.agent(plane)).ask('tcp', second.address, 10_250, 1_000)).rejects.toThrow();
  await allReach();
});

test('a capture has no payload of pods, also through a Service and DNS', async () => {
  await plane.kubectl(['expose', 'pod', podName(third), '--port=80']);
  const client = await cluster.peer(await podOn(second));
  const packets = await capture(hosts.fabric, async () => {
    await allReach();
    await eventually(() => client.ask('tcp', podName(third), 80));
  });
  expect(packets).toContain(`> ${plane.address}.${wireguard.port}: UDP`);
  expect(packets).not.toMatch(/confidential|10\.244\./);
});

test('logs, exec and metrics work behind NAT', async () => {
  for (const host of [second, third]) {
    await plane.kubectl(['exec', podName(host), '--', 'sh', '-c', 'echo hello > /proc/1/fd/1']);
    await eventually(async () => expect(await plane.kubectl(['logs', podName(host)])).toContain('hello'));
    await eventually('metrics of the node', () => plane.kubectl(['top', 'node', host.name]));
    await eventually('metrics of the pod', () => plane.kubectl(['top', 'pod', podName(host)]));
  }
});

test('doctor finds no problem', async () => {
  for (const host of [plane, second])
    expect(await eventually(() => host.wherryOk(['doctor']))).toMatch(/pod traffic +ok +2 of 2/);
});

test('the network returns after kill -9 of wireguard-go, and after power cuts', async () => {
  const isTunnel = async (pid: number) =>
    (await readFile(`/proc/${pid}/comm`, 'utf8').catch(() => 'ended')) === 'wireguard-go\n';
  for (const pid of second.virtual.cgroup.processes()) if (await isTunnel(pid)) process.kill(pid, 'SIGKILL');
  await allReach();
  for (const host of [plane, third]) {
    await cluster.forgetAgent(host);
    await host.reboot();
    await allReach();
  }
});

test('a deleted node stays outside when its kubelet registers again, until the owner lets it in', async () => {
  const resource = cluster.client.resource(nodes);
  const key = (await resource.get(third.name)).metadata.annotations![wireguard.keyAnnotation]!;
  await plane.kubectl(['delete', 'node', third.name]);
  const { message } = await eventually(async () => {
    const { status } = await resource.get(third.name);
    return status?.conditions?.find(({ reason }) => reason === 'NodeNotMember') ?? false;
  });
  for (const host of [plane, second])
    await eventually(async () => expect(await host.ok(['wg', 'show', wireguard.device, 'peers'])).not.toContain(key));
  const remedy = /"kubectl (.*)"/.exec(message!)![1]!.split(' ');
  const own = await third.tryKubectl([`--kubeconfig=${third.home}/kubelet.kubeconfig`, ...remedy]);
  expect(own.stderr).toContain('is not allowed to modify labels');
  await plane.kubectl(remedy);
  await allReach();
});

test('a join with a token makes a host a member again', async () => {
  await plane.kubectl(['label', 'node', third.name, `${wireguard.memberLabel}-`]);
  await eventually(() => expect(ask(third, plane)).rejects.toThrow());
  const command = await plane.wherryOk(['token', 'create', '--print-join-command']);
  await third.wherryOk([...command.trim().split(' ').slice(1), ...third.flags]);
  await allReach();
});

test('no error keeps repeating in the journals', () => expectQuietJournals(hosts.all));

test('reset leaves nothing', async () => {
  await cluster[Symbol.asyncDispose]();
  for (const host of [third, second, plane]) await host.wherryOk(['reset', '--force']);
  await eventually(async () => expect(await Promise.all(hosts.all.map(tracesOf))).toEqual(untouched));
  expect(await plane.ok(['ip', 'route'])).not.toContain('unreachable');
});
