// These tests run in order: later ones use the state that earlier ones leave. Run the whole file, without -t.

import { nodes, type NodeCondition } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { eventually } from '@wherry/harness/wait';
import { NodeAgent } from './node-agent.ts';
import type { NodeStatusInput } from './node-object.ts';

let cluster: TestApiserver;
let stop: AbortController;
let running: Promise<void>;
let agent: NodeAgent;
let network: NodeStatusInput['network'];
let observations = 0;

const host = {
  info: {} as NodeStatusInput['host']['info'],
  cpus: 1,
  memoryBytes: 1024,
  diskBytes: 1024,
  hugePages: {},
  wherryVersion: '1.2.3',
};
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
  const observe = (): Promise<NodeStatusInput> => {
    observations++;
    return Promise.resolve({ ...input, network });
  };
  agent = new NodeAgent({ ...rest, checkEveryMs: 50, reportEveryMs: 3_600_000, observe });
  await agent.register(stop.signal);
  running = agent.run(stop.signal);
});
afterAll(async () => {
  stop.abort();
  await running;
  await cluster.close();
});

const storedCondition = async (): Promise<NodeCondition | undefined> =>
  (await cluster.client.resource(nodes).get('n')).status?.conditions?.find(({ type }) => type === 'NetworkUnavailable');
const conditionBecomes = (status: string | undefined): Promise<void> =>
  eventually(async () => expect((await storedCondition())?.status).toBe(status));

/** Waits until the agent has written its last status: it does so before it observes the node again. */
async function statusWritten(): Promise<void> {
  const before = observations;
  await eventually(() => expect(observations).toBeGreaterThan(before + 1));
}

test('the condition NetworkUnavailable is written once it is known, and when it changes', async () => {
  expect(await storedCondition()).toBeUndefined();
  network = { status: 'True', reason: 'NodeNotOnLink', message: 'far away' };
  agent.changed();
  await conditionBecomes('True');
  expect(await storedCondition()).toMatchObject({ reason: 'NodeNotOnLink', message: 'far away' });
  network = { status: 'False', reason: 'PodNetworkIsUp', message: 'up' };
  agent.changed();
  await conditionBecomes('False');
});

test('while the state of the network is unknown, the storedCondition condition stays', async () => {
  network = undefined;
  agent.changed();
  await statusWritten();
  expect(await storedCondition()).toMatchObject({ reason: 'PodNetworkIsUp' });
});

test('without a network backend, the kubelet removes its own condition and keeps that of another program', async () => {
  network = 'none';
  agent.changed();
  await conditionBecomes(undefined);
  const conditions = [
    { type: 'NetworkUnavailable', status: 'False', reason: 'FlannelIsUp', message: 'Flannel is running on this node' },
  ];
  const options = { type: 'strategic', subresource: 'status' } as const;
  await cluster.client.resource(nodes).patch('n', { status: { conditions } }, options);
  agent.changed();
  await statusWritten();
  expect(await storedCondition()).toMatchObject({ reason: 'FlannelIsUp' });
});
