import { type Pod, pods } from '@wherry/api';
import type { RestClient } from '@wherry/client';
import { cluster, docker, testImage } from './cluster.ts';
import { compareCost, quantile, type Row, type Table } from '../report.ts';

const sampleCount = 30;
const namespace = 'default';
const command = ['sleep', '3600'];

/**
 * Measures the time from the creation of a pod until the API shows it as Running. Two `docker run`s of the same images
 * take turns with it.
 */
export async function podStart(): Promise<Table> {
  await using client = await cluster();
  const sandboxImage = await sandboxImageOf(client);
  const podMs: number[] = [];
  const bareMs: number[] = [];
  for (let i = 0; i < sampleCount; i++) {
    podMs.push(await timePod(client, podOf(`bench-${i}`)));
    bareMs.push(await timeBare(sandboxImage));
  }
  const cells = (share: number): Row => compareCost(quantile(podMs, share), quantile(bareMs, share));
  return {
    header: ['From creating a pod until it runs', 'Wherry', 'docker run', 'ratio'],
    rows: [
      ['Median', ...cells(0.5)],
      ['99th percentile', ...cells(0.99)],
    ],
  };
}

/** Creates a pod, and deletes it when it runs. Returns the time until it ran. */
export async function timePod(client: RestClient, pod: Pod): Promise<number> {
  const { name } = pod.metadata;
  const resource = client.resource(pods);
  const list = await resource.list({ namespace, fieldSelector: `metadata.name=${name}` });
  const stop = new AbortController();
  const watch = resource.watch({
    namespace,
    fieldSelector: `metadata.name=${name}`,
    resourceVersion: list.metadata.resourceVersion,
    signal: stop.signal,
  });
  const running = (async (): Promise<number> => {
    for await (const event of watch) if ((event.object as Pod).status?.phase === 'Running') return performance.now();
    throw new Error(`the watch of ${name} ended`);
  })();
  const started = performance.now();
  await resource.create(pod);
  const elapsed = (await running) - started;
  stop.abort();
  await resource.delete(name, { namespace, gracePeriodSeconds: 0 });
  return elapsed;
}

async function timeBare(sandboxImage: string): Promise<number> {
  const started = performance.now();
  const ids = await runBare(sandboxImage);
  const elapsed = performance.now() - started;
  await docker('rm', '-f', ...ids);
  return elapsed;
}

/** Runs the images of a pod without Kubernetes, one after the other, and returns the ids of the containers. */
export async function runBare(sandboxImage: string, options: readonly string[] = []): Promise<string[]> {
  const ids: string[] = [];
  for (const args of [[sandboxImage], ['--entrypoint', command[0]!, testImage, ...command.slice(1)]]) {
    ids.push((await docker('run', '-d', '--pull=never', ...options, ...args)).trim());
  }
  return ids;
}

/** Returns the image that the kubelet uses for sandboxes. */
export async function sandboxImageOf(client: RestClient): Promise<string> {
  await timePod(client, podOf('bench-warm-up'));
  const filter = 'label=io.kubernetes.docker.type=podsandbox';
  const [image] = (await docker('ps', '-a', '--filter', filter, '--format', '{{.Image}}')).split('\n');
  if (!image) throw new Error('found no sandbox to take the image from');
  return image;
}

export function podOf(name: string): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace },
    spec: {
      terminationGracePeriodSeconds: 0,
      containers: [{ name: 'c', image: testImage, imagePullPolicy: 'Never', command }],
    },
  };
}
