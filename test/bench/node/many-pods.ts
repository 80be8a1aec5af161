import { pods, isPodReady, type Pod } from '@wherry/api';
import { poll } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { cluster, docker } from './cluster.ts';
import { podOf, runBare, sandboxImageOf } from './pod-start.ts';
import { compareTurns, inTurns, type Row, type Table } from '../report.ts';

const podCount = Number(process.env['BENCH_PODS'] ?? 60);
const timeoutMs = 300_000;
const namespace = 'default';
const namePrefix = 'bench-many-';
const labels = { app: 'bench-many-pods' };

/**
 * Measures the time until many pods that are created at once are ready, and compares it with `docker run` of the same
 * images.
 */
export async function manyPods(): Promise<Table> {
  await using client = await cluster();
  const sandboxImage = await sandboxImageOf(client);
  const engine = await engineName();
  const rows: Row[] = [];
  for (const [kind, hostNetwork, options] of [
    ['pods', false, []],
    ['pods on the host network', true, ['--network=host']],
  ] as const) {
    const starts = [() => timePods(client, hostNetwork), () => timeBare(sandboxImage, options)];
    const samples = await inTurns(starts, (start) => start());
    rows.push([`Start of ${podCount} ${kind}, ${engine}`, ...compareTurns('ms', samples)]);
  }
  return { header: ['Pods created at once, until all are ready', 'Wherry', 'docker run', 'ratio'], rows };
}

/** The result depends on the version of Docker, so each version has its own comparison. */
async function engineName(): Promise<string> {
  const [major, minor] = (await docker('version', '--format', '{{.Server.Version}}')).split('.');
  return `Docker ${major}.${minor}`;
}

async function timePods(client: RestClient, hostNetwork: boolean): Promise<number> {
  const resource = client.resource(pods);
  const selection = { namespace, labelSelector: `app=${labels.app}` };
  const { metadata } = await resource.list(selection);
  const signal = AbortSignal.timeout(timeoutMs);
  const watch = resource.watch({ ...selection, resourceVersion: metadata.resourceVersion, signal });
  const names = Array.from({ length: podCount }, (_, index) => `${namePrefix}${index}`);
  const started = performance.now();
  const allReady = timeUntilReady(watch, started);
  await Promise.all(names.map((name) => resource.create(benchPod(name, hostNetwork))));
  const tookMs = await allReady;
  await Promise.all(names.map((name) => resource.delete(name, { namespace, gracePeriodSeconds: 0 })));
  await containersRemoved();
  return tookMs;
}

/** The kubelet still removes containers after the pods have left the API. That would slow down the next measurement. */
async function containersRemoved(): Promise<void> {
  const areRemoved = async (): Promise<boolean> =>
    (await docker('ps', '-aq', '--filter', `name=_${namePrefix}`)) === '';
  if (!(await poll(areRemoved, { timeoutMs, intervalMs: 500 })))
    throw new Error(`containers are left after ${timeoutMs / 1_000} s`);
}

async function timeUntilReady(watch: AsyncIterable<{ object: unknown }>, startedMs: number): Promise<number> {
  const ready = new Set<string>();
  for await (const { object } of watch) {
    const { metadata, status } = object as Pod;
    if (status?.phase === 'Failed') throw new Error(`${metadata.name} failed: ${status.reason}: ${status.message}`);
    if (isPodReady({ status })) ready.add(metadata.name);
    if (ready.size === podCount) return performance.now() - startedMs;
  }
  throw new Error(`${ready.size} of ${podCount} pods are ready after ${timeoutMs / 1_000} s`);
}

function benchPod(name: string, hostNetwork: boolean): Pod {
  const { spec, ...pod } = podOf(name);
  return { ...pod, metadata: { ...pod.metadata, labels }, spec: { ...spec, hostNetwork } };
}

async function timeBare(sandboxImage: string, options: readonly string[]): Promise<number> {
  const started = performance.now();
  const ids = await Promise.all(Array.from({ length: podCount }, () => runBare(sandboxImage, options)));
  const tookMs = performance.now() - started;
  await docker('rm', '-f', ...ids.flat());
  return tookMs;
}
