import { setTimeout as sleep } from 'node:timers/promises';
import { ApiserverProcess } from '../processes/apiserver-process.ts';
import { BenchClient, benchConfigMap, each } from '../load/bench-client.ts';
import { mebibytes, table } from '../report.ts';

const objects = Number(process.env['BENCH_OBJECTS'] ?? 100_000);
const settleMs = 10_000;

/**
 * Measures the resident memory of the apiserver before and after 100,000 small ConfigMaps are created, and after a
 * restart.
 */
export async function objectMemory(): Promise<string> {
  await using apiserver = await ApiserverProcess.prepare();
  await apiserver.start(apiserver.probed());
  await sleep(settleMs);
  const rows: (string | number)[][] = [];
  const measure = async (when: string): Promise<void> => {
    const { rss, files, heapTotal, heapUsed, external } = await apiserver.probe();
    rows.push([when, mebibytes(rss), mebibytes(files), mebibytes(heapTotal), mebibytes(heapUsed), mebibytes(external)]);
  };
  await measure('empty');
  {
    using client = new BenchClient(apiserver.identity, 32);
    await each(objects, 32, (n) =>
      client.ask('POST', '/api/v1/namespaces/default/configmaps', { body: benchConfigMap(`c-${n}`) }),
    );
    await measure(`just after ${objects} creates`);
    await sleep(settleMs);
    await measure(`${settleMs / 1_000} s later`);
    await client.ask('GET', '/api/v1/configmaps');
    await measure('after a LIST of all');
  }
  await apiserver.stop();
  await apiserver.start(apiserver.probed());
  await sleep(settleMs);
  await measure('after a restart');
  return table(
    [
      `${objects.toLocaleString('en')} ConfigMaps of 256 bytes`,
      'RSS',
      'of it files',
      'JavaScript heap',
      'of it in use',
      'buffers',
    ],
    rows,
  );
}
