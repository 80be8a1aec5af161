import { configMaps, deployments, pods, type Deployment } from '@wherry/api';
import { startCluster, type Cluster } from '@wherry/standalone';
import { mebibytes, milliseconds, quantile, table } from '../report.ts';

const starts = 15;
const replicaCount = 3;
const nodes = 1_000;
const podCount = 10_000;
const podsOfOne = 1_000;
const timeoutMs = 600_000;
const namespace = 'default';

interface Spent {
  readonly wallMs: number;
  readonly cpuMs: number;
}

/** Starts to measure elapsed time and the CPU time of this process. */
function meter(): () => Spent {
  const [startMs, start] = [performance.now(), process.cpuUsage()];
  return () => {
    const { user, system } = process.cpuUsage(start);
    return { wallMs: performance.now() - startMs, cpuMs: (user + system) / 1000 };
  };
}

/** Measures startCluster() until the first object is created, and until a Deployment is available. */
export async function standalone(): Promise<string> {
  const runs: Record<'created' | 'available' | 'stopped', Spent>[] = [];
  for (let i = 0; i <= starts; i++) runs.push(await once());
  const [first, ...later] = runs;
  const show = (samples: number[]): string => milliseconds(quantile(samples, 0.5));
  const row = (name: string, part: keyof (typeof runs)[number], aim: string): string[] => [
    name,
    `${milliseconds(first![part].wallMs)} / ${milliseconds(first![part].cpuMs)}`,
    `${show(later.map((run) => run[part].wallMs))} / ${show(later.map((run) => run[part].cpuMs))}`,
    aim,
  ];
  return table(
    ['startCluster({ nodes: 3 }), wall / CPU', 'first of the process', `p50 of ${starts} later ones`, 'aim'],
    [
      row('to the first ConfigMap', 'created', '100 ms'),
      row(`to a Deployment of ${replicaCount} available`, 'available', '500 ms'),
      row('stop()', 'stopped', ''),
    ],
  );
}

async function once() {
  const spent = meter();
  const cluster = await startCluster({ nodes: 3 });
  await cluster.client.resource(configMaps).create({ metadata: { name: 'first', namespace } });
  const created = spent();
  await cluster.client.resource(deployments).create(deployment('web', replicaCount));
  await available(cluster, 'web', replicaCount);
  const reached = spent();
  const stopping = meter();
  await cluster.stop();
  return { created, available: reached, stopped: stopping() };
}

/** Measures many nodes and pods in this process. The apiserver, its clients and the nodes share one core. */
export async function standaloneLoad(): Promise<string> {
  const starting = meter();
  await using cluster = await startCluster({ nodes: nodes });
  const started = starting();
  const running = meter();
  const names = Array.from({ length: podCount / podsOfOne }, (_, index) => `web-${index}`);
  for (const name of names) await cluster.client.resource(deployments).create(deployment(name, podsOfOne));
  await Promise.all(names.map((name) => available(cluster, name, podsOfOne)));
  const ran = running();
  const { rss } = process.memoryUsage();
  const { items } = await cluster.client.resource(pods).list({ namespace });
  const addresses = new Set(items.map(({ status }) => status?.podIP)).size;
  if (addresses !== podCount) throw new Error(`${podCount} pods have ${addresses} addresses`);
  const perSecond = ({ wallMs, cpuMs }: Spent, count: number): string[] => [
    `${Math.round((count / wallMs) * 1000)}/s`,
    `${Math.round((count / cpuMs) * 1000)}/s`,
  ];
  return table(
    ['in one process', 'by the clock', 'by CPU time', 'RSS'],
    [
      [`${nodes} simulated nodes made`, ...perSecond(started, nodes), ''],
      [`${podCount} pods of ${names.length} Deployments to available`, ...perSecond(ran, podCount), mebibytes(rss)],
    ],
  );
}

async function available(cluster: Cluster, name: string, replicas: number): Promise<void> {
  await cluster.waitFor(deployments, { name, namespace, timeoutMs: timeoutMs }, (found) => {
    return found?.status?.availableReplicas === replicas;
  });
}

function deployment(name: string, replicas: number): Deployment {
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
