import { findEtcd } from '@wherry/store/etcd-process';
import { faults, type Fault } from '../../harness/store/faults.ts';
import { Load } from '../../harness/store/load.ts';
import { StoreCluster } from '../../harness/store/store-cluster.ts';
import { eventually } from '../../harness/wait.ts';
import { compareTurns, type Row, type Table } from '../report.ts';

const rounds = 10;
const clients = 8;

/**
 * Measures the time from a fault of the leader of three members to the first acknowledged write that started after it.
 * Eight clients write, read and swap values. A real etcd is measured too, if it is installed. Each member runs in its
 * own network namespace, which needs root.
 */
export async function failover(): Promise<Table> {
  const etcd = findEtcd();
  const rows: Row[] = [];
  for (const [name, fault] of Object.entries(faults)) {
    const ours = await measure(fault, undefined);
    const theirs = etcd === undefined ? undefined : await measure(fault, etcd);
    rows.push([`After ${name}`, ...compareTurns('ms', [ours, theirs])]);
  }
  return { header: ['Pause of writes', 'Wherry', 'etcd', 'ratio'], rows };
}

async function measure(fault: Fault, etcd: string | undefined): Promise<number[]> {
  await using cluster = await StoreCluster.create({ hosts: 3, etcd });
  await cluster.start();
  const addresses = cluster.hosts.map(({ clientAddress }) => clientAddress);
  const resumed: number[] = [];
  for (let round = 0; round < rounds; round++) {
    const load = new Load({ addresses, tls: cluster.tls, clients, keys: 4, prefix: `/bench/${round}/` });
    load.start();
    await eventually('all clients write', async () => load.writes.length > 40);
    const leader = await cluster.leader();
    await fault.strike(cluster, leader);
    const struckMs = performance.now();
    await eventually('clients write again', async () => load.writes.since(struckMs) > 0);
    resumed.push(load.writes.resumedAfterMs(struckMs));
    await fault.mend(cluster, leader);
    await cluster.answers(leader);
    await load.stop();
  }
  return resumed;
}
