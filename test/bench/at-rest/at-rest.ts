import { setTimeout as sleep } from 'node:timers/promises';
import { checkoutRoot } from '../../harness/programs.ts';
import { releasedVersion } from '../../harness/released.ts';
import type { Table } from '../report.ts';
import { RestingCluster, type Shape, type Usage } from './resting-cluster.ts';
import { cellsOf, restSeconds, usageColumns } from './usage-table.ts';

const podCount = Number(process.env['BENCH_PODS'] ?? 20);
const settleMs = 60_000;

const shapes: Readonly<Record<string, Shape>> = {
  '`wherry up`': { controlPlanes: 1, hasSystemd: false },
  'One control plane with systemd': { controlPlanes: 1, hasSystemd: true },
  'One control plane with notifications': { controlPlanes: 1, hasSystemd: true, hasNotifications: true },
  'Three control planes together': { controlPlanes: 3, hasSystemd: true },
  'Three control planes with notifications': { controlPlanes: 3, hasSystemd: true, hasNotifications: true },
};

/** Measures idle clusters, all at the same time. WHERRY_RELEASED adds the same clusters of a released version. */
export async function atRest(): Promise<Table> {
  using parts = new DisposableStack();
  const versions = [{ suffix: '', checkout: checkoutRoot }];
  const released = process.env['WHERRY_RELEASED'];
  if (released !== undefined) versions.push({ suffix: ` (${released})`, checkout: releasedVersion().root });
  const clusters = new Map<string, RestingCluster>();
  for (const [name, shape] of Object.entries(shapes)) {
    for (const { suffix, checkout } of shape.hasNotifications ? versions.slice(0, 1) : versions)
      clusters.set(name + suffix, parts.use(await RestingCluster.start(clusters.size + 1, checkout, shape)));
  }
  const measure = async (): Promise<Usage[]> => {
    await sleep(settleMs);
    return Promise.all(clusters.values().map((cluster) => cluster.rest(restSeconds)));
  };
  const empty = await measure();
  await Promise.all(clusters.values().map((cluster) => cluster.addPods(podCount)));
  const withPods = await measure();
  return {
    header: ['A cluster at rest', ...usageColumns],
    rows: [...clusters.keys()].flatMap((name, index) => [
      [name, ...cellsOf(empty[index]!)],
      [`The same with ${podCount} pods`, ...cellsOf(withPods[index]!)],
    ]),
  };
}
