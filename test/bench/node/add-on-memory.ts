import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { get as getHttps } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { apiServices, nodes, services } from '@wherry/api';
import { createCa, issue } from '@wherry/pki';
import { startCluster, type Cluster } from '@wherry/standalone';
import {
  kubeletMetrics,
  nodeWithKubelet,
  startFakeKubelet,
} from '../../../apps/metrics-server/src/testing/fake-kubelet.ts';
import { bundlePodPrograms } from '../../../packages/bundle/src/bundle.ts';
import { daemonEnvironment } from '../../../apps/wherry/src/host/processes/processes.ts';
import { cpuSeconds } from '../../harness/usage.ts';
import type { Table } from '../report.ts';
import { freePort } from '../../harness/free-port.ts';

const { get: getHttp } = process.getBuiltinModule('node:http');

interface Program {
  readonly name: string;
  flags(port: number): string[];
  /** URLs without the port, with their periods in seconds, as in the manifest. */
  readonly probes: Readonly<Record<string, number>>;
}

const programs: readonly Program[] = [
  {
    name: 'cluster-dns',
    flags: (port) => ['--port=0', `--ready-bind-address=127.0.0.1:${port}`, '--upstream=none', ...withoutServers],
    probes: { 'http:/ready': 5 },
  },
  {
    name: 'metrics-server',
    flags: (port) => [`--secure-port=${port}`, '--kubelet-insecure-tls', '--kubelet-use-node-status-port'],
    probes: { 'https:/readyz': 15, 'https:/livez': 30 },
  },
];
const withoutServers = ['--health-bind-address=', '--metrics-bind-address='];
/** Ten seconds after their start, the programs free memory. */
const settleMs = 15_000;
const cpuIntervalMs = 30_000;

/** Memory and CPU time of the add-ons at rest, as processes with the programs and the environment of their images. */
export async function addOnMemory(): Promise<Table> {
  const folder = mkdtempSync(join(tmpdir(), 'wherry-bench-add-ons-'));
  await using stack = new AsyncDisposableStack();
  stack.defer(() => rmSync(folder, { recursive: true }));
  const cluster = await startCluster({ nodes: 0 });
  stack.defer(() => cluster.stop());
  stack.defer(await addNode(cluster));
  const kubeconfig = await cluster.writeKubeconfig(join(folder, 'kubeconfig'));
  const bundles = await bundlePodPrograms();
  const children: ChildProcess[] = [];
  for (const { name, flags, probes } of programs) {
    const port = await freePort();
    const main = join(folder, `${name}.mjs`);
    writeFileSync(main, bundles.get(name)!.program);
    const args = [main, `--kubeconfig=${kubeconfig}`, '--bind-address=127.0.0.1', ...flags(port)];
    const child = spawn(process.execPath, args, { stdio: 'ignore', env: { ...process.env, ...daemonEnvironment([]) } });
    stack.defer(() => void child.kill('SIGKILL'));
    children.push(child);
    for (const [url, seconds] of Object.entries(probes)) {
      const timer = setInterval(() => probe(url.replace(':', `://127.0.0.1:${port}`)), seconds * 1_000);
      stack.defer(() => clearInterval(timer));
    }
    if (name === 'metrics-server') await registerMetrics(cluster, port);
  }
  // Awaited here, because the programs are stopped at the end of this function.
  return await measure(children.map(({ pid }) => pid!));
}

/** Adds a node with a kubelet that returns metrics. Returns a function that stops the kubelet. */
async function addNode(cluster: Cluster): Promise<() => void> {
  const serving = await issue(await createCa('kubelets'), { commonName: 'node', usages: ['server'] });
  const usage = { cpuCores: 1, memoryBytes: 2 ** 30 };
  const kubelet = await startFakeKubelet(serving, (response) => response.end(kubeletMetrics(Date.now(), usage)));
  await cluster.client.resource(nodes).create(nodeWithKubelet('node', kubelet.port));
  return () => kubelet.close();
}

/** Makes the apiserver check the metrics-server, as in a cluster. */
async function registerMetrics({ client }: Cluster, port: number): Promise<void> {
  const group = 'metrics.k8s.io';
  const version = 'v1beta1';
  const reference = { name: 'metrics-server', namespace: 'kube-system' };
  await client
    .resource(services)
    .create({ metadata: reference, spec: { type: 'ExternalName', externalName: '127.0.0.1' } });
  const priorities = { groupPriorityMinimum: 100, versionPriority: 100 };
  await client.resource(apiServices).create({
    metadata: { name: `${version}.${group}` },
    spec: { group, version, ...priorities, insecureSkipTLSVerify: true, service: { ...reference, port } },
  });
}

/** Sends the request of a kubelet's probe. Its result does not matter here. */
function probe(url: string): void {
  const get = url.startsWith('https:') ? getHttps : getHttp;
  get(url, { agent: false, rejectUnauthorized: false } as object, (response) => response.resume()).on(
    'error',
    () => undefined,
  );
}

async function measure(pids: readonly number[]): Promise<Table> {
  await sleep(settleMs);
  const before = await Promise.all(pids.map(cpuSeconds));
  const startedMs = performance.now();
  await sleep(cpuIntervalMs);
  const seconds = (performance.now() - startedMs) / 1_000;
  const cpu = (await Promise.all(pids.map(cpuSeconds))).map((after, i) => (100 * (after - before[i]!)) / seconds);
  const memory = pids.map(memoryOf);
  const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
  const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(0)} MB`;
  const percent = (value: number): string => `${value.toFixed(2)} %`;
  // The shared memory is mostly Node's program file, which takes memory only once.
  const together = sum(memory.map(({ own }) => own)) + Math.max(...memory.map(({ rss, own }) => rss - own));
  return {
    header: ['Idle add-ons', ...programs.map(({ name }) => name), 'together, shared memory counted once'],
    rows: [
      ['Memory', ...[...memory.map(({ rss }) => rss), together].map(megabytes)],
      ['Share of a core', ...[...cpu, sum(cpu)].map(percent)],
    ],
  };
}

/** Returns the memory of a process in bytes. */
function memoryOf(pid: number): { rss: number; own: number } {
  const text = readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8');
  const read = (field: string): number => 1024 * Number(new RegExp(`^${field}:\\s+(\\d+)`, 'm').exec(text)?.[1]);
  return { rss: read('Rss'), own: read('Private_Clean') + read('Private_Dirty') };
}
