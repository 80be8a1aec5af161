import { availableParallelism } from 'node:os';
import { ConcurrencyLimit } from '@wherry/basics';

const memoryBytesPerChange = 256 * 2 ** 20;
const changesWithFewCpus = 4;
/** A call that takes longer no longer counts. */
const patienceMs = 20_000;

/**
 * Limits how many containers Docker creates, starts and removes at the same time.
 *
 * - Its helper processes need about 30 MiB during each start, so many starts would cause evictions on a small host.
 * - Each call syncs several files. On a slow disk, the store would wait behind all of them until leaders lose their Leases.
 */
export function limitChanges(memoryBytes: number, cpus = availableParallelism()): ConcurrencyLimit {
  const byMemory = Math.ceil(memoryBytes / memoryBytesPerChange);
  const byCpus = Math.max(cpus, changesWithFewCpus);
  return new ConcurrencyLimit(Math.min(byMemory, byCpus), patienceMs);
}
