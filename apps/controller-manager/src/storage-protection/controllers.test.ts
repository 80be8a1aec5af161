import { persistentVolumeClaims, type PersistentVolumeClaim, type VolumeAttributesClass } from '@wherry/api';
import { expect, test } from 'vitest';
import type { ViewSources } from '../runner/controller.ts';
import { claimProtectionController, volumeAttributesClassProtectionController } from './controllers.ts';

const finalizer = 'kubernetes.io/vac-protection';
const deleted = { deletionTimestamp: '2026-01-01T00:00:00Z', finalizers: ['example.com/mine', finalizer] };

/** Returns the finalizers that the controller sets on the class `fast`, if it changes them. */
async function finalizersOf(metadata: object, claims: readonly object[] = []): Promise<string[] | undefined> {
  const fast = { metadata: { name: 'fast', ...metadata }, driverName: 'example.com/driver' } as VolumeAttributesClass;
  const cache = {
    get: () => fast,
    list: (resource: unknown) => (resource === persistentVolumeClaims ? claims : []),
  };
  const controller = volumeAttributesClassProtectionController();
  const view = await controller.view('fast', { cache } as unknown as ViewSources<unknown>);
  return controller.reconcile(view!, 0).update?.[0]?.object.metadata.finalizers;
}

test('a VolumeAttributesClass gets its finalizer once', async () => {
  expect(await finalizersOf({})).toEqual([finalizer]);
  expect(await finalizersOf({ finalizers: [finalizer] })).toBeUndefined();
});

test('a deleted VolumeAttributesClass is kept while the spec or status of a claim refers to it', async () => {
  expect(await finalizersOf(deleted)).toEqual(['example.com/mine']);
  const claims: Pick<PersistentVolumeClaim, 'spec' | 'status'>[] = [
    { spec: { volumeAttributesClassName: 'fast' } },
    { spec: {}, status: { currentVolumeAttributesClassName: 'fast' } },
    { spec: {}, status: { modifyVolumeStatus: { status: 'Pending', targetVolumeAttributesClassName: 'fast' } } },
  ];
  for (const claim of claims) expect(await finalizersOf(deleted, [claim])).toBeUndefined();
  expect(await finalizersOf(deleted, [{ spec: { volumeAttributesClassName: 'slow' } }])).toEqual(['example.com/mine']);
});

const protectedClaim = { name: 'data', finalizers: ['kubernetes.io/pvc-protection'] };

test('the condition Unused waits for a missing finalizer, which a write of the old metadata would remove again', () => {
  const claim = { metadata: { name: 'data' }, spec: {}, status: { phase: 'Bound' } };
  const plan = claimProtectionController().reconcile({ claim, isUsed: true }, 0);
  expect(plan.update).toMatchObject([{ object: { metadata: protectedClaim } }]);
  expect(plan.status).toBeUndefined();
});

test('the condition Unused stays current after a claim has lost its volume', () => {
  const status = { phase: 'Lost', conditions: [{ type: 'Unused', status: 'True' }] };
  const claim = { metadata: protectedClaim, spec: {}, status };
  const plan = claimProtectionController().reconcile({ claim, isUsed: true }, 0);
  expect(plan.status).toMatchObject([{ object: { status: { conditions: [{ type: 'Unused', status: 'False' }] } } }]);
});
