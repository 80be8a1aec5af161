import { setTimeout as sleep } from 'node:timers/promises';
import { checkoutRoot } from '../../harness/programs.ts';
import { timePod } from '../node/pod-start.ts';
import { compareCost, mebibytes, median, type Table } from '../report.ts';
import { probedPod, RestingCluster } from './resting-cluster.ts';

const hourMs = 3_600_000;
/** The second cluster is started this long before the end of the hour. */
const newAgeMs = 300_000;
const memorySeconds = 120;
const podCount = 10;
/** The removal of one pod would slow down the start of the next. */
const removalMs = 3_000;
const shape = { controlPlanes: 1, hasSystemd: false };

/** Compares a cluster that has been idle for an hour with one that is five minutes old. They start pods in turns. */
export async function idleHour(): Promise<Table> {
  using old = await RestingCluster.start(1, checkoutRoot, shape);
  await sleep(hourMs - newAgeMs);
  using young = await RestingCluster.start(2, checkoutRoot, shape);
  await sleep(newAgeMs - memorySeconds * 1_000);
  const [oldUsage, youngUsage] = await Promise.all([old.rest(memorySeconds), young.rest(memorySeconds)]);
  const oldMs: number[] = [];
  const youngMs: number[] = [];
  for (let index = 0; index < podCount; index++) {
    oldMs.push(await timePod(old.client, probedPod(`web-${index}`)));
    await sleep(removalMs);
    youngMs.push(await timePod(young.client, probedPod(`web-${index}`)));
    await sleep(removalMs);
  }
  return {
    header: ['An idle cluster', 'after an hour', 'after five minutes', 'ratio'],
    rows: [
      ['Memory (PSS)', ...compareCost(oldUsage.memoryBytes, youngUsage.memoryBytes, mebibytes)],
      ['Start of the first pod', ...compareCost(oldMs[0]!, youngMs[0])],
      [`Median of ${podCount} pods`, ...compareCost(median(oldMs), median(youngMs))],
    ],
  };
}
