import { pods } from '@wherry/api';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, sharedCluster } from '../../harness/hosts/cluster.ts';
import { type Daemon, ofControlPlane, ofWorker, pidOf, restart } from '../../harness/hosts/daemons.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { HttpLoad, WriteLoad } from '../../harness/hosts/load.ts';
import { identities, serve } from '../../harness/hosts/served.ts';
import { Space } from '../../harness/hosts/space.ts';
import { isSoak } from '../../harness/soak.ts';

/**
 * With WHERRY_SOAK=1, daemons are restarted one by one. Otherwise, all daemons of a host are restarted at the same
 * time.
 */
const oneByOne = isSoak;
const replicas = 4;

let cluster: Cluster;
let space: Space;
let port: number;
beforeAll(async () => {
  cluster = await sharedCluster();
  space = await Space.open(cluster, 'rolling');
  port = await serve(space, replicas);
});
afterAll(async () => {
  await space?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
});

const daemonsOf = (host: Host): Daemon[] =>
  (cluster.workers.includes(host) ? ofWorker : ofControlPlane).map((name) => ({ host, name }));

test('while all daemons are restarted under load, no request fails and no pod changes', async () => {
  const { client, hosts, workers } = cluster;
  const list = async () => identities((await client.resource(pods).list({ namespace: 'rolling' })).items);
  const before = await list();
  const outside = await cluster.agent(hosts.outside);
  const asked = workers.map(({ address }) => new HttpLoad(outside, `http://${address}:${port}/`).start());
  const writes = [0, 1, 2].map((first) => new WriteLoad(cluster.configFrom(first), `rolling-${first}`).start());
  const loads = [...asked, ...writes];
  try {
    const pids = await Promise.all(
      hosts.all.flatMap(daemonsOf).map(async (daemon) => [daemon, await pidOf(daemon)] as const),
    );
    for (const host of hosts.all) {
      const daemons = daemonsOf(host);
      const rounds: Daemon[][] = oneByOne ? daemons.map((daemon) => [daemon]) : [daemons];
      for (const round of rounds) await Promise.all(round.map(restart));
    }
    for (const [daemon, pid] of pids) expect(await pidOf(daemon)).not.toBe(pid);
  } finally {
    await Promise.all(loads.map((load) => load.stop()));
  }
  expect(loads.flatMap(({ failures }) => failures)).toEqual([]);
  for (const load of loads) expect(load.answeredMs.length).toBeGreaterThan(50);
  expect((await Promise.all(writes.map((load) => load.lost()))).flat()).toEqual([]);
  expect(await list()).toEqual(before);
  const gaps = (some: typeof loads): string => Math.max(...some.map(({ longestGapMs }) => longestGapMs)).toFixed(0);
  const retries = writes.reduce((sum, each) => sum + each.retries, 0);
  console.log(
    `every daemon restarted: ${retries} retries of writes; longest without one ${gaps(writes)} ms, without an answer ${gaps(asked)} ms`,
  );
});
