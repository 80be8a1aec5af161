// Runs the repair of each fault of a pod on each kind of workload.
// Afterwards, a pod must be ready and no finding be left.
import type { Pod } from '@wherry/api';
import { isPodReady } from '@wherry/api/pod-logic';
import { describe, expect, test } from 'vitest';
import { workload } from './objects.ts';
import { podFaults, type PodFault } from './repairs/pod-faults.ts';
import { findRepair, problemsOf, runRepair } from './repairs/run-repair.ts';
import { startSimulated } from './simulated-cluster.ts';

const kinds = [
  'Pod',
  'ReplicaSet',
  'ReplicationController',
  'Deployment',
  'StatefulSet',
  'DaemonSet',
  'Job',
  'CronJob',
];

const faults = Object.entries<PodFault>(podFaults);

describe.for(faults)('%s', ([name, { before = [], edit = '', except, options, ...parts }]) => {
  test.for(kinds.filter((kind) => !except?.test(kind)))('is repaired in a %s', async (kind) => {
    await using cluster = await startSimulated('10s', options);
    const { commands } = cluster;
    await cluster.prepare([...before, workload(kind, 'web', parts)]);
    await runRepair(commands, await findRepair(commands, name), { edit });
    await commands.eventually(async () => {
      const { items } = JSON.parse(await commands.ok('shop', ['get', 'pods', '-l', 'app=web', '-o', 'json'])) as {
        items: Pod[];
      };
      expect((await problemsOf(commands)).map(({ cause }) => cause)).toEqual([]);
      expect(items.some(isPodReady)).toBe(true);
    });
  });
});
