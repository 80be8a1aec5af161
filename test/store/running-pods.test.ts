import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { KubeObject } from '@wherry/apimachinery';
import { configMaps, deployments, pods, type Resource } from '@wherry/api';
import { RestClient, type ClientConfig } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { checkoutRoot, wherry } from '../harness/programs.ts';
import { ok, run } from '../harness/run.ts';
import { eventually } from '../harness/wait.ts';
import { median, turns } from './amount.ts';
import { Disks } from '../harness/store/disks.ts';
import { faults, fullDisk, type Fault } from '../harness/store/faults.ts';
import { Follower, storeHistory } from './history.ts';
import { ObjectLoad } from './object-load.ts';
import { podIdentity } from './pod-identity.ts';
import { RestLoad } from './rest-load.ts';
import { StoreCluster } from '../harness/store/store-cluster.ts';
import { Worker } from './worker.ts';

/** Three apiservers with separate hosts and disks, and a node that runs pods on a real Docker engine. */
const members = 3;
const diskMb = 400;
/** Long enough for a busy machine. The actual time is printed. */
const readyMs = 120_000;
const inDefault = { namespace: 'default' };
const steady = 'demo';
/** The name of a Deployment whose number of replicas changes all the time. */
const movingName = 'moving';

let disks: Disks;
let cluster: StoreCluster;
let worker: Worker;
let client: RestClient;
beforeAll(async () => {
  disks = new Disks(members, diskMb);
  const flags = ['--etcd-compaction-interval=0', '--service-cluster-ip-range=10.96.0.0/16'];
  cluster = await StoreCluster.create({ hosts: members + 1, members: members, dataDirs: disks.dataDirs, flags });
  await cluster.start();
  client = new RestClient(configFrom(0));
  worker = new Worker(cluster, members);
  await worker.start();
  const manifest = join(checkoutRoot, 'deploy/demo/demo.yaml');
  await apply(manifest);
  const [deployment] = readFileSync(manifest, 'utf8').split('\n---\n') as [string];
  const moving = join(cluster.folder, 'moving.yaml');
  writeFileSync(moving, deployment.replaceAll(/\bdemo\b(?!:)/g, movingName).replace('replicas: 3', 'replicas: 1'));
  await apply(moving);
  await available(steady, 3);
  await available(movingName, 1);
});
afterAll(async () => {
  client?.close();
  await worker?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
  disks?.[Symbol.dispose]();
});

/** Returns a configuration whose client tries the server with the index `first` first. */
function configFrom(first: number): ClientConfig {
  const { urls } = cluster;
  return { servers: [...urls.slice(first), ...urls.slice(0, first)], ...cluster.admin };
}

const apply = (file: string): Promise<string> => ok(wherry, ['apply', '-f', file, `--kubeconfig=${worker.kubeconfig}`]);

async function available(name: string, replicas: number): Promise<void> {
  await eventually(
    `${replicas} pods of ${name} are there`,
    async () => {
      const { status } = await client.resource(deployments).get(name, inDefault);
      return status?.replicas === replicas && status.availableReplicas === replicas;
    },
    readyMs,
  ).catch(async (error: unknown) => {
    throw new Error(`${String(error)}\n${await everything()}`, { cause: error });
  });
}

/** Returns all objects that help to find the cause of a failure. */
async function everything(): Promise<string> {
  const kinds = 'deployments,replicasets,pods,leases,events';
  const { stdout, stderr } = await run(wherry, ['get', kinds, '-A', '-o=wide', `--kubeconfig=${worker.kubeconfig}`]);
  return stdout + stderr;
}

/**
 * Changes the number of replicas. The patch contains the resourceVersion, so that an attempt without a response has no
 * effect if it arrives after the fault has ended.
 */
async function scale(name: string, replicas: number): Promise<void> {
  const resource = client.resource(deployments);
  await eventually(`${name} is scaled to ${replicas} pods`, async () => {
    const { metadata, spec } = await resource.get(name, inDefault);
    if (spec.replicas === replicas) return true;
    const { resourceVersion } = metadata;
    await resource.patch(name, { metadata: { resourceVersion }, spec: { replicas } }, { ...inDefault, type: 'merge' });
    return true;
  });
}

async function steadyPods(): Promise<unknown> {
  const { items } = await client.resource(pods).list({ ...inDefault, labelSelector: `app=${steady}` });
  return podIdentity(items);
}

test('with every fault of the leader, clients continue, pods are unaffected, and informers receive each change once', async () => {
  const before = await steadyPods();
  const containers = await worker.containers(`${steady}-`);
  expect(containers.length).toBeGreaterThanOrEqual(3);
  const followed = [...(await follow(pods)), ...(await follow(configMaps))];
  const load = new RestLoad([0, 1, 2].map(configFrom));
  load.start();
  const everyFault: [name: string, fault: Fault][] = [...Object.entries(faults), ['a full disk', fullDisk(disks)]];
  const resumed = new Map<string, number[]>();
  const obeyed: number[] = [];
  let operations = 0;
  for (let round = 0; round < turns * everyFault.length; round++) {
    const [name, fault] = everyFault[round % everyFault.length] as [string, Fault];
    const objects = new ObjectLoad([0, 1, 2].map(configFrom), `object-${round}`);
    objects.start();
    const beforeMs = performance.now();
    await eventually('clients write', async () => load.writes.since(beforeMs) > 20);
    const leader = await cluster.leader();
    await fault.strike(cluster, leader);
    const struckMs = performance.now();
    const replicas = round % 2 === 0 ? 2 : 1;
    await scale(movingName, replicas);
    await eventually('clients write again', async () => load.writes.since(struckMs) > 20);
    const times = resumed.get(name) ?? [];
    resumed.set(name, [
      ...times,
      Math.min(load.writes.resumedAfterMs(struckMs), objects.writes.resumedAfterMs(struckMs)),
    ]);
    await available(movingName, replicas);
    obeyed.push(performance.now() - struckMs);
    await fault.mend(cluster, leader);
    await cluster.answers(leader);
    await objects.stop();
    expect(objects.unexpected, `${name}, round ${round}`).toEqual([]);
    expect(objects.firstContradiction(), `${name}, round ${round}`).toBeUndefined();
    expect(await steadyPods(), `${name}, round ${round}`).toEqual(before);
    operations += objects.operations;
  }
  await load.stop();
  expect(load.unexpected).toEqual([]);

  const { items } = await client.resource(configMaps).list(inDefault);
  const there = new Map(items.map((item) => [item.metadata.name, item.data?.['value']]));
  const lost = [...load.acknowledged].filter(([name, value]) => there.get(name) !== value);
  expect(lost).toEqual([]);
  expect(await worker.containers(`${steady}-`)).toEqual(containers);
  expect([...worker.daemons].filter(([, { isRunning }]) => !isRunning)).toEqual([]);

  for (const { resource, follower, from } of followed) {
    const { metadata } = await client.resource(resource).list(inDefault);
    const { client: etcd } = await cluster.leader();
    const prefix = `/registry/${resource.plural}/default/`;
    const history = await storeHistory(etcd, prefix, from, Number(metadata.resourceVersion));
    expect(history.length).toBeGreaterThan(0);
    await follower.reach(history.length);
    expect(follower.changes.slice(0, history.length)).toEqual(history);
    // The informer resumes at another server from its last revision, without a new list.
    expect(follower.lists).toBe(1);
    await follower[Symbol.asyncDispose]();
  }
  await cluster.agree();
  report(resumed, obeyed, load, operations);
});

interface Followed {
  resource: Resource<KubeObject>;
  follower: Follower<KubeObject>;
  /** The first revision that the informer reports. */
  from: number;
}

/** Starts three informers, each at a different apiserver. */
async function follow(resource: Resource<KubeObject>): Promise<Followed[]> {
  const followed: Followed[] = [];
  for (const first of cluster.urls.keys()) {
    const follower = new Follower(configFrom(first), resource, 'default');
    await follower.start();
    follower.changes.length = 0;
    followed.push({ resource, follower, from: Number(follower.informer.lastResourceVersion) + 1 });
  }
  return followed;
}

function report(resumed: Map<string, number[]>, obeyed: number[], load: RestLoad, operations: number): void {
  const line = (name: string, times: readonly number[]): string =>
    `${name}: ${times.length} rounds, writes resumed after ${median(times).toFixed(0)} ms (median), ${Math.max(...times).toFixed(0)} ms (worst)`;
  const lines = [...resumed].map(([name, times]) => line(name, times));
  console.log(
    `${lines.join('\n')}\n${line('with pods running, in all', [...resumed.values()].flat())}; ${load.acknowledged.size} objects and ${load.writes.length} writes acknowledged, none lost; ${load.retries} retries, no other error; ${operations} operations in order; no pod restarted; a Deployment was scaled within ${median(obeyed).toFixed(0)} ms (median), ${Math.max(...obeyed).toFixed(0)} ms (worst) while the fault lasted`,
  );
}
