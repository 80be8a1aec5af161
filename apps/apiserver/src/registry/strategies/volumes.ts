import type { PersistentVolume, PersistentVolumeClaim } from '@wherry/api';
import { formatMetaTime } from '../object-meta.ts';
import type { Strategy } from '../strategy.ts';

const claims: Strategy = {
  hasStatus: true,
  allowsUnconditionalUpdate: true,
  returnsDeleted: true,
  prepareForCreate(object) {
    const claim = object as PersistentVolumeClaim;
    claim.status = { phase: 'Pending' };
    dropForeignSource(claim, undefined);
    pairSources(claim);
  },
  prepareForUpdate(object, old) {
    const claim = object as PersistentVolumeClaim;
    dropForeignSource(claim, old as PersistentVolumeClaim);
    pairSources(claim);
  },
};

/** Removes a dataSource that is neither a PersistentVolumeClaim nor a VolumeSnapshot, as in upstream. */
function dropForeignSource(claim: PersistentVolumeClaim, old: PersistentVolumeClaim | undefined): void {
  if (old?.spec.dataSource !== undefined || old?.spec.dataSourceRef !== undefined) return;
  const { dataSource } = claim.spec;
  if (dataSource === undefined || claim.spec.dataSourceRef !== undefined) return;
  const group = dataSource.apiGroup ?? '';
  const isClaim = group === '' && dataSource.kind === 'PersistentVolumeClaim';
  const isSnapshot = group === 'snapshot.storage.k8s.io' && dataSource.kind === 'VolumeSnapshot';
  if (!isClaim && !isSnapshot) claim.spec.dataSource = undefined;
}

/** Copies the value of dataSource or dataSourceRef to the other field. */
function pairSources({ spec }: PersistentVolumeClaim): void {
  const { dataSource, dataSourceRef } = spec;
  if (dataSource !== undefined && dataSourceRef === undefined) {
    spec.dataSourceRef = { ...dataSource };
  } else if (dataSource === undefined && dataSourceRef !== undefined && !dataSourceRef.namespace) {
    const { apiGroup, kind, name } = dataSourceRef;
    spec.dataSource = { apiGroup, kind, name };
  }
}

const volumes: Strategy = {
  hasStatus: true,
  allowsUnconditionalUpdate: true,
  returnsDeleted: true,
  prepareForCreate(object, now) {
    (object as PersistentVolume).status = { phase: 'Pending', lastPhaseTransitionTime: formatMetaTime(now) };
  },
  prepareForStatusUpdate(object, old, now) {
    const volume = object as PersistentVolume;
    const before = old as PersistentVolume;
    if (volume.status === undefined || volume.status.phase === before.status?.phase) return;
    const last = before.status?.lastPhaseTransitionTime;
    const sent = volume.status.lastPhaseTransitionTime;
    if (sent === undefined || sent === last) volume.status.lastPhaseTransitionTime = formatMetaTime(now);
  },
};

export const volumeStrategies: readonly (readonly [string, Strategy])[] = [
  ['/persistentvolumes', volumes],
  ['/persistentvolumeclaims', claims],
];
