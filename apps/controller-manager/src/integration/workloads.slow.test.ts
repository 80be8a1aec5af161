import { afterEach, beforeEach, expect, test } from 'vitest';
import { clone } from '@wherry/apimachinery';
import { deployments, events, getCondition, pods, replicaSets, replicationControllers, type Pod } from '@wherry/api';
import { eventually } from '@wherry/harness/wait';
import { deploymentController } from '../deployment/controller.ts';
import { newReplicaSet } from '../deployment/new-set.ts';
import { replicaSetController } from '../replica-set/controller.ts';
import { replicationControllerController } from '../replication-controller/controller.ts';
import { listItems, startTestCluster, type TestCluster, webDeployment } from '../testing/cluster.ts';

let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startTestCluster();
});
afterEach(() => cluster.close());

const workloads = () => [replicaSetController(5), deploymentController(5)];
const namespace = 'default';

const getWeb = () => cluster.client.resource(deployments).get('web', { namespace });

test('restarted controllers create no duplicates', async () => {
  await cluster.client.resource(deployments).create(webDeployment(40));
  for (let round = 0; round < 4; round++) {
    const stop = await cluster.start(workloads());
    await eventually(async () => (await listItems(cluster, pods, namespace)).length > round * 10);
    await stop();
  }
  await cluster.start(workloads());
  await eventually(async () => (await getWeb()).status?.replicas === 40);
  expect(await listItems(cluster, pods, namespace)).toHaveLength(40);
  expect(await listItems(cluster, replicaSets, namespace)).toHaveLength(1);
  const gone = (await listItems(cluster, events, namespace)).filter((event) => event.reason === 'SuccessfulDelete');
  expect(gone).toEqual([]);
});

test('a ReplicaSet adopts matching pods and releases pods that no longer match', async () => {
  await cluster.start(workloads());
  const { metadata, spec } = webDeployment(1).spec.template;
  const orphan = await cluster.client
    .resource(pods)
    .create({ metadata: { ...metadata, name: 'orphan', namespace }, spec: clone(spec) } as Pod);
  const selector = { matchLabels: { app: 'web' } };
  await cluster.client.resource(replicaSets).create({
    metadata: { name: 'set', namespace },
    spec: { replicas: 2, selector, template: webDeployment(1).spec.template },
  });
  const owned = async () =>
    (await listItems(cluster, pods, namespace)).filter((pod) => pod.metadata.ownerReferences?.[0]?.name === 'set');
  await eventually(async () => (await owned()).length === 2);
  expect((await owned()).map((pod) => pod.metadata.uid)).toContain(orphan.metadata.uid);

  await cluster.client
    .resource(pods)
    .patch('orphan', { metadata: { labels: { app: 'other' } } }, { namespace, type: 'merge' });
  await eventually(
    async () => (await owned()).length === 2 && (await listItems(cluster, pods, namespace)).length === 3,
  );
  const released = await cluster.client.resource(pods).get('orphan', { namespace });
  expect(released.metadata.ownerReferences ?? []).toEqual([]);
});

test('a ReplicationController scales its pods and reports failed creations', async () => {
  await cluster.start([replicationControllerController(5)]);
  const rcs = cluster.client.resource(replicationControllers);
  const { template } = webDeployment(1).spec;
  const spec = { replicas: 2, selector: { app: 'web' }, template };
  await rcs.create({ metadata: { name: 'old', namespace }, spec });
  const status = await eventually(async () => {
    const found = await rcs.get('old', { namespace });
    return found.status?.replicas === 2 && found.status;
  });
  expect(status).toEqual({ replicas: 2, fullyLabeledReplicas: 2, observedGeneration: 1 });
  const owners = (await listItems(cluster, pods, namespace)).map(({ metadata }) => metadata.ownerReferences?.[0]);
  expect(owners).toMatchObject(Array(2).fill({ apiVersion: 'v1', kind: 'ReplicationController', name: 'old' }));

  await rcs.patch('old', { spec: { replicas: 0 } }, { namespace, type: 'merge' });
  await eventually(async () => (await listItems(cluster, pods, namespace)).length === 0);
  const priorityClassName = 'unheard-of';
  await rcs.patch(
    'old',
    { spec: { replicas: 1, template: { spec: { priorityClassName } } } },
    { namespace, type: 'merge' },
  );
  const failed = await eventually(
    async () => getCondition((await rcs.get('old', { namespace })).status?.conditions, 'ReplicaFailure') ?? false,
  );
  expect(failed).toMatchObject({ status: 'True', reason: 'FailedCreate' });
});

test('a failed pod creation is reported in the conditions of the Deployment', async () => {
  await cluster.start(workloads());
  const template = webDeployment(1).spec.template;
  await cluster.client
    .resource(deployments)
    .create(
      webDeployment(1, { template: { ...template, spec: { ...template.spec, priorityClassName: 'unheard-of' } } }),
    );
  const failed = await eventually(
    async () => getCondition((await getWeb()).status?.conditions, 'ReplicaFailure') ?? false,
  );
  expect(failed).toMatchObject({ status: 'True', reason: 'FailedCreate' });
  expect(failed.message).toContain('no PriorityClass with name unheard-of was found');
});

test('controllers with lagging caches create no duplicates', async () => {
  await cluster.start(workloads(), { lagMs: 150 });
  await cluster.client.resource(deployments).create(webDeployment(8));
  // Each change of a pod makes the controller reconcile the ReplicaSet with an outdated cache.
  const awake = setInterval(() => {
    const annotations = { beat: String(Date.now()) };
    const beat = ({ metadata: { name } }: Pod) =>
      cluster.client.resource(pods).patch(name, { metadata: { annotations } }, { namespace, type: 'merge' });
    void listItems(cluster, pods, namespace).then((all) => Promise.allSettled(all.map(beat)));
  }, 40);
  try {
    await eventually(async () => (await getWeb()).status?.replicas === 8);
  } finally {
    clearInterval(awake);
  }
  expect(await listItems(cluster, pods, namespace)).toHaveLength(8);
  expect(await listItems(cluster, replicaSets, namespace)).toHaveLength(1);
  const said = await listItems(cluster, events, namespace);
  expect(said.filter(({ reason }) => reason === 'SuccessfulDelete')).toEqual([]);
});

test('a Deployment without progress reports ProgressDeadlineExceeded', async () => {
  await cluster.start(workloads());
  await cluster.client.resource(deployments).create(webDeployment(1, { progressDeadlineSeconds: 1 }));
  const stuck = await eventually(async () => {
    const progressing = getCondition((await getWeb()).status?.conditions, 'Progressing');
    return progressing?.status === 'False' && progressing;
  });
  expect(stuck.reason).toBe('ProgressDeadlineExceeded');
  expect(stuck.message).toMatch(/^ReplicaSet "web-[a-z0-9]+" has timed out progressing\.$/);
});

test('the collision count rises when an unrelated ReplicaSet has the name of the new one', async () => {
  const other = await cluster.client
    .resource(deployments)
    .create({ ...webDeployment(1), metadata: { name: 'other', namespace } });
  const created = await cluster.client.resource(deployments).create(webDeployment(1));
  const base = newReplicaSet(created);
  const selector = { matchLabels: { app: 'stranger' } };
  await cluster.client.resource(replicaSets).create({
    metadata: { name: base.metadata.name, namespace },
    spec: {
      replicas: 0,
      selector,
      template: { ...webDeployment(1).spec.template, metadata: { labels: { app: 'stranger' } } as never },
    },
  });
  expect(other.metadata.uid).not.toBe(created.metadata.uid);
  await cluster.start(workloads());
  await eventually(async () => (await getWeb()).status?.updatedReplicas === 1);
  expect((await getWeb()).status?.collisionCount).toBe(1);
});

test('pods of Deployments and ReplicationControllers are available only after minReadySeconds', async () => {
  await cluster.start([...workloads(), replicationControllerController(1)]);
  const web = webDeployment(2, { minReadySeconds: 3_600, progressDeadlineSeconds: 7_200 });
  await cluster.client.resource(deployments).create(web);
  const template = { ...web.spec.template, metadata: { name: '', labels: { app: 'old' } } };
  const old = cluster.client.resource(replicationControllers);
  await old.create({ metadata: { name: 'old', namespace }, spec: { replicas: 2, minReadySeconds: 3_600, template } });
  await eventually(async () => (await listItems(cluster, pods, namespace)).length === 4);
  // The list is sorted by name, so each workload gets one pod that has just become ready, and one that did long ago.
  for (const [i, { metadata }] of (await listItems(cluster, pods, namespace)).entries()) {
    const lastTransitionTime = new Date(i % 2 === 0 ? Date.now() : 0).toISOString();
    const status = { conditions: [{ type: 'Ready', status: 'True', lastTransitionTime }] };
    const options = { namespace, type: 'merge', subresource: 'status' } as const;
    await cluster.client.resource(pods).patch(metadata.name, { status }, options);
  }
  for (const get of [getWeb, () => old.get('old', { namespace })]) {
    await eventually(async () => (await get()).status?.readyReplicas === 2);
    expect((await get()).status?.availableReplicas).toBe(1);
  }
});
