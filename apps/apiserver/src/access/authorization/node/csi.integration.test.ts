import {
  csiDrivers,
  csiNodes,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  secrets,
  serviceAccounts,
  volumeAttachments,
} from '@wherry/api';
import { RestClient } from '@wherry/client';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { startTestApiserver, type TestApiserver } from '@wherry/harness/control-plane/cluster-fixture';
import { pod, refusal } from '../../../testing/objects.ts';

const namespace = 'default';
const driver = 'disks.example.com';
const merge = { type: 'merge' } as const;
const nodeSecrets = ['stage', 'publish', 'expand', 'inline'];

let cluster: TestApiserver;
let kubelet: RestClient;
let otherKubelet: RestClient;
let podUid: string | undefined;

beforeAll(async () => {
  cluster = await startTestApiserver();
  const admin = cluster.client;
  kubelet = new RestClient(await cluster.configFor('system:node:n1', ['system:nodes']));
  otherKubelet = new RestClient(await cluster.configFor('system:node:n2', ['system:nodes']));
  await kubelet.resource(nodes).create({ metadata: { name: 'n1' }, spec: {} });
  for (const name of [...nodeSecrets, 'controller'])
    await admin.resource(secrets).create({ metadata: { name, namespace } });
  await admin.resource(serviceAccounts).create({ metadata: { name: 'app', namespace } });
  await admin
    .resource(csiDrivers)
    .create({ metadata: { name: driver }, spec: { tokenRequests: [{ audience: 'vault' }] } });
  const [accessModes, size] = [['ReadWriteOnce'], { storage: '1Gi' }];
  const csi = {
    driver,
    volumeHandle: 'disk',
    nodeStageSecretRef: { namespace, name: 'stage' },
    nodePublishSecretRef: { namespace, name: 'publish' },
    nodeExpandSecretRef: { namespace, name: 'expand' },
    controllerPublishSecretRef: { namespace, name: 'controller' },
    controllerExpandSecretRef: { namespace, name: 'controller' },
  };
  await admin.resource(persistentVolumes).create({
    metadata: { name: 'disk' },
    spec: { accessModes, capacity: size, claimRef: { namespace, name: 'data' }, csi },
  });
  await admin.resource(persistentVolumeClaims).create({
    metadata: { name: 'data', namespace },
    spec: { accessModes, resources: { requests: size }, volumeName: 'disk' },
  });
  const spec = { attacher: driver, nodeName: 'n1', source: { persistentVolumeName: 'disk' } };
  await admin.resource(volumeAttachments).create({ metadata: { name: 'disk' }, spec });
  const volumes = [
    { name: 'data', persistentVolumeClaim: { claimName: 'data' } },
    { name: 'inline', csi: { driver: 'other.example.com', nodePublishSecretRef: { name: 'inline' } } },
  ];
  podUid = (await admin.resource(pods).create(pod('p', { nodeName: 'n1', serviceAccountName: 'app', volumes })))
    .metadata.uid;
});
afterAll(async () => {
  kubelet.close();
  otherKubelet.close();
  await cluster.close();
});

const codeOf = async (request: Promise<unknown>): Promise<number> => (await refusal(request)).code;

test('a kubelet can read the Secrets for the node calls of its volumes, but not those for the controller', async () => {
  for (const name of nodeSecrets) {
    expect((await kubelet.resource(secrets).get(name, { namespace })).metadata.name).toBe(name);
    expect(await codeOf(otherKubelet.resource(secrets).get(name, { namespace }))).toBe(403);
  }
  expect(await codeOf(kubelet.resource(secrets).get('controller', { namespace }))).toBe(403);
});

test('a kubelet can read all CSIDrivers and its own VolumeAttachments', async () => {
  expect((await kubelet.resource(csiDrivers).list()).items).toHaveLength(1);
  expect((await kubelet.resource(volumeAttachments).get('disk')).spec.nodeName).toBe('n1');
  expect(await codeOf(otherKubelet.resource(volumeAttachments).get('disk'))).toBe(403);
  expect(await codeOf(kubelet.resource(volumeAttachments).list())).toBe(403);
});

test('a kubelet can publish a driver in its CSINode, and the topology in the labels of its Node', async () => {
  const topology = { 'topology.disks.example.com/rack': 'r1', 'topology.kubernetes.io/zone': 'east' };
  const annotations = { 'csi.volume.kubernetes.io/nodeid': JSON.stringify({ [driver]: 'id' }) };
  // Upstream's kubelet writes these through the subresource.
  const { metadata } = await kubelet
    .resource(nodes)
    .patch('n1', { metadata: { labels: topology, annotations } }, { ...merge, subresource: 'status' });
  expect(metadata).toMatchObject({ labels: topology, annotations });
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Node', name: 'n1', uid: metadata.uid ?? '' }];
  const created = await kubelet
    .resource(csiNodes)
    .create({ metadata: { name: 'n1', ownerReferences }, spec: { drivers: [] } });
  const drivers = [{ name: driver, nodeID: 'id', topologyKeys: Object.keys(topology) }];
  await kubelet.resource(csiNodes).update({ ...created, spec: { drivers } });
  expect((await kubelet.resource(csiNodes).get('n1')).spec.drivers).toEqual(drivers);
  expect(await codeOf(otherKubelet.resource(csiNodes).patch('n1', { spec: { drivers: [] } }, merge))).toBe(403);
});

test('a kubelet can report the expansion of a claim, but not change its phase', async () => {
  const patch = (status: object) =>
    kubelet.resource(persistentVolumeClaims).patch('data', { status }, { ...merge, namespace, subresource: 'status' });
  const status = {
    capacity: { storage: '2Gi' },
    allocatedResourceStatuses: { storage: 'NodeResizeInProgress' },
    conditions: [{ type: 'NodeResizeError', status: 'True' }],
  };
  expect((await patch(status)).status).toMatchObject(status);
  expect(await codeOf(patch({ phase: 'Lost' }))).toBe(403);
});

test('a kubelet can request tokens only for the audiences that the driver of a volume names', async () => {
  const boundObjectRef = { apiVersion: 'v1', kind: 'Pod', name: 'p', uid: podUid };
  const request = (audience: string) =>
    kubelet.request({
      method: 'POST',
      path: `/api/v1/namespaces/${namespace}/serviceaccounts/app/token`,
      body: {
        apiVersion: 'authentication.k8s.io/v1',
        kind: 'TokenRequest',
        spec: { audiences: [audience], boundObjectRef },
      },
    });
  expect(await request('vault')).toMatchObject({ status: { token: expect.any(String) } });
  expect(await codeOf(request('other'))).toBe(403);
});
