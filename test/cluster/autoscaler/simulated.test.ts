import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  apiServices,
  deployments,
  events,
  mutatingWebhookConfigurations,
  pods,
  type Container,
  type Pod,
} from '@wherry/api';
import { quantityMilliValue, quantityValue, type KubeObject } from '@wherry/apimachinery';
import { customResource } from '@wherry/client';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { behaviourAnnotation, startCluster, type Cluster } from '../../../apps/standalone/src/index.ts';
import { eventually } from '../../harness/wait.ts';

type Bounds = Record<'lowerBound' | 'target' | 'upperBound', Record<'cpu' | 'memory', string>>;
interface Autoscaler extends KubeObject {
  spec: object;
  status?: {
    conditions: { type: string; status: string; reason?: string }[];
    recommendation: { containerRecommendations: Bounds[] };
  };
}

const apiVersion = 'autoscaling.k8s.io/v1';
const names = { group: 'autoscaling.k8s.io', version: 'v1' };
const autoscalers = customResource<Autoscaler>({
  ...names,
  kind: 'VerticalPodAutoscaler',
  plural: 'verticalpodautoscalers',
});
const checkpoints = customResource({
  ...names,
  kind: 'VerticalPodAutoscalerCheckpoint',
  plural: 'verticalpodautoscalercheckpoints',
});
const namespace = 'default';
const small = { requests: { cpu: '10m', memory: '300Mi' }, limits: { cpu: '1', memory: '300Mi' } };

let cluster: Cluster;

async function deploy(name: string, replicas: number, resources: Container['resources'], usage?: object) {
  const labels = { app: name };
  const annotations = usage && { [behaviourAnnotation]: JSON.stringify(usage) };
  const template = {
    metadata: { labels, annotations },
    spec: { containers: [{ name: 'app', image: 'app', resources }] },
  };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  await cluster.client.resource(deployments).create({ metadata: { name, namespace }, spec });
  await cluster.waitFor(deployments, { name, namespace }, (found) => found?.status?.replicas === replicas);
}

function autoscalerOf(name: string, updateMode: string, spec: object = {}) {
  const targetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name };
  const metadata = { name, namespace };
  return { apiVersion, kind: autoscalers.kind, metadata, spec: { targetRef, updatePolicy: { updateMode }, ...spec } };
}

const autoscale = (name: string, mode: string, spec?: object) => cluster.apply(autoscalerOf(name, mode, spec));
const statusOf = async (name: string) => (await cluster.client.resource(autoscalers).get(name, { namespace })).status;
const boundsOf = async (name: string) => (await statusOf(name))?.recommendation.containerRecommendations[0];
const podsOf = async (name: string) =>
  (await cluster.client.resource(pods).list({ namespace, labelSelector: `app=${name}` })).items;
const cpuOf = (pod: Pod) => pod.spec.containers[0]?.resources?.requests?.['cpu'];
const cpusOf = async (name: string) => (await podsOf(name)).map((pod) => cpuOf(pod) ?? '').toSorted();

async function eventsOf(name: string) {
  const fieldSelector = `involvedObject.kind=${autoscalers.kind},involvedObject.name=${name}`;
  return (await cluster.client.resource(events).list({ namespace, fieldSelector })).items;
}

const reasonsOf = async (name: string) => (await eventsOf(name)).map(({ reason }) => reason);

describe('in one cluster', () => {
  beforeAll(async () => {
    cluster = await startCluster({ realistic: true, verticalAutoscaler: true, nodes: { capacity: { cpu: '500' } } });
  });
  afterAll(() => cluster.stop());

  test('the modes Off, Initial and InPlaceOrRecreate change no pods, new pods and running pods', async () => {
    const modes = { off: 'Off', initial: 'Initial', resized: 'InPlaceOrRecreate' };
    for (const name of Object.keys(modes)) await deploy(name, 1, small, { cpu: '500m' });
    const [before] = await podsOf('resized');
    for (const [name, mode] of Object.entries(modes)) await autoscale(name, mode);
    await cluster.clock.advance('3m');
    expect((await boundsOf('off'))?.target).toEqual({ cpu: '587m', memory: '250Mi' });
    expect([await cpusOf('off'), await cpusOf('initial')]).toEqual([['10m'], ['10m']]);
    const resources = { requests: { cpu: '587m', memory: '250Mi' }, limits: { cpu: '58700m', memory: '250Mi' } };
    expect(await podsOf('resized')).toMatchObject([
      { metadata: { uid: before?.metadata.uid }, status: { containerStatuses: [{ restartCount: 0, resources }] } },
    ]);

    await cluster.client.resource(pods).deleteCollection({ namespace, labelSelector: 'app in (off, initial)' });
    await cluster.clock.advance('5s');
    expect([await cpusOf('off'), await cpusOf('initial')]).toEqual([['10m'], ['587m']]);
    expect((await podsOf('initial'))[0]?.metadata.annotations?.['vpaUpdates']).toContain('updated by initial');
  });

  test('a pod that is killed for memory gets more until it runs', async () => {
    await deploy('hungry', 1, small, { memory: '600Mi' });
    await autoscale('hungry', 'InPlaceOrRecreate');
    await cluster.clock.advance('10m');
    const [container] = (await podsOf('hungry'))[0]?.status?.containerStatuses ?? [];
    expect(container).toMatchObject({ ready: true, lastState: { terminated: { reason: 'OOMKilled' } } });
    expect(quantityValue(container!.resources!.limits!['memory']!) / 2 ** 20).toSatisfy(
      (mi: number) => mi > 600 && mi < 1_000,
    );
  });

  test('a disruption budget holds back evictions, and resizes that restart', async () => {
    await deploy('guarded', 2, small, { cpu: '500m' });
    await deploy('restarting', 2, small, { cpu: '500m' });
    const resizePolicy = [{ resourceName: 'cpu', restartPolicy: 'RestartContainer' }];
    const patch = { spec: { template: { spec: { containers: [{ name: 'app', resizePolicy }] } } } };
    await cluster.client.resource(deployments).patch('restarting', patch, { type: 'strategic', namespace });
    const selector = { matchExpressions: [{ key: 'app', operator: 'In', values: ['guarded', 'restarting'] }] };
    const budget = (minAvailable: number) => ({
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: { name: 'both' },
      spec: { selector, minAvailable },
    });
    await cluster.apply(budget(4));
    await cluster.clock.advance('5s');
    await autoscale('guarded', 'Recreate');
    await autoscale('restarting', 'InPlaceOrRecreate');
    await cluster.clock.advance('3m');
    expect([...(await cpusOf('guarded')), ...(await cpusOf('restarting'))]).toEqual(['10m', '10m', '10m', '10m']);
    await eventually(async () => expect(await reasonsOf('guarded')).toContain('FailedEviction'));
    await eventually(async () => expect(await reasonsOf('restarting')).toContain('FailedResize'));
    await cluster.apply(budget(1));
    await cluster.clock.advance('3m');
    expect([...(await cpusOf('guarded')), ...(await cpusOf('restarting'))]).toEqual(['587m', '587m', '587m', '587m']);
  });

  test('pods whose QoS class would change are recreated', async () => {
    await deploy('best-effort', 2, {}, { cpu: '500m' });
    await autoscale('best-effort', 'InPlaceOrRecreate');
    await cluster.clock.advance('5m');
    expect(await cpusOf('best-effort')).toEqual(['587m', '587m']);
    await eventually(async () => expect(await reasonsOf('best-effort')).toContain('EvictedPod'));
  });

  test('of two autoscalers for one workload, the newer one gets a warning and waits until the older one is gone', async () => {
    const fixed = (cpu: string) => ({
      resourcePolicy: { containerPolicies: [{ containerName: '*', minAllowed: { cpu }, maxAllowed: { cpu } }] },
    });
    await deploy('twice', 1, small);
    await autoscale('twice', 'InPlaceOrRecreate', fixed('100m'));
    await cluster.clock.advance('2s');
    const body = { ...autoscalerOf('twice', 'InPlaceOrRecreate', fixed('200m')), metadata: { name: 'second' } };
    const path = cluster.client.resource(autoscalers).path(namespace);
    const { headers } = await cluster.client.raw({ method: 'POST', path, body });
    expect(headers.warning).toContain('also has the VerticalPodAutoscaler twice');
    await cluster.clock.advance('3m');
    expect(await cpusOf('twice')).toEqual(['100m']);
    const conflict = { type: 'ConfigUnsupported', status: 'True', reason: 'AmbiguousTarget' };
    expect((await statusOf('second'))?.conditions).toContainEqual(expect.objectContaining(conflict));
    await eventually(async () => expect(await reasonsOf('second')).toEqual(['AmbiguousTarget']));

    await cluster.client.resource(autoscalers).delete('twice', { namespace });
    await cluster.clock.advance('1m');
    expect(await cpusOf('twice')).toEqual(['200m']);
    expect((await statusOf('second'))?.conditions.map(({ type }) => type)).toEqual(['RecommendationProvided']);
    const saved = async () =>
      (await cluster.client.resource(checkpoints).list()).items.map(({ metadata }) => metadata.name);
    expect(await saved()).toContain('second.app');
    await eventually(async () => expect(await saved()).not.toContain('twice.app'));
  });

  test('a single replica whose resize is refused gets each warning once', async () => {
    await deploy('single', 1, {}, { cpu: '500m' });
    await autoscale('single', 'InPlaceOrRecreate');
    await cluster.clock.advance('10m');
    const counts = async () => (await eventsOf('single')).map(({ reason, count }) => `${reason} ${count}`).toSorted();
    await eventually(async () => expect(await counts()).toEqual(['FailedResize 1', 'TooFewReplicas 1']));
  });

  test('a budget that allows no disruption costs a few requests in each round', async () => {
    await deploy('many', 20, small, { cpu: '500m' });
    const spec = { selector: { matchLabels: { app: 'many' } }, maxUnavailable: 0 };
    await cluster.apply({ apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', metadata: { name: 'many' }, spec });
    await cluster.clock.advance('5s');
    await autoscale('many', 'Recreate');
    await cluster.clock.advance('3m');
    await cluster.client.resource(deployments).delete('many', { namespace });
    const failed = async () => (await reasonsOf('many')).filter((reason) => reason === 'FailedEviction');
    await eventually(async () => expect(await failed()).toHaveLength(3));
  });

  test('an autoscaler that gets another target forgets the usage of the old one', async () => {
    await deploy('before', 1, small, { cpu: '900m' });
    await deploy('after', 1, small, { cpu: '500m' });
    await autoscale('before', 'Off');
    await cluster.clock.advance('3m');
    await autoscale('before', 'Off', { targetRef: { apiVersion: 'apps/v1', kind: 'Deployment', name: 'after' } });
    await cluster.clock.advance('2m');
    expect((await boundsOf('before'))?.target.cpu).toBe('587m');
  });

  test('without the metrics API, recommendations stay and still apply, and an event names the cause', async () => {
    await deploy('blind', 1, small, { cpu: '500m' });
    await autoscale('blind', 'Initial');
    await cluster.clock.advance('2m');
    const services = cluster.client.resource(apiServices);
    const { metadata, spec } = await services.get('v1beta1.metrics.k8s.io');
    await services.delete(metadata.name);
    await cluster.clock.advance('3m');
    await cluster.client.resource(pods).deleteCollection({ namespace, labelSelector: 'app=blind' });
    await cluster.clock.advance('5s');
    await services.create({ metadata: { name: metadata.name }, spec });
    await cluster.waitFor(
      apiServices,
      { name: metadata.name },
      (found) => found?.status?.conditions?.[0]?.status === 'True',
    );
    expect(await cpusOf('blind')).toEqual(['587m']);
    await eventually(async () => expect(await reasonsOf('blind')).toContain('FailedGetResourceMetric'));
  });

  test('the mode Auto is deprecated, and a missing target is reported', async () => {
    const path = cluster.client.resource(autoscalers).path(namespace);
    const { headers } = await cluster.client.raw({ method: 'POST', path, body: autoscalerOf('missing', 'Auto') });
    expect(headers.warning).toContain('is deprecated');
    await cluster.clock.advance('1s');
    expect((await statusOf('missing'))?.conditions.map(({ type, status }) => `${type} ${status}`)).toEqual([
      'ConfigUnsupported True',
      'NoPodsMatched True',
      'RecommendationProvided False',
    ]);
  });

  test('without the webhook, pods are created and none is evicted', async () => {
    const configurations = cluster.client.resource(mutatingWebhookConfigurations);
    const working = await configurations.get('vpa-webhook-config');
    const webhooks = working.webhooks?.map((one) => ({
      ...one,
      clientConfig: { ...one.clientConfig, caBundle: undefined },
    }));
    // The apiserver no longer trusts the server, as after a restart of the autoscaler.
    await configurations.update({ ...working, webhooks });
    await deploy('unreached', 2, small, { cpu: '500m' });
    const uids = async () => (await podsOf('unreached')).map(({ metadata }) => metadata.uid);
    const before = await uids();
    await autoscale('unreached', 'Recreate');
    await cluster.clock.advance('3m');
    expect(await uids()).toEqual(before);
    await eventually(async () => expect(await reasonsOf('unreached')).toContain('FailedEviction'));
    await configurations.patch('vpa-webhook-config', { webhooks: working.webhooks }, { type: 'merge' });
    await cluster.clock.advance('2m');
    expect(await cpusOf('unreached')).toEqual(['587m', '587m']);
  });
});

test("a week of usage gives upstream's percentiles", async () => {
  // The clock stops at each round. With the default of a round each minute, the test would take minutes.
  // Thirty pods give 1,440 samples a day all the same.
  const [replicas, stepMs, steps] = [30, 1_800_000, 7 * 48];
  // The load rises and falls each day, and the memory has a short peak that is lower each day.
  const cpuAt = (step: number): number => 200 + 40 * ((step * 7) % 48);
  const peakOf = (day: number): number => 2_000 - 200 * day;
  const memoryAt = (step: number): number => (step % 48 === 10 ? peakOf(Math.floor(step / 48)) : 300);
  let step = 0;
  await using week = await startCluster({
    realistic: true,
    verticalAutoscaler: { recommenderInterval: stepMs },
    nodes: { pods: () => ({ cpu: `${cpuAt(step)}m`, memory: `${memoryAt(step)}M` }) },
  });
  cluster = week;
  await deploy('web', replicas, {});
  await cluster.waitFor(deployments, { name: 'web', namespace }, (found) => found?.status?.readyReplicas === replicas);
  await autoscale('web', 'Off');
  const startMs = cluster.clock.epochMs();
  await cluster.clock.advanceTo(new Date(startMs + stepMs / 2));
  for (step = 1; step < steps; step++) {
    cluster.nodes.refresh();
    await cluster.clock.advanceTo(new Date(startMs + (step + 0.5) * stepMs));
  }

  /** The exact percentile of samples whose weight doubles each day. */
  const percentile = (values: number[], perDay: number, fraction: number): number => {
    const samples = values
      .map((value, index) => ({ value, weight: 2 ** (index / perDay) }))
      .toSorted((a, b) => a.value - b.value);
    let rest = fraction * samples.reduce((total, { weight }) => total + weight, 0);
    return samples.find(({ weight }) => (rest -= weight) <= 0)!.value;
  };
  const cpus = Array.from({ length: steps }, (_, index) => cpuAt(index));
  const peaks = Array.from({ length: 7 }, (_, day) => peakOf(day));
  const bounds = (await boundsOf('web'))!;
  const days = 7;
  const expected = [
    ['lowerBound', 0.5, (1 + 0.001 / days) ** -2],
    ['target', 0.9, 1],
    ['upperBound', 0.95, 1 + 1 / days],
  ] as const;
  for (const [bound, fraction, confidence] of expected) {
    const ratios = {
      cpu: quantityMilliValue(bounds[bound].cpu) / percentile(cpus, 48, fraction),
      memory: quantityValue(bounds[bound].memory) / 1e6 / percentile(peaks, 1, fraction),
    };
    // The margin is 15 %. A histogram returns the end of a bucket, which is up to 6 % more for these amounts.
    for (const [resource, ratio] of Object.entries(ratios)) {
      expect(ratio / 1.15 / confidence, `${bound} of ${resource}`).toBeGreaterThanOrEqual(0.999);
      expect(ratio / 1.15 / confidence, `${bound} of ${resource}`).toBeLessThan(1.06);
    }
  }
});

test('the history survives a restart', async () => {
  const path = await mkdtemp(join(tmpdir(), 'wherry-vpa-'));
  onTestFinished(() => rm(path, { recursive: true }));
  const start = (usage: object) =>
    startCluster({ store: { path }, realistic: true, verticalAutoscaler: true, nodes: { pods: () => usage } });
  const targetAfterRound = async () => {
    await cluster.clock.advance('61s');
    return (await boundsOf('web'))?.target;
  };
  await using first = await start({ cpu: '500m', memory: '1G' });
  cluster = first;
  await deploy('web', 1, {});
  await autoscale('web', 'Off');
  const before = await targetAfterRound();
  expect(before).toEqual({ cpu: '587m', memory: '1168723596' });
  await first.stop();
  await using second = await start({ cpu: '1m', memory: '1M' });
  cluster = second;
  await cluster.client
    .resource(autoscalers)
    .patch('web', { status: null }, { type: 'merge', subresource: 'status', namespace });
  expect(await targetAfterRound()).toEqual(before);
});
