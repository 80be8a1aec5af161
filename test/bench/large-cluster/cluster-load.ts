import { setTimeout as sleep } from 'node:timers/promises';
import { deployments } from '@wherry/api';
import { cpuSeconds, residentBytes, total } from '../../harness/usage.ts';
import { compareCost, compareRate, count, duration, mebibytes, percent, perSecond, ratio } from '../report.ts';
import type { Row, Table } from '../report.ts';
import { type DaemonName, daemonNames, LargeCluster, nodesOfStep, podsOfStep } from './large-cluster.ts';
import { type Latencies, measureLatencies, PodStarts, timed } from './objectives.ts';
import { deploymentOf } from './workloads.ts';

interface Figures extends Latencies {
  readonly nodes: number;
  readonly pods: number;
  readonly podsPerSecond: number;
  /** The CPU time of all daemons for a new pod, without the time that they need at rest. */
  readonly cpuMsOfPod: number;
  readonly shareAtRest: number;
  readonly memoryBytes: Record<DaemonName, number>;
  readonly restartMs: Record<DaemonName, number>;
  /** The time from the start of a stopped apiserver until a new Deployment is available. */
  readonly recoveryMs: number;
  readonly lostNodes: number;
  readonly lostLeases: number;
  readonly lostLeasesOfRestart: number;
}

type Cost = readonly [name: string, of: (figures: Figures) => number, format: (value: number) => string];

const settleMs = 10_000;
const restMs = 20_000;
const memoryOf = ({ memoryBytes }: Figures): number => daemonNames.reduce((sum, name) => sum + memoryBytes[name], 0);
const kibibytes = (bytes: number): string => `${(bytes / 1024).toFixed(1)} KiB`;

const costs: readonly Cost[] = [
  ['CPU time for a new pod', (one) => one.cpuMsOfPod, duration],
  ['Share of a core at rest, for 10,000 pods and their nodes', (one) => (one.shareAtRest * 1e4) / one.pods, percent],
  ['Memory for each pod', (one) => memoryOf(one) / one.pods, kibibytes],
  ...daemonNames.map((name): Cost => [`Memory of the ${name}`, (one) => one.memoryBytes[name], mebibytes]),
  ['Writes, 99th percentile (objective: 1 s)', (one) => one.writeMs, duration],
  ['Single reads (1 s)', (one) => one.readMs, duration],
  [`Lists of ${count(podsOfStep)} pods of a namespace (30 s)`, (one) => one.namespaceListMs, duration],
  ['Lists of all pods (30 s)', (one) => one.clusterListMs, duration],
  ['From creating a pod until it runs (5 s)', (one) => one.podStartMs, duration],
  ...daemonNames.map((name): Cost => [`Restart of the ${name}`, (one) => one.restartMs[name], duration]),
  ["From the apiserver's restart until a new Deployment runs", (one) => one.recoveryMs, duration],
];

const losses = [
  ['Nodes that were not ready, also during the restarts', 'lostNodes'],
  ['Leases that daemons lost while the apiserver ran', 'lostLeases'],
  ['Leases that ran out during its restart', 'lostLeasesOfRestart'],
] as const;

/** Measures Wherry's control plane and then upstream's, at a size that two cores carry for both. */
export async function clusterLoad(): Promise<Table> {
  const nodes = Number(process.env['BENCH_NODES'] ?? 1_000);
  const [ours] = (await measureSizes(false, [nodes])) as [Figures];
  const [theirs] = process.env['WHERRY_UPSTREAM'] === undefined ? [] : await measureSizes(true, [nodes]);
  return {
    header: [sizeOf(ours), 'Wherry', 'upstream 1.34'],
    // Upstream can be overloaded at this size, so the ratios are left out.
    rows: [
      ['New pods', ...compareRate(ours.podsPerSecond, theirs?.podsPerSecond)],
      ...costs.map(([name, of, format]) => [name, ...compareCost(of(ours), theirs && of(theirs), format)]),
      ...lossesOf(ours, theirs),
    ].map((row) => row.slice(0, 3)),
  };
}

/** Measures one cluster at a tenth of upstream's published limit, and again when it has grown to the limit. */
export async function clusterLimit(): Promise<Table> {
  const nodes = Number(process.env['BENCH_NODES'] ?? 5_000);
  const [small, large] = (await measureSizes(false, [nodes / 10, nodes])) as [Figures, Figures];
  const rows = [['New pods', (one: Figures) => one.podsPerSecond, perSecond] as const, ...costs];
  return {
    header: ['A growing cluster', sizeOf(small), sizeOf(large), 'growth'],
    rows: [
      ...rows.map(([name, of, format]) => [name, format(of(small)), format(of(large)), ratio(of(large) / of(small))]),
      ...lossesOf(small, large),
    ],
  };
}

function sizeOf({ nodes, pods }: Figures): string {
  return `${count(nodes)} nodes, ${count(pods)} pods`;
}

function lossesOf(...all: (Figures | undefined)[]): Row[] {
  return losses.map(([name, field]) => [name, ...all.map((one) => (one ? count(one[field]) : '')), '']);
}

async function measureSizes(isUpstream: boolean, nodeCounts: readonly number[]): Promise<Figures[]> {
  await using cluster = await LargeCluster.start(isUpstream);
  const figures: Figures[] = [];
  for (const nodes of nodeCounts) figures.push(await growAndMeasure(cluster, nodes));
  return figures;
}

/** The rate and the CPU time of new pods are those of the last steps, whose caches are warm. */
async function growAndMeasure(cluster: LargeCluster, nodes: number): Promise<Figures> {
  const lostBefore = cluster.lostLeases();
  const measuredSteps = Math.min(3, Math.ceil(nodes / nodesOfStep / 2));
  await growTo(cluster, nodes - measuredSteps * nodesOfStep);
  const growth = await usageDuring(cluster, () => growTo(cluster, nodes));
  await sleep(settleMs);
  const rest = await usageDuring(cluster, () => sleep(restMs));
  const shareAtRest = rest.cpuMs / rest.elapsedMs;
  const latencies = await measureLatencies(cluster);
  const memoryBytes = await ofEachDaemon((name) => total(cluster.pidsOf(name), residentBytes));
  cluster.checkProcesses();
  const { readyMs, recoveryMs, lostLeasesOfRestart } = await restartApiserver(cluster);
  const restartMs = await ofEachDaemon(async (name) => (name === 'apiserver' ? readyMs : await restart(cluster, name)));
  // A controller-manager marks nodes as not ready only after a grace period from its start.
  await sleep(60_000);
  cluster.checkProcesses();
  const newPods = measuredSteps * podsOfStep;
  return {
    ...latencies,
    nodes: cluster.nodeCount,
    pods: cluster.podCount,
    podsPerSecond: (newPods * 1_000) / growth.elapsedMs,
    cpuMsOfPod: (growth.cpuMs - shareAtRest * growth.elapsedMs) / newPods,
    shareAtRest,
    memoryBytes,
    restartMs,
    recoveryMs,
    lostNodes: cluster.lostNodes.size,
    lostLeases: cluster.lostLeases() - lostBefore - lostLeasesOfRestart,
    lostLeasesOfRestart,
  };
}

async function growTo(cluster: LargeCluster, nodes: number): Promise<void> {
  while (cluster.nodeCount < nodes) {
    const { elapsedMs, cpuMs } = await usageDuring(cluster, () => cluster.grow());
    const memory = await ofEachDaemon((name) => total(cluster.pidsOf(name), residentBytes));
    const usage = `${duration(elapsedMs)}, ${duration(cpuMs)} of CPU time, ${Object.values(memory).map(mebibytes).join(' + ')}`;
    process.stderr.write(`${count(cluster.podCount)} pods: ${usage}\n`);
  }
}

async function usageDuring(
  cluster: LargeCluster,
  action: () => Promise<void>,
): Promise<{ elapsedMs: number; cpuMs: number }> {
  const pids = daemonNames.flatMap((name) => cluster.pidsOf(name));
  const before = await total(pids, cpuSeconds);
  const elapsedMs = await timed(action);
  return { elapsedMs, cpuMs: ((await total(pids, cpuSeconds)) - before) * 1_000 };
}

async function restartApiserver(cluster: LargeCluster) {
  const lostBefore = cluster.lostLeases();
  const readyMs = await cluster.plane.apiserver.restart();
  const recoveryMs = readyMs + (await timed(() => rollOut(cluster, 'after-apiserver')));
  await sleep(settleMs);
  cluster.checkProcesses();
  return { readyMs, recoveryMs, lostLeasesOfRestart: cluster.lostLeases() - lostBefore };
}

/** Returns the time from the start of a stopped daemon until it has done its job once. */
async function restart(cluster: LargeCluster, name: Exclude<DaemonName, 'apiserver'>): Promise<number> {
  const { controllerManager, scheduler } = cluster.plane;
  const daemon = name === 'scheduler' ? scheduler : controllerManager;
  await using starts = await PodStarts.watch(cluster.client);
  await daemon.kill('SIGTERM');
  daemon.start();
  return await timed(() => (name === 'scheduler' ? starts.time('after-scheduler') : rollOut(cluster, 'after-restart')));
}

async function rollOut(cluster: LargeCluster, name: string): Promise<void> {
  const { client, namespace } = cluster;
  const api = client.resource(deployments);
  await api.create(deploymentOf(namespace, name, 1));
  const isAvailable = async () => (await api.get(name, { namespace })).status?.availableReplicas === 1;
  await cluster.waitUntil(`${name} is available`, isAvailable);
  await api.delete(name, { namespace });
}

async function ofEachDaemon(measure: (name: DaemonName) => Promise<number>): Promise<Record<DaemonName, number>> {
  const apiserver = await measure('apiserver');
  const controllerManager = await measure('controller-manager');
  return { apiserver, 'controller-manager': controllerManager, scheduler: await measure('scheduler') };
}
