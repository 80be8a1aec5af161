import { setTimeout as sleep } from 'node:timers/promises';
import { ApiserverProcess } from '../../harness/control-plane/apiserver-process.ts';
import { BenchClient, benchConfigMap, each } from '../../harness/control-plane/bench-client.ts';
import { residentBytes } from '../../harness/usage.ts';
import { count, mebibytes, type Table } from '../report.ts';

const objects = Number(process.env['BENCH_OBJECTS'] ?? 100_000);
const settleMs = 10_000;

/**
 * Measures the resident memory of the apiserver before and after 100,000 small ConfigMaps are created, and after a
 * restart.
 */
export async function objectMemory(): Promise<Table> {
  await using apiserver = await ApiserverProcess.prepare();
  const measure = async (): Promise<string> => {
    await sleep(settleMs);
    return mebibytes(await residentBytes(apiserver.pid!));
  };
  await apiserver.start();
  const empty = await measure();
  {
    using client = new BenchClient(apiserver.identity, 32);
    await each(objects, 32, (n) =>
      client.ask('POST', '/api/v1/namespaces/default/configmaps', { body: benchConfigMap(`c-${n}`) }),
    );
  }
  const filled = await measure();
  await apiserver.stop();
  await apiserver.start();
  return {
    header: ['Memory of the apiserver', 'empty', 'after the creates', 'after a restart'],
    rows: [[`${count(objects)} ConfigMaps of 256 bytes`, empty, filled, await measure()]],
  };
}
