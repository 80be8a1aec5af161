// Rehearses each loss and drain of a cluster with upstream's control plane, and then does it, in real time.
import { controllerRevisions, persistentVolumes, pods, replicaSets, storageClasses } from '@wherry/api';
import { RestClient } from '@wherry/client';
import { runRehearsal } from '@wherry/rehearsal/program';
import { readSource } from '@wherry/rehearsal/read-source';
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { eventually, waitMs } from '../../../harness/wait.ts';
import { compare, type Comparison, summarize } from '../truth/comparison.ts';
import { namespace } from '../truth/manifests.ts';
import { placeWorkloads } from '../truth/placement.ts';
import { nodeNames, observeDrain, observeLoss, scenarios } from '../truth/simulated.ts';
import { hostname, workloadsOn } from '../truth/workloads.ts';
import { startUpstream, type Upstream } from './cluster.ts';

const resources = new AsyncDisposableStack();
const workloads = workloadsOn(nodeNames);
const nodeOfVolume = workloads.find(({ hasClaim }) => hasClaim)!.homes[0]!;
const comparisons: Comparison[] = [];
let upstream: Upstream;

beforeAll(async () => {
  upstream = await startUpstream(resources);
  console.log(await upstream.kubectl(['version']));
  await createLocalVolume(upstream.client);
});
beforeEach(() => placeWorkloads(upstream.client, 'busybox', workloads));
afterAll(() => resources.disposeAsync());
afterAll(() => console.log(summarize(comparisons)));

test("the controllers of the copy keep upstream's pods and revisions", async () => {
  const get = (path: string) => upstream.client.request({ method: 'GET', path });
  const source = await readSource(get, { namespace, nowMs: Date.now() });
  const objects = [{ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'unused' } }];
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const { report, kept } = await runRehearsal(
    { source, change: { action: 'apply', objects, namespace }, timeoutMs: waitMs, keep: true },
    { signal: stop.signal },
  );
  await using copy = new RestClient(kept!.config);
  expect.soft(await podsAndRevisions(copy)).toEqual(await podsAndRevisions(upstream.client));
  expect.soft(report).toMatchObject({ gaps: [], brokenBefore: [] });
  expect.soft(new Set(report.scenarios[0]!.forecasts.map(({ verdict }) => verdict))).toEqual(new Set(['unaffected']));
});

test('a user with the role view in one namespace gets the gaps, and no wrong verdict', async () => {
  await upstream.kubectl(['create', 'rolebinding', 'viewer', '--clusterrole=view', '--user=viewer', '-n', namespace]);
  await eventually(() => upstream.kubectl(['auth', 'can-i', 'list', 'pods', '--as=viewer', '-n', namespace]));
  const complete = await upstream.rehearse([]);
  const partial = await upstream.rehearse(['-n', namespace], { user: 'viewer' });
  for (const word of [namespace, 'Node', 'Secret', 'PersistentVolume'])
    expect.soft(partial.gaps.join('\n')).toContain(word);
  const [all, seen] = [complete, partial].map((report) =>
    report.scenarios.flatMap(({ nodes, forecasts }) =>
      forecasts.map(
        ({ object, verdict, recovers }) => `${nodes[0]} ${object.kind}/${object.name} ${recovers} ${verdict}`,
      ),
    ),
  );
  expect.soft(seen).toHaveLength(all!.length);
  expect.soft(seen!.filter((line) => !line.endsWith('unknown') && !all!.includes(line))).toEqual([]);
});

test.for(scenarios)('the forecast for "$action $node" comes true', async ({ action, node }) => {
  const report = await upstream.rehearse([action, node]);
  expect.soft(report).toMatchObject({ gaps: [], brokenBefore: [] });
  const scenario = report.scenarios[0]!;
  const observe = action === 'lose' ? observeLoss : observeDrain;
  const comparison = compare(scenario, await observe(upstream, node));
  comparisons.push(comparison);
  expect.soft(comparison.disagreements).toEqual([]);
  expect.soft(scenario.volumes.map(({ object }) => object.name)).toEqual(node === nodeOfVolume ? ['local-claim'] : []);
});

async function podsAndRevisions(client: RestClient): Promise<string[]> {
  const lists = [await client.resource(replicaSets).list(), await client.resource(controllerRevisions).list()];
  const revisions = lists.flatMap(({ items }) => items.map(({ metadata }) => metadata.name));
  const { items } = await client.resource(pods).list();
  // A new pod of a StatefulSet has the name of the old one.
  const placed = items.map(
    ({ metadata, spec }) => `${metadata.name} on ${spec.nodeName} since ${metadata.creationTimestamp}`,
  );
  return [...revisions, ...placed].toSorted();
}

/** Upstream has no provisioner. */
async function createLocalVolume(client: RestClient): Promise<void> {
  await client.resource(storageClasses).create({
    metadata: { name: 'local', annotations: { 'storageclass.kubernetes.io/is-default-class': 'true' } },
    provisioner: 'kubernetes.io/no-provisioner',
    volumeBindingMode: 'WaitForFirstConsumer',
  });
  const matchExpressions = [{ key: hostname, operator: 'In' as const, values: [nodeOfVolume] }];
  await client.resource(persistentVolumes).create({
    metadata: { name: 'disk' },
    spec: {
      storageClassName: 'local',
      accessModes: ['ReadWriteOnce'],
      capacity: { storage: '1Gi' },
      local: { path: '/mnt/disk' },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    },
  });
}
