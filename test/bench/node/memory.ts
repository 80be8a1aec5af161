import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Deployment, deployments } from '@wherry/api';
import { poll } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { daemons, testImage, cluster, cpuSecondsOf, rssOf } from './cluster.ts';
import { mebibytes, type Table } from '../report.ts';

const pods = Number(process.env['BENCH_PODS'] ?? 50);
const settleMs = 20_000;
const cpuIntervalMs = 30_000;
const timeoutMs = 300_000;

/** Measures the resident memory of each daemon, without pods and with idle ones, and its CPU time with idle pods. */
export async function memory(): Promise<Table> {
  await using client = await cluster();
  const rss = async (): Promise<number[]> => {
    await sleep(settleMs);
    return Promise.all(daemons.map(rssOf));
  };
  const idle = await rss();
  const resource = client.resource(deployments);
  await resource.create(deployment());
  const areReady = async (): Promise<boolean> =>
    (await resource.get('bench-memory', { namespace: 'default' })).status?.readyReplicas === pods;
  if (!(await poll(areReady, { timeoutMs, intervalMs: 500 })))
    throw new Error(`${pods} pods are not ready after ${timeoutMs / 1000} s`);
  const loaded = await rss();
  const cpu = await cpuPerCent();
  const [scraped] = await Promise.all([cpuPerCent(), scrapeKubelet(client)]);
  await resource.delete('bench-memory', { namespace: 'default', propagationPolicy: 'Foreground' });
  return {
    header: ['Idle daemons', ...daemons],
    rows: [
      ['Memory without pods', ...idle.map(mebibytes)],
      [`Memory with ${pods} pods`, ...loaded.map(mebibytes)],
      [`Share of a core with ${pods} pods`, ...cpu.map((share) => `${share.toFixed(1)} %`)],
      ['The same while the kubelet is scraped', ...scraped.map((share) => `${share.toFixed(1)} %`)],
    ],
  };
}

/** Returns the share of a core that each daemon uses, including the programs that it runs. */
async function cpuPerCent(): Promise<number[]> {
  const before = await Promise.all(daemons.map(cpuSecondsOf));
  const startedMs = performance.now();
  await sleep(cpuIntervalMs);
  const after = await Promise.all(daemons.map(cpuSecondsOf));
  const seconds = (performance.now() - startedMs) / 1_000;
  return after.map((used, i) => (100 * (used - before[i]!)) / seconds);
}

/** Reads the kubelet's metrics twice, 15 seconds apart, as Prometheus does. */
async function scrapeKubelet(client: RestClient): Promise<void> {
  for (let round = 0; round < 2; round++) {
    for (const path of ['metrics', 'metrics/cadvisor', 'metrics/resource', 'metrics/probes'])
      await client.raw({ method: 'GET', path: `/api/v1/nodes/${hostname()}/proxy/${path}` });
    await sleep(cpuIntervalMs / 2);
  }
}

function deployment(): Deployment {
  const labels = { app: 'bench-memory' };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name: 'bench-memory', namespace: 'default' },
    spec: {
      replicas: pods,
      selector: { matchLabels: labels },
      template: {
        metadata: { name: '', labels },
        spec: {
          terminationGracePeriodSeconds: 0,
          containers: [{ name: 'c', image: testImage, imagePullPolicy: 'Never', command: ['sleep', '3600'] }],
        },
      },
    },
  };
}
