// Runs the repair of each fault of a pod on two kinds of workloads, and in the soak on each kind.
// Afterwards, a pod must be ready and no finding be left.
import type { Pod } from '@wherry/api';
import { isPodReady } from '@wherry/api/pod-logic';
import { describe, expect, test } from 'vitest';
import { isSoak } from '../../harness/soak.ts';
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

/** The faults take the kinds in turn, so that each kind gets faults from all parts of the table. */
function kindsFor(fault: string, except: RegExp | undefined): string[] {
  const possible = kinds.filter((kind) => !except?.test(kind));
  if (isSoak) return possible;
  const turn = Object.keys(podFaults).indexOf(fault);
  return [turn, turn + Math.floor(possible.length / 2)].map((index) => possible[index % possible.length]!);
}

describe.for(faults)('%s', ([name, { before = [], edit = '', except, options, ...parts }]) => {
  test.for(kindsFor(name, except))('is repaired in a %s', async (kind) => {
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
