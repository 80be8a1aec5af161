import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ApiserverProcess } from '../../harness/control-plane/apiserver-process.ts';
import { BenchClient, createConfigMaps } from '../../harness/control-plane/bench-client.ts';
import { compareHttpRates } from '../load/compare-rates.ts';
import { HttpLoad } from '../load/http-load.ts';
import type { Table } from '../report.ts';

const token = 'bench-token';

/** The throughput of one apiserver with and without a client that reads the trace of all requests. */
export async function trace(): Promise<Table> {
  await using server = await ApiserverProcess.prepare();
  const tokens = join(server.folder, 'tokens.csv');
  await writeFile(tokens, `${token},admin,admin,"system:masters"\n`, { mode: 0o600 });
  await server.start({}, [`--token-auth-file=${tokens}`]);
  using client = new BenchClient(server.identity);
  const names = await createConfigMaps(client);
  const load = await HttpLoad.prepare(server.folder, token, names);
  let bytes = 0;
  const prepare = (): Promise<() => void> =>
    client.open('/debug/wherry/trace', (data) => {
      bytes += data.length;
    });
  const rows = await compareHttpRates(
    [
      { server, token },
      { server, token, prepare },
    ],
    load,
  );
  if (bytes < 1_000_000) throw new Error('the trace was not read');
  return { header: ['Cost of the trace', 'with a reader', 'without', 'ratio'], rows };
}
