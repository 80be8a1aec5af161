import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { startCollector } from '@wherry/tracing/testing';
import { BenchClient, createConfigMaps } from '../../harness/control-plane/bench-client.ts';
import { HttpLoad, type Load } from '../load/http-load.ts';
import { ApiserverProcess } from '../../harness/control-plane/apiserver-process.ts';
import { cpuSeconds } from '../../harness/usage.ts';
import { count, medianAndRange, ratio, type Row, type Table } from '../report.ts';

const token = 'bench-token';
const rounds = 10;
/** Time in which the code is still being compiled. It does not count. */
const warmUpSeconds = 12;
/** Time for which the CPU time is measured. It has three exports of spans. */
const steadySeconds = 15;

/** The throughput and the CPU time of an apiserver that traces one request in a hundred, beside one without tracing. */
export async function tracing(): Promise<Table> {
  using collector = await startCollector();
  await using on = await ApiserverProcess.prepare();
  await using off = await ApiserverProcess.prepare();
  const tokens = join(on.folder, 'tokens.csv');
  const file = join(on.folder, 'tracing.json');
  await writeFile(tokens, `${token},admin,admin,"system:masters"\n`, { mode: 0o600 });
  const type = { apiVersion: 'apiserver.config.k8s.io/v1', kind: 'TracingConfiguration' };
  await writeFile(file, JSON.stringify({ ...type, endpoint: collector.endpoint, samplingRatePerMillion: 10_000 }));
  let names: readonly string[] = [];
  for (const server of [on, off]) {
    await server.start({}, [`--token-auth-file=${tokens}`, `--tracing-config-file=${server === on ? file : ''}`]);
    using client = new BenchClient(server.identity);
    names = await createConfigMaps(client);
  }
  const load = await HttpLoad.prepare(on.folder, token, names);
  const rows = [...(await compare(on, off, load, 'get')), ...(await compare(on, off, load, 'create'))];
  if (collector.spans.length === 0) throw new Error('the collector has received no spans');
  return { header: ['Cost of tracing 1 % of the requests', 'with tracing', 'without', 'ratio'], rows };
}

/**
 * For the throughput, the servers take turns. For the CPU time, both get the same steady load at the same time, so that
 * other programs on the machine disturb them alike.
 */
async function compare(
  on: ApiserverProcess,
  off: ApiserverProcess,
  load: HttpLoad,
  verb: Load['verb'],
): Promise<Row[]> {
  const run = ({ identity }: ApiserverProcess, seconds: number, rate?: number): Promise<number> =>
    load.run(identity.port, { verb, connections: 16, streams: 4, seconds, rate });
  await Promise.all([run(on, warmUpSeconds), run(off, warmUpSeconds)]);
  const having: number[] = [];
  const without: number[] = [];
  const turns = [async () => having.push(await run(on, 1)), async () => without.push(await run(off, 1))];
  for (let round = 0; round < rounds; round++)
    for (const turn of round % 2 === 0 ? turns : turns.toReversed()) await turn();
  const costOf = async (server: ApiserverProcess): Promise<number> => {
    const before = await cpuSeconds(server.pid!);
    const requests = await run(server, steadySeconds, verb === 'get' ? 50 : 15);
    return (((await cpuSeconds(server.pid!)) - before) * 1e6) / requests;
  };
  const [cost, plainCost] = await Promise.all([costOf(on), costOf(off)]);
  const name = verb === 'get' ? 'Gets' : 'Creates';
  const ratios = having.map((rate, round) => rate / without[round]!);
  return [
    [
      `${name}, 16 clients`,
      medianAndRange('/s', having),
      medianAndRange('/s', without),
      medianAndRange('ratio', ratios),
    ],
    [`CPU time of a ${verb}`, `${count(cost)} µs`, `${count(plainCost)} µs`, ratio(plainCost / cost)],
  ];
}
