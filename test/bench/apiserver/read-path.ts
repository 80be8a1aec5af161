import { setTimeout as sleep } from 'node:timers/promises';
import { poll } from '@wherry/basics';
import {
  BenchClient,
  benchConfigMap,
  benchPod,
  each,
  prepareNamespace,
} from '../../harness/control-plane/bench-client.ts';
import { ApiserverProcess, type Identity } from '../../harness/control-plane/apiserver-process.ts';
import { duration, quantile, type Table } from '../report.ts';

const pods = 10_000;
const listed = 5_000;
const listCount = 20;
const atOnce = 16;
const ratePerSecond = 200;
const rateSeconds = 10;
const watcherCount = 1_000;
const writes = 20;
const listPath = '/api/v1/namespaces/lists/pods';

/** Measures the latency of large lists, of single requests with many stored objects, and of a write with many watchers. */
export async function readPath(): Promise<Table> {
  await using apiserver = await ApiserverProcess.prepare();
  await apiserver.start();
  using client = new BenchClient(apiserver.identity, 64);
  for (const name of ['lists', 'more', 'watched']) await prepareNamespace(client, name);
  await each(pods, 16, (n) =>
    client.ask('POST', `/api/v1/namespaces/${n < listed ? 'lists' : 'more'}/pods`, { body: benchPod(n) }),
  );
  const list =
    (query: string, headers = {}) =>
    () =>
      client.ask('GET', listPath + query, { headers });
  const create = (n: number) =>
    client.ask('POST', '/api/v1/namespaces/more/configmaps', { body: benchConfigMap(`single-${n}`) });
  const samples = {
    'list as protobuf': await listTimes(list('', { accept: 'application/vnd.kubernetes.protobuf' })),
    'list with gzip': await listTimes(list('', { 'accept-encoding': 'gzip' })),
    '100 pods by label': await listTimes(list('?labelSelector=app%3Dapp-7')),
    [`${atOnce} lists at once`]: await listTimes(list(''), atOnce * 5, atOnce),
    create: await timesAtFixedRate(create),
    get: await timesAtFixedRate((n) => client.ask('GET', `${listPath}/pod-${n % listed}`)),
    'event to 1,000 watchers': await eventTimes(apiserver.identity, client),
  };
  const cells = (share: number): string[] => Object.values(samples).map((times) => duration(quantile(times, share)));
  return {
    header: ['Latency with 10,000 pods', ...Object.keys(samples)],
    rows: [
      ['Median', ...cells(0.5)],
      ['99th percentile', ...cells(0.99)],
    ],
  };
}

/** The first list fills the caches of the apiserver, and is not counted. */
async function listTimes(list: () => Promise<unknown>, count = listCount, parallel = 1): Promise<number[]> {
  await list();
  const times: number[] = [];
  await each(count, parallel, async () => {
    const started = performance.now();
    await list();
    times.push(performance.now() - started);
  });
  return times;
}

/** Sends requests at fixed times, even if earlier ones have no response yet. */
async function timesAtFixedRate(send: (n: number) => Promise<unknown>): Promise<number[]> {
  const times: Promise<number>[] = [];
  const started = performance.now();
  for (let n = 0; n < ratePerSecond * rateSeconds; n++) {
    const due = started + (n * 1_000) / ratePerSecond;
    if (due > performance.now()) await sleep(due - performance.now());
    times.push(send(n).then(() => performance.now() - due));
  }
  return Promise.all(times);
}

/** Measures the time from sending a write until each watcher has received its event. */
async function eventTimes(identity: Identity, client: BenchClient): Promise<number[]> {
  const path = '/api/v1/namespaces/watched/configmaps';
  const closers: (() => void)[] = [];
  let arrivals: number[] = [];
  using streams = new BenchClient(identity, watcherCount);
  await each(watcherCount, 32, async () => {
    closers.push(await streams.open(`${path}?watch=1`, () => void arrivals.push(performance.now())));
  });
  const times: number[] = [];
  for (let i = 0; i < writes; i++) {
    arrivals = [];
    const started = performance.now();
    await client.ask('POST', path, { body: benchConfigMap(`w-${i}`) });
    if (!(await poll(() => arrivals.length >= watcherCount, { timeoutMs: 60_000, intervalMs: 5 })))
      throw new Error(`${arrivals.length} of ${watcherCount} watchers have received the event`);
    for (const arrival of arrivals) times.push(arrival - started);
  }
  for (const close of closers) close();
  return times;
}
