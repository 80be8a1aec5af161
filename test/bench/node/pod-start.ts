import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { type Pod, pods } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { daemons, testImage, cluster, rssOf } from './cluster.ts';
import { milliseconds, quantile, table } from '../report.ts';

const run = promisify(execFile);
const sampleCount = 30;
const namespace = 'default';
const command = ['sleep', '3600'];

/**
 * Measures the time from the creation of a pod until the API shows it as Running. Two `docker run`s of the same images
 * take turns with it.
 */
export async function podStart(): Promise<string> {
  await using client = await cluster();
  const sandboxImage = await sandboxImageOf(client);
  const [podMs, bareMs]: [number[], number[]] = [[], []];
  for (let i = 0; i < sampleCount; i++) {
    podMs.push(await timePod(client, `bench-${i}`));
    bareMs.push(await timeBare(sandboxImage));
  }
  const row = (what: string, samples: number[]): string[] => [
    what,
    milliseconds(quantile(samples, 0.5)),
    milliseconds(quantile(samples, 0.99)),
  ];
  const over = quantile(podMs, 0.5) - quantile(bareMs, 0.5);
  const rss = await Promise.all(daemons.map(async (name) => `${name} ${Math.round((await rssOf(name)) / 2 ** 20)}`));
  return [
    table(
      ['', 'p50', 'p99'],
      [row('pod create -> Running, image present', podMs), row('two bare docker runs of the same images', bareMs)],
    ),
    '',
    `Difference of the medians: ${milliseconds(over)} (aim: at most 250 ms). Daemons' RSS afterwards, MiB: ${rss.join(', ')}.`,
  ].join('\n');
}

async function timePod(client: RestClient, name: string): Promise<number> {
  const resource = client.resource(pods);
  const list = await resource.list({ namespace: namespace, fieldSelector: `metadata.name=${name}` });
  const stop = new AbortController();
  const watch = resource.watch({
    namespace: namespace,
    fieldSelector: `metadata.name=${name}`,
    resourceVersion: list.metadata.resourceVersion,
    signal: stop.signal,
  });
  const running = (async (): Promise<number> => {
    for await (const event of watch) if ((event.object as Pod).status?.phase === 'Running') return performance.now();
    throw new Error(`the watch of ${name} ended`);
  })();
  const started = performance.now();
  await resource.create(podOf(name));
  const elapsed = (await running) - started;
  stop.abort();
  await resource.delete(name, { namespace: namespace, gracePeriodSeconds: 0 });
  return elapsed;
}

async function timeBare(sandboxImage: string): Promise<number> {
  const started = performance.now();
  const ids = await runBare(sandboxImage);
  const elapsed = performance.now() - started;
  await run('docker', ['rm', '-f', ...ids]);
  return elapsed;
}

/** Runs the images of a pod without Kubernetes, one after the other, and returns the ids of the containers. */
export async function runBare(sandboxImage: string, options: readonly string[] = []): Promise<string[]> {
  const ids: string[] = [];
  for (const args of [[sandboxImage], ['--entrypoint', command[0]!, testImage, ...command.slice(1)]]) {
    ids.push((await run('docker', ['run', '-d', '--pull=never', ...options, ...args])).stdout.trim());
  }
  return ids;
}

/** Returns the image that the kubelet uses for sandboxes. */
export async function sandboxImageOf(client: RestClient): Promise<string> {
  await timePod(client, 'bench-warm-up');
  const { stdout } = await run('docker', [
    'ps',
    '-a',
    '--filter',
    'label=io.kubernetes.docker.type=podsandbox',
    '--format',
    '{{.Image}}',
  ]);
  const image = stdout.split('\n')[0];
  if (!image) throw new Error('no sandbox exists whose image could be used');
  return image;
}

export function podOf(name: string): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: namespace },
    spec: {
      terminationGracePeriodSeconds: 0,
      containers: [{ name: 'c', image: testImage, imagePullPolicy: 'Never', command: command }],
    },
  };
}
