import {
  daemonSets,
  horizontalPodAutoscalers,
  horizontalPodAutoscalersV1,
  jobs,
  persistentVolumeClaims,
  persistentVolumes,
  podDisruptionBudgets,
  statefulSets,
  type HorizontalPodAutoscaler,
  type Job,
} from '@wherry/api';
import { isInvalid } from '@wherry/apimachinery';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { refusal } from '../../testing/objects.ts';

let cluster: TestApiserver;
beforeAll(async () => {
  cluster = await startTestApiserver();
});
afterAll(() => cluster.close());

const of = (name: string) => ({ name, namespace: 'default' });
const inDefault = { namespace: 'default' };
const labels = { app: 'a' };
const containers = [{ name: 'a', image: 'i:1' }];
const template = { metadata: { name: '', labels }, spec: { containers } };
const selector = { matchLabels: labels };

describe('jobs', () => {
  const job = (name: string, more: object = {}): Job => ({
    metadata: of(name),
    spec: { template: { spec: { containers, restartPolicy: 'Never' } }, ...more },
  });

  test('get a selector and labels from their uid and name', async () => {
    const { metadata, spec } = await cluster.client.resource(jobs).create(job('generated'));
    const uid = metadata.uid;
    expect(spec.selector).toEqual({ matchLabels: { 'batch.kubernetes.io/controller-uid': uid } });
    const generated = {
      'batch.kubernetes.io/controller-uid': uid,
      'batch.kubernetes.io/job-name': 'generated',
      'controller-uid': uid,
      'job-name': 'generated',
    };
    expect([spec.template.metadata?.labels, metadata.labels]).toEqual([generated, generated]);
    expect(metadata.generation).toBe(1);
  });

  test('have the labels of their template, unless they have labels of their own', async () => {
    const labelled = { metadata: { name: '', labels }, spec: { containers, restartPolicy: 'Never' } };
    const client = cluster.client.resource(jobs);
    const { metadata, spec } = await client.create(job('without-labels', { template: labelled }));
    expect(metadata.labels).toEqual({ ...labels, ...spec.template.metadata?.labels });
    expect(metadata.labels).toMatchObject({ app: 'a', 'job-name': 'without-labels' });
    const own = job('with-labels', { template: labelled });
    expect((await client.create({ ...own, metadata: { ...own.metadata, labels } })).metadata.labels).toEqual(labels);
  });

  test('cannot set other values for the generated labels, and get none with manualSelector', async () => {
    const foreign = {
      metadata: { name: '', labels: { 'job-name': 'other' } },
      spec: { containers, restartPolicy: 'Never' },
    };
    const error = await refusal(cluster.client.resource(jobs).create(job('foreign', { template: foreign })));
    expect(error.message).toContain('spec.template.metadata.labels[job-name]: Invalid value');
    const own = {
      manualSelector: true,
      selector,
      template: { ...template, spec: { containers, restartPolicy: 'Never' } },
    };
    const made = await cluster.client.resource(jobs).create(job('own', own));
    expect(made.spec.selector).toEqual(selector);
    expect(made.spec.template.metadata?.labels).toEqual(labels);
  });

  test('can be resumed, but their template is immutable', async () => {
    const client = cluster.client.resource(jobs);
    const made = await client.create(job('held', { suspend: true }));
    const resumed = await client.update({ ...made, spec: { ...made.spec, suspend: false } });
    expect(resumed.metadata.generation).toBe(2);
    const changed = {
      ...resumed.spec.template,
      spec: { ...resumed.spec.template.spec, containers: [{ name: 'a', image: 'j' }] },
    };
    const error = await refusal(client.update({ ...resumed, spec: { ...resumed.spec, template: changed } }));
    expect(isInvalid(error)).toBe(true);
    expect(error.message).toContain('field is immutable');
  });
});

test('the server counts the template generation of a DaemonSet, even if a client removes the annotation', async () => {
  const client = cluster.client.resource(daemonSets);
  const key = 'deprecated.daemonset.template.generation';
  const made = await client.create({ metadata: of('ds'), spec: { selector, template } });
  expect(made.metadata.annotations).toEqual({ [key]: '1' });
  expect(made.status).toMatchObject({ desiredNumberScheduled: 0, numberReady: 0 });
  const slower = await client.update({
    ...made,
    metadata: { ...made.metadata, annotations: {} },
    spec: { ...made.spec, minReadySeconds: 5 },
  });
  expect(slower.metadata).toMatchObject({ generation: 2, annotations: { [key]: '1' } });
  const spec = { ...slower.spec, template: { ...template, spec: { containers: [{ name: 'a', image: 'i:2' }] } } };
  const newer = await client.update({ ...slower, spec });
  expect(newer.metadata).toMatchObject({ generation: 3, annotations: { [key]: '2' } });
});

describe('an autoscaler in the versions v1 and v2', () => {
  const v1 = () => cluster.client.resource(horizontalPodAutoscalersV1);
  const v2 = () => cluster.client.resource(horizontalPodAutoscalers);
  const scaleTargetRef = { kind: 'Deployment', name: 'web', apiVersion: 'apps/v1' };
  const metric = { name: 'hits' };
  const target = { type: 'AverageValue', averageValue: '10' };
  const prefix = 'autoscaling.alpha.kubernetes.io/';

  test('can be created as v1 and read as v2', async () => {
    const spec = { maxReplicas: 3, scaleTargetRef, targetCPUUtilizationPercentage: 60 };
    const made = await v1().create({ metadata: of('from-v1'), spec });
    expect(made).toMatchObject({ apiVersion: 'autoscaling/v1', spec: { ...spec, minReplicas: 1 } });
    const utilization = { type: 'Utilization', averageUtilization: 60 };
    expect(await v2().get('from-v1', inDefault)).toMatchObject({
      apiVersion: 'autoscaling/v2',
      spec: { metrics: [{ type: 'Resource', resource: { name: 'cpu', target: utilization } }] },
    });
  });

  test('has a CPU target of 80 % if v1 sets no metric', async () => {
    const made = await v1().create({ metadata: of('no-target'), spec: { maxReplicas: 3, scaleTargetRef } });
    expect(made.spec.targetCPUUtilizationPercentage).toBe(80);
    const { spec } = await v2().get('no-target', inDefault);
    expect(spec.metrics).toMatchObject([{ resource: { name: 'cpu', target: { averageUtilization: 80 } } }]);
  });

  test('keeps its v2 fields when a v1 client changes a label', async () => {
    const metrics: HorizontalPodAutoscaler['spec']['metrics'] = [{ type: 'Pods', pods: { metric, target } }];
    const behavior = { scaleUp: { stabilizationWindowSeconds: 30 } };
    const made = await v2().create({
      metadata: of('both'),
      spec: { maxReplicas: 3, scaleTargetRef, metrics, behavior },
    });
    const conditions = [{ type: 'AbleToScale', status: 'True', observedGeneration: 1 }];
    await v2().updateStatus({ ...made, status: { currentReplicas: 1, desiredReplicas: 2, conditions } });
    const old = await v1().get('both', inDefault);
    expect(old.metadata.annotations).toHaveProperty([`${prefix}metrics`]);
    expect(old.metadata.annotations).toHaveProperty([`${prefix}conditions`]);
    const { [`${prefix}conditions`]: _dropped, ...annotations } = old.metadata.annotations ?? {};
    await v1().update({ ...old, metadata: { ...old.metadata, labels, annotations } });
    const after = await v2().get('both', inDefault);
    expect(after.spec).toEqual(made.spec);
    expect(after.status).toMatchObject({ desiredReplicas: 2, conditions });
    expect(after.metadata).toMatchObject({ labels });
    expect(after.metadata.annotations).toBeUndefined();
  });

  test('counts the changes of its spec, also those in the annotations of v1', async () => {
    await v2().create({ metadata: of('counted'), spec: { maxReplicas: 3, scaleTargetRef } });
    const generationAfter = async (patch: object) =>
      (await v1().patch('counted', patch, { ...inDefault, type: 'merge' })).metadata.generation;
    expect(await generationAfter({ metadata: { labels } })).toBe(1);
    expect(await generationAfter({ spec: { maxReplicas: 4 } })).toBe(2);
    const metrics = JSON.stringify([{ type: 'Pods', pods: { metricName: 'hits', targetAverageValue: '1' } }]);
    expect(await generationAfter({ metadata: { annotations: { [`${prefix}metrics`]: metrics } } })).toBe(3);
  });

  test('keeps its v2 metrics when a v1 client updates the status', async () => {
    const metrics: HorizontalPodAutoscaler['spec']['metrics'] = [{ type: 'Pods', pods: { metric, target } }];
    await v2().create({ metadata: of('reported'), spec: { maxReplicas: 3, scaleTargetRef, metrics } });
    const old = await v1().get('reported', inDefault);
    const metadata = { ...old.metadata, annotations: {} };
    await v1().updateStatus({ ...old, metadata, status: { currentReplicas: 2, desiredReplicas: 2 } });
    const after = await v2().get('reported', inDefault);
    expect(after.spec.metrics).toEqual(metrics);
    expect(after.status?.currentReplicas).toBe(2);
  });
});

test('a new claim is Pending, and its dataSource is copied to dataSourceRef, or dropped if it is unsupported', async () => {
  const client = cluster.client.resource(persistentVolumeClaims);
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  const source = { kind: 'PersistentVolumeClaim', name: 'other' };
  const made = await client.create({
    metadata: of('copy'),
    spec: { ...spec, dataSource: source },
    status: { phase: 'Bound' },
  });
  expect(made).toMatchObject({ spec: { dataSource: source, dataSourceRef: source }, status: { phase: 'Pending' } });
  const odd = { apiGroup: 'example.com', kind: 'Disk', name: 'd' };
  expect((await client.create({ metadata: of('odd'), spec: { ...spec, dataSource: odd } })).spec).not.toHaveProperty(
    'dataSource',
  );
});

test('lastPhaseTransitionTime of a volume is updated when its phase changes', async () => {
  const client = cluster.client.resource(persistentVolumes);
  const spec = { capacity: { storage: '1Gi' }, accessModes: ['ReadWriteOnce'], hostPath: { path: '/data' } };
  const made = await client.create({ metadata: { name: 'v' }, spec });
  expect(made.status).toMatchObject({ phase: 'Pending', lastPhaseTransitionTime: expect.any(String) });
  const past = '2001-01-01T00:00:00Z';
  const kept = await client.updateStatus({ ...made, status: { phase: 'Available', lastPhaseTransitionTime: past } });
  expect(kept.status).toEqual({ phase: 'Available', lastPhaseTransitionTime: past });
  const bound = await client.updateStatus({ ...kept, status: { phase: 'Bound', lastPhaseTransitionTime: past } });
  expect(bound.status?.lastPhaseTransitionTime).not.toBe(past);
});

test('an update of a PodDisruptionBudget needs a resourceVersion', async () => {
  const client = cluster.client.resource(podDisruptionBudgets);
  const made = await client.create({ metadata: of('pdb'), spec: { minAvailable: 1, selector } });
  expect(made.status).toEqual({ currentHealthy: 0, desiredHealthy: 0, disruptionsAllowed: 0, expectedPods: 0 });
  const { resourceVersion: _version, ...metadata } = made.metadata;
  expect((await refusal(client.update({ ...made, metadata }))).message).toContain(
    'metadata.resourceVersion: Invalid value: 0: must be specified for an update',
  );
});

test('the serviceName of a StatefulSet can start with a digit', async () => {
  const create = (serviceName: string) =>
    cluster.client.resource(statefulSets).create({ metadata: of('named'), spec: { selector, template, serviceName } });
  await expect(create('Web')).rejects.toThrow('spec.serviceName: Invalid value: "Web": a lowercase RFC 1123 label');
  expect((await create('3scale')).spec.serviceName).toBe('3scale');
});
