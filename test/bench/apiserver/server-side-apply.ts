import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ApiserverProcess, peakBytes, type Identity } from '../processes/apiserver-process.ts';
import { BenchClient, each } from '../load/bench-client.ts';
import { benchDefinition } from '../load/bench-definition.ts';
import { cpuSeconds } from '../processes/cpu-time.ts';
import { isEstablished } from './custom-resources.ts';
import { loadAverages, mebibytes, milliseconds, table } from '../report.ts';
import { UpstreamProcess } from '../processes/upstream-process.ts';

const pollMs = 20;
/** The custom resources are of the first kinds only, because kubectl reads the OpenAPI document of each group. */
const kindCount = 100;

interface Server {
  readonly name: string;
  readonly identity: Identity;
  /** All processes that store and serve the objects. */
  readonly pids: readonly number[];
}

/**
 * `kubectl apply --server-side` of many definitions and custom resources, one after the other, as kubectl does it. If
 * $WHERRY_UPSTREAM names a folder with kube-apiserver and etcd, the same is measured there.
 */
export async function serverSideApply(definitions = 1_000, objects = 10_000): Promise<string> {
  await using ours = await ApiserverProcess.prepare();
  await ours.start();
  const { identity } = ours;
  const rows = await measure({ name: 'Wherry', identity, pids: [ours.pid!] }, definitions, objects);
  await ours.stop();
  await using upstream = await UpstreamProcess.startIfNamed(ours);
  if (upstream !== undefined) {
    const server = { name: 'upstream, with etcd', identity: upstream.identity, pids: upstream.pids };
    rows.push(...(await measure(server, definitions, objects)));
  }
  const header = ['kubectl apply --server-side', 'server', 'time', 'for each', 'CPU time of the server', 'peak RSS'];
  return [table(header, rows), '', loadAverages()].join('\n');
}

async function measure(server: Server, definitions: number, objects: number): Promise<(string | number)[][]> {
  const folder = await mkdtemp('/tmp/wherry-bench-');
  const file = join(folder, 'objects.json');
  const rows: (string | number)[][] = [];
  const apply = async (name: string, count: number, objectOf: (n: number) => object): Promise<void> => {
    await writeFile(file, Array.from({ length: count }, (_, n) => JSON.stringify(objectOf(n))).join('\n'));
    const [cpuBefore, started] = [await sum(server.pids, cpuSeconds), performance.now()];
    await kubectl(server.identity, folder, ['apply', '--server-side', '-f', file]);
    const tookMs = performance.now() - started;
    const cpuMs = ((await sum(server.pids, cpuSeconds)) - cpuBefore) * 1_000;
    const peak = mebibytes(await sum(server.pids, peakBytes));
    rows.push([name, server.name, milliseconds(tookMs), milliseconds(tookMs / count), milliseconds(cpuMs), peak]);
  };
  await apply(`${definitions} definitions of 30 kB`, definitions, benchDefinition);
  using client = new BenchClient(server.identity);
  await each(definitions, 4, async (n) => {
    while (!(await isEstablished(client, benchDefinition(n).metadata.name))) await sleep(pollMs);
  });
  const kinds = Math.min(kindCount, definitions);
  await apply(`${objects} custom resources`, objects, (n) => customResource(n, kinds));
  await apply('the same, unchanged', objects, (n) => customResource(n, kinds));
  await rm(folder, { recursive: true });
  return rows;
}

function customResource(n: number, kinds: number): object {
  const { group, names } = benchDefinition(n % kinds).spec;
  const metadata = { name: `object-${n}`, namespace: 'default', labels: { app: `app-${n % 50}` } };
  return { apiVersion: `${group}/v1`, kind: names.kind, metadata, spec: { replicas: n % 10 } };
}

async function kubectl(identity: Identity, folder: string, args: readonly string[]): Promise<void> {
  const kubeconfig = join(folder, 'kubeconfig');
  const base64 = (text: string): string => Buffer.from(text).toString('base64');
  const { ca, cert, key, port } = identity;
  const cluster = { server: `https://127.0.0.1:${port}`, 'certificate-authority-data': base64(ca) };
  const user = { 'client-certificate-data': base64(cert), 'client-key-data': base64(key) };
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'bench', cluster }],
    users: [{ name: 'bench', user }],
    contexts: [{ name: 'bench', context: { cluster: 'bench', user: 'bench' } }],
    'current-context': 'bench',
  };
  await writeFile(kubeconfig, JSON.stringify(config), { mode: 0o600 });
  const global = [`--kubeconfig=${kubeconfig}`, `--cache-dir=${join(folder, 'cache')}`];
  const child = spawn(findKubectl(), [...global, ...args], { stdio: ['ignore', 'ignore', 'inherit'] });
  const [code] = (await once(child, 'exit')) as [number | null];
  if (code !== 0) throw new Error(`kubectl ${args.join(' ')}: exit code ${code}`);
}

function findKubectl(): string {
  const { WHERRY_CLIENTS: clients, PATH = '' } = process.env;
  const candidates = PATH.split(delimiter).map((folder) => join(folder, 'kubectl'));
  if (clients !== undefined) candidates.unshift(join(clients, 'kubectl-1.36'));
  const found = candidates.find((file) => existsSync(file));
  if (found === undefined)
    throw new Error('no kubectl: set WHERRY_CLIENTS to a folder with kubectl-1.36, or put kubectl in PATH');
  return found;
}

async function sum(pids: readonly number[], figureOf: (pid: number) => Promise<number>): Promise<number> {
  const figures = await Promise.all(pids.map(figureOf));
  return figures.reduce((total, figure) => total + figure, 0);
}
