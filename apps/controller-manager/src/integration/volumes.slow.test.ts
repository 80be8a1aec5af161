import {
  events,
  localPath,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  storageClasses,
  volumeAnnotations,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type Pod,
} from '@wherry/api';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { eventually } from '@wherry/harness/wait';
import { ephemeralVolumeController } from '../ephemeral-volume/controller.ts';
import { localPathProvisioner } from '../local-path/controller.ts';
import { volumeBinder } from '../persistent-volume/controller.ts';
import { claimProtectionController, volumeProtectionController } from '../storage-protection/controllers.ts';
import { listItems, startTestCluster, type TestCluster } from '../testing/cluster.ts';

const namespace = 'default';
let cluster: TestCluster;
beforeEach(async () => {
  cluster = await startTestCluster();
});
afterEach(() => cluster.close());

const binding = () => [
  volumeBinder(),
  ephemeralVolumeController(1),
  claimProtectionController(),
  volumeProtectionController(),
];

const volume = (name: string, storage: string, spec: Partial<PersistentVolume['spec']> = {}): PersistentVolume => ({
  metadata: { name },
  spec: { capacity: { storage }, accessModes: ['ReadWriteOnce'], hostPath: { path: `/data/${name}` }, ...spec },
});
const claim = (
  name: string,
  storage: string,
  spec: Partial<PersistentVolumeClaim['spec']> = {},
): PersistentVolumeClaim => ({
  metadata: { name, namespace },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage } }, storageClassName: '', ...spec },
});
const create = (...objects: (PersistentVolume | PersistentVolumeClaim)[]) =>
  Promise.all(
    objects.map((object) =>
      'capacity' in object.spec
        ? cluster.client.resource(persistentVolumes).create(object as PersistentVolume)
        : cluster.client.resource(persistentVolumeClaims).create(object as PersistentVolumeClaim),
    ),
  );
const getClaim = (name: string) => cluster.client.resource(persistentVolumeClaims).get(name, { namespace });
const getVolume = (name: string) => cluster.client.resource(persistentVolumes).get(name);
const claimIs = (name: string, phase: string) =>
  eventually(async () => {
    const found = await getClaim(name);
    return found.status?.phase === phase && found;
  });
const volumeIs = (name: string, phase: string) =>
  eventually(async () => {
    const found = await getVolume(name);
    return found.status?.phase === phase && found;
  });
const said = (name: string, reason: string) =>
  eventually(async () => {
    const all = await listItems(cluster, events);
    return all.find((event) => event.involvedObject.name === name && event.reason === reason)?.message ?? false;
  });

test('a claim is bound to the smallest volume that fits, and is annotated as bound by the controller', async () => {
  await create(volume('large', '10Gi'), volume('small', '2Gi'), volume('tiny', '1Gi'));
  await cluster.start(binding());
  await create(claim('a', '2Gi'));
  const bound = await claimIs('a', 'Bound');
  expect(bound.spec.volumeName).toBe('small');
  expect(bound.status).toMatchObject({ capacity: { storage: '2Gi' }, accessModes: ['ReadWriteOnce'] });
  expect(bound.metadata.annotations).toEqual({
    [volumeAnnotations.bindCompleted]: 'yes',
    [volumeAnnotations.boundByController]: 'yes',
  });
  const held = await volumeIs('small', 'Bound');
  expect(held.spec.claimRef).toMatchObject({ kind: 'PersistentVolumeClaim', name: 'a', uid: bound.metadata.uid });
  await volumeIs('large', 'Available');

  await create(claim('b', '20Gi'));
  expect(await said('b', 'FailedBinding')).toBe(
    'no persistent volumes available for this claim and no storage class is set',
  );
  await create(volume('huge', '50Gi'));
  expect((await claimIs('b', 'Bound')).spec.volumeName).toBe('huge');
});

test('a bound claim is Unused unless a pod that has not ended refers to it, and keeps its other conditions', async () => {
  const ofStatus = { namespace, type: 'merge', subresource: 'status' } as const;
  const resizing = { type: 'Resizing', status: 'True' };
  await create(volume('v', '1Gi'), claim('a', '1Gi'), claim('unbound', '9Gi'));
  await cluster.client.resource(persistentVolumeClaims).patch('a', { status: { conditions: [resizing] } }, ofStatus);
  const unusedIs = (status: string, reason: string) =>
    eventually(async () => {
      const unused = { type: 'Unused', status, reason, lastTransitionTime: expect.any(String) };
      expect((await getClaim('a')).status?.conditions).toMatchObject([resizing, unused]);
    });
  await cluster.start(binding());
  await unusedIs('True', 'NoPodsUsingPVC');
  const volumes = [{ name: 'v', persistentVolumeClaim: { claimName: 'a' } }];
  const spec = { containers: [{ name: 'c', image: 'i' }], volumes };
  await cluster.client.resource(pods).create({ metadata: { name: 'p', namespace }, spec });
  await unusedIs('False', 'PodUsingPVC');
  await cluster.client.resource(pods).patch('p', { status: { phase: 'Succeeded' } }, ofStatus);
  await unusedIs('True', 'NoPodsUsingPVC');
  expect((await getClaim('unbound')).status?.conditions).toBeUndefined();
});

test('the metrics follow an ephemeral volume from its claim to its deletion', async () => {
  await cluster.start(binding(), { hasMetrics: true });
  const template = { spec: claim('', '1Gi', { storageClassName: undefined }).spec };
  const volumes = [{ name: 'v', ephemeral: { volumeClaimTemplate: template } }];
  const spec = { containers: [{ name: 'c', image: 'i' }], volumes };
  await cluster.client.resource(pods).create({ metadata: { name: 'p', namespace }, spec });
  await cluster.waitForSeries('ephemeral_volume_controller_create_total 1');
  const driver = 'disks.example.com';
  const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' };
  await cluster.client
    .resource(storageClasses)
    .create({ metadata: { name: 'disks', annotations }, provisioner: driver });
  await said('p-v', 'ExternalProvisioning');
  const source = { hostPath: undefined, csi: { driver, volumeHandle: 'v' } };
  await create(volume('v', '1Gi', { ...source, storageClassName: 'disks', persistentVolumeReclaimPolicy: 'Delete' }));
  await cluster.waitForSeries(
    'retroactive_storageclass_total 1',
    `volume_operation_total_seconds_count{plugin_name="${driver}",operation_name="provision"} 1`,
    `pv_collector_total_pv_count{plugin_name="kubernetes.io/csi:${driver}",volume_mode="Filesystem"} 1`,
  );
  await cluster.client.resource(pods).delete('p', { namespace });
  await cluster.client.resource(persistentVolumeClaims).delete('p-v', { namespace });
  await volumeIs('v', 'Released');
  await cluster.client.resource(persistentVolumes).delete('v');
  await cluster.waitForSeries(
    `volume_operation_total_seconds_count{plugin_name="${driver}",operation_name="delete"} 1`,
  );
});

test('concurrent claims get different volumes although the binder restarts', async () => {
  const names = Array.from({ length: 12 }, (_, i) => `n${i}`);
  await create(...names.map((name) => volume(name, '1Gi')));
  let stop = await cluster.start(binding());
  const made = create(...names.map((name) => claim(name, '1Gi')));
  for (const count of [2, 5]) {
    await eventually(
      async () => (await listItems(cluster, persistentVolumes)).filter((v) => v.spec.claimRef).length >= count,
    );
    await stop();
    stop = await cluster.start(binding());
  }
  await made;
  const bound = await Promise.all(names.map((name) => claimIs(name, 'Bound')));
  expect(new Set(bound.map(({ spec }) => spec.volumeName)).size).toBe(names.length);
  for (const { metadata, spec } of bound) {
    expect((await getVolume(spec.volumeName ?? '')).spec.claimRef?.uid).toBe(metadata.uid);
  }
});

test('a binding that was interrupted after its first write is completed with the same volume', async () => {
  const [made] = await create(claim('a', '1Gi'), volume('closer', '1Gi'));
  const claimRef = { namespace, name: 'a', uid: made?.metadata.uid };
  await create(volume('begun', '5Gi', { claimRef }));
  await cluster.start(binding());
  expect((await claimIs('a', 'Bound')).spec.volumeName).toBe('begun');
  expect((await volumeIs('closer', 'Available')).spec.claimRef).toBeUndefined();
});

test('a released volume follows its reclaim policy, and a claim whose volume is deleted becomes Lost', async () => {
  const { provisionedBy } = volumeAnnotations;
  const provisioned = volume('made', '1Gi', { persistentVolumeReclaimPolicy: 'Delete' });
  provisioned.metadata.annotations = { [provisionedBy]: 'example.com/disks' };
  await create(
    volume('kept', '1Gi', { claimRef: { namespace, name: 'kept' } }),
    { ...provisioned, spec: { ...provisioned.spec, claimRef: { namespace, name: 'made' } } },
    volume('byhand', '1Gi', { persistentVolumeReclaimPolicy: 'Delete', claimRef: { namespace, name: 'byhand' } }),
    volume('recycled', '1Gi', { persistentVolumeReclaimPolicy: 'Recycle', claimRef: { namespace, name: 'recycled' } }),
    volume('gone', '1Gi', { claimRef: { namespace, name: 'gone' } }),
  );
  await cluster.start(binding());
  const names = ['kept', 'made', 'byhand', 'recycled', 'gone'];
  await create(...names.map((name) => claim(name, '1Gi')));
  for (const name of names) expect((await claimIs(name, 'Bound')).spec.volumeName).toBe(name);
  for (const name of names.slice(0, 4)) {
    await cluster.client.resource(persistentVolumeClaims).delete(name, { namespace });
  }
  await volumeIs('kept', 'Released');
  await volumeIs('made', 'Released');
  await volumeIs('recycled', 'Failed');
  expect((await volumeIs('byhand', 'Failed')).status?.message).toBe(
    'error getting deleter volume plugin for volume "byhand": no deletable volume plugin matched',
  );
  expect(await said('recycled', 'VolumeFailedRecycle')).toBe('No recycler plugin found for the volume!');

  const resource = cluster.client.resource(persistentVolumes);
  await resource.delete('gone');
  await resource.patch('gone', { metadata: { finalizers: null } }, { type: 'merge' });
  await claimIs('gone', 'Lost');
  expect(await said('gone', 'ClaimLost')).toBe(
    'Bound claim has lost its PersistentVolume. Data on the volume is lost!',
  );
});

test('with WaitForFirstConsumer, a claim is bound or provisioned only after the scheduler has chosen', async () => {
  await cluster.start(binding());
  const waits = { volumeBindingMode: 'WaitForFirstConsumer' };
  const classes = cluster.client.resource(storageClasses);
  await classes.create({ metadata: { name: 'local' }, provisioner: 'kubernetes.io/no-provisioner', ...waits });
  await classes.create({ metadata: { name: 'made' }, provisioner: 'example.com/disks', ...waits });
  await create(volume('v', '1Gi', { storageClassName: 'local' }), claim('a', '1Gi', { storageClassName: 'local' }));
  expect(await said('a', 'WaitForFirstConsumer')).toBe('waiting for first consumer to be created before binding');
  const containers = [{ name: 'c', image: 'i' }];
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'a' } }];
  await cluster.client.resource(pods).create({ metadata: { name: 'p', namespace }, spec: { containers, volumes } });
  expect(await said('a', 'WaitForPodScheduled')).toBe('waiting for pod p to be scheduled');
  expect((await getVolume('v')).spec.claimRef).toBeUndefined();
  const { uid } = (await getClaim('a')).metadata;
  const claimRef = { namespace, name: 'a', uid };
  await cluster.client.resource(persistentVolumes).patch('v', { spec: { claimRef } }, { type: 'merge' });
  expect((await claimIs('a', 'Bound')).spec.volumeName).toBe('v');

  await create(claim('b', '1Gi', { storageClassName: 'made' }));
  await said('b', 'WaitForFirstConsumer');
  const annotations = { [volumeAnnotations.selectedNode]: 'n1' };
  await cluster.client
    .resource(persistentVolumeClaims)
    .patch('b', { metadata: { annotations } }, { namespace, type: 'merge' });
  expect(await said('b', 'ExternalProvisioning')).toContain("external provisioner 'example.com/disks'");
  expect((await getClaim('b')).metadata.annotations?.[volumeAnnotations.provisioner]).toBe('example.com/disks');
});

test('an existing claim gets a new default class, and a missing class causes an event', async () => {
  await cluster.start(binding());
  await create(
    claim('early', '1Gi', { storageClassName: undefined }),
    claim('lost', '1Gi', { storageClassName: 'no' }),
  );
  expect(await said('lost', 'ProvisioningFailed')).toBe('storageclass.storage.k8s.io "no" not found');
  await said('early', 'FailedBinding');
  const annotations = { 'storageclass.kubernetes.io/is-default-class': 'true' };
  const usual = { metadata: { name: 'usual', annotations }, provisioner: 'kubernetes.io/no-provisioner' };
  await cluster.client.resource(storageClasses).create(usual);
  expect(await said('early', 'ProvisioningFailed')).toBe('no volume plugin matched name: kubernetes.io/no-provisioner');
  expect((await getClaim('early')).spec.storageClassName).toBe('usual');
});

test('an ephemeral volume gets a claim that its pod owns, and does not adopt an existing claim', async () => {
  await cluster.start(binding());
  await create(claim('p-taken', '1Gi'));
  const { spec } = claim('', '1Gi');
  const metadata = { labels: { app: 'db' } } as unknown as Pod['metadata'];
  const volumes = ['own', 'taken'].map((name) => ({ name, ephemeral: { volumeClaimTemplate: { metadata, spec } } }));
  const pod = { metadata: { name: 'p', namespace }, spec: { containers: [{ name: 'c', image: 'i' }], volumes } };
  const { uid } = (await cluster.client.resource(pods).create(pod)).metadata;
  const own = await eventually(() => getClaim('p-own'));
  expect(own.metadata).toMatchObject({
    labels: { app: 'db' },
    ownerReferences: [{ kind: 'Pod', uid, controller: true }],
  });
  expect(await said('p', 'FailedBinding')).toBe(
    'ephemeral volume taken: PVC default/p-taken was not created for pod default/p (pod is not owner)',
  );
});

test('a local path volume is provisioned on the selected node, and removed by that node after its claim is deleted', async () => {
  await cluster.start([...binding(), localPathProvisioner()]);
  const node = cluster.client.resource(nodes);
  await node.create({ metadata: { name: 'n1', labels: { 'kubernetes.io/hostname': 'host1' } }, spec: {} });
  await cluster.client.resource(storageClasses).create({
    metadata: { name: 'local-path' },
    provisioner: localPath.provisioner,
    volumeBindingMode: 'WaitForFirstConsumer',
  });
  await create(claim('data', '1Gi', { storageClassName: 'local-path' }));
  await said('data', 'WaitForFirstConsumer');
  const annotations = { [volumeAnnotations.selectedNode]: 'n1' };
  const claims = cluster.client.resource(persistentVolumeClaims);
  await claims.patch('data', { metadata: { annotations } }, { namespace, type: 'merge' });
  const { metadata, spec } = await claimIs('data', 'Bound');
  const name = `pvc-${metadata.uid}`;
  expect(spec.volumeName).toBe(name);
  expect(await said('data', 'ProvisioningSucceeded')).toBe(`Successfully provisioned volume ${name}`);
  const path = `/var/lib/wherry/local-path/${name}`;
  const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['host1'] }];
  expect((await getVolume(name)).spec).toMatchObject({
    hostPath: { path, type: 'DirectoryOrCreate' },
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
    persistentVolumeReclaimPolicy: 'Delete',
  });

  await claims.delete('data', { namespace });
  const key = `${localPath.removalAnnotationPrefix}${name}`;
  await eventually(async () => (await node.get('n1')).metadata.annotations?.[key] === path);
  await volumeIs(name, 'Released');
  await node.patch('n1', { metadata: { annotations: { [key]: '' } } }, { type: 'merge' });
  await eventually(async () => (await listItems(cluster, persistentVolumes)).length === 0);
  expect((await node.get('n1')).metadata.annotations?.[key]).toBeUndefined();
});

const podWithClaim = (name: string, claimName: string, nodeName?: string) =>
  cluster.client.resource(pods).create({
    metadata: { name, namespace },
    spec: {
      nodeName,
      containers: [{ name: 'c', image: 'i', volumeMounts: [{ name: 'd', mountPath: '/d' }] }],
      volumes: [{ name: 'd', persistentVolumeClaim: { claimName } }],
    },
  });

test('a pod protects its claim only when it has a node', async () => {
  await create(claim('scheduled', '1Gi'), claim('stranded', '1Gi'));
  await podWithClaim('scheduled', 'scheduled', 'n');
  await podWithClaim('stranded', 'stranded');
  await cluster.start([claimProtectionController()]);
  for (const name of ['scheduled', 'stranded'])
    await cluster.client.resource(persistentVolumeClaims).delete(name, { namespace });
  const names = async () => (await listItems(cluster, persistentVolumeClaims)).map(({ metadata }) => metadata.name);
  await eventually(async () => !(await names()).includes('stranded'));
  expect(await names()).toEqual(['scheduled']);
});

test('a provisioned volume is marked as used when a pod starts, and a volume of an earlier version immediately', async () => {
  const provisioned = (name: string, more: Record<string, string> = {}): PersistentVolume => ({
    ...volume(name, '1Gi', { claimRef: { namespace, name } }),
    metadata: { name, annotations: { [volumeAnnotations.provisionedBy]: localPath.provisioner, ...more } },
  });
  const used = async (name: string) => (await getVolume(name)).metadata.annotations?.[localPath.usedAnnotation];
  await podWithClaim('first', 'a-old-and-awaited', 'n');
  const pod = await podWithClaim('user', 'b-new', 'n');
  await create(
    provisioned('a-old-and-awaited'),
    provisioned('b-new', { [localPath.usedAnnotation]: 'false' }),
    provisioned('c-old'),
  );
  await cluster.start([localPathProvisioner()]);
  await eventually(async () => expect(await used('c-old')).toBe('true'));
  expect([await used('a-old-and-awaited'), await used('b-new')]).toEqual([undefined, 'false']);

  const container = { name: 'c', image: 'i', imageID: '', containerID: 'docker://1', ready: true, restartCount: 0 };
  await cluster.client.resource(pods).updateStatus({ ...pod, status: { containerStatuses: [container] } });
  await eventually(async () => expect(await used('b-new')).toBe('true'));
});
