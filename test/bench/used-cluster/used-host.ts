import { setTimeout as sleep } from 'node:timers/promises';
import { checkoutRoot } from '../../harness/programs.ts';
import { probedPod, RestingCluster } from '../at-rest/resting-cluster.ts';
import { cellsOf, restSeconds, usageColumns } from '../at-rest/usage-table.ts';
import type { Table } from '../report.ts';
import { settleMs, startUsualLoad } from './usual-load.ts';

/** Measures a whole `wherry up` with the load of `used-cluster` and real containers, beside an empty one. */
export async function usedHost(): Promise<Table> {
  const shape = { controlPlanes: 1, hasSystemd: false };
  using empty = await RestingCluster.start(1, checkoutRoot, shape);
  using used = await RestingCluster.start(2, checkoutRoot, shape);
  using _operators = await startUsualLoad(used.config, probedPod('web').spec);
  await sleep(settleMs);
  const [ofEmpty, ofUsed] = await Promise.all([empty.rest(restSeconds), used.rest(restSeconds)]);
  return {
    header: ['`wherry up` at rest', ...usageColumns],
    rows: [
      ['Empty', ...cellsOf(ofEmpty)],
      ['Used', ...cellsOf(ofUsed)],
    ],
  };
}
