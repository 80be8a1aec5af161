// The tests build on each other. They also pass with upstream's daemons, if $WHERRY_UPSTREAM names their folder.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import {
  configMaps,
  cronJobs,
  jobs,
  nodes,
  persistentVolumeClaims,
  pods,
  priorityClasses,
  serviceAccounts,
  validatingWebhookConfigurations,
  type Job,
  type Pod,
} from '@wherry/api';
import { RestClient } from '@wherry/client';
import { issue } from '@wherry/pki';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startControlPlane, type ControlPlane } from '../harness/control-plane/control-plane.ts';
import { freePort } from '../harness/free-port.ts';
import { sumOf, type Labels } from '../harness/metrics.ts';
import { shapesIn, stableMetrics } from '../harness/stable-metrics.ts';
import { eventually } from '../harness/wait.ts';

const namespace = 'default';
const containers = [{ name: 'main', image: 'example' }];
const jobSpec = { backoffLimit: 0, template: { spec: { restartPolicy: 'Never', containers } } } as Job['spec'];
const parts = new AsyncDisposableStack();
let plane: ControlPlane;
let api: RestClient;
let scheduler: RestClient;
let controllers: RestClient;

beforeAll(async () => {
  const schedulerPort = await freePort();
  const controllersPort = await freePort();
  plane = await startControlPlane(
    {
      isUpstream: process.env['WHERRY_UPSTREAM'] !== undefined,
      securePorts: { scheduler: schedulerPort, 'controller-manager': controllersPort },
      controllerManagerFlags: ['--node-monitor-period=200ms', '--node-monitor-grace-period=1h'],
    },
    parts,
  );
  api = plane.client;
  const admin = await issue(plane.ca, { commonName: 'admin', organizations: ['system:masters'], usages: ['client'] });
  const connect = (port: number) =>
    parts.use(new RestClient({ servers: [`https://127.0.0.1:${port}`], insecureSkipTlsVerify: true, ...admin }));
  scheduler = connect(schedulerPort);
  controllers = connect(controllersPort);
  for (const name of ['one', 'two']) {
    await api.resource(nodes).create({ metadata: { name, labels: { name } }, spec: {} });
    await setNodeReady(name, 'True');
  }
  await eventually(async () => {
    await api.resource(serviceAccounts).get('default', { namespace });
    await read(scheduler);
    const { items } = await api.resource(nodes).list();
    expect(items.flatMap(({ spec }) => spec.taints ?? [])).toEqual([]);
  }, 120_000);
}, 240_000);
afterAll(() => parts.disposeAsync());

test('the apiserver has upstream’s process name', () => {
  const names = plane.apiserver.pids().map((pid) => readFileSync(`/proc/${pid}/comm`, 'utf8'));
  expect(names).toContain('kube-apiserver\n');
});

test('a watch is a long-running request until it ends, and only responses to reads have a size', async () => {
  const path = `/api/v1/namespaces/${namespace}/podtemplates`;
  const resource = 'podtemplates';
  const annotations = { text: 'x'.repeat(20_000) };
  await api.request({
    method: 'POST',
    path,
    body: { metadata: { name: 'large', annotations }, template: jobSpec.template },
  });
  await api.request({ method: 'GET', path: `${path}/large` });
  const { body } = await api.stream({ method: 'GET', path, query: { watch: 'true' } });
  await once(body, 'data');
  const watch = { verb: 'WATCH', resource, scope: 'namespace' };
  await expectSum(api, 'apiserver_longrunning_requests', watch, 1);
  body.on('error', () => undefined).destroy();
  await expectSum(api, 'apiserver_longrunning_requests', watch, 0);
  for (const labels of [watch, { verb: 'GET', resource }]) {
    await expectSum(api, 'apiserver_response_sizes_bucket', { ...labels, le: '10000' }, 0);
    await expectSum(api, 'apiserver_response_sizes_bucket', { ...labels, le: '100000' }, 1);
  }
  await expectSum(api, 'apiserver_response_sizes_count', { verb: 'POST' }, undefined);
});

test('requests for logs have the verb CONNECT, which keeps them out of the latency of reads', async () => {
  await expect(read(api, `/api/v1/namespaces/${namespace}/pods/missing/log`)).rejects.toThrow('not found');
  await expectSum(api, 'apiserver_request_total', { verb: 'CONNECT', subresource: 'log', code: '404' }, 1);
});

test('each stored object is counted once, and the store has a size', async () => {
  const text = await read(api);
  for (const resource of ['events.events.k8s.io', 'tokenreviews.authentication.k8s.io'])
    expect(sumOf(text, 'apiserver_storage_objects', { resource })).toBeUndefined();
  expect(sumOf(text, 'apiserver_storage_size_bytes', { storage_cluster_id: 'etcd-0' })).toBeGreaterThan(0);
});

test('a request for a deprecated resource is reported', async () => {
  await expect(read(api, '/api/v1/componentstatuses/missing')).rejects.toThrow('not found');
  await expectSum(api, 'apiserver_requested_deprecated_apis', { resource: 'componentstatuses' }, 1);
});

test('a failed webhook is a rejection by itself, its plugin and its step, unless its failures are ignored', async () => {
  const url = `https://127.0.0.1:${await freePort()}`;
  const webhooks = ['Fail', 'Ignore'].map((failurePolicy) => ({
    name: `${failurePolicy.toLowerCase()}.example.com`,
    failurePolicy,
    clientConfig: { url },
    rules: [{ operations: ['DELETE'], apiGroups: [''], apiVersions: ['v1'], resources: ['configmaps'] }],
    sideEffects: 'None',
    admissionReviewVersions: ['v1'],
  }));
  await api.resource(validatingWebhookConfigurations).create({ metadata: { name: 'away' }, webhooks });
  await eventually(async () => {
    await api.resource(configMaps).create({ metadata: { name: 'kept', namespace } });
    await expect(api.resource(configMaps).delete('kept', { namespace })).rejects.toThrow('failed calling webhook');
  });
  const expectOne = (kind: string, labels: Labels) =>
    expectSum(
      api,
      `apiserver_admission_${kind}_admission_duration_seconds_count`,
      { operation: 'DELETE', ...labels },
      1,
    );
  await expectOne('webhook', { name: 'fail.example.com', type: 'validating', rejected: 'true' });
  await expectOne('webhook', { name: 'ignore.example.com', type: 'validating', rejected: 'false' });
  await expectOne('controller', { name: 'ValidatingAdmissionWebhook', type: 'validate', rejected: 'true' });
  await expectOne('step', { type: 'validate', rejected: 'true' });
});

test('a pod that fits passes each extension point once', async () => {
  await createPod('plain', {});
  await expectQueued('UnschedulablePodAdd', 'active');
  for (const point of [
    'PreEnqueue',
    'PreFilter',
    'Filter',
    'PreScore',
    'Score',
    'Reserve',
    'Permit',
    'PreBind',
    'Bind',
    'PostBind',
  ])
    await expectPoint(point, 'Success');
  await expectSum(scheduler, 'scheduler_schedule_attempts_total', { result: 'scheduled' }, 1);
});

test('each move of a pod between the queues is counted with its cause', async () => {
  await createPod('waits', { schedulingGates: [{ name: 'gate' }], nodeSelector: { disk: 'fast' } });
  await expectSum(scheduler, 'scheduler_pending_pods', { queue: 'gated' }, 1);
  await expectQueued('UnschedulablePodAdd', 'unschedulable');
  await api.resource(pods).patch('waits', { spec: { schedulingGates: null } }, { namespace, type: 'merge' });
  await expectQueued('UnschedulablePodUpdatePodSchedulingGatesEliminated', 'active');
  await expectQueued('ScheduleAttemptFailure', 'unschedulable');
  await expectPoint('PostFilter', 'Unschedulable');
  await api.resource(nodes).patch('one', { metadata: { labels: { disk: 'fast' } } }, { type: 'merge' });
  await expectSum(scheduler, 'scheduler_queue_incoming_pods_total', { event: 'NodeUpdateNodeLabel' }, 1);
  await expectSum(scheduler, 'scheduler_pod_scheduling_attempts_sum', {}, 3);
});

test('a preemption counts its victims, and a pod has resources until it ends', async () => {
  const resources = { requests: { cpu: '750m' }, limits: { memory: '1Mi' } };
  const spec = { nodeSelector: { name: 'one' }, containers: [{ name: 'main', image: 'example', resources }] };
  await api.resource(priorityClasses).create({ metadata: { name: 'high' }, value: 100 });
  await createPod('low', { ...spec, nodeName: 'one', terminationGracePeriodSeconds: 0 });
  await createPod('high', { ...spec, priorityClassName: 'high' });
  await expectSum(scheduler, 'scheduler_preemption_victims_sum', {}, 1);
  await expectPoint('PostFilter', 'Success');
  await eventually(async () => {
    const text = await read(scheduler, '/metrics/resources');
    const high = { pod: 'high', node: 'one', priority: '100', scheduler: 'default-scheduler' };
    expect(sumOf(text, 'kube_pod_resource_request', { ...high, resource: 'cpu', unit: 'cores' })).toBe(0.75);
    expect(sumOf(text, 'kube_pod_resource_limit', { ...high, resource: 'memory', unit: 'bytes' })).toBe(2 ** 20);
    expect(text).not.toMatch(/pod="(low|plain)"/);
  });
});

test.each([
  { mode: 'Indexed', phase: 'Succeeded', reason: 'CompletionsReached' },
  { mode: 'NonIndexed', phase: 'Failed', reason: 'BackoffLimitExceeded' },
])('a job that ends with $reason and its pod are counted once', async ({ mode, phase, reason }) => {
  const result = phase.toLowerCase();
  const spec = { ...jobSpec, completionMode: mode, completions: 1 } as Job['spec'];
  await api.resource(jobs).create({ metadata: { name: result, namespace }, spec });
  const labels = { completion_mode: mode };
  await expectSum(
    controllers,
    'job_controller_job_syncs_total',
    { ...labels, action: 'pods_created', result: 'success' },
    1,
  );
  const { items } = await api.resource(pods).list({ namespace, labelSelector: `job-name=${result}` });
  await api
    .resource(pods)
    .patch(items[0]!.metadata.name, { status: { phase } }, { namespace, type: 'merge', subresource: 'status' });
  await expectSum(controllers, 'job_controller_jobs_finished_total', { ...labels, result, reason }, 1);
  await expectSum(controllers, 'job_controller_job_pods_finished_total', { ...labels, result }, 1);
});

test('the delay of a CronJob is measured for each job', async () => {
  const spec = { schedule: '@every 1s', concurrencyPolicy: 'Forbid', jobTemplate: { spec: jobSpec } } as const;
  await api.resource(cronJobs).create({ metadata: { name: 'often', namespace }, spec });
  await expectSum(controllers, 'cronjob_controller_job_creation_skew_duration_seconds_bucket', { le: '32' }, 1);
});

test('an unbound claim is counted until it is deleted', async () => {
  const claims = api.resource(persistentVolumeClaims);
  await claims.create({
    metadata: { name: 'waits', namespace },
    spec: { storageClassName: 'none', accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
  });
  await expectSum(controllers, 'pv_collector_unbound_pvc_count', { namespace, storage_class: 'none' }, 1);
  await claims.delete('waits', { namespace });
  await expectSum(controllers, 'pv_collector_unbound_pvc_count', {}, undefined);
});

test('a failed node is one eviction', async () => {
  await expectSum(controllers, 'node_collector_evictions_total', { zone: '' }, 0);
  await setNodeReady('two', 'False');
  await expectSum(controllers, 'node_collector_evictions_total', { zone: '' }, 1);
});

test('all stable metrics of the control plane have upstream’s types, labels and buckets', async () => {
  const endpoints = [
    { daemon: api, path: '/metrics', expected: stableMetrics.apiserver },
    { daemon: controllers, path: '/metrics', expected: stableMetrics.controllerManager },
    { daemon: scheduler, path: '/metrics', expected: stableMetrics.scheduler },
    { daemon: scheduler, path: '/metrics/resources', expected: stableMetrics.schedulerResources },
    ...[api, controllers, scheduler].map((daemon) => ({
      daemon,
      path: '/metrics/slis',
      expected: stableMetrics.health,
    })),
  ];
  for (const { daemon, path, expected } of endpoints) {
    await read(daemon, '/healthz');
    expect(shapesIn(await read(daemon, path), expected)).toEqual(expected);
  }
});

function read(daemon: RestClient, path = '/metrics'): Promise<string> {
  return daemon.request<string>({ method: 'GET', path });
}

async function expectSum(daemon: RestClient, name: string, labels: Labels, value: number | undefined): Promise<void> {
  await eventually(async () =>
    expect(sumOf(await read(daemon), name, labels), name + JSON.stringify(labels)).toBe(value),
  );
}

function expectQueued(event: string, queue: string): Promise<void> {
  return expectSum(scheduler, 'scheduler_queue_incoming_pods_total', { event, queue }, 1);
}

function expectPoint(point: string, status: string): Promise<void> {
  const labels = { extension_point: point, status, profile: 'default-scheduler' };
  return expectSum(scheduler, 'scheduler_framework_extension_point_duration_seconds_count', labels, 1);
}

function createPod(name: string, spec: Partial<Pod['spec']>): Promise<Pod> {
  return api.resource(pods).create({ metadata: { name, namespace }, spec: { containers, ...spec } });
}

async function setNodeReady(name: string, ready: string): Promise<void> {
  const status = {
    allocatable: { cpu: '1', memory: '1Gi', pods: '20' },
    conditions: [{ type: 'Ready', status: ready }],
  };
  await api.resource(nodes).patch(name, { status }, { type: 'merge', subresource: 'status' });
}
