import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ApiserverProcess } from '../processes/apiserver-process.ts';
import { BenchClient, benchConfigMap, each, prepareNamespace } from '../load/bench-client.ts';
import { compareHttpRates } from '../load/compare-rates.ts';
import { HttpLoad } from '../load/http-load.ts';
import { table } from '../report.ts';

const token = 'bench-token';
const configMaps = 1_000;

/** The throughput of one apiserver with and without a client that reads the trace of all requests. */
export async function trace(): Promise<string> {
  await using server = await ApiserverProcess.prepare();
  const tokens = join(server.folder, 'tokens.csv');
  await writeFile(tokens, `${token},admin,admin,"system:masters"\n`, { mode: 0o600 });
  await server.start({}, [`--token-auth-file=${tokens}`]);
  using client = new BenchClient(server.identity);
  await prepareNamespace(client, 'default');
  const names = Array.from({ length: configMaps }, (_, n) => `c-${n}`);
  const path = '/api/v1/namespaces/default/configmaps';
  await each(names.length, 16, (n) => client.ask('POST', path, { body: benchConfigMap(names[n]!) }));
  const load = await HttpLoad.prepare(server.folder, token, names);
  let bytes = 0;
  const prepare = (): Promise<() => void> =>
    client.open('/debug/wherry/trace', (data) => {
      bytes += data.length;
    });
  const rows = await compareHttpRates(
    [
      { server, token: token },
      { server, token: token, prepare },
    ],
    load,
  );
  if (bytes < 1_000_000) throw new Error('the trace was not read');
  return table(['ConfigMaps over TLS', 'without', 'with a reader', 'ratio', 'aim', 'CPU for each request'], rows);
}
