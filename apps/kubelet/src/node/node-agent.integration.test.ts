import { nodes, readyCondition } from '@wherry/api';
import { Informer, RestClient } from '@wherry/client';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { NodeAgent } from './node-agent.ts';
import type { NodeStatusInput } from './node-object.ts';

let cluster: TestApiserver;
let stop: AbortController;
let running: Promise<void>;
let observations = 0;

const info: NodeStatusInput['host']['info'] = {
  architecture: 'amd64',
  bootID: '',
  containerRuntimeVersion: '',
  kernelVersion: '',
  kubeProxyVersion: '',
  kubeletVersion: '',
  machineID: '',
  operatingSystem: 'linux',
  osImage: '',
  systemUUID: '',
};
const host = { info, cpus: 1, memoryBytes: 1024, diskBytes: 1024, hugePages: {}, wherryVersion: '1.2.3' };
const input = {
  name: 'n',
  addresses: ['192.0.2.1'],
  host,
  maxPods: 1,
  port: 10_250,
  images: [],
  pressure: [],
  reserved: { cpuMilli: 0, memoryBytes: 0, diskBytes: 0 },
  notReady: [],
};
const log = { debug: () => undefined, info: () => undefined, warn: () => undefined, error: () => undefined };

beforeAll(async () => {
  cluster = await startTestApiserver();
  stop = new AbortController();
  const rest = { client: cluster.client, log, labels: {}, taints: [], now: Date.now };
  const observe = async (): Promise<NodeStatusInput> => {
    observations++;
    return { ...input, network: undefined };
  };
  const agent = new NodeAgent({ ...rest, checkEveryMs: 50, reportEveryMs: 3_600_000, observe });
  await agent.register(stop.signal);
  running = agent.run(stop.signal);
});
afterAll(async () => {
  stop.abort();
  await running;
  await cluster.close();
});

const ready = async (): Promise<string | undefined> =>
  readyCondition(await cluster.client.resource(nodes).get('n'))?.status;
const isReady = (): Promise<void> => eventually(async () => expect(await ready()).toBe('True'));

test('a node whose Ready condition was set to Unknown becomes Ready again', async () => {
  await isReady();
  const unknown = { type: 'Ready', status: 'Unknown', reason: 'NodeStatusUnknown', message: 'silent' };
  const patch = { status: { conditions: [unknown] } };
  const after = await cluster.client.resource(nodes).patch('n', patch, { type: 'strategic', subresource: 'status' });
  expect(readyCondition(after)?.status).toBe('Unknown');
  await isReady();
});

test('a deleted node is registered again', async () => {
  await cluster.client.resource(nodes).delete('n');
  await isReady();
});

test('an extended resource that somebody adds to the capacity can be allocated until it is removed', async () => {
  const api = cluster.client.resource(nodes);
  const dongles = async () => {
    const { capacity, allocatable } = (await api.get('n')).status ?? {};
    return [capacity?.['example.com/dongle'], allocatable?.['example.com/dongle']];
  };
  for (const amount of ['4', null]) {
    const status = { capacity: { 'example.com/dongle': amount } };
    await api.patch('n', { status }, { type: 'merge', subresource: 'status' });
    const expected = amount ?? undefined;
    await eventually(async () => expect(await dongles()).toEqual([expected, expected]));
    // The status is written when it changes, and not in each round.
    const { resourceVersion } = (await api.get('n')).metadata;
    const before = observations;
    await eventually(() => expect(observations).toBeGreaterThan(before + 2));
    expect((await api.get('n')).metadata.resourceVersion).toBe(resourceVersion);
  }
});

test('a kubelet that is started again leaves its node Ready while it prepares the network, for ten seconds', async () => {
  await isReady();
  stop.abort();
  await running;
  stop = new AbortController();
  let [laterObservations, nowMs] = [0, Date.now()];
  const observe = async (): Promise<NodeStatusInput> => {
    laterObservations++;
    return { ...input, notReady: ['no network'], network: undefined };
  };
  const rest = { client: cluster.client, log, labels: {}, taints: [], now: () => nowMs };
  const again = new NodeAgent({ ...rest, checkEveryMs: 10, reportEveryMs: 3_600_000, observe });
  await again.register(stop.signal);
  running = again.run(stop.signal);
  // The first observation is for the registration. The fourth begins only after the third has written the status.
  await eventually(() => expect(laterObservations).toBeGreaterThan(3));
  expect(await ready()).toBe('True');
  nowMs += 10_000;
  await eventually(async () => expect(await ready()).toBe('False'));
});

test('the node has the version of Wherry, also after an upgrade of its host', async () => {
  const version = async (): Promise<string | undefined> =>
    (await cluster.client.resource(nodes).get('n')).metadata.annotations?.['wherry.io/version'];
  expect(await version()).toBe('1.2.3');
  const rest = { client: cluster.client, log, labels: {}, taints: [], now: Date.now };
  const observe = async (): Promise<NodeStatusInput> => ({ ...input, host: { ...host, wherryVersion: '1.2.4' } });
  await new NodeAgent({ ...rest, checkEveryMs: 10, reportEveryMs: 3_600_000, observe }).register(stop.signal);
  expect(await version()).toBe('1.2.4');
});

test('a second host with the name of the node is reported in a condition, until it has been gone for two minutes', async () => {
  const api = cluster.client.resource(nodes);
  const duplicate = async () =>
    (await api.get('twin')).status?.conditions?.find(({ type }) => type === 'DuplicateNode');
  let nowMs = Date.now();
  const start = async (address: string) => {
    const ended = new AbortController();
    const rest = { client: cluster.client, log, labels: {}, taints: [], now: () => nowMs, checkEveryMs: 10 };
    const observe = async () => ({ ...input, name: 'twin', addresses: [address] });
    const agent = new NodeAgent({ ...rest, reportEveryMs: 3_600_000, observe });
    await agent.register(ended.signal);
    const done = agent.run(ended.signal);
    return () => (ended.abort(), done);
  };
  const stopMoved = await start('192.0.2.1');
  await stopMoved();
  const stopOriginal = await start('192.0.2.2');
  await eventually(async () => expect((await api.get('twin')).status?.addresses?.[0]?.address).toBe('192.0.2.2'));
  expect(await duplicate()).toBeUndefined();
  const stopCopy = await start('192.0.2.3');
  await eventually(async () => expect((await duplicate())?.message).toMatch(/192.0.2.[23] and 192.0.2.[23] both run/));
  await stopCopy();
  await eventually(async () => expect(await ((nowMs += 121_000), duplicate())).toBeUndefined());
  await stopOriginal();
});

test('a node becomes Ready again when revisions go back', async () => {
  const ahead = await startTestApiserver();
  const behind = cluster.client.resource(nodes);
  const node = { metadata: { name: 'moved' }, spec: {} };
  const { metadata } = await behind.create(node);
  const write = { type: 'put', key: '/filler', value: Buffer.alloc(1) } as const;
  while ((await ahead.storage.currentRevision('linearizable')) < Number(metadata.resourceVersion))
    await ahead.storage.txn({ compares: [], success: [write] });
  await using client = new RestClient({ ...cluster.config, servers: [ahead.server.url, cluster.server.url] });
  const observe = async () => ({ ...input, name: 'moved', network: undefined });
  const rest = { client, log, labels: {}, taints: [], now: Date.now, observe };
  const agent = new NodeAgent({ ...rest, checkEveryMs: 20, reportEveryMs: Infinity });
  const done = new AbortController();
  onTestFinished(() => done.abort());
  await agent.register(done.signal);
  await ahead.close();
  void agent.run(done.signal);
  await eventually(async () => (await behind.get('moved')).status?.conditions !== undefined);
});

test('a watched node is not read in each round, and is still repaired', async () => {
  const api = cluster.client.resource(nodes);
  const counts = { requests: 0, rounds: 0 };
  await using client = new RestClient(cluster.config, { observe: () => void counts.requests++ });
  const observe = async () => {
    counts.rounds++;
    return { ...input, name: 'watched' };
  };
  const nowMs = Date.now();
  const rest = { client, log, labels: {}, taints: [], now: () => nowMs, observe };
  const agent = new NodeAgent({ ...rest, checkEveryMs: 5, reportEveryMs: Infinity });
  const watch = new Informer(cluster.client, nodes);
  const done = new AbortController();
  onTestFinished(() => done.abort());
  await agent.register(done.signal);
  void watch.run(done.signal);
  await watch.waitForSync();
  void agent.run(done.signal, watch);
  await eventually(() => expect(counts.rounds).toBeGreaterThan(counts.requests + 20));

  const isRepaired = async () => expect(readyCondition(await api.get('watched'))?.status).toBe('True');
  const status = { conditions: [{ type: 'Ready', status: 'Unknown' }] };
  await api.patch('watched', { status }, { type: 'strategic', subresource: 'status' });
  await eventually(isRepaired);
  await api.delete('watched');
  await eventually(isRepaired);
});
