import { afterAll, beforeAll, expect, test } from 'vitest';
import { eventually } from '../harness/wait.ts';
import { lost, readAll } from './acknowledged.ts';
import { Disks } from '../harness/store/disks.ts';
import { fullDisk } from '../harness/store/faults.ts';
import { Load } from '../harness/store/load.ts';
import { StoreCluster } from '../harness/store/store-cluster.ts';

/** Enough for the data, and for a log file that is allocated in advance. */
const diskMb = 200;
let cluster: StoreCluster;
let disks: Disks;
beforeAll(async () => {
  disks = new Disks(3, diskMb);
  cluster = await StoreCluster.create({ hosts: 3, dataDirs: disks.dataDirs, etcd: process.env['WHERRY_HA_ETCD'] });
  await cluster.start();
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
  disks?.[Symbol.dispose]();
});

test('the cluster continues without a leader whose disk is full, which joins again when there is free space', async () => {
  const prefix = '/ha/disk-full/';
  const addresses = cluster.hosts.map(({ clientAddress }) => clientAddress);
  const load = new Load({ addresses, tls: cluster.tls, clients: 6, keys: 4, prefix });
  load.start();
  await eventually('all clients write', async () => load.writes.length > 40);
  const leader = await cluster.leader();
  const fault = fullDisk(disks);
  await fault.strike(cluster, leader);
  const sinceMs = performance.now();
  await eventually('clients write again', async () => load.writes.since(sinceMs) > 40);
  // Without free space, the member does not start either.
  const before = leader.process.log().length;
  leader.process.start();
  await eventually('its process ends again', async () => !leader.process.isRunning);
  expect(leader.process.exitCode).not.toBe(0);
  expect(leader.process.log().slice(before)).toMatch(/ENOSPC|no space left/i);
  await fault.mend(cluster, leader);
  await cluster.answers(leader);
  await load.stop();
  const there = await readAll(leader.client, prefix);
  expect(lost(load.acknowledged, there)).toEqual([]);
  expect(load.firstContradiction()).toBeUndefined();
  await cluster.agree();
});
