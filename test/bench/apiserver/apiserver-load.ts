import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Identity } from '../../harness/control-plane/apiserver-process.ts';
import {
  BenchClient,
  benchPod,
  createConfigMaps,
  each,
  prepareNamespace,
} from '../../harness/control-plane/bench-client.ts';
import { columnsOf, installContenders } from '../contenders.ts';
import { HttpLoad, type Load } from '../load/http-load.ts';
import { compareContenders, inTurns, median, type Row, type Table } from '../report.ts';
import { startApiservers } from './start-apiservers.ts';

const token = 'bench-token';
const runSeconds = 4;
const pods = 5_000;
const lists = 20;
const writes = 300;
const tableAccept = 'application/json;as=Table;g=meta.k8s.io;v=v1';
const clientShapes = [
  ['1 client', 1, 1],
  ['4 clients with 16 requests each', 4, 16],
  ['64 clients', 64, 1],
] as const;

/** Measures requests to each apiserver, in several turns. The median counts. */
export async function apiserverLoad(): Promise<Table> {
  await using parts = new AsyncDisposableStack();
  const { path: folder } = parts.use(await mkdtempDisposable('/var/tmp/wherry-bench-'));
  const tokens = join(folder, 'tokens.csv');
  await writeFile(tokens, `${token},admin,admin,"system:masters"\n`, { mode: 0o600 });
  const contenders = await installContenders(parts);
  const servers = await startApiservers(contenders, [`--token-auth-file=${tokens}`], parts);
  const [names] = await Promise.all(servers.map(fill));
  const load = await HttpLoad.prepare(folder, token, names!);
  const compareRates = async (requests: Load): Promise<Row> =>
    compareContenders('/s', await inTurns(servers, async ({ port }) => (await load.run(port, requests)) / runSeconds));
  const rows: Row[] = [];
  for (const [verb, name] of [
    ['get', 'Gets'],
    ['create', 'Creates'],
  ] as const) {
    for (const [clients, connections, streams] of clientShapes) {
      const requests = { verb, connections, streams, seconds: runSeconds };
      rows.push([`${name}, ${clients}`, ...(await compareRates(requests))]);
    }
  }
  for (const [name, measure] of [
    ['List of 5,000 pods', (client: BenchClient) => listTimes(client, {})],
    ['The same as a table', (client: BenchClient) => listTimes(client, { accept: tableAccept })],
    ['From a create to its watch event', (client: BenchClient) => watchTimes(client, 1)],
    ['The same to the last of 100 watchers', (client: BenchClient) => watchTimes(client, 100)],
  ] as const) {
    const times = await inTurns(servers, async (identity) => {
      using client = new BenchClient(identity, 128);
      return median(await measure(client));
    });
    rows.push([name, ...compareContenders('ms', times)]);
  }
  // The new pods come last, because they make the store large.
  const podCreates = { verb: 'create pod', connections: 64, streams: 1, seconds: runSeconds } as const;
  rows.push(['Creates of pods, 64 clients', ...(await compareRates(podCreates))]);
  return { header: ['Requests', ...columnsOf(contenders)], rows };
}

/** Creates the objects that are read. Returns the names of the ConfigMaps. */
async function fill(identity: Identity): Promise<string[]> {
  using client = new BenchClient(identity);
  const names = await createConfigMaps(client);
  for (const name of ['lists', 'created']) await prepareNamespace(client, name);
  await each(pods, 16, (n) => client.ask('POST', '/api/v1/namespaces/lists/pods', { body: benchPod(n) }));
  return names;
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

/** Measures the time from sending a create until the last watcher has its event. */
async function watchTimes(client: BenchClient, watchers: number): Promise<number[]> {
  const path = '/api/v1/namespaces/lists/configmaps';
  const { metadata } = JSON.parse(await client.read(`${path}?limit=1`)) as { metadata: { resourceVersion: string } };
  let arrived: (atMs: number) => void = () => undefined;
  const watch = `${path}?watch=1&resourceVersion=${metadata.resourceVersion}`;
  let arrivals = 0;
  const receive = (): void => void (++arrivals % watchers === 0 && arrived(performance.now()));
  const closers = await Promise.all(Array.from({ length: watchers }, () => client.open(watch, receive)));
  const times: number[] = [];
  const body = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { generateName: 'watched-' } });
  // The first write opens a connection, and is not counted.
  for (let i = 0; i <= writes; i++) {
    const event = new Promise<number>((resolve) => (arrived = resolve));
    const startedMs = performance.now();
    const [arrivedMs] = await Promise.all([event, client.ask('POST', path, { body })]);
    if (i > 0) times.push(arrivedMs - startedMs);
  }
  for (const close of closers) close();
  return times;
}
