import { setTimeout as sleep } from 'node:timers/promises';
import { ApiserverProcess, type LoopProbe } from '../processes/apiserver-process.ts';
import { BenchClient, benchConfigMap, benchPod, each, prepareNamespace } from '../load/bench-client.ts';
import { mebibytes, milliseconds, quantile, table } from '../report.ts';

const pods = 10_000;
const listed = 5_000;
const listCount = 20;
const atOnce = 16;
const ratePerSecond = 200;
const rateSeconds = 10;
const watcherCount = 1_000;
const writes = 20;

const tableAccept = 'application/json;as=Table;g=meta.k8s.io;v=v1';
const protobuf = 'application/vnd.kubernetes.protobuf';

/**
 * Measures large lists in every format, single requests with many stored objects, one write with many watchers, and the
 * delays of the event loop.
 */
export async function readPath(): Promise<string> {
  await using apiserver = await ApiserverProcess.prepare();
  await apiserver.start(apiserver.probed());
  using client = new BenchClient(apiserver.identity, 64);
  for (const name of ['lists', 'more', 'watched']) await prepareNamespace(client, name);
  await each(pods, 16, (n) =>
    client.ask('POST', `/api/v1/namespaces/${n < listed ? 'lists' : 'more'}/pods`, { body: benchPod(n) }),
  );
  return [
    await lists(apiserver, client),
    '',
    await singles(apiserver, client),
    '',
    await watchers(apiserver, client),
  ].join('\n');
}

async function lists(apiserver: ApiserverProcess, client: BenchClient): Promise<string> {
  const path = '/api/v1/namespaces/lists/pods';
  const rows: (string | number)[][] = [];
  const forms: [string, Record<string, string>, string][] = [
    ['JSON', {}, '50 ms'],
    ['Table', { accept: tableAccept }, '40 ms'],
    ['protobuf', { accept: protobuf }, ''],
    ['JSON, gzip', { 'accept-encoding': 'gzip' }, ''],
    ['metadata alone', { accept: 'application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1' }, ''],
    ['by label (100 of them)', { query: '?labelSelector=app%3Dapp-7' }, ''],
  ];
  for (const [name, { query = '', ...headers }, aim] of forms) {
    await client.ask('GET', path + query, { headers });
    await apiserver.probe();
    const times: number[] = [];
    let bytes = 0;
    for (let i = 0; i < listCount; i++) {
      const started = performance.now();
      bytes = await client.ask('GET', path + query, { headers });
      times.push(performance.now() - started);
    }
    rows.push([
      name,
      milliseconds(quantile(times, 0.5)),
      milliseconds(quantile(times, 0.99)),
      mebibytes(bytes),
      loop(await apiserver.probe()),
      aim,
    ]);
  }
  const before = (await apiserver.probe()).rss;
  const times: number[] = [];
  await each(atOnce * 5, atOnce, async () => {
    const started = performance.now();
    await client.ask('GET', path);
    times.push(performance.now() - started);
  });
  const after = await apiserver.probe();
  rows.push([
    `JSON, ${atOnce} at once`,
    milliseconds(quantile(times, 0.5)),
    milliseconds(quantile(times, 0.99)),
    `RSS ${mebibytes(before)} -> ${mebibytes(after.rss)}`,
    loop(after),
    'flat memory',
  ]);
  return table(['LIST of 5,000 pods over TLS', 'p50', 'p99', 'size', 'loop delay p99 / max', 'aim'], rows);
}

/** Sends requests at fixed times, even if earlier ones have no response yet. */
async function singles(apiserver: ApiserverProcess, client: BenchClient): Promise<string> {
  const rows: (string | number)[][] = [];
  await apiserver.probe();
  for (const [name, aim, send] of [
    [
      'writes',
      '20 ms',
      (n: number) => client.ask('POST', '/api/v1/namespaces/more/configmaps', { body: benchConfigMap(`single-${n}`) }),
    ],
    ['gets', '5 ms', (n: number) => client.ask('GET', `/api/v1/namespaces/lists/pods/pod-${n % listed}`)],
  ] as const) {
    const times: number[] = [];
    const sent: Promise<void>[] = [];
    const started = performance.now();
    for (let n = 0; n < ratePerSecond * rateSeconds; n++) {
      const due = started + (n * 1_000) / ratePerSecond;
      if (due > performance.now()) await sleep(due - performance.now());
      sent.push(send(n).then(() => void times.push(performance.now() - due)));
    }
    await Promise.all(sent);
    rows.push([
      name,
      milliseconds(quantile(times, 0.5)),
      milliseconds(quantile(times, 0.99)),
      loop(await apiserver.probe()),
      aim,
    ]);
  }
  return table(
    [`${ratePerSecond} requests/s beside 10,000 pods`, 'p50', 'p99', 'loop delay p99 / max', 'aim of p99'],
    rows,
  );
}

/** Measures the time from sending a write until every watcher has received its event. */
async function watchers(apiserver: ApiserverProcess, client: BenchClient): Promise<string> {
  const path = '/api/v1/namespaces/watched/configmaps';
  const closers: (() => void)[] = [];
  let arrivals: number[] = [];
  using streams = new BenchClient(apiserver.identity, watcherCount);
  await each(watcherCount, 32, async () => {
    closers.push(await streams.open(`${path}?watch=1`, () => void arrivals.push(performance.now())));
  });
  await apiserver.probe();
  const times: number[] = [];
  for (let i = 0; i < writes; i++) {
    arrivals = [];
    const started = performance.now();
    await client.ask('POST', path, { body: benchConfigMap(`w-${i}`) });
    while (arrivals.length < watcherCount) await sleep(5);
    for (const arrival of arrivals) times.push(arrival - started);
  }
  const probe = await apiserver.probe();
  for (const close of closers) close();
  return table(
    ['one write to 1,000 watchers (a TLS connection each)', 'p50', 'p99', 'loop delay p99 / max', 'aim of p99'],
    [
      [
        'until the event is there',
        milliseconds(quantile(times, 0.5)),
        milliseconds(quantile(times, 0.99)),
        loop(probe),
        '100 ms',
      ],
    ],
  );
}

function loop({ p99, max }: LoopProbe): string {
  return `${milliseconds(p99)} / ${milliseconds(max)}`;
}
