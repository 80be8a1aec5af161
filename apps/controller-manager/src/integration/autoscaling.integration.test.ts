import { once } from 'node:events';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { KubeObject, ObjectMeta } from '@wherry/apimachinery';
import {
  apiServices,
  customResourceDefinitions,
  deployments,
  events,
  getCondition,
  horizontalPodAutoscalers,
  pods,
  services,
  type CustomResourceDefinition,
  type HorizontalPodAutoscalerStatus,
  type MetricSpec,
} from '@wherry/api';
import { customResource, formatTime } from '@wherry/client';
import { eventually } from '@wherry/harness/wait';
import { deploymentController } from '../deployment/controller.ts';
import { horizontalPodAutoscalerController } from '../horizontal-pod-autoscaler/controller.ts';
import { replicaSetController } from '../replica-set/controller.ts';
import { listItems, startTestCluster, type TestCluster } from '../testing/cluster.ts';

const namespace = 'default';
const times = { timestamp: formatTime(Date.now()), window: '10s' };
const groups = {
  'metrics.k8s.io': 'v1beta1',
  'custom.metrics.k8s.io': 'v1beta2',
  'external.metrics.k8s.io': 'v1beta1',
};

let cluster: TestCluster;
let metrics: Server;
/** The cpu usage of every pod. */
let cpu = '90m';
/** The value of all other metrics. */
let rate = '7';
const asked = new Set<string>();

beforeAll(async () => {
  cluster = await startTestCluster();
  metrics = createServer(cluster.serving, (incoming, response) => {
    void answer(new URL(incoming.url ?? '/', 'https://metrics')).then((value) => {
      response.writeHead(value === undefined ? 404 : 200, { 'content-type': 'application/json' });
      response.end(JSON.stringify(value ?? {}));
    });
  });
  metrics.listen(0, '127.0.0.1');
  await once(metrics, 'listening');
  const spec = { type: 'ExternalName', externalName: '127.0.0.1' };
  await cluster.client.resource(services).create({ metadata: { name: 'metrics', namespace }, spec });
  const options = {
    syncPeriodMs: 100,
    tolerance: 0.1,
    downscaleStabilizationMs: 0,
    periods: { cpuInitializationMs: 0, initialReadinessMs: 0 },
  };
  await cluster.start([
    deploymentController(1),
    replicaSetController(1),
    horizontalPodAutoscalerController(options, 2),
  ]);
});
afterAll(async () => {
  await cluster?.close();
  metrics?.closeAllConnections();
  metrics?.close();
});

/** A minimal server for the three metrics APIs. */
async function answer({ pathname, search }: URL): Promise<object | undefined> {
  const [, , group = '', version, ...rest] = pathname.split('/');
  if (rest.length === 0) return { kind: 'APIResourceList', groupVersion: `${group}/${version}`, resources: [] };
  if (!pathname.includes('/namespaces/')) return undefined;
  asked.add(decodeURIComponent(pathname + search));
  const names = (await listItems(cluster, pods, namespace)).map(({ metadata }) => metadata.name);
  if (group === 'metrics.k8s.io') {
    const containers = [{ name: 'c', usage: { cpu, memory: '64Mi' } }];
    return { items: names.map((name) => ({ metadata: { name }, ...times, containers })) };
  }
  const described = rest.includes('pods') ? names : ['web'];
  return { items: described.map((name) => ({ describedObject: { name }, ...times, window: undefined, value: rate })) };
}

async function serveMetrics(): Promise<void> {
  const { port } = metrics.address() as AddressInfo;
  const api = cluster.client.resource(apiServices);
  for (const [group, version] of Object.entries(groups)) {
    const service = { name: 'metrics', namespace, port };
    const priorities = { groupPriorityMinimum: 100, versionPriority: 100 };
    const spec = { group, version, ...priorities, insecureSkipTLSVerify: true, service };
    await api.create({ metadata: { name: `${version}.${group}` }, spec });
  }
}

async function createWorkload(name: string, metricSpecs: MetricSpec[]): Promise<void> {
  const labels = { app: name };
  const resources = { requests: { cpu: '100m' } };
  const podSpec = { nodeName: 'node', containers: [{ name: 'c', image: 'i', resources }] };
  const template = { metadata: { labels } as unknown as ObjectMeta, spec: podSpec };
  const metadata = { name, namespace };
  await cluster.client
    .resource(deployments)
    .create({ metadata, spec: { replicas: 1, selector: { matchLabels: labels }, template } });
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name };
  await cluster.client
    .resource(horizontalPodAutoscalers)
    .create({ metadata, spec: { scaleTargetRef, maxReplicas: 3, metrics: metricSpecs } });
}

/** Reports all pods as ready, as a kubelet would. */
async function makeReady(): Promise<void> {
  const at = formatTime(Date.now() - 60_000);
  const status = {
    phase: 'Running',
    startTime: at,
    conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: at }],
  };
  for (const { metadata } of await listItems(cluster, pods, namespace)) {
    const options = { namespace, type: 'merge', subresource: 'status' } as const;
    await cluster.client.resource(pods).patch(metadata.name, { status }, options);
  }
}

function statusWith(
  name: string,
  wanted: Partial<HorizontalPodAutoscalerStatus>,
): Promise<HorizontalPodAutoscalerStatus> {
  return eventually(async () => {
    const { status } = await cluster.client.resource(horizontalPodAutoscalers).get(name, { namespace });
    expect(status).toMatchObject(wanted);
    return status!;
  });
}

test('a Deployment is scaled up and down by cpu usage once the metrics API is available', async () => {
  const target = { type: 'Utilization', averageUtilization: 50 };
  await createWorkload('web', [{ type: 'Resource', resource: { name: 'cpu', target } }]);
  await eventually(async () => expect(await listItems(cluster, pods, namespace)).toHaveLength(1));
  await makeReady();
  await eventually(async () => {
    const { conditions } = await statusWith('web', { currentReplicas: 1 });
    const active = getCondition(conditions, 'ScalingActive');
    expect(active).toMatchObject({ status: 'False', reason: 'FailedGetResourceMetric' });
    expect(active?.message).toMatch(
      / API: the server could not find the requested resource \(get pods.metrics.k8s.io\)$/,
    );
  });

  await serveMetrics();
  const size = async () => (await cluster.client.resource(deployments).get('web', { namespace })).spec.replicas;
  await eventually(async () => {
    await makeReady();
    expect(await size()).toBe(3);
  });
  const { lastScaleTime } = await statusWith('web', { currentReplicas: 3, desiredReplicas: 3 });
  expect(lastScaleTime).toBeDefined();
  cpu = '1m';
  await eventually(async () => expect(await size()).toBe(1));
  await eventually(async () => {
    const said = (await listItems(cluster, events, namespace)).filter(({ reason }) => reason === 'SuccessfulRescale');
    expect(said.map(({ message }) => message)).toEqual(
      expect.arrayContaining([
        'New size: 2; reason: cpu resource utilization (percentage of request) above target',
        'New size: 1; reason: All metrics below target',
      ]),
    );
    expect(said[0]).toMatchObject({
      source: { component: 'horizontal-pod-autoscaler' },
      involvedObject: { name: 'web' },
    });
  });
});

test('pod, object and external metrics are requested at the paths of their APIs', async () => {
  const metric = { name: 'rate', selector: { matchLabels: { verb: 'GET' } } };
  const averageValue = { type: 'AverageValue', averageValue: '7' };
  const describedObject = { apiVersion: 'networking.k8s.io/v1', kind: 'Ingress', name: 'web' };
  await createWorkload('queue', [
    { type: 'Pods', pods: { metric, target: averageValue } },
    { type: 'Object', object: { describedObject, metric, target: { type: 'Value', value: '7' } } },
    { type: 'External', external: { metric, target: averageValue } },
  ]);
  await eventually(async () => {
    await makeReady();
    await statusWith('queue', {
      currentMetrics: [
        { type: 'Pods', pods: { metric, current: { averageValue: '7' } } },
        { type: 'Object', object: { describedObject, metric, current: { value: '7' } } },
        { type: 'External', external: { metric, current: { averageValue: '7' } } },
      ],
    });
  });
  const custom = '/apis/custom.metrics.k8s.io/v1beta2/namespaces/default';
  expect([...asked]).toEqual(
    expect.arrayContaining([
      `${custom}/pods/*/rate?labelSelector=app=queue&metricLabelSelector=verb=GET`,
      `${custom}/ingresses.networking.k8s.io/web/rate?metricLabelSelector=verb=GET`,
      '/apis/external.metrics.k8s.io/v1beta1/namespaces/default/rate?labelSelector=verb=GET',
    ]),
  );
});

test('an external metric scales a Deployment to zero and back, and the status names the generation', async () => {
  const external = { metric: { name: 'rate' }, target: { type: 'AverageValue', averageValue: '7' } };
  await createWorkload('worker', [{ type: 'External', external }]);
  const autoscalers = cluster.client.resource(horizontalPodAutoscalers);
  await autoscalers.patch('worker', { spec: { minReplicas: 0 } }, { namespace, type: 'merge' });
  const size = async () => (await cluster.client.resource(deployments).get('worker', { namespace })).spec.replicas;
  rate = '0';
  await eventually(async () => expect(await size()).toBe(0));
  const { conditions } = await statusWith('worker', { observedGeneration: 2 });
  expect(getCondition(conditions, 'ScaledToZero')).toMatchObject({ status: 'True', observedGeneration: 2 });
  rate = '14';
  await eventually(async () => expect(await size()).toBe(2));
});

test('a custom resource can be a target, and a rejected scale is reported in a condition and an event', async () => {
  const group = 'example.com';
  const names = { plural: 'fleets', kind: 'Fleet' };
  const size = { type: 'integer', maximum: 2 };
  const properties = { spec: { type: 'object', properties: { size } } };
  const scale = { specReplicasPath: '.spec.size', statusReplicasPath: '.status.size' };
  const schema = { openAPIV3Schema: { type: 'object', properties } };
  const version = { name: 'v1', served: true, storage: true, schema, subresources: { scale } };
  await cluster.client.resource(customResourceDefinitions).create({
    metadata: { name: `fleets.${group}` },
    spec: { group, scope: 'Namespaced', names, versions: [version] },
  } as CustomResourceDefinition);
  const fleets = cluster.client.resource(
    customResource<KubeObject & { spec: { size: number } }>({ group, version: 'v1', ...names }),
  );
  const metadata = { name: 'fleet', namespace };
  await eventually(() => fleets.create({ metadata, spec: { size: 1 } }));
  // The reference names a version that is not served, so the controller must use another version of the group.
  const scaleTargetRef = { apiVersion: `${group}/v1alpha1`, kind: 'Fleet', name: 'fleet' };
  const autoscalers = cluster.client.resource(horizontalPodAutoscalers);
  await autoscalers.create({ metadata, spec: { scaleTargetRef, minReplicas: 2, maxReplicas: 5 } });
  await eventually(async () => expect((await fleets.get('fleet', { namespace })).spec.size).toBe(2));

  await autoscalers.patch('fleet', { spec: { minReplicas: 3 } }, { namespace, type: 'merge' });
  await eventually(async () => {
    const { conditions } = await statusWith('fleet', { currentReplicas: 2, desiredReplicas: 2 });
    expect(getCondition(conditions, 'AbleToScale')).toMatchObject({ status: 'False', reason: 'FailedUpdateScale' });
    const said = (await listItems(cluster, events, namespace)).find(({ reason }) => reason === 'FailedRescale');
    expect(said?.message).toMatch(
      /^New size: 3; reason: Current number of replicas below Spec.MinReplicas; error: .*less than or equal to 2/,
    );
  });
});
