import { setTimeout as sleep } from 'node:timers/promises';
import { daemonEnvironment } from '../../../apps/wherry/src/host/processes/processes.ts';
import { type Cluster, startCluster } from '../../harness/node/cluster.ts';
import { daemonCommand } from '../../harness/control-plane/control-plane.ts';
import type { Daemon } from '../../harness/daemon.ts';
import { warmCompileCache } from '../../../apps/wherry/src/daemons/compile-cache.ts';
import { cpuSeconds, proportionalBytes, total } from '../../harness/usage.ts';
import { compareCost, mebibytes, percent, type Row, type Table } from '../report.ts';

const podCount = Number(process.env['BENCH_PODS'] ?? 50);
const settleMs = 30_000;
/** A minute includes each periodic task of the daemons at least once. */
const restMs = 60_000;
const daemonNames = ['apiserver and store', 'controller-manager', 'scheduler', 'kubelet', 'kube-proxy'];

interface Usage {
  /** The PSS of each daemon, in the order of `daemonNames`. */
  readonly bytes: readonly number[];
  readonly share: number;
}

interface Figures {
  readonly startMs: number;
  readonly empty: Usage;
  readonly withPods: Usage;
}

/** Runs all daemons of a cluster with one node on containerd 2.1: first Wherry's, and then upstream's. */
export async function nodeAtRest(): Promise<Table> {
  await warmCompileCache();
  const ours = await measure(false);
  const theirs = process.env['WHERRY_UPSTREAM'] === undefined ? undefined : await measure(true);
  const row = (name: string, of: (figures: Figures) => number, format?: (value: number) => string): Row => [
    name,
    ...compareCost(of(ours), theirs && of(theirs), format),
  ];
  const sum = ({ bytes }: Usage): number => bytes.reduce((all, one) => all + one, 0);
  return {
    header: ['A whole node at rest', 'Wherry', 'upstream 1.34', 'ratio'],
    rows: [
      row('From the start of a new host to a ready pod', ({ startMs }) => startMs),
      row('Memory (PSS) of a node without pods', ({ empty }) => sum(empty), mebibytes),
      row(`Memory (PSS) of a node with ${podCount} pods`, ({ withPods }) => sum(withPods), mebibytes),
      ...daemonNames.map((name, index) => row(`Of this, ${name}`, ({ withPods }) => withPods.bytes[index]!, mebibytes)),
      row('Share of a core without pods', ({ empty }) => empty.share, percent),
      row(`Share of a core with ${podCount} pods`, ({ withPods }) => withPods.share, percent),
    ],
  };
}

async function measure(isUpstream: boolean): Promise<Figures> {
  const startedMs = performance.now();
  await using cluster = await startCluster(isUpstream ? 'upstream' : 'containerd');
  const proxy = await startProxy(cluster, isUpstream);
  await cluster.pods.create('first');
  await cluster.pods.running('first');
  const startMs = performance.now() - startedMs;
  await cluster.pods.delete('first');
  const daemons = [cluster.controllerManager, cluster.scheduler, cluster.nodes[0].kubelet, proxy];
  const pids = [cluster.apiserver.pids(), ...daemons.map(({ pid }) => [pid])];
  const empty = await usageAtRest(pids);
  const names = Array.from({ length: podCount }, (_, index) => `idle-${index}`);
  for (const name of names) await cluster.pods.create(name, { automountServiceAccountToken: true });
  for (const name of names) await cluster.pods.running(name);
  return { startMs, empty, withPods: await usageAtRest(pids) };
}

async function startProxy(cluster: Cluster, isUpstream: boolean): Promise<Daemon> {
  const [node] = cluster.nodes;
  const command = daemonCommand('kube-proxy', isUpstream);
  const flags = [
    `--kubeconfig=${await cluster.kubeconfigFor('system:kube-proxy')}`,
    `--hostname-override=${node.name}`,
    '--cluster-cidr=10.244.0.0/15',
    // The size of the table of tracked connections belongs to the machine, not to the node.
    '--conntrack-max-per-core=0',
  ];
  return node.daemon('kube-proxy', [...command, ...flags], daemonEnvironment(command)).start();
}

/** @param pids the processes of each daemon */
async function usageAtRest(pids: readonly (readonly number[])[]): Promise<Usage> {
  await sleep(settleMs);
  const before = await total(pids.flat(), cpuSeconds);
  await sleep(restMs);
  const share = (((await total(pids.flat(), cpuSeconds)) - before) * 1_000) / restMs;
  return { bytes: await Promise.all(pids.map((own) => total(own, proportionalBytes))), share };
}
