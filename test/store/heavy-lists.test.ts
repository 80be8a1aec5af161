import { gunzipSync } from 'node:zlib';
import { pods, type Pod } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from '../harness/wait.ts';
import { listRounds } from './amount.ts';
import { StoreCluster } from '../harness/store/store-cluster.ts';

const podCount = 5_000;
const atATime = 16;
const writers = 32;

let cluster: StoreCluster;
beforeAll(async () => {
  // There is no controller that would create the service accounts for pods.
  const flags = ['--disable-admission-plugins=ServiceAccount,TaintNodesByCondition'];
  cluster = await StoreCluster.create({ hosts: 3, flags });
  await cluster.start();
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

test('sixteen concurrent compressed lists of 5,000 pods do not delay heartbeats so much that an election starts', async () => {
  const leader = await cluster.leader();
  const config = { servers: [leader.url], ...cluster.admin };
  await using client = new RestClient(config);
  await eventually('the apiserver is ready', async () => {
    await client.request({ method: 'GET', path: '/readyz' });
  });
  await makePods(client);
  const before = await terms();

  const clients = Array.from({ length: atATime }, () => new RestClient(config));
  let listed = 0;
  await Promise.all(
    clients.map(async (one) => {
      for (let round = 0; round < listRounds; round++) {
        const { headers, body } = await one.raw({
          method: 'GET',
          path: '/api/v1/pods',
          headers: { 'accept-encoding': 'gzip' },
          timeoutMs: 120_000,
        });
        expect(headers['content-encoding']).toBe('gzip');
        if (listed++ === 0)
          expect((JSON.parse(gunzipSync(body).toString()) as { items: Pod[] }).items).toHaveLength(podCount);
      }
    }),
  );
  for (const one of clients) one.close();
  expect(listed).toBe(atATime * listRounds);
  expect(await terms()).toEqual(before);
});

/** Returns the term and the leader that each member knows. */
async function terms(): Promise<Record<string, string>> {
  let known: Awaited<ReturnType<StoreCluster['statuses']>> = [];
  await eventually('all members answer', async () => {
    known = await cluster.statuses();
    return known.length === cluster.hosts.length;
  });
  return Object.fromEntries(known.map(({ host, status }) => [host.name, `${status.raftTerm} ${status.leader}`]));
}

async function makePods(client: RestClient): Promise<void> {
  let next = 0;
  const writer = async (): Promise<void> => {
    while (next < podCount) await client.resource(pods).create(pod(next++));
  };
  await Promise.all(Array.from({ length: writers }, writer));
}

/** Has about 4 kB, like the pods of real applications. */
function pod(n: number): Pod {
  const env = Array.from({ length: 40 }, (_, i) => ({
    name: `SETTING_${i}`,
    value: `value-${n}-${i}-of-an-application`,
  }));
  return {
    metadata: { name: `pod-${n}`, namespace: 'default', labels: { app: `app-${n % 50}` } },
    spec: { containers: [{ name: 'main', image: 'registry.example.com/application:1', env }] },
  };
}
