import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from '@wherry/api';
import { expect, test } from 'vitest';
import { reconcileClaim, reconcileVolume, type VolumeProvisioningView } from './reconcile.ts';

function provision(
  spec: PersistentVolumeClaim['spec'],
  settings: Partial<StorageClass> = {},
  more: Partial<VolumeProvisioningView> = {},
) {
  return reconcileClaim({
    claim: { metadata: { name: 'data', uid: '1' }, spec: { accessModes: ['ReadWriteOnce'], ...spec } },
    storageClass: { metadata: { name: 'local' }, provisioner: 'wherry.io/local-path', ...settings },
    node: { metadata: { name: 'n1' }, spec: {} },
    ...more,
  });
}

test('a volume has the directory and the reclaim policy of its class', () => {
  const { create } = provision({}, { parameters: { nodePath: '/disks' }, reclaimPolicy: 'Retain' });
  expect(create?.[0]?.object).toMatchObject({
    spec: { hostPath: { path: '/disks/pvc-1' }, persistentVolumeReclaimPolicy: 'Retain' },
  });
});

test('a class can ask for volumes of the type local, whose directories are removed too', () => {
  const metadata = { name: 'local', annotations: { defaultVolumeType: 'local' } };
  const volume = provision({}, { metadata, reclaimPolicy: 'Delete' }).create?.[0]?.object as PersistentVolume;
  const path = '/var/lib/wherry/local-path/pvc-1';
  expect([volume.spec.local, volume.spec.hostPath]).toEqual([{ path }, undefined]);
  const node = { metadata: { name: 'n1' }, spec: {} };
  expect(reconcileVolume({ volume: { ...volume, status: { phase: 'Released' } }, node, users: [] })).toMatchObject({
    patch: [{ patch: { metadata: { annotations: { 'remove.local-path.wherry.io/pvc-1': path } } } }],
  });
});

test('a claim that a new directory cannot satisfy gets an event and no volume', () => {
  const source = { kind: 'PersistentVolumeClaim', name: 'original' };
  const refusals = [
    [provision({ dataSource: source }), 'data sources are not supported'],
    [provision({ dataSourceRef: source }), 'data sources are not supported'],
    [provision({ volumeMode: 'Block' }), 'volumeMode Block are not supported'],
    [provision({ selector: { matchLabels: { disk: 'ssd' } } }), 'claims with a selector are not supported'],
    [provision({ accessModes: ['ReadWriteMany'] }), 'only the access modes'],
    [provision({}, { parameters: { enforceSize: 'yes' } }), 'enforceSize must be "true" or "false", not "yes"'],
    [provision({}, { metadata: { name: 'c', annotations: { defaultVolumeType: 'nfs' } } }), '"hostPath" or "local"'],
    [provision({}, { volumeBindingMode: 'Immediate' }, { node: undefined }), 'must be WaitForFirstConsumer'],
  ] as const;
  for (const [plan, message] of refusals)
    expect(plan).toEqual({ events: [expect.objectContaining({ message: expect.stringContaining(message) })] });
});

test('a claim with a VolumeAttributesClass gets a volume, and an event that the class is not applied', () => {
  expect(provision({ volumeAttributesClassName: 'fast' })).toMatchObject({
    create: [{ resource: 'persistentvolumes' }],
    events: [{ type: 'Warning', message: expect.stringContaining('does not apply') }],
  });
});
