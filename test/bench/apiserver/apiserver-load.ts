import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ApiserverProcess, type Identity } from '../processes/apiserver-process.ts';
import { BenchClient, benchConfigMap, benchPod, each, prepareNamespace } from '../load/bench-client.ts';
import { busiestThreadSeconds, cpuSeconds } from '../processes/cpu-time.ts';
import { HttpLoad, type Load } from '../load/http-load.ts';
import { milliseconds, quantile, table } from '../report.ts';
import { UpstreamProcess } from '../processes/upstream-process.ts';

const token = 'bench-token';
const rounds = 3;
const runSeconds = 4;
const configMaps = 1_000;
const pods = 5_000;
const lists = 20;
const writes = 300;
const tableAccept = 'application/json;as=Table;g=meta.k8s.io;v=v1';
const aim = '2x';

interface Server {
  identity: Identity;
  pids: number[];
}

interface Rate {
  perSecond: number;
  /** CPU time for each request, in ms: of all threads, and of the busiest one. */
  cpuMs: number;
  busiestMs: number;
}

/**
 * Measures requests to the apiserver and, if it is available, to upstream's. Both are measured in turn several times,
 * and the median counts.
 */
export async function apiserverLoad(): Promise<string> {
  await using ours = await ApiserverProcess.prepare();
  const tokens = join(ours.folder, 'tokens.csv');
  await writeFile(tokens, `${token},admin,admin,"system:masters"\n`, { mode: 0o600 });
  const flags = [`--token-auth-file=${tokens}`];
  await ours.start({}, flags);
  await using upstream = await UpstreamProcess.startIfNamed(ours, flags);
  const servers: Server[] = [{ identity: ours.identity, pids: [ours.pid!] }, ...(upstream ? [upstream] : [])];
  const names = Array.from({ length: configMaps }, (_, n) => `c-${n}`);
  for (const { identity } of servers) await fill(identity, names);
  const load = await HttpLoad.prepare(ours.folder, token, names);
  const rows: (string | number)[][] = [];
  for (const verb of ['get', 'create'] as const) {
    for (const [connections, streams] of [
      [1, 1],
      [4, 16],
      [64, 1],
    ] as const)
      rows.push(await rates(servers, load, { verb, connections, streams, seconds: runSeconds }));
  }
  const times = [
    await latencies('LIST of 5,000 pods', servers, (client) => listTimes(client, {})),
    await latencies('the same as a Table', servers, (client) => listTimes(client, { accept: tableAccept })),
    await latencies('create until its watch event', servers, watchTimes),
  ];
  return [
    table(
      [
        'ConfigMaps over TLS and HTTP/2',
        'upstream',
        'Wherry',
        'ratio',
        'aim',
        'CPU for each request, of it the busiest thread: upstream',
        'Wherry',
      ],
      rows,
    ),
    '',
    table(['median time', 'upstream', 'Wherry', 'ratio', 'aim'], times),
  ].join('\n');
}

async function fill(identity: Identity, names: readonly string[]): Promise<void> {
  using client = new BenchClient(identity);
  await prepareNamespace(client, 'default');
  const path = '/api/v1/namespaces/default';
  await each(names.length, 16, (n) => client.ask('POST', `${path}/configmaps`, { body: benchConfigMap(names[n]!) }));
  await prepareNamespace(client, 'lists');
  await each(pods, 16, (n) => client.ask('POST', '/api/v1/namespaces/lists/pods', { body: benchPod(n) }));
}

async function rates(servers: readonly Server[], load: HttpLoad, what: Load): Promise<(string | number)[]> {
  const found: Rate[][] = servers.map(() => []);
  for (let round = 0; round < rounds; round++) {
    for (const [index, server] of servers.entries()) found[index]!.push(await rate(server, load, what));
  }
  const { verb, connections, streams } = what;
  const clients = streams === 1 ? `${connections} at once` : `${connections} connections with ${streams} at once`;
  const [ours, theirs] = found.map((rates) => ({
    perSecond: medianOf(rates, 'perSecond'),
    cpu: [medianOf(rates, 'cpuMs'), medianOf(rates, 'busiestMs')].map(milliseconds).join(', '),
  }));
  return [
    `${verb}s/s, ${clients}`,
    theirs ? Math.round(theirs.perSecond) : '',
    Math.round(ours!.perSecond),
    theirs ? `${(ours!.perSecond / theirs.perSecond).toFixed(2)}x` : '',
    aim,
    theirs?.cpu ?? '',
    ours!.cpu,
  ];
}

const medianOf = (rates: readonly Rate[], key: keyof Rate): number =>
  quantile(
    rates.map((rate) => rate[key]),
    0.5,
  );

async function rate({ identity, pids }: Server, load: HttpLoad, what: Load): Promise<Rate> {
  const cpu = async (): Promise<number> => (await Promise.all(pids.map(cpuSeconds))).reduce((sum, one) => sum + one, 0);
  const cpuBefore = await cpu();
  const busiest = await busiestThreadSeconds(pids[0]!);
  const requests = await load.run(identity.port, what);
  const perRequest = (seconds: number): number => (seconds * 1_000) / requests;
  return {
    perSecond: requests / what.seconds,
    cpuMs: perRequest((await cpu()) - cpuBefore),
    busiestMs: perRequest(await busiest()),
  };
}

async function latencies(
  name: string,
  servers: readonly Server[],
  measure: (client: BenchClient) => Promise<number[]>,
): Promise<(string | number)[]> {
  const found: number[][] = servers.map(() => []);
  for (let round = 0; round < rounds; round++) {
    for (const [index, { identity }] of servers.entries()) {
      using client = new BenchClient(identity);
      found[index]!.push(...(await measure(client)));
    }
  }
  const [ours, theirs] = found.map((times) => quantile(times, 0.5)) as [number, number | undefined];
  const ratio = theirs === undefined ? '' : `${(theirs / ours).toFixed(2)}x`;
  return [name, theirs === undefined ? '' : milliseconds(theirs), milliseconds(ours), ratio, aim];
}

async function listTimes(client: BenchClient, headers: Record<string, string>): Promise<number[]> {
  const times: number[] = [];
  for (let i = 0; i < lists; i++) {
    const started = performance.now();
    await client.ask('GET', '/api/v1/namespaces/lists/pods', { headers });
    times.push(performance.now() - started);
  }
  return times;
}

async function watchTimes(client: BenchClient): Promise<number[]> {
  const path = '/api/v1/namespaces/lists/configmaps';
  const { metadata } = JSON.parse(await client.read(`${path}?limit=1`)) as { metadata: { resourceVersion: string } };
  let arrived: (atMs: number) => void = () => undefined;
  const watch = `${path}?watch=1&resourceVersion=${metadata.resourceVersion}`;
  const close = await client.open(watch, () => arrived(performance.now()));
  const times: number[] = [];
  const body = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'watched-' } });
  // The first write opens a connection, and is not counted.
  for (let i = 0; i <= writes; i++) {
    const event = new Promise<number>((resolve) => (arrived = resolve));
    const startedMs = performance.now();
    const [arrivedMs] = await Promise.all([event, client.ask('POST', path, { body })]);
    if (i > 0) times.push(arrivedMs - startedMs);
  }
  close();
  return times;
}
