import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { runProgram } from '@wherry/basics';
import { kvService } from '@wherry/store/etcd-proto';
import { findEtcd } from '@wherry/store/etcd-process';
import { residentBytes } from '../../harness/usage.ts';
import { EtcdMembers } from './etcd-members.ts';
import { GrpcConnection } from './grpc-connection.ts';
import { compareCost, compareTurns, count, inTurns, mebibytes, median, type Row, type Table } from '../report.ts';

const loadProgram = fileURLToPath(new URL('./etcd-load.ts', import.meta.url));
const runSeconds = 4;
const keys = 100_000;
const keyValue = Buffer.alloc(1_024, 'v');
const atOnce = 64;
const restartCount = 3;
const settleMs = 12_000;

/**
 * Compares the embedded store with a real etcd in the same run. Both have the same load generator on the same cores,
 * fsync, no TLS, values of 256 bytes, and receive requests at the leader. They take turns.
 */
export async function etcdComparison(): Promise<Table> {
  const program = findEtcd();
  if (program === undefined)
    throw new Error('no etcd: set WHERRY_CLIENTS to a folder with etcd-3.4, or put etcd in PATH');
  const one = await compare(1, program);
  const three = await compare(3, program);
  const theirs = await withManyKeys(program);
  const ours = await withManyKeys(undefined);
  const notMeasured = ['', '', ''];
  return {
    header: ['Store', 'Wherry, 1 member', 'etcd', 'ratio', 'Wherry, 3 members', 'etcd', 'ratio'],
    rows: [
      ...Object.entries(one).map(([name, cells]) => [name, ...cells, ...three[name]!]),
      [`Memory with ${count(keys)} keys of 1 kB`, ...compareCost(ours.bytes, theirs.bytes, mebibytes), ...notMeasured],
      ['Restart with these keys', ...compareCost(ours.restartMs, theirs.restartMs), ...notMeasured],
    ],
  };
}

/** Returns the cells for a cluster of the given size, by the name of their row. */
async function compare(size: number, program: string): Promise<Record<string, Row>> {
  await using etcd = await EtcdMembers.start(size, program);
  await using wherry = await EtcdMembers.start(size, undefined);
  const compareRates = async (operation: 'put' | 'range', clients: number): Promise<Row> =>
    compareTurns('/s', await inTurns([wherry, etcd], (members) => rateOf(members, operation, clients)));
  const inProcess = () => inTurns([wherry], (members) => members.writeInProcess(atOnce, runSeconds));
  return {
    'Puts, 1 client': await compareRates('put', 1),
    [`Puts, ${atOnce} clients`]: await compareRates('put', atOnce),
    'The same inside the process, as the apiserver writes': compareTurns('/s', await inProcess()),
    [`Linearizable reads, ${atOnce} clients`]: await compareRates('range', atOnce),
  };
}

async function rateOf(members: EtcdMembers, operation: string, clients: number): Promise<number> {
  const address = members.addresses[await members.leader()]!;
  const args = [loadProgram, address, operation, `${clients}`, `${runSeconds}`];
  return Number(await runProgram(process.execPath, args, { timeoutMs: 120_000 }));
}

/** Measures the memory and the restart time of one member. */
async function withManyKeys(etcd: string | undefined): Promise<{ bytes: number; restartMs: number }> {
  await using members = await EtcdMembers.start(1, etcd);
  await fill(members.addresses[0]!);
  await sleep(settleMs);
  const bytes = await residentBytes(members.pids[0]!);
  const restarts: number[] = [];
  for (let n = 0; n < restartCount; n++) {
    await members.stop();
    restarts.push(await members.run());
  }
  return { bytes, restartMs: median(restarts) };
}

async function fill(address: string): Promise<void> {
  let next = 0;
  const client = async (): Promise<void> => {
    using connection = new GrpcConnection(address);
    while (next < keys) await connection.call(kvService.put, { key: `large/${next++}`, value: keyValue });
  };
  await Promise.all(Array.from({ length: atOnce }, client));
}
