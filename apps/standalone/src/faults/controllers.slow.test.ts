import { setImmediate } from 'node:timers/promises';
import { createLogger } from '@wherry/daemon';
import { Registry } from '@wherry/daemon/metrics';
import { createScheduler, readConfiguration } from '@wherry/scheduler';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import {
  cronJobs,
  deployments,
  endpoints,
  jobs,
  localPath,
  nodes,
  persistentVolumeClaims,
  pods,
  replicaSets,
  type Pod,
} from '@wherry/api';
import { internalError, timeout, type KubeObject } from '@wherry/apimachinery';
import { ConnectionError, RestClient, systemClock, type RestRequest } from '@wherry/client';
import { eventually } from '@wherry/harness/wait';
import { prepareControllers } from '../cluster/run-controllers.ts';
import { createCredentials } from '../credentials.ts';
import { connectionReset, lateEvents, lostEvents, oldList, serverError, startCluster, type Cluster } from '../index.ts';

const namespace = 'default';
const controllers = 'system:kube-controller-manager';
const labels = { app: 'web' };
const metadata = { name: 'web', namespace };
const containers = [{ name: 'c', image: 'i' }];
const selected = { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } };
const jobSpec = { template: { spec: { restartPolicy: 'Never', containers } } };
let cluster: Cluster;

beforeEach(async () => {
  cluster = await startCluster({ nodes: 2 });
  await cluster.clock.advance('1s');
});
afterEach(async () => {
  vi.restoreAllMocks();
  await cluster.stop();
});

const manifest = (apiVersion: string, kind: string, spec: object) => ({ apiVersion, kind, metadata, spec });
const listPods = async (): Promise<Pod[]> => (await cluster.client.resource(pods).list({ namespace })).items;

type Send = () => Promise<unknown>;

/** Passes the matching requests of all clients to `handle`. Returns a list that receives the successful responses. */
function intercept(pattern: RegExp, handle = (send: Send, _count: number) => send()): KubeObject[] {
  const original = Reflect.get(RestClient.prototype, 'request');
  const written: KubeObject[] = [];
  let count = 0;
  vi.spyOn(RestClient.prototype, 'request').mockImplementation(function (this: RestClient, request: RestRequest) {
    if (!pattern.test(`${request.method} ${request.path}`)) return original.call(this, request);
    const send = async (): Promise<unknown> => {
      const response = await original.call(this, request);
      written.push(response as KubeObject);
      return response;
    };
    return handle(send, ++count);
  });
  return written;
}

/** Answers the first matching request with an error, and commits it immediately before the next attempt. */
function commitLate(pattern: RegExp, error: Error): KubeObject[] {
  const delayed: Send[] = [];
  return intercept(pattern, async (send, count) => {
    await delayed.pop()?.();
    if (count > 1) return send();
    // The other requests of the same batch pass first.
    await setImmediate();
    delayed.push(send);
    throw error;
  });
}

describe('an object that is replaced while the watch is broken', () => {
  async function replaceUnseen(resource: typeof deployments | typeof jobs, object: ReturnType<typeof manifest>) {
    const lost = cluster.faults.inject({ client: controllers, kind: resource.kind }, lostEvents());
    const client = cluster.client.resource<KubeObject>(resource);
    await client.delete('web', { namespace, propagationPolicy: 'Background' });
    await cluster.apply(object);
    await lost.waitForHit();
    lost.end();
    await cluster.clock.advance('2m');
  }

  test.each([
    ['Deployment', deployments, manifest('apps/v1', 'Deployment', selected)],
    ['Job', jobs, manifest('batch/v1', 'Job', jobSpec)],
  ] as const)('leaves no pod of the old %s', async (_kind, resource, object) => {
    await cluster.apply(object);
    await cluster.clock.advance('1m');
    const [old] = await listPods();
    await replaceUnseen(resource, object);
    const areOld = async () => (await listPods()).map((pod) => pod.metadata.uid === old?.metadata.uid);
    await eventually(async () => expect(await areOld()).toEqual([false]));
  });
});

test('an object that is created and deleted while the watch is broken is created again', async () => {
  const lost = cluster.faults.inject({ client: controllers, kind: 'Endpoints' }, lostEvents());
  await cluster.apply(manifest('v1', 'Service', { selector: labels, ports: [{ port: 80 }] }));
  const first = await cluster.waitFor(endpoints, metadata, (found) => found !== undefined);
  await cluster.client.resource(endpoints).delete('web', { namespace });
  await lost.waitForHit({ times: 2 });
  lost.end();
  const second = await cluster.waitFor(endpoints, metadata, (found) => found !== undefined);
  expect(second.metadata.uid).not.toBe(first.metadata.uid);
});

describe('a creation with an unknown outcome', () => {
  const lost = new ConnectionError('', 'connection lost', { sent: true });
  const [failed, late] = [internalError('failed'), timeout('late')];
  const indexed = { ...jobSpec, completionMode: 'Indexed', completions: 3, parallelism: 3 };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const stateful = { ...selected, volumeClaimTemplates: [{ metadata: { name: 'data' }, spec: claim }] };

  test.each([
    ['pods', 'Job', 'batch/v1', jobSpec, late, 1],
    ['pods', 'Job', 'batch/v1', indexed, lost, 3],
    ['pods', 'DaemonSet', 'apps/v1', selected, failed, 2],
    ['pods', 'ReplicaSet', 'apps/v1', { ...selected, replicas: 3 }, lost, 3],
    ['replicasets', 'Deployment', 'apps/v1', selected, late, 1],
    ['controllerrevisions', 'DaemonSet', 'apps/v1', selected, late, 1],
    ['(pods|persistentvolumeclaims)', 'StatefulSet', 'apps/v1', stateful, late, 2],
    ['endpointslices', 'Service', 'v1', { selector: labels, ports: [{ port: 80 }] }, late, 1],
  ])('is not repeated for the %s of a %s', async (plural, kind, apiVersion, spec, error, count) => {
    const created = commitLate(new RegExp(`^POST .*/${plural}$`), error);
    await cluster.apply(manifest(apiVersion, kind, spec));
    await cluster.clock.advance('1m');
    expect(created).toHaveLength(count);
  });

  test('is not repeated while the watch is late and lists fail', async () => {
    const target = { client: controllers, kind: 'Pod' };
    const lateWatch = cluster.faults.inject(target, lateEvents());
    cluster.faults.inject({ ...target, verb: 'create', times: 1 }, connectionReset());
    cluster.faults.inject({ ...target, verb: 'list', times: 1 }, serverError());
    let ended = 0;
    intercept(/^POST .*\/pods$/, (send) => send().finally(() => ended++));
    await cluster.apply(manifest('batch/v1', 'Job', jobSpec));
    await eventually(() => ended >= 2);
    lateWatch.end();
    await cluster.clock.advance('1m');
    expect((await listPods()).map(({ status }) => status?.phase)).toEqual(['Succeeded']);
  });

  test('that keeps failing is reported, and does not prevent scaling down', async () => {
    await cluster.apply(manifest('apps/v1', 'ReplicaSet', { ...selected, replicas: 1 }));
    await cluster.clock.advance('10s');
    cluster.faults.inject({ client: controllers, kind: 'Pod', verb: 'create' }, serverError());
    await cluster.apply(manifest('apps/v1', 'ReplicaSet', { ...selected, replicas: 2 }));
    await cluster.waitFor(replicaSets, metadata, (set) => set?.status?.conditions?.[0]?.reason === 'FailedCreate');
    await cluster.apply(manifest('apps/v1', 'ReplicaSet', { ...selected, replicas: 0 }));
    await cluster.clock.advance('40s');
    expect(await listPods()).toEqual([]);
  });
});

describe('a CronJob whose status cannot be written', () => {
  test.each([
    ['a time to live', { jobTemplate: { spec: { ...jobSpec, ttlSecondsAfterFinished: 0 } } }],
    ['the history limit', { jobTemplate: { spec: jobSpec }, successfulJobsHistoryLimit: 0 }],
  ])('does not repeat a Job that %s deletes', async (_cause, spec) => {
    const created = intercept(/^POST .*\/jobs$/);
    const fault = cluster.faults.inject({ client: controllers, kind: 'CronJob', verb: 'update' }, serverError());
    await cluster.apply(manifest('batch/v1', 'CronJob', { ...spec, schedule: '@every 5m' }));
    await cluster.clock.advance('310s');
    fault.end();
    // The change ends the backoff.
    await cluster.client.resource(cronJobs).patch('web', { metadata: { labels } }, { type: 'merge', namespace });
    await cluster.clock.advance('10s');
    expect(created).toHaveLength(1);
    const { status } = await cluster.client.resource(cronJobs).get('web', { namespace });
    expect(status?.lastScheduleTime).toBeDefined();
    expect((await cluster.client.resource(jobs).list({ namespace })).items).toEqual([]);
  });
});

test('a binding that is committed late does not overbook its node', async () => {
  const [node] = (await cluster.client.resource(nodes).list()).items;
  const resources = { requests: { cpu: node!.status!.allocatable!['cpu']! } };
  const nodeSelector = { 'kubernetes.io/hostname': node!.metadata.name };
  const spec = { nodeSelector, containers: [{ name: 'c', image: 'i', resources }] };
  const create = (name: string) => cluster.client.resource(pods).create({ metadata: { name, namespace }, spec });
  const bound = commitLate(/^POST .*\/binding$/, timeout('late'));
  await create('first');
  await cluster.clock.advance('1ms');
  await create('second');
  await cluster.clock.advance('1m');
  expect(bound).toHaveLength(1);
});

test('a rollout keeps to its surge after a lost answer, while the watch is late', async () => {
  const target = { client: controllers, kind: 'ReplicaSet' };
  const late = cluster.faults.inject(target, lateEvents());
  const lost = cluster.faults.inject({ ...target, verb: 'create', times: 1 }, connectionReset());
  const spec = { ...selected, replicas: 4 };
  await cluster.apply(manifest('apps/v1', 'Deployment', spec));
  await lost.waitForHit();
  const template = { ...selected.template, spec: { containers: [{ name: 'c', image: 'new' }] } };
  await cluster.apply(manifest('apps/v1', 'Deployment', { ...spec, template }));
  const sizesLater = async () => {
    await cluster.clock.advance('5s');
    return (await cluster.client.resource(replicaSets).list()).items
      .map((set) => set.spec.replicas!)
      .sort((a, b) => a - b);
  };
  expect(await sizesLater()).toEqual([4]);
  late.end();
  expect(await sizesLater()).toEqual([0, 4]);
});

test('an orphan loses its finalizer when the Job that could have adopted it is gone', async () => {
  const job = manifest('batch/v1', 'Job', {
    ...selected,
    manualSelector: true,
    suspend: true,
    template: { ...jobSpec.template, metadata: { labels } },
  });
  await cluster.apply({ ...job, metadata: { ...metadata, finalizers: ['example.com/hold'] } });
  await cluster.client.resource(jobs).delete('web', { namespace, propagationPolicy: 'Background' });
  const finalizers = ['batch.kubernetes.io/job-tracking'];
  await cluster.client.resource(pods).create({ metadata: { ...metadata, labels, finalizers }, spec: { containers } });
  await cluster.clock.advance('5s');
  await cluster.client.resource(jobs).patch('web', { metadata: { finalizers: null } }, { type: 'merge', namespace });
  await cluster.clock.advance('5s');
  expect((await listPods()).map((pod) => pod.metadata.finalizers)).toEqual([undefined]);
});

test('a new leader does not repeat the pods of the last one, although old lists are on offer', async () => {
  await using alone = await startCluster({ controllers: false, nodes: 0 });
  await alone.apply(manifest('apps/v1', 'ReplicaSet', selected));
  const set = await alone.client.resource(replicaSets).get('web', { namespace });
  const ownerReferences = [
    { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'web', uid: set.metadata.uid!, controller: true },
  ];
  await alone.client
    .resource(pods)
    .create({ metadata: { ...metadata, labels, ownerReferences }, spec: { containers } });
  const target = { client: 'leader', kind: 'Pod' };
  alone.faults.inject(target, oldList({ resourceVersion: set.metadata.resourceVersion! }));
  alone.faults.inject(target, lateEvents());
  await using client = new RestClient({ ...alone.config, userAgent: 'leader' });
  const stop = new AbortController();
  const lead = prepareControllers({ names: ['replicaset-controller'] }, await createCredentials());
  const leading = lead(
    { client, log: createLogger('leader'), clock: systemClock, startingComponents: new Set() },
    stop.signal,
  );
  await alone.waitFor(replicaSets, metadata, (found) => found?.status?.observedGeneration === 1);
  stop.abort();
  await leading;
  expect((await alone.client.resource(pods).list()).items).toHaveLength(1);
});

test('a standby scheduler with a late watch catches up with the bindings of the leader', async () => {
  const [stop, listed] = [new AbortController(), vi.fn()];
  const { signal } = stop;
  await using client = new RestClient({ ...cluster.config, userAgent: 'standby' }, { observe: listed });
  const { configuration } = readConfiguration(
    { apiVersion: 'kubescheduler.config.k8s.io/v1', kind: 'KubeSchedulerConfiguration' },
    '/',
  );
  const { scheduler, informers } = await createScheduler({
    client,
    configuration,
    metrics: new Registry(),
    log: createLogger('standby'),
    signal,
  });
  const running = informers.run(signal);
  await informers.waitForSync(signal);
  const late = cluster.faults.inject({ client: 'standby', kind: 'Pod' }, lateEvents());
  await cluster.client.resource(pods).create({ metadata, spec: { containers } });
  await cluster.clock.advance('1s');
  listed.mockClear();
  const knowsPod = informers.catchUp(signal).then(() => scheduler.state.isPlaced('default/web'));
  await eventually(() => expect(listed).toHaveBeenCalled());
  await cluster.clock.advance('1s');
  late.end();
  expect(await knowsPod).toBe(true);
  stop.abort();
  await running;
});

test('a local claim gets another node if the selected one was deleted', async () => {
  const storageClass = { provisioner: localPath.provisioner, volumeBindingMode: 'WaitForFirstConsumer' };
  await cluster.apply({
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'local' },
    ...storageClass,
  });
  const spec = {
    storageClassName: 'local',
    accessModes: ['ReadWriteOnce'],
    resources: { requests: { storage: '1Gi' } },
  };
  const annotations = { 'volume.kubernetes.io/selected-node': 'deleted' };
  await cluster.client.resource(persistentVolumeClaims).create({ metadata: { ...metadata, annotations }, spec });
  await cluster.apply(
    manifest('v1', 'Pod', { containers, volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'web' } }] }),
  );
  await cluster.clock.advance('1m');
  expect((await listPods()).map(({ status }) => status?.phase)).toEqual(['Running']);
});

test('a change of a running Job does not reorder the status of its CronJob', async () => {
  await cluster.apply(
    manifest('batch/v1', 'CronJob', { schedule: '@every 5m', jobTemplate: { spec: { ...jobSpec, suspend: true } } }),
  );
  await cluster.clock.advance('11m');
  const active = async () => (await cluster.client.resource(cronJobs).get('web', { namespace })).status!.active!;
  const before = await active();
  expect(before).toHaveLength(2);
  await cluster.client.resource(jobs).patch(before[0]!.name!, { metadata: { labels } }, { type: 'merge', namespace });
  await cluster.clock.advance('1s');
  expect(await active()).toEqual(before);
});

test('a StatefulSet creates its pod as soon as a foreign pod frees the name', async () => {
  await cluster.client.resource(pods).create({ metadata: { name: 'web-0', namespace }, spec: { containers } });
  await cluster.apply(manifest('apps/v1', 'StatefulSet', selected));
  await cluster.clock.advance('12m');
  await cluster.client.resource(pods).delete('web-0', { namespace });
  await cluster.clock.advance('5s');
  expect((await listPods()).map((pod) => pod.metadata.labels?.['app'])).toEqual(['web']);
});
