// These tests run in order, and each starts from the state that the earlier ones leave. Run the whole file, without -t.
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type Cluster, sharedCluster, untouched } from '../../harness/hosts/cluster.ts';
import { expectQuietJournals } from '../../harness/hosts/journals.ts';
import { tracesOf } from '../../harness/hosts/traces.ts';

/** This file runs last, and checks the hosts of the shared cluster after all other tests. */
let cluster: Cluster;
beforeAll(async () => {
  cluster = await sharedCluster();
});
afterAll(async () => {
  await cluster?.[Symbol.asyncDispose]();
});

test('no error keeps repeating in the journals', () => expectQuietJournals(cluster.hosts.all));

test('reset removes everything from all hosts: workers first, then the control planes in the order in which they joined', async () => {
  const { hosts, workers, controlPlanes } = cluster;
  await Promise.all(workers.map((host) => host.wherryOk(['reset', '--force'])));
  for (const host of controlPlanes) await host.wherryOk(['reset', '--force']);
  rmSync(join(hosts.folder, 'made'));
  expect(await Promise.all(hosts.all.map(tracesOf))).toEqual(untouched(hosts));
});
