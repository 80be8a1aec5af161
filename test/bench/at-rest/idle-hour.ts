import { setTimeout as sleep } from 'node:timers/promises';
import { checkoutRoot } from '../../harness/programs.ts';
import { timePod } from '../node/pod-start.ts';
import { compareCost, compareTurns, mebibytes, type Table } from '../report.ts';
import { probedPod, RestingCluster } from './resting-cluster.ts';

const hourMs = 3_600_000;
/** Memory is measured in this last part of the hour. Daemons free their garbage once in this time. */
const lastSeconds = 600;
const podCount = 10;
/** The removal of one pod would slow down the start of the next. */
const removalMs = 3_000;
const shape = { controlPlanes: 1, hasSystemd: false };

/** Compares a cluster that has been idle for an hour with a new one. They start pods in turns. */
export async function idleHour(): Promise<Table> {
  using old = await RestingCluster.start(1, checkoutRoot, shape);
  await sleep(hourMs - lastSeconds * 1_000);
  using young = await RestingCluster.start(2, checkoutRoot, shape);
  const [oldUsage, youngUsage] = await Promise.all([old.rest(lastSeconds), young.rest(lastSeconds)]);
  const oldMs: number[] = [];
  const youngMs: number[] = [];
  for (let index = 0; index < podCount; index++) {
    oldMs.push(await timePod(old.client, probedPod(`web-${index}`)));
    await sleep(removalMs);
    youngMs.push(await timePod(young.client, probedPod(`web-${index}`)));
    await sleep(removalMs);
  }
  return {
    header: ['An idle cluster', 'after an hour', 'new', 'ratio'],
    rows: [
      ['Memory (PSS)', ...compareCost(oldUsage.memoryBytes, youngUsage.memoryBytes, mebibytes)],
      ['The same without files', ...compareCost(oldUsage.anonymousBytes, youngUsage.anonymousBytes, mebibytes)],
      ['Start of the first pod', ...compareCost(oldMs[0]!, youngMs[0])],
      [`Median of ${podCount} pods`, ...compareTurns('ms', [oldMs, youngMs])],
    ],
  };
}
