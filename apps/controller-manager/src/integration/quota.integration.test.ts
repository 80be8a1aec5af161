import { afterEach, beforeEach, expect, test } from 'vitest';
import { StatusError, deepEqual } from '@wherry/apimachinery';
import {
  configMaps,
  limitRanges,
  persistentVolumeClaims,
  pods,
  resourceQuotas,
  services,
  type Pod,
  type ResourceQuota,
} from '@wherry/api';
import { eventually } from '@wherry/harness/wait';
import { resourceQuotaController } from '../resource-quota/controller.ts';
import { claimProtectionController } from '../storage-protection/controllers.ts';
import { startTestCluster, type TestCluster } from '../testing/cluster.ts';

const namespace = 'default';
let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startTestCluster();
});
afterEach(() => cluster.close());

const pod = (name: string, resources?: object, more: object = {}): Pod =>
  ({ metadata: { name, namespace }, spec: { containers: [{ name: 'c', image: 'i', resources }], ...more } }) as Pod;

const quota = (name: string, spec: ResourceQuota['spec']) =>
  cluster.client.resource(resourceQuotas).create({ metadata: { name, namespace }, spec } as ResourceQuota);

const used = async (name: string) =>
  (await cluster.client.resource(resourceQuotas).get(name, { namespace })).status?.used ?? {};

const usedIs = (name: string, wanted: Record<string, string>) =>
  eventually(async () => {
    return deepEqual(await used(name), wanted);
  });

async function refused(what: Promise<unknown>): Promise<string> {
  try {
    await what;
  } catch (error) {
    if (error instanceof StatusError && error.code === 403) return error.message;
    throw error;
  }
  throw new Error('it was allowed');
}

test('the usage of a quota rises when pods are created and falls when they are deleted', async () => {
  await cluster.start([resourceQuotaController(2)]);
  await quota('some', { hard: { pods: '2', 'requests.cpu': '1', 'limits.memory': '1Gi' } });
  await usedIs('some', { pods: '0', 'requests.cpu': '0', 'limits.memory': '0' });
  const resources = { requests: { cpu: '400m' }, limits: { memory: '256Mi' } };
  await cluster.client.resource(pods).create(pod('one', resources));
  expect(await used('some')).toEqual({ pods: '1', 'requests.cpu': '400m', 'limits.memory': '256Mi' });
  expect(
    await refused(cluster.client.resource(pods).create(pod('big', { ...resources, requests: { cpu: '700m' } }))),
  ).toBe(
    'pods "big" is forbidden: exceeded quota: some, requested: requests.cpu=700m, used: requests.cpu=400m, limited: requests.cpu=1',
  );
  expect(await refused(cluster.client.resource(pods).create(pod('silent')))).toBe(
    'pods "silent" is forbidden: failed quota: some: must specify limits.memory for: c; requests.cpu for: c',
  );
  await cluster.client.resource(pods).create(pod('two', resources));
  expect(
    await refused(cluster.client.resource(pods).create(pod('three', { ...resources, requests: { cpu: '1m' } }))),
  ).toBe('pods "three" is forbidden: exceeded quota: some, requested: pods=1, used: pods=2, limited: pods=2');
  await cluster.client.resource(pods).delete('one', { namespace, gracePeriodSeconds: 0 });
  await usedIs('some', { pods: '1', 'requests.cpu': '400m', 'limits.memory': '256Mi' });
});

test('concurrent creates cannot exceed a quota', async () => {
  await cluster.start([resourceQuotaController(1)]);
  await quota('maps', { hard: { 'count/configmaps': '5' } });
  await usedIs('maps', { 'count/configmaps': '0' });
  const tries = Array.from({ length: 12 }, (_, index) =>
    cluster.client.resource(configMaps).create({ metadata: { name: `map-${index}`, namespace }, data: {} }),
  );
  const outcome = await Promise.allSettled(tries);
  expect(outcome.filter(({ status }) => status === 'fulfilled')).toHaveLength(5);
  expect(await used('maps')).toEqual({ 'count/configmaps': '5' });
});

test('a quota without a status rejects creates, and a dry run is not charged', async () => {
  await quota('fresh', { hard: { pods: '1' } });
  expect(await refused(cluster.client.resource(pods).create(pod('early')))).toBe(
    'pods "early" is forbidden: status unknown for quota: fresh, resources: pods',
  );
  await cluster.start([resourceQuotaController(1)]);
  await usedIs('fresh', { pods: '0' });
  await cluster.client.resource(pods).create(pod('dry'), { dryRun: true });
  expect(await used('fresh')).toEqual({ pods: '0' });
});

test('a quota with scopes applies only to matching pods', async () => {
  await cluster.start([resourceQuotaController(1)]);
  await quota('best-effort', { hard: { pods: '0' }, scopes: ['BestEffort'] });
  await usedIs('best-effort', { pods: '0' });
  await cluster.client.resource(pods).create(pod('burstable', { requests: { cpu: '1' } }));
  expect(await refused(cluster.client.resource(pods).create(pod('effort')))).toContain('exceeded quota: best-effort');
});

const merge = (path: string, body: object) =>
  cluster.client.request({
    method: 'PATCH',
    path: `/api/v1/namespaces/${namespace}/${path}`,
    body,
    contentType: 'application/merge-patch+json',
  });

test('an update that moves a pod into the scope of a quota is charged with the whole pod', async () => {
  await cluster.start([resourceQuotaController(2)]);
  for (const name of ['one', 'two']) await cluster.client.resource(pods).create(pod(name));
  await quota('ending', { hard: { pods: '1' }, scopes: ['Terminating'] });
  await quota('lasting', { hard: { pods: '2', cpu: '1' }, scopes: ['NotTerminating'] });
  await usedIs('ending', { pods: '0' });
  await merge('pods/one', { spec: { activeDeadlineSeconds: 1_000 } });
  expect(await refused(merge('pods/two', { spec: { activeDeadlineSeconds: 1_000 } }))).toBe(
    'pods "two" is forbidden: exceeded quota: ending, requested: pods=1, used: pods=1, limited: pods=1',
  );
  // Pods that stay in their scope can be changed, although the quota is used up or demands requests.
  await merge('pods/one', { spec: { activeDeadlineSeconds: 900 } });
  await merge('pods/two', { metadata: { labels: { a: 'b' } } });
  await usedIs('lasting', { pods: '1', cpu: '0' });
});

test('a resize is charged even if the previous resize was infeasible', async () => {
  await cluster.start([resourceQuotaController(2)]);
  const resources = { requests: { cpu: '1' } };
  await cluster.client.resource(pods).create(pod('p', resources));
  const containerStatuses = [{ name: 'c', image: 'i', imageID: '', ready: true, restartCount: 0, resources }];
  const conditions = [{ type: 'PodResizePending', status: 'True', reason: 'Infeasible' }];
  await merge('pods/p/status', { status: { observedGeneration: 1, containerStatuses, conditions } });
  await quota('cpu', { hard: { cpu: '2' } });
  await usedIs('cpu', { cpu: '1' });
  const containers = [{ name: 'c', image: 'i', resources: { requests: { cpu: '3' } } }];
  expect(await refused(merge('pods/p/resize', { spec: { containers } }))).toContain('requested: cpu=2, used: cpu=1');
});

test('a claim is charged for a new VolumeAttributesClass and for its allocated size', async () => {
  await cluster.start([resourceQuotaController(2)]);
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  for (const name of ['one', 'two']) {
    await cluster.client.resource(persistentVolumeClaims).create({ metadata: { name, namespace }, spec });
    await merge(`persistentvolumeclaims/${name}/status`, { status: { phase: 'Bound' } });
  }
  const matchExpressions = [{ scopeName: 'VolumeAttributesClass', operator: 'In', values: ['gold'] }];
  await quota('gold', { hard: { 'requests.storage': '1Gi' }, scopeSelector: { matchExpressions } });
  await usedIs('gold', { 'requests.storage': '0' });
  const gold = { spec: { volumeAttributesClassName: 'gold' } };
  await merge('persistentvolumeclaims/one', gold);
  expect(await refused(merge('persistentvolumeclaims/two', gold))).toContain('exceeded quota: gold');
  await merge('persistentvolumeclaims/one/status', { status: { allocatedResources: { storage: '2Gi' } } });
  await usedIs('gold', { 'requests.storage': '2Gi' });
});

test('node ports and storage are counted, and an update is charged with the difference', async () => {
  await cluster.start([resourceQuotaController(1)]);
  await quota('mixed', { hard: { 'services.nodeports': '1', 'requests.storage': '5Gi' } });
  await usedIs('mixed', { 'services.nodeports': '0', 'requests.storage': '0' });
  const service = {
    metadata: { name: 'web', namespace },
    spec: {
      ports: [
        { name: 'a', port: 80 },
        { name: 'b', port: 81 },
      ],
    },
  };
  await cluster.client.resource(services).create(service);
  const publish = cluster.client
    .resource(services)
    .patch('web', { spec: { type: 'NodePort' } }, { namespace, type: 'merge' });
  expect(await refused(publish)).toContain('requested: services.nodeports=2, used: services.nodeports=0');
  const claim = (name: string, storage: string) =>
    cluster.client.resource(persistentVolumeClaims).create({
      metadata: { name, namespace },
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage } } },
    });
  await claim('fits', '4Gi');
  expect(await refused(claim('too-much', '2Gi'))).toContain('requests.storage=2Gi, used: requests.storage=4Gi');
});

test('a LimitRange sets defaults, records them in an annotation, and rejects values above its maximum', async () => {
  await cluster.client.resource(limitRanges).create({
    metadata: { name: 'bounds', namespace },
    spec: {
      limits: [
        { type: 'Container', default: { cpu: '500m' }, defaultRequest: { cpu: '100m' }, max: { cpu: '1' } },
        { type: 'Pod', max: { memory: '1Gi' } },
      ],
    },
  });
  const bad = await refused(
    cluster.client.resource(pods).create(pod('greedy', { limits: { cpu: '2', memory: '2Gi' } })),
  );
  expect(bad).toBe(
    'pods "greedy" is forbidden: [maximum cpu usage per Container is 1, but limit is 2, maximum memory usage per Pod is 1Gi, but limit is 2Gi]',
  );
  const made = await cluster.client.resource(pods).create(pod('modest', { limits: { memory: '64Mi' } }));
  expect(made.spec.containers[0]?.resources).toEqual({
    limits: { cpu: '500m', memory: '64Mi' },
    requests: { cpu: '100m', memory: '64Mi' },
  });
  expect(made.metadata.annotations).toEqual({
    'kubernetes.io/limit-ranger': 'LimitRanger plugin set: cpu request for container c; cpu limit for container c',
  });
});

test('a deleted claim is kept until the pod that uses it is deleted', async () => {
  await cluster.start([claimProtectionController()]);
  const claims = cluster.client.resource(persistentVolumeClaims);
  await claims.create({
    metadata: { name: 'data', namespace },
    spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
  });
  await eventually(
    async () =>
      (await claims.get('data', { namespace })).metadata.finalizers?.includes('kubernetes.io/pvc-protection') ?? false,
  );
  const volumes = [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }];
  await cluster.client.resource(pods).create(pod('user', undefined, { volumes, nodeName: 'node' }));
  await claims.delete('data', { namespace });
  expect((await claims.get('data', { namespace })).metadata.deletionTimestamp).toBeDefined();
  await cluster.client.resource(pods).delete('user', { namespace, gracePeriodSeconds: 0 });
  await eventually(async () => (await claims.list({ namespace })).items.length === 0);
});

test('a LimitRange enforces minimums, ratios and the sizes of claims', async () => {
  const limits = [
    { type: 'Container', min: { cpu: '100m' }, maxLimitRequestRatio: { cpu: '2' } },
    { type: 'PersistentVolumeClaim', min: { storage: '1Gi' }, max: { storage: '2Gi' } },
  ];
  await cluster.client.resource(limitRanges).create({ metadata: { name: 'bounds', namespace }, spec: { limits } });
  const withCpu = (request: string, limit: string) =>
    cluster.client.resource(pods).create(pod('p', { requests: { cpu: request }, limits: { cpu: limit } }));
  expect(await refused(withCpu('50m', '100m'))).toContain(
    'minimum cpu usage per Container is 100m, but request is 50m',
  );
  expect(await refused(withCpu('100m', '300m'))).toContain('ratio per Container is 2, but provided ratio is 3.000000');
  await withCpu('100m', '200m');
  const withSize = (storage: string) =>
    cluster.client.resource(persistentVolumeClaims).create({
      metadata: { name: 'data', namespace },
      spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage } } },
    });
  expect(await refused(withSize('1Mi'))).toContain('minimum storage usage per PersistentVolumeClaim is 1Gi');
  expect(await refused(withSize('3Gi'))).toContain('maximum storage usage per PersistentVolumeClaim is 2Gi');
  await withSize('2Gi');
});
