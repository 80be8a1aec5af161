import type { Pod } from '@wherry/api';
import { keyOf } from '@wherry/client';
import { bool, defineCommand, type Invocation } from '@wherry/command-line';
import { drain, drainFlags, runDrain } from '@wherry/kubectl/drain';
import { Progress } from '../../host/progress.ts';
import { claimArguments, readClusterObjects } from '../../life-cycle/volume-moves/cluster-objects.ts';
import { checkPlan, moveVolumes } from '../../life-cycle/volume-moves/move-volumes.ts';
import { chooseTarget, volumesToDrain } from '../../life-cycle/volume-moves/plan-drain.ts';
import { resultLines } from './move.ts';

/** kubectl's command `drain` with the additional flag --move-volumes. */
export const drainCommand = defineCommand({
  ...drain,
  flags: {
    ...drainFlags,
    'move-volumes': bool('First move the local-path volumes of the node and their pods to other nodes.'),
  },
  run: (invocation) => {
    if (!invocation.flags['move-volumes']) return runDrain(invocation);
    return runDrain(invocation, (...drained) => moveVolumesAway(invocation, ...drained));
  },
});

async function moveVolumesAway(
  { session, flags, io, out }: Invocation<typeof drainFlags>,
  node: string,
  evicted: readonly Pod[],
  isDryRun: boolean,
): Promise<void> {
  const client = await session.client();
  const options = {
    client,
    progress: new Progress(io.stderr),
    signal: flags.timeout > 0 ? AbortSignal.any([session.signal, AbortSignal.timeout(flags.timeout)]) : session.signal,
    ignoresBudgets: flags['disable-eviction'],
    gracePeriodSeconds: flags['grace-period'] >= 0 ? flags['grace-period'] : undefined,
  };
  for (const group of volumesToDrain(await readClusterObjects(client), node, evicted, flags['pod-selector'] !== '')) {
    // Each move changes the room on the other nodes.
    const cluster = await readClusterObjects(client);
    const current = cluster.volumes.filter((volume) => group.map(keyOf).includes(keyOf(volume)));
    const plan = { volumes: current, isRestore: false, force: flags.force };
    const to = await chooseTarget(client, cluster, node, plan);
    const volumes = checkPlan(cluster, { ...plan, to });
    if (!isDryRun && volumes.length > 0)
      await moveVolumes(cluster, { ...options, ...plan, to, volumes }).catch((error: unknown) => {
        options.progress.note(`an evicted pod starts on ${node} again only after: kubectl uncordon ${node}`);
        options.progress.note(
          `to choose the target yourself, use: wherry volume move ${claimArguments(volumes)} --to NODE`,
        );
        throw error;
      });
    out(resultLines(volumes, `moved to ${to}${isDryRun ? ' (dry run)' : ''}`));
  }
}
