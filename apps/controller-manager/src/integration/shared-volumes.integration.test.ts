import {
  events,
  localPath,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  sharedVolumes,
  storageClasses,
} from '@wherry/api';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { volumeBinder } from '../persistent-volume/controller.ts';
import { sharedVolumeProvisioner } from '../shared-volume/controller.ts';
import { claimProtectionController, volumeProtectionController } from '../storage-protection/controllers.ts';
import { listItems, startTestCluster, type TestCluster } from '../testing/cluster.ts';

const namespace = 'default';
const merge = { type: 'merge' } as const;
let cluster: TestCluster;
let volume: string;
beforeEach(async () => {
  cluster = await startTestCluster();
  for (const name of ['a', 'b', 'c']) await cluster.client.resource(nodes).create(node(name, 'True'));
  await cluster.start([
    volumeBinder(),
    claimProtectionController(),
    volumeProtectionController(),
    sharedVolumeProvisioner(),
  ]);
  const { metadata } = await cluster.client.resource(persistentVolumeClaims).create({
    metadata: { name: 'data', namespace },
    spec: { accessModes: ['ReadWriteMany'], resources: { requests: { storage: '1Gi' } }, storageClassName: 'shared' },
  });
  volume = `pvc-${metadata.uid}`;
});
afterEach(() => cluster.close());

const node = (name: string, status: 'True' | 'Unknown') => ({
  metadata: { name },
  spec: {},
  status: { conditions: [{ type: 'Ready', status }] },
});
const createClass = (parameters: Record<string, string>) =>
  cluster.client.resource(storageClasses).create({
    metadata: { name: 'shared' },
    provisioner: sharedVolumes.provisioner,
    parameters,
    mountOptions: ['vers=4'],
  });
const getVolume = () => cluster.client.resource(persistentVolumes).get(volume);
const deleteClaim = () => cluster.client.resource(persistentVolumeClaims).delete('data', { namespace });
const key = () => `${sharedVolumes.removalAnnotationPrefix}${volume}`;
const answer = (name: string, value: string) =>
  cluster.client.resource(nodes).patch(name, { metadata: { annotations: { [key()]: value } } }, merge);
const hasEvent = (text: string) =>
  eventually(async () =>
    expect((await listItems(cluster, events)).map(({ message }) => message).join()).toContain(text),
  );
const isDeleted = () => eventually(async () => expect(await listItems(cluster, persistentVolumes)).toEqual([]));

async function provision(): Promise<void> {
  await createClass({ server: 'nas', path: '/srv/', node: 'c' });
  await eventually(async () => expect((await getVolume()).status?.phase).toBe('Bound'));
}

async function areAsked(...names: string[]): Promise<void> {
  const request = JSON.stringify({ server: 'nas', path: `/srv/${volume}`, mountOptions: ['vers=4'] });
  await eventually(async () => {
    const found = (await listItems(cluster, nodes)).map(({ metadata }) => [
      metadata.name,
      metadata.annotations?.[key()],
    ]);
    expect(found.filter(([, value]) => value !== undefined)).toEqual(names.map((name) => [name, request]));
  });
}

test('a claim gets an NFS volume for all nodes, which counts as used once a pod has started with it', async () => {
  await provision();
  const { metadata, spec } = await getVolume();
  expect(spec).toMatchObject({ nfs: { server: 'nas', path: `/srv/${volume}` }, accessModes: ['ReadWriteMany'] });
  expect(spec.nodeAffinity).toBeUndefined();
  expect(metadata.annotations?.[localPath.usedAnnotation]).toBe('false');
  const pod = await cluster.client.resource(pods).create({
    metadata: { name: 'web', namespace },
    spec: {
      containers: [{ name: 'c', image: 'i', volumeMounts: [{ name: 'v', mountPath: '/v' }] }],
      volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }],
    },
  });
  const container = { name: 'c', image: 'i', imageID: '', containerID: 'docker://1', ready: true, restartCount: 0 };
  await cluster.client.resource(pods).updateStatus({ ...pod, status: { containerStatuses: [container] } });
  await eventually(async () => (await getVolume()).metadata.annotations?.[localPath.usedAnnotation] === 'true');
});

test.each<[Record<string, string>, string]>([
  [{ server: '-o', path: '/srv' }, 'server must be a host name or an IP address'],
  [{ server: 'fd00::1', path: '/srv/../etc' }, 'path must be an absolute path'],
  [{ server: 'nas', share: '/srv' }, '"share" is not one of'],
])('a claim waits until the parameters %j are corrected', async (parameters, message) => {
  await createClass(parameters);
  await hasEvent(message);
  await cluster.client.resource(storageClasses).delete('shared');
  await provision();
});

test('another node is asked to remove a folder if one fails, is deleted or is lost', async () => {
  await provision();
  await deleteClaim();
  await areAsked('c');
  await answer('c', `${sharedVolumes.failurePrefix}no mount.nfs`);
  await hasEvent('the node c has not removed the folder of the volume: no mount.nfs');
  await areAsked('a');
  await cluster.client.resource(nodes).delete('a');
  await areAsked('b');
  await cluster.client.resource(nodes).updateStatus(node('b', 'Unknown'));
  await areAsked('c');
  await answer('c', '');
  await isDeleted();
  await areAsked();
});

test('the policy Retain withdraws a request, and lets the volume be deleted without its server', async () => {
  await provision();
  await deleteClaim();
  await areAsked('c');
  const client = cluster.client.resource(persistentVolumes);
  await client.patch(volume, { spec: { persistentVolumeReclaimPolicy: 'Retain' } }, merge);
  await areAsked();
  await client.delete(volume);
  await isDeleted();
});
