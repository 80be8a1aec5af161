import { afterEach, beforeEach, expect, test } from 'vitest';
import { StatusError, type KubeObject, type ObjectMeta } from '@wherry/apimachinery';
import {
  customResourceDefinitions,
  deployments,
  getCondition,
  podDisruptionBudgets,
  pods,
  type CustomResourceDefinition,
  type Pod,
  type PodDisruptionBudgetSpec,
  type PodDisruptionBudgetStatus,
} from '@wherry/api';
import { customResource, formatTime } from '@wherry/client';
import { eventually } from '@wherry/harness/wait';
import { deploymentController } from '../deployment/controller.ts';
import { disruptionController } from '../disruption/controller.ts';
import { replicaSetController } from '../replica-set/controller.ts';
import { listItems, startTestCluster, type TestCluster } from '../testing/cluster.ts';

const namespace = 'default';
let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startTestCluster();
});
afterEach(() => cluster.close());

const labels = { app: 'web' };
const selector = { matchLabels: labels };
const podSpec = { nodeName: 'node', containers: [{ name: 'c', image: 'i' }] };

async function makeReady(): Promise<void> {
  const conditions = [{ type: 'Ready', status: 'True', lastTransitionTime: formatTime(Date.now()) }];
  const status = { phase: 'Running', conditions };
  for (const { metadata } of await listItems(cluster, pods, namespace)) {
    await cluster.client
      .resource(pods)
      .patch(metadata.name, { status }, { namespace, type: 'merge', subresource: 'status' });
  }
}

async function createBudget(spec: Partial<PodDisruptionBudgetSpec>): Promise<void> {
  const metadata = { name: 'web', namespace };
  await cluster.client.resource(podDisruptionBudgets).create({ metadata, spec: { selector, ...spec } });
}

/** Waits until the status of the budget has these fields. */
function budgetWith(wanted: PodDisruptionBudgetStatus): Promise<PodDisruptionBudgetStatus> {
  return eventually(async () => {
    const { status } = await cluster.client.resource(podDisruptionBudgets).get('web', { namespace });
    expect(status).toMatchObject(wanted);
    return status ?? false;
  });
}

/** @returns the HTTP status code */
async function evict({ metadata: { name } }: Pod): Promise<number> {
  const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name } };
  try {
    await cluster.client.resource(pods).createSubresource(name, 'eviction', eviction, { namespace });
    return 201;
  } catch (error) {
    if (error instanceof StatusError) return error.code;
    throw error;
  }
}

test('a budget allows one eviction, and the next one when the replacement is ready', async () => {
  await cluster.start([deploymentController(2), replicaSetController(2), disruptionController(2)]);
  const template = { metadata: { labels } as unknown as ObjectMeta, spec: podSpec };
  const spec = { replicas: 3, selector, template };
  await cluster.client.resource(deployments).create({ metadata: { name: 'web', namespace }, spec });
  await createBudget({ maxUnavailable: '30%' });
  await budgetWith({ expectedPods: 3, desiredHealthy: 2, currentHealthy: 0, disruptionsAllowed: 0 });
  await eventually(async () => (await listItems(cluster, pods, namespace)).length === 3);
  await makeReady();
  await budgetWith({ currentHealthy: 3, disruptionsAllowed: 1 });

  const [first, second] = await listItems(cluster, pods, namespace);
  if (first === undefined || second === undefined) throw new Error('there are no pods');
  expect(await evict(first)).toBe(201);
  expect(await evict(second)).toBe(429);
  await eventually(async () => (await listItems(cluster, pods, namespace)).length === 4);
  await eventually(async () => {
    const status = await budgetWith({ currentHealthy: 2, disruptionsAllowed: 0 });
    return status.disruptedPods === undefined;
  });
  await makeReady();
  await budgetWith({ currentHealthy: 3, disruptionsAllowed: 1 });
  expect(await evict(second)).toBe(201);

  await cluster.client.resource(deployments).patch('web', { spec: { replicas: 10 } }, { namespace, type: 'merge' });
  await budgetWith({ expectedPods: 10, desiredHealthy: 7 });
});

test('a budget uses the scale subresource of custom controllers, and fails for a controller without one', async () => {
  const group = 'example.com';
  const fleets = customResource<KubeObject & { spec: { size: number } }>({
    group,
    version: 'v1',
    kind: 'Fleet',
    plural: 'fleets',
  });
  const scale = { specReplicasPath: '.spec.size', statusReplicasPath: '.status.size' };
  const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
  const version = { name: 'v1', served: true, storage: true, schema, subresources: { scale } };
  const names = { plural: 'fleets', kind: 'Fleet' };
  await cluster.client.resource(customResourceDefinitions).create({
    metadata: { name: `fleets.${group}` },
    spec: { group, scope: 'Namespaced', names, versions: [version] },
  } as CustomResourceDefinition);
  const fleet = await eventually(() =>
    cluster.client.resource(fleets).create({ metadata: { name: 'f', namespace }, spec: { size: 4 } }),
  );
  const ownedBy = (apiVersion: string, kind: string): ObjectMeta['ownerReferences'] => [
    { apiVersion, kind, name: 'f', uid: fleet.metadata.uid ?? '', controller: true },
  ];
  const pod = (name: string, ownerReferences: ObjectMeta['ownerReferences']) =>
    cluster.client.resource(pods).create({ metadata: { name, namespace, labels, ownerReferences }, spec: podSpec });
  await pod('a', ownedBy(`${group}/v1`, 'Fleet'));
  await createBudget({ minAvailable: '50%' });
  await cluster.start([disruptionController(2)]);
  await budgetWith({ expectedPods: 4, desiredHealthy: 2 });

  await pod('b', [{ apiVersion: 'batch/v1', kind: 'Job', name: 'j', uid: 'j', controller: true }]);
  const { conditions } = await eventually(async () => {
    const { status } = await cluster.client.resource(podDisruptionBudgets).get('web', { namespace });
    return (getCondition(status?.conditions, 'DisruptionAllowed')?.reason === 'SyncFailed' && status) ?? false;
  });
  expect(conditions?.[0]?.message).toBe('jobs.batch does not implement the scale subresource');
});
