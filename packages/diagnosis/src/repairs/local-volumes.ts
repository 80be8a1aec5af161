import type { PersistentVolume, PersistentVolumeClaim, Pod } from '@wherry/api';
import { localPath, replacementOf, replacementRecordName, volumeAnnotations } from '@wherry/api/pod-logic';
import { shellWord } from '@wherry/basics/shell-word';
import type { ClusterView } from '../cluster-view.ts';

/** A claim with a local-path volume. */
export interface LocalClaim {
  readonly claim: PersistentVolumeClaim;
  readonly volume: PersistentVolume;
  readonly nodeName: string;
  /** Whether a move has deleted the PersistentVolume, so that `volume` comes from the replacement record. */
  readonly isBeingReplaced: boolean;
}

/** The claim of an ephemeral volume does not count, because it ends with its pod and cannot move. */
export function localClaimOf(view: ClusterView, claim: PersistentVolumeClaim): LocalClaim | undefined {
  if (claim.metadata.ownerReferences?.some(({ kind }) => kind === 'Pod')) return undefined;
  const volumes = volumesByName(view);
  const { volumeName = '' } = claim.spec;
  const record = volumes.get(replacementRecordName(volumeName));
  const volume = volumes.get(volumeName) ?? (record && replacementOf(record));
  if (volume === undefined || volume.spec.claimRef?.uid !== claim.metadata.uid) return undefined;
  const { annotations = {} } = volume.metadata;
  const nodeName = annotations[volumeAnnotations.selectedNode];
  if (annotations[volumeAnnotations.provisionedBy] !== localPath.provisioner || !nodeName) return undefined;
  return { claim, volume, nodeName, isBeingReplaced: !volumes.has(volumeName) };
}

export function volumesByName(view: ClusterView): ReadonlyMap<string, PersistentVolume> {
  return view.once('volumes by name', () => new Map(view.snapshot.volumes?.map((one) => [one.metadata.name, one])));
}

export function localClaimsOf(view: ClusterView, pod: Pod): LocalClaim[] {
  const names = new Set(pod.spec.volumes?.flatMap((volume) => volume.persistentVolumeClaim?.claimName ?? []));
  return [...names]
    .flatMap((name) => view.get('PersistentVolumeClaim', name, pod.metadata.namespace) ?? [])
    .flatMap((claim) => localClaimOf(view, claim) ?? []);
}

/** Formats a command for claims of one namespace. */
export function volumeCommand(
  verb: 'move' | 'prune' | 'restore',
  claims: readonly LocalClaim[],
  ...flags: string[]
): string {
  const names = claims.map(({ claim }) => claim.metadata.name);
  const words = ['wherry', 'volume', verb, ...names, '-n', claims[0]?.claim.metadata.namespace ?? '', ...flags];
  return words.map((word) => shellWord(word)).join(' ');
}
