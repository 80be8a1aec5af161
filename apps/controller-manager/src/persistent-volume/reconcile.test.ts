import {
  importAnnotations,
  localPath,
  volumeAnnotations,
  volumeImportOf,
  type PersistentVolume,
  type PersistentVolumeClaim,
  type StorageClass,
} from '@wherry/api';
import { describe, expect, test } from 'vitest';
import { golden } from '../testing/print-plan.ts';
import type { Plan } from '../runner/plan.ts';
import { reconcileClaim, type ClaimView } from './claim.ts';
import { reconcileExpansion } from './expand.ts';
import { reconcileVolume } from './volume.ts';

const { bindCompleted, boundByController } = volumeAnnotations;

const claim = (spec: Partial<PersistentVolumeClaim['spec']> = {}, ...marks: string[]): PersistentVolumeClaim => ({
  metadata: {
    name: 'data',
    namespace: 'ns',
    uid: 'uid-data',
    annotations: Object.fromEntries(marks.map((mark) => [mark, 'yes'])),
  },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '2Gi' } }, ...spec },
  status: { phase: marks.includes(bindCompleted) ? 'Bound' : 'Pending' },
});
const volume = (name: string, spec: Partial<PersistentVolume['spec']> = {}, ...marks: string[]): PersistentVolume => ({
  metadata: { name, annotations: Object.fromEntries(marks.map((mark) => [mark, 'yes'])) },
  spec: {
    capacity: { storage: '2Gi' },
    accessModes: ['ReadWriteOnce'],
    persistentVolumeReclaimPolicy: 'Retain',
    ...spec,
  },
  status: { phase: spec.claimRef?.uid ? 'Bound' : 'Available' },
});
const ours = { namespace: 'ns', name: 'data', uid: 'uid-data' };
const theirs = { namespace: 'ns', name: 'other', uid: 'uid-other' };

test('the plans for claims match the golden file', async () => {
  const run = (of: PersistentVolumeClaim, volumes: PersistentVolume[] = [], more: Partial<ClaimView> = {}): Plan =>
    reconcileClaim({ claim: of, volumes, waitingPods: [], ...more });
  const waits = {
    metadata: { name: 'c' },
    provisioner: 'x',
    volumeBindingMode: 'WaitForFirstConsumer',
  } as StorageClass;
  await golden('persistent-volume-claims', {
    'prefers the volume with the fewest extra access modes, then the smallest': run(claim(), [
      volume('small', { capacity: { storage: '1Gi' } }),
      volume('shared', { accessModes: ['ReadWriteOnce', 'ReadWriteMany'] }),
      volume('large', { capacity: { storage: '9Gi' } }),
      volume('close', { capacity: { storage: '3Gi' } }),
      volume('taken', { claimRef: theirs }),
      volume('raw', { volumeMode: 'Block' }),
      volume('classy', { storageClassName: 'fast' }),
    ]),
    'only volumes that match the selector are bound': run(claim({ selector: { matchLabels: { disk: 'ssd' } } }), [
      volume('v'),
    ]),
    'a volume reserved for the claim is preferred to a smaller one': run(claim(), [
      volume('close'),
      volume('kept', { capacity: { storage: '9Gi' }, claimRef: { namespace: 'ns', name: 'data' } }),
    ]),
    'WaitForFirstConsumer: free volumes are left to the scheduler': run(
      claim({ storageClassName: 'c' }),
      [volume('v', { storageClassName: 'c' })],
      { storageClass: waits, waitingPods: ['a', 'b'] },
    ),
    'the requested volume does not fit': run(claim({ volumeName: 'v' }), [
      volume('v', { accessModes: ['ReadOnlyMany'] }),
    ]),
    'the requested volume has another VolumeAttributesClass': run(
      claim({ volumeName: 'v', volumeAttributesClassName: 'slow' }),
      [volume('v', { volumeAttributesClassName: 'fast' })],
    ),
    'the requested volume is bound to another claim': run(claim({ volumeName: 'v' }), [
      volume('v', { claimRef: theirs }),
    ]),
    'claim and volume are bound to each other': run(claim({ volumeName: 'v' }, bindCompleted), [
      volume('v', { claimRef: ours }),
    ]),
    'the volume has lost its claimRef': run(claim({ volumeName: 'v' }, bindCompleted), [volume('v')]),
    'the volume has another claim': run(claim({ volumeName: 'v' }, bindCompleted), [volume('v', { claimRef: theirs })]),
    'the provisioner is requested in both spellings': run(
      claim({ storageClassName: 'c' }, volumeAnnotations.selectedNode),
      [],
      { storageClass: waits },
    ),
    'a volume whose file system has not grown yet gives the claim its former size': run(claim({ volumeName: 'v' }), [
      {
        ...volume('v', { claimRef: ours, capacity: { storage: '9Gi' }, volumeAttributesClassName: 'fast' }),
        metadata: { name: 'v', annotations: { 'volume.alpha.kubernetes.io/pre-resize-capacity': '3Gi' } },
      },
    ]),
    'the claim has lost its volumeName': run(claim({}, bindCompleted)),
  });
});

test('the plans for volumes match the golden file', async () => {
  const elsewhere = claim({ volumeName: 'w' }, bindCompleted);
  await golden('persistent-volumes', {
    'volume and claim are bound to each other': reconcileVolume({
      volume: volume('v', { claimRef: ours }),
      claim: claim({ volumeName: 'v' }, bindCompleted),
    }),
    'the claim was deleted': reconcileVolume({ volume: volume('v', { claimRef: ours }), claim: undefined }),
    'bound by the controller, but the claim has another volume: becomes available': reconcileVolume({
      volume: volume('v', { claimRef: ours }, boundByController),
      claim: elsewhere,
    }),
    'reserved by a user, but the claim has another volume: stays reserved': reconcileVolume({
      volume: volume('v', { claimRef: ours }),
      claim: elsewhere,
    }),
    'provisioned for the claim, which has another volume: left to its provisioner': reconcileVolume({
      volume: volume('v', { claimRef: ours, persistentVolumeReclaimPolicy: 'Delete' }, volumeAnnotations.provisionedBy),
      claim: elsewhere,
    }),
    'a CSI volume that was created by hand is left to the provisioner of its driver': reconcileVolume({
      volume: volume('v', {
        claimRef: ours,
        persistentVolumeReclaimPolicy: 'Delete',
        csi: { driver: 'd', volumeHandle: 'h' },
      }),
      claim: undefined,
    }),
    'reserved for a claim with another volume mode': reconcileVolume({
      volume: volume('v', { claimRef: ours, volumeMode: 'Block' }),
      claim: claim(),
    }),
  });
});

test('a claim that requests more than its capacity is told who expands it', () => {
  const reasons = (storage: string, provisioner: string) =>
    reconcileExpansion({
      claim: { ...claim(), status: { phase: 'Bound', capacity: { storage } } },
      volume: {
        ...volume('v'),
        metadata: { name: 'v', annotations: { [volumeAnnotations.provisionedBy]: provisioner } },
      },
    }).events?.map(({ reason }) => reason);
  expect(reasons('1Gi', 'disks.example.com')).toEqual(['ExternalExpanding']);
  expect(reasons('1Gi', localPath.provisioner)).toEqual(['VolumeResizeFailed']);
  expect(reasons('2048Mi', 'disks.example.com')).toBeUndefined();
});

describe('a claim with an imported volume', () => {
  function run(step: 'copying' | 'reserved', spec: Partial<PersistentVolumeClaim['spec']>, ...marks: string[]): Plan {
    const record = { version: 1, step, source: '/old', node: 'a', fingerprint: '1', reclaimPolicy: 'Delete' } as const;
    const imported = {
      ...volume('', { claimRef: { namespace: 'ns', name: 'data' } }),
      metadata: { name: 'imported', annotations: importAnnotations(record) },
    };
    const storageClass = { metadata: { name: 'c' }, provisioner: 'x' };
    return reconcileClaim({
      claim: claim(spec, ...marks),
      volumes: [imported, volume('free')],
      storageClass,
      waitingPods: [],
    });
  }

  test.for([{}, { storageClassName: 'c' }, { volumeName: 'imported' }])(
    'gets no volume during the copy: %o',
    (spec) => {
      expect(run('copying', spec)).toEqual({
        status: [],
        events: [expect.objectContaining({ reason: 'WaitForImport' })],
      });
    },
  );

  test('gives its size and access modes to the volume', () => {
    const size = { storage: '50Gi' };
    const { update } = run('reserved', { accessModes: ['ReadWriteOncePod'], resources: { requests: size } });
    const bound = update![0]!.object as PersistentVolume;
    expect(bound.spec).toMatchObject({
      accessModes: ['ReadWriteOncePod'],
      capacity: size,
      claimRef: ours,
      persistentVolumeReclaimPolicy: 'Delete',
    });
    expect(volumeImportOf(bound)?.step).toBe('done');
  });

  test('is bound although it has the annotations of its old cluster', () => {
    expect(run('reserved', {}, bindCompleted).update?.[1]?.object).toMatchObject({ spec: { volumeName: 'imported' } });
  });

  test('gets no empty volume if it asks for a block device', () => {
    const plan = run('reserved', { volumeMode: 'Block', storageClassName: 'c' });
    expect(plan).toEqual({ status: [], events: [expect.objectContaining({ reason: 'VolumeMismatch' })] });
  });
});
