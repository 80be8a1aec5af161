import { type ChildProcess, fork } from 'node:child_process';
import { openSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { configMaps, deployments } from '@wherry/api';
import { retry } from '@wherry/basics';
import { RestClient, type ClientConfig } from '@wherry/client';
import { kubeconfigOf } from '../../../apps/standalone/src/cluster/kubeconfig.ts';
import { daemonEnvironment } from '../../../apps/wherry/src/daemons/processes.ts';
import { ApiserverProcess, stopServer } from '../processes/apiserver-process.ts';
import { residentBytes } from '../processes/usage.ts';
import { count, duration, mebibytes, perSecond, quantile, type Table } from '../report.ts';
import { deployment } from './standalone.ts';

const nodes = 1_000;
const pods = 10_000;
const podsOfOne = 1_000;
const timeoutMs = 600_000;
const pollMs = 100;
const probeMs = 50;
const namespace = 'default';

/**
 * Measures how fast the pods of Deployments start to run, and the latency of other writes in the meantime. The control
 * plane runs in its usual processes, over TLS and with a store that syncs. The simulated nodes are one more process.
 */
export async function clusterLoad(): Promise<Table> {
  const folder = await mkdtemp('/var/tmp/wherry-bench-cluster-');
  await using apiserver = await ApiserverProcess.prepare();
  await using daemons = new Daemons(folder);
  await apiserver.start();
  const { ca, cert, key, port } = apiserver.identity;
  const config: ClientConfig = { servers: [`https://localhost:${port}`], ca, cert, key };
  const kubeconfig = join(folder, 'admin.kubeconfig');
  await writeFile(kubeconfig, JSON.stringify(kubeconfigOf(config)), { mode: 0o600 });
  daemons.start('controller-manager', [`--kubeconfig=${kubeconfig}`, '--secure-port=0', '--cluster-cidr=10.0.0.0/8']);
  daemons.start('scheduler', [`--kubeconfig=${kubeconfig}`, '--secure-port=0']);

  const startedNodes = performance.now();
  await daemons.startNodes(kubeconfig);
  const nodesMs = performance.now() - startedNodes;

  await using client = new RestClient(config);
  await client.resource(configMaps).create({ metadata: { name: 'probe', namespace }, data: {} });
  const names = Array.from({ length: pods / podsOfOne }, (_, index) => `web-${index}`);
  const started = performance.now();
  const probe = new WriteProbe(client);
  for (const name of names) await client.resource(deployments).create(deployment(name, podsOfOne));
  await retry(() => expectAllAvailable(client), { timeoutMs, intervalMs: pollMs });
  const podsMs = performance.now() - started;
  const writes = await probe.stop();

  const pids = [apiserver.pid!, daemons.pidOf('controller-manager'), daemons.pidOf('scheduler')];
  const memory = (await Promise.all(pids.map(residentBytes))).map(mebibytes);
  const rates = [(nodes * 1_000) / nodesMs, (pods * 1_000) / podsMs].map(perSecond);
  const columns = ['new nodes', 'new pods', 'other writes meanwhile, 99th percentile'];
  return {
    header: ['Large cluster with separate daemons', ...columns, 'apiserver', 'controller-manager', 'scheduler'],
    rows: [[`${count(nodes)} nodes, ${count(pods)} pods`, ...rates, duration(quantile(writes, 0.99)), ...memory]],
  };
}

/** Writes at a regular interval, and records the latency of each write in ms. */
class WriteProbe {
  readonly #client: RestClient;
  readonly #latenciesMs: number[] = [];
  readonly #running: Promise<void>;
  #stopped = false;

  constructor(client: RestClient) {
    this.#client = client;
    this.#running = this.#run();
  }

  async #run(): Promise<void> {
    for (let n = 0; !this.#stopped; n++) {
      const sent = performance.now();
      const data = { n: String(n) };
      await this.#client.resource(configMaps).patch('probe', { data }, { type: 'merge', namespace });
      this.#latenciesMs.push(performance.now() - sent);
      await sleep(probeMs);
    }
  }

  async stop(): Promise<number[]> {
    this.#stopped = true;
    await this.#running;
    return this.#latenciesMs;
  }
}

async function expectAllAvailable(client: RestClient): Promise<void> {
  const { items } = await client.resource(deployments).list({ namespace });
  const available = items.reduce((sum, { status }) => sum + (status?.availableReplicas ?? 0), 0);
  if (available !== pods) throw new Error(`${available} of ${pods} pods are available`);
}

/** Processes besides the apiserver. They are stopped when this object is disposed. */
class Daemons implements AsyncDisposable {
  readonly #folder: string;
  readonly #children = new Map<string, ChildProcess>();

  constructor(folder: string) {
    this.#folder = folder;
  }

  start(app: string, args: string[]): void {
    this.#fork(app, fileURLToPath(new URL(`../../../apps/${app}/src/main.ts`, import.meta.url)), args);
  }

  async startNodes(kubeconfig: string): Promise<void> {
    const main = fileURLToPath(new URL('./hollow-nodes.ts', import.meta.url));
    const child = this.#fork('nodes', main, [kubeconfig, String(nodes)]);
    await new Promise((resolve, reject) => {
      child.once('message', resolve);
      child.once('exit', (code) => reject(new Error(`the nodes ended with ${code}: see ${this.#folder}`)));
    });
  }

  #fork(name: string, main: string, args: string[]): ChildProcess {
    const log = openSync(join(this.#folder, `${name}.log`), 'a');
    const env = { ...process.env, ...daemonEnvironment([process.execPath, main]) };
    const child = fork(main, args, { env, stdio: ['ignore', log, log, 'ipc'] });
    this.#children.set(name, child);
    return child;
  }

  pidOf(name: string): number {
    return this.#children.get(name)!.pid!;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#children.values()].map(stopServer));
    await rm(this.#folder, { recursive: true, force: true });
  }
}
