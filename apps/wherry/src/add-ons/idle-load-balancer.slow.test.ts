import {
  deployments,
  loadBalancer,
  type Node,
  nodes,
  pods,
  type Service,
  services,
  uninitializedTaint,
} from '@wherry/api';
import { isIdleLoadBalancer, loadBalancerDeployment } from '@wherry/api/load-balancer-add-on';
import { buildInfo, describeBuild } from '@wherry/basics/build-info';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Cluster, startCluster } from '@wherry/harness/control-plane/simulated-cluster';
import { eventually } from '@wherry/harness/wait';
import { controlPlaneLabel } from '../config/host.ts';
import { versionAnnotation } from '../daemons/managers/versions.ts';
import { addOns } from './add-on-list.ts';
import { readAddOnRecords } from './add-on-record.ts';
import { applyAddOn } from './keep-add-ons-current.ts';
import { readManifest, renderManifest } from './manifest.ts';
import { updateAddOn } from './update-add-on.ts';
import { waitForAddOn } from './workload-status.ts';

const { namespace, name } = loadBalancerDeployment;
const addOn = addOns.find((one) => one.name === 'load-balancer')!;
const thisVersion = describeBuild(await buildInfo());

let cluster: Cluster;
beforeEach(async () => {
  cluster = await startCluster({ nodes: 0, scheduler: false });
  await update();
});
afterEach(() => cluster.stop());

const readRecord = async () => (await readAddOnRecords(cluster.client))(addOn.name);
const readDeployment = () => cluster.client.resource(deployments).get(name, { namespace });
const listPods = async () => (await cluster.client.resource(pods).list({ namespace })).items;
const change = (spec: object) =>
  cluster.client.resource(deployments).patch(name, { spec }, { type: 'strategic', namespace, fieldManager: 'kubectl' });

async function update(force = false) {
  const { messages } = await applyAddOn(cluster.client, addOn, { record: await readRecord(), values: {}, force });
  return { messages, replicas: (await readDeployment()).spec.replicas };
}

function createService(spec: Service['spec'], finalizers: string[] = []): Promise<Service> {
  const metadata = { name: '', generateName: 'web-', namespace: 'default', finalizers };
  return cluster.client.resource(services).create({ metadata, spec: { ports: [{ port: 80 }], ...spec } });
}

function createNode(version: string, labels: Record<string, string> = {}, spec: Node['spec'] = {}): Promise<Node> {
  const metadata = { name: '', generateName: 'node-', labels, annotations: { [versionAnnotation]: version } };
  return cluster.client.resource(nodes).create({ metadata, spec });
}

test('without work, the add-on is ready and has no pod', async () => {
  await createNode(thisVersion);
  await createService({ type: 'NodePort' });
  await createService({ type: 'LoadBalancer', loadBalancerClass: 'example.com/other' });
  await change({ template: { metadata: { annotations: { 'kubectl.kubernetes.io/restartedAt': 'now' } } } });
  await waitForAddOn(cluster.client, addOn.name, { timeoutMs: 60_000 });
  expect(await update()).toEqual({ messages: [], replicas: 0 });
  expect(await listPods()).toEqual([]);
});

const causes: Record<string, () => Promise<unknown>> = {
  'a Service of type LoadBalancer': () => createService({ type: 'LoadBalancer' }),
  'a Service with the finalizer': () => createService({}, [loadBalancer.finalizer]),
  'an uninitialized node': () =>
    createNode(thisVersion, {}, { taints: [{ key: uninitializedTaint, effect: 'NoSchedule' }] }),
  'another provider': () =>
    change({ template: { spec: { containers: [{ name, args: ['--cloud-provider=/mine.ts'] }] } } }),
  "the owner's replica": () => change({ replicas: 1 }),
};

test.for(Object.entries(causes))('%s starts the pod, and an update keeps it', async ([, cause]) => {
  await cause();
  await eventually(async () => expect(await listPods()).toHaveLength(1));
  expect(await update()).toEqual({ messages: [], replicas: 1 });
});

test("the owner's 0 replicas stay until --force-conflicts", async () => {
  await change({ replicas: 1 });
  await change({ replicas: 0 });
  expect(isIdleLoadBalancer(await readDeployment())).toBe(false);
  await createService({ type: 'LoadBalancer' });
  expect(await update()).toEqual({ messages: [expect.stringContaining('kept .spec.replicas')], replicas: 0 });
  expect(await update(true)).toEqual({ messages: [], replicas: 1 });
});

test('the pod runs while a control plane may have another version', async () => {
  await createNode('0.3.0');
  expect(await update()).toEqual({ messages: [], replicas: 1 });
  // The first node is now known to be a worker.
  await createNode(thisVersion, { [controlPlaneLabel]: '' });
  expect(await update()).toEqual({ messages: [], replicas: 0 });
  await createNode('0.3.0', { [controlPlaneLabel]: '' });
  expect(await update()).toEqual({ messages: [], replicas: 1 });
});

test('a downgrade starts the pod, and the next upgrade keeps it if it has work', async () => {
  const manifest = renderManifest(addOn, readManifest(addOn), {});
  const { messages } = await updateAddOn(cluster.client, manifest, { addOn, record: await readRecord(), force: false });
  const before = await readDeployment();
  expect([messages, before.spec.replicas]).toEqual([[], 1]);
  await createService({ type: 'LoadBalancer' });
  await update();
  expect((await readDeployment()).metadata.generation).toBe(before.metadata.generation);
});
