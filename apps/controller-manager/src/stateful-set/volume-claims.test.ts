import type { Pod, StatefulSet } from '@wherry/api';
import { expect, test } from 'vitest';
import { newVolumeClaim, volumeClaimOwners } from './volume-claims.ts';

const template = { spec: { containers: [] } };
const pod: Pod = { metadata: { name: 'db-0', uid: 'pod' }, ...template };

function statefulSet(whenDeleted = 'Retain', whenScaled = 'Retain'): StatefulSet {
  const spec = { selector: {}, template, persistentVolumeClaimRetentionPolicy: { whenDeleted, whenScaled } };
  return { metadata: { name: 'db', uid: 'set' }, spec };
}

test('a claim has the spec, labels, annotations and finalizers of its template', () => {
  const metadata = { labels: { a: 'b' }, annotations: { c: 'd' }, finalizers: ['example.com/backup'] };
  const spec = { storageClassName: 'fast' };
  expect(newVolumeClaim(statefulSet(), { metadata: { name: 'data', ...metadata }, spec }, 0)).toMatchObject({
    metadata: { name: 'data-db-0', ...metadata },
    spec,
  });
});

test('the retention policy selects the owner with which a claim is deleted', () => {
  const ownerOf = (set: StatefulSet, isScaledAway: boolean) =>
    volumeClaimOwners({ metadata: { name: 'data-db-0' }, spec: {} }, set, pod, isScaledAway)?.[0]?.kind;
  expect(ownerOf(statefulSet('Retain', 'Retain'), true)).toBeUndefined();
  expect(ownerOf(statefulSet('Delete', 'Retain'), true)).toBe('StatefulSet');
  expect(ownerOf(statefulSet('Retain', 'Delete'), true)).toBe('Pod');
  expect(ownerOf(statefulSet('Retain', 'Delete'), false)).toBeUndefined();
});
