import { afterEach, beforeEach, expect, test } from 'vitest';
import { deployments, events, getCondition, pods, replicaSets, isPodReady } from '@wherry/api';
import { startCluster, type Cluster } from '@wherry/harness/control-plane/simulated-cluster';
import { eventually } from '@wherry/harness/wait';
import { listItems, webDeployment } from '../testing/cluster.ts';

/** These tests need pods that start and terminate, so they run with a scheduler and simulated nodes. */
let cluster: Cluster;
beforeEach(async () => {
  cluster = await startCluster({
    nodes: 3,
    controllers: { names: ['deployment-controller', 'replicaset-controller', 'node-lifecycle-controller'] },
  });
});
afterEach(() => cluster.stop());

const namespace = 'default';

const getWeb = () => cluster.client.resource(deployments).get('web', { namespace });

test('a Deployment creates its replicas once and reports its progress', async () => {
  await cluster.client.resource(deployments).create(webDeployment(5));
  const done = await eventually(async () => {
    const found = await getWeb();
    return (
      found.status?.availableReplicas === 5 &&
      getCondition(found.status.conditions, 'Progressing')?.reason === 'NewReplicaSetAvailable' &&
      found
    );
  });
  expect(done.metadata.annotations).toMatchObject({ 'deployment.kubernetes.io/revision': '1' });
  expect(done.status).toMatchObject({ observedGeneration: 1, replicas: 5, updatedReplicas: 5, readyReplicas: 5 });
  expect(getCondition(done.status?.conditions, 'Available')).toMatchObject({
    status: 'True',
    reason: 'MinimumReplicasAvailable',
  });
  const [set, ...others] = await listItems(cluster, replicaSets, namespace);
  expect(others).toEqual([]);
  expect(getCondition(done.status?.conditions, 'Progressing')?.message).toBe(
    `ReplicaSet "${set?.metadata.name}" has successfully progressed.`,
  );
  expect(await listItems(cluster, pods, namespace)).toHaveLength(5);
  const said = await eventually(async () => {
    const all = await listItems(cluster, events, namespace);
    return all.filter((event) => event.reason === 'SuccessfulCreate').length === 5 && all;
  });
  expect(said.find((event) => event.reason === 'ScalingReplicaSet')?.message).toBe(
    `Scaled up replica set ${set?.metadata.name} from 0 to 5`,
  );
});

test('a rolling update keeps all replicas available, and a rollback reuses the old ReplicaSet', async () => {
  const rolling = { strategy: { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } } };
  await cluster.client.resource(deployments).create(webDeployment(3, rolling));
  await eventually(async () => (await getWeb()).status?.availableReplicas === 3);
  const [first] = await listItems(cluster, replicaSets, namespace);

  let fewest = Infinity;
  const rolledOut = (revision: string, image: string) =>
    eventually(async () => {
      const all = await listItems(cluster, pods, namespace);
      const serving = all.filter(isPodReady);
      fewest = Math.min(fewest, serving.filter((pod) => pod.metadata.deletionTimestamp === undefined).length);
      const found = await getWeb();
      return (
        found.metadata.annotations?.['deployment.kubernetes.io/revision'] === revision &&
        found.status?.updatedReplicas === 3 &&
        found.status.replicas === 3 &&
        found.status.availableReplicas === 3 &&
        all.every((pod) => pod.spec.containers[0]?.image === image)
      );
    });
  const toImage = (image: string) =>
    cluster.client
      .resource(deployments)
      .patch(
        'web',
        { spec: { template: { spec: { containers: [{ name: 'c', image }] } } } },
        { namespace, type: 'strategic' },
      );
  await toImage('two');
  await rolledOut('2', 'two');
  expect(fewest).toBeGreaterThanOrEqual(3);
  await toImage('one');
  await rolledOut('3', 'one');
  const sets = await listItems(cluster, replicaSets, namespace);
  expect(sets).toHaveLength(2);
  const again = sets.find((set) => set.metadata.uid === first?.metadata.uid);
  expect(again?.metadata.annotations).toMatchObject({
    'deployment.kubernetes.io/revision': '3',
    'deployment.kubernetes.io/revision-history': '1',
  });
});

test('a paused Deployment does not roll out until it is resumed, and Recreate waits for the old pods', async () => {
  await cluster.client.resource(deployments).create(webDeployment(2, { strategy: { type: 'Recreate' } }));
  await eventually(async () => (await getWeb()).status?.availableReplicas === 2);
  const patch = (spec: unknown) =>
    cluster.client.resource(deployments).patch('web', { spec }, { namespace, type: 'strategic' });
  await patch({ paused: true, template: { spec: { containers: [{ name: 'c', image: 'two' }] } } });
  await eventually(
    async () => getCondition((await getWeb()).status?.conditions, 'Progressing')?.reason === 'DeploymentPaused',
  );
  expect(await listItems(cluster, replicaSets, namespace)).toHaveLength(1);
  await patch({ paused: false });
  let both = false;
  await eventually(async () => {
    const images = new Set((await listItems(cluster, pods, namespace)).map((pod) => pod.spec.containers[0]?.image));
    both ||= images.size > 1;
    return images.has('two') && (await getWeb()).status?.availableReplicas === 2;
  });
  expect(both).toBe(false);
});
