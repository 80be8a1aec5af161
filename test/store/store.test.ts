import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { eventually } from '../harness/wait.ts';
import { lost, readAll } from './acknowledged.ts';
import { median, rounds, settleMs } from './amount.ts';
import { faults } from '../harness/store/faults.ts';
import { Load } from '../harness/store/load.ts';
import { StoreCluster } from '../harness/store/store-cluster.ts';

let cluster: StoreCluster;
beforeAll(async () => {
  cluster = await StoreCluster.create({ hosts: 3, etcd: process.env['WHERRY_HA_ETCD'] });
  await cluster.start();
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

describe.each(Object.entries(faults))('%s', (name, fault) => {
  test('no acknowledged write is lost, and the results of clients are linearizable', async () => {
    const resumed: number[] = [];
    for (let round = 0; round < rounds(name); round++) {
      const prefix = `/ha/${name.replaceAll(' ', '-')}/${round}/`;
      const addresses = cluster.hosts.map(({ clientAddress }) => clientAddress);
      const load = new Load({ addresses, tls: cluster.tls, clients: 8, keys: 4, prefix });
      load.start();
      await eventually('all clients write', async () => load.writes.length > 40);
      const leader = await cluster.leader();
      await fault.strike(cluster, leader);
      const struckMs = performance.now();
      await eventually('clients write again', async () => load.writes.since(struckMs + 1) > 40);
      resumed.push(load.writes.resumedAfterMs(struckMs));
      await sleep(settleMs);
      await fault.mend(cluster, leader);
      await cluster.answers(leader);
      await load.stop();
      const there = await readAll(leader.client, prefix);
      expect(lost(load.acknowledged, there)).toEqual([]);
      expect(load.firstContradiction()).toBeUndefined();
    }
    await cluster.agree();
    console.log(
      `${name}: ${resumed.length} rounds, writes resumed after ${median(resumed).toFixed(0)} ms (median), ${Math.max(...resumed).toFixed(0)} ms (worst)`,
    );
  });
});
