import { configMaps, deployments, pods, type Deployment } from '@wherry/api';
import { startCluster, type Cluster } from '@wherry/standalone';
import { count, duration, mebibytes, median, perSecond, type Table } from '../report.ts';

const starts = 15;
const replicaCount = 3;
const nodes = 1_000;
const podCount = 10_000;
const podsOfOne = 1_000;
const timeoutMs = 600_000;
const namespace = 'default';

/** Measures startCluster() until the first object is created, and until a Deployment is available. */
export async function standalone(): Promise<Table> {
  const first = await timeStart();
  const later: number[][] = [];
  for (let i = 0; i < starts; i++) later.push(await timeStart());
  return {
    header: ['startCluster() with 3 nodes', 'until the first ConfigMap', `until ${replicaCount} pods are available`],
    rows: [
      ['First cluster of a process, without the imports', ...first.map(duration)],
      ['Later clusters', ...first.map((_, step) => duration(median(later.map((times) => times[step]!))))],
    ],
  };
}

async function timeStart(): Promise<[createdMs: number, availableMs: number]> {
  const started = performance.now();
  await using cluster = await startCluster({ nodes: 3 });
  await cluster.client.resource(configMaps).create({ metadata: { name: 'first', namespace } });
  const createdMs = performance.now() - started;
  await cluster.client.resource(deployments).create(deployment('web', replicaCount));
  await available(cluster, 'web', replicaCount);
  return [createdMs, performance.now() - started];
}

/** Measures many nodes and pods in this process. The apiserver, its clients and the nodes share one core. */
export async function standaloneLoad(): Promise<Table> {
  const rateSince = (startedMs: number, objects: number): string =>
    perSecond((objects * 1_000) / (performance.now() - startedMs));
  const nodesStarted = performance.now();
  await using cluster = await startCluster({ nodes });
  const nodeRate = rateSince(nodesStarted, nodes);
  const podsStarted = performance.now();
  const names = Array.from({ length: podCount / podsOfOne }, (_, index) => `web-${index}`);
  for (const name of names) await cluster.client.resource(deployments).create(deployment(name, podsOfOne));
  await Promise.all(names.map((name) => available(cluster, name, podsOfOne)));
  const podRate = rateSince(podsStarted, podCount);
  const { rss } = process.memoryUsage();
  const { items } = await cluster.client.resource(pods).list({ namespace });
  const addresses = new Set(items.map(({ status }) => status?.podIP)).size;
  if (addresses !== podCount) throw new Error(`${podCount} pods have ${addresses} addresses`);
  return {
    header: ['Large cluster in one process', 'new nodes', 'new pods', 'memory'],
    rows: [[`${count(nodes)} nodes, ${count(podCount)} pods`, nodeRate, podRate, mebibytes(rss)]],
  };
}

async function available(cluster: Cluster, name: string, replicas: number): Promise<void> {
  await cluster.waitFor(deployments, { name, namespace, timeoutMs }, (found) => {
    return found?.status?.availableReplicas === replicas;
  });
}

export function deployment(name: string, replicas: number): Deployment {
  const labels = { app: name };
  return {
    metadata: { name, namespace },
    spec: {
      replicas,
      selector: { matchLabels: labels },
      template: { metadata: { name: '', labels }, spec: { containers: [{ name: 'c', image: 'app:1' }] } },
    },
  };
}
