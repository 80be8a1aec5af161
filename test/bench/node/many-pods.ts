import { execFile } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { type Pod, pods } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { cluster } from './cluster.ts';
import { podOf, runBare, sandboxImageOf } from './pod-start.ts';
import { table } from '../report.ts';

const run = promisify(execFile);
const podCount = Number(process.env['BENCH_PODS'] ?? 60);
const aimSeconds = 35;
const timeoutMs = 300_000;
const namespace = 'default';
const namePrefix = 'bench-many-';
const labels = { app: 'bench-many-pods' };

/**
 * Measures the time until many pods that are created at once are ready, and compares it with `docker run` of the same
 * images.
 */
export async function manyPods(): Promise<string> {
  await using client = await cluster();
  const sandboxImage = await sandboxImageOf(client);
  const rows: string[][] = [];
  for (const [kind, hostNetwork, options] of [
    ['pods', false, []],
    ['pods on the network of the host', true, ['--network=host']],
  ] as const) {
    const podSeconds = await timePods(client, hostNetwork);
    const bareSeconds = await timeBare(sandboxImage, options);
    const ratio = `${(podSeconds / bareSeconds).toFixed(2)}x`;
    const aim = `${aimSeconds} s for 60`;
    rows.push([`${podCount} ${kind}`, `${podSeconds.toFixed(1)} s`, `${bareSeconds.toFixed(1)} s`, ratio, aim]);
  }
  return table(['created at once', 'all are ready after', 'bare docker runs', 'ratio', 'aim'], rows);
}

async function timePods(client: RestClient, hostNetwork: boolean): Promise<number> {
  const resource = client.resource(pods);
  const selection = { namespace, labelSelector: `app=${labels.app}` };
  const { metadata } = await resource.list(selection);
  const signal = AbortSignal.timeout(timeoutMs);
  const watch = resource.watch({ ...selection, resourceVersion: metadata.resourceVersion, signal });
  const names = Array.from({ length: podCount }, (_, index) => `${namePrefix}${index}`);
  const started = performance.now();
  const allReady = secondsUntilReady(watch, started);
  await Promise.all(names.map((name) => resource.create(benchPod(name, hostNetwork))));
  const seconds = await allReady;
  await Promise.all(names.map((name) => resource.delete(name, { namespace, gracePeriodSeconds: 0 })));
  await containersRemoved();
  return seconds;
}

/** The kubelet still removes containers after the pods have left the API. That would slow down the next measurement. */
async function containersRemoved(): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs;
  while ((await run('docker', ['ps', '-aq', '--filter', `name=_${namePrefix}`])).stdout !== '') {
    if (performance.now() > deadlineMs) throw new Error(`containers are left after ${timeoutMs / 1_000} s`);
    await sleep(500);
  }
}

async function secondsUntilReady(watch: AsyncIterable<{ object: unknown }>, startedMs: number): Promise<number> {
  const ready = new Set<string>();
  for await (const { object } of watch) {
    const { metadata, status } = object as Pod;
    if (status?.phase === 'Failed') throw new Error(`${metadata.name} failed: ${status.reason}: ${status.message}`);
    if (status?.conditions?.some((condition) => condition.type === 'Ready' && condition.status === 'True')) {
      ready.add(metadata.name);
    }
    if (ready.size === podCount) return (performance.now() - startedMs) / 1_000;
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
  const seconds = (performance.now() - started) / 1_000;
  await run('docker', ['rm', '-f', ...ids.flat()]);
  return seconds;
}
