import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { customResourceDefinitions, resources, type Resource } from '@wherry/api';
import { StatusError, type KubeObject } from '@wherry/apimachinery';
import { isSoak } from '@wherry/harness/soak';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { accepted, maximalObject } from './maximal-objects.ts';
import { Random } from './random.ts';
import { RawClient, type RawAnswer } from './raw-client.ts';
import { strangeRequest, type Sample, type StrangeRequest } from './strange-requests.ts';

/**
 * Sends requests made of real objects of all kinds, each with a few changes: fields that are missing, doubled or of
 * another type, strange texts and numbers, damaged bodies. FUZZ_SEED repeats a run, FUZZ_RUNS changes its length.
 */
const seed = Number(process.env['FUZZ_SEED']);
const runs = Number(process.env['FUZZ_RUNS'] ?? (isSoak ? 20_000 : 300));
const rounds = isSoak ? 10 : 2;
const maxCpuMs = 1_000;
const maxWaitMs = 30_000;
const maxGrowth = 64 * 1024 * 1024;

let cluster: TestApiserver;
let raw: RawClient;
beforeAll(async () => {
  cluster = await startTestApiserver();
  raw = new RawClient(cluster.config);
});
afterAll(async () => {
  raw?.close();
  await cluster?.close();
});

/** Kinds that other requests depend on, or that name servers to connect to. They are never stored. */
const influential = new Set([
  'admissionregistration.k8s.io',
  'apiextensions.k8s.io',
  'apiregistration.k8s.io',
  'flowcontrol.apiserver.k8s.io',
]);
const influentialKinds = new Set(['Namespace', 'Node', 'ResourceQuota', 'LimitRange', 'ServiceCIDR', 'PriorityClass']);
const stored = (resources as readonly Resource[]).filter((resource) => resource.stored !== false);
const samples = new Map<Resource, Promise<Sample>>();

function sampleOf(resource: Resource): Promise<Sample> {
  let sample = samples.get(resource);
  if (sample === undefined) samples.set(resource, (sample = createSample(resource)));
  return sample;
}

async function createSample(resource: Resource): Promise<Sample> {
  const { status: _, ...object } = maximalObject(resource, 0);
  await accepted(object, (tried) => cluster.client.resource(resource).create(tried as never, { dryRun: true }));
  const isDryRun = influential.has(resource.group) || influentialKinds.has(resource.kind);
  const { group, version, kind } = resource;
  return {
    resource,
    object: { apiVersion: group === '' ? version : `${group}/${version}`, kind, ...object },
    isDryRun,
  };
}

test('randomly modified objects cause no server error, long computation or memory leak', async () => {
  console.log(`strange objects: ${runs} requests, FUZZ_SEED=${seed}`);
  const random = new Random(seed);
  const statuses: Record<number, number> = {};
  const faults = new Map<string, string>();
  const heaps: number[] = [];
  for (let round = 0; round < rounds; round++) {
    for (let i = 0; i < runs / rounds; i++) {
      const sample = await sampleOf(random.pick(stored));
      const request = strangeRequest(random, sample);
      const cpu = process.threadCpuUsage();
      const answer = await send(request);
      const { user, system } = process.threadCpuUsage(cpu);
      statuses[answer.status] = (statuses[answer.status] ?? 0) + 1;
      if (answer.status === 404 && !sample.isDryRun) await store(sample);
      if (answer.status >= 500 && !isUpstreams(answer))
        faults.set(answer.body.toString().slice(0, 300), describe(request, answer));
      else if ((user + system) / 1_000 > maxCpuMs) faults.set(`slow ${request.path}`, describe(request, answer));
    }
    heaps.push(await heapAfterCleanup());
  }
  console.log(
    'strange objects: answers',
    statuses,
    'heap in MiB',
    heaps.map((bytes) => Math.round(bytes / 2 ** 20)),
  );
  expect([...faults.values()]).toEqual([]);
  expect(Object.keys(Object.prototype)).toEqual([]);
  // Requests that are all rejected early would prove little.
  expect((statuses[200] ?? 0) + (statuses[201] ?? 0)).toBeGreaterThan(runs / 20);
  expect(heaps.at(-1)! - heaps[0]!).toBeLessThan(maxGrowth);
  expect((await raw.send('GET', '/readyz')).status).toBe(200);
  expect((await cluster.client.resource(customResourceDefinitions).list()).items).toEqual([]);
}, 3_600_000);

/** Stores the sample, so that updates and patches find an object. Another request may have created it. */
async function store({ resource, object }: Sample): Promise<void> {
  const { finalizers: _, ...metadata } = object['metadata'] as KubeObject['metadata'];
  try {
    await cluster.client.resource(resource).create({ ...object, metadata } as never);
  } catch (error) {
    if (!(error instanceof StatusError) || error.code >= 500) throw error;
  }
}

/** Upstream returns 500 for this mistake too. */
function isUpstreams({ body }: RawAnswer): boolean {
  return body.includes('resourceVersion should not be set on objects to be created');
}

/** Returns the status 599 if there is no response. */
async function send({ method, path, headers, body }: StrangeRequest): Promise<RawAnswer> {
  try {
    return await raw.send(method, path, { body, headers, timeoutMs: maxWaitMs });
  } catch (error) {
    return { status: 599, headers: {}, body: Buffer.from(String(error)) };
  }
}

function describe({ method, path, headers, body }: StrangeRequest, answer: RawAnswer): string {
  const text = headers['content-type']?.includes('protobuf') ? body?.toString('base64') : body?.toString();
  return `${answer.status} ${answer.body.toString().slice(0, 500)}\n${method} ${path}\n${JSON.stringify(headers)}\n${text?.slice(0, 4_000) ?? ''}`;
}

setFlagsFromString('--expose-gc');
const collectGarbage = runInNewContext('gc') as () => void;

/** Deletes what the requests have stored, with its history, and returns the bytes that are still in use. */
async function heapAfterCleanup(): Promise<number> {
  for (const resource of stored) {
    const { isDryRun } = await sampleOf(resource);
    if (isDryRun) continue;
    const client = cluster.client.resource(resource);
    const { items } = await client.list(resource.namespaced ? { namespace: 'default' } : {});
    for (const { metadata } of items) {
      if (!metadata.name.startsWith('maximal-')) continue;
      const { name, namespace } = metadata;
      if (metadata.finalizers)
        await client.patch(name, { metadata: { finalizers: null } }, { namespace, type: 'merge' });
      await client.delete(name, { namespace, gracePeriodSeconds: 0 }).catch(() => undefined);
    }
  }
  await cluster.storage.compact(await cluster.storage.currentRevision());
  collectGarbage();
  return process.memoryUsage().heapUsed;
}
