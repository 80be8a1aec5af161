import { clusterService } from '@wherry/store/etcd-proto';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from '../harness/wait.ts';
import { lost, readAll } from './acknowledged.ts';
import { Load } from '../harness/store/load.ts';
import { StoreCluster, type Host } from '../harness/store/store-cluster.ts';

let cluster: StoreCluster;
beforeAll(async () => {
  cluster = await StoreCluster.create({ hosts: 4, members: 3, etcd: process.env['WHERRY_HA_ETCD'] });
  await cluster.start();
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

const idOf = async (host: Host) => {
  const found = (await cluster.members()).find(({ peerUrls }) => peerUrls[0]?.includes(`//${host.address}:`));
  return found?.id;
};

test('members are added, promoted and removed while clients write, and no write is lost', async () => {
  const prefix = '/ha/membership/';
  const addresses = cluster.hosts.map(({ clientAddress }) => clientAddress);
  const load = new Load({ addresses: addresses.slice(0, 3), tls: cluster.tls, clients: 6, keys: 4, prefix });
  load.start();
  await eventually('all clients write', async () => load.writes.length > 100);
  const added = cluster.hosts[3]!;

  const peerUrls = [`https://${added.address}:2380`];
  await eventually('a learner is added', async () => {
    if ((await idOf(added)) !== undefined) return true;
    await (await cluster.leader()).client.call(clusterService.memberAdd, { peerUrls, isLearner: true });
    return true;
  });
  const id = (await idOf(added))!;
  added.process.start();
  await eventually('the learner has caught up and votes', async () => {
    await (await cluster.leader()).client.call(clusterService.memberPromote, { id });
  });
  await cluster.answers(added);
  expect(await cluster.members()).toHaveLength(4);

  // Removes the leader itself.
  const leaving = await cluster.leader();
  const leavingId = await idOf(leaving);
  await eventually('it is not a member any more', async () => {
    await leaving.client.call(clusterService.memberRemove, { id: leavingId! }, 5_000).catch(() => undefined);
    return (await idOf(leaving)) === undefined;
  });
  await eventually('its process ends', () => !leaving.process.isRunning);
  expect(leaving.process.exitCode).not.toBe(0);

  const sinceMs = performance.now();
  await eventually('clients continue to write', async () => load.writes.since(sinceMs) > 100);
  await load.stop();
  const there = await readAll(added.client, prefix);
  expect(lost(load.acknowledged, there)).toEqual([]);
  expect(load.firstContradiction()).toBeUndefined();
  await cluster.agree();
});
