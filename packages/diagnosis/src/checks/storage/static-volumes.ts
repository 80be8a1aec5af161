// Finds the existing PersistentVolume that a claim is meant for. A new, empty volume would leave its data behind.
import type { PersistentVolume, PersistentVolumeClaim } from '@wherry/api';
import { findMatchingVolume, storageClassOf, volumeAnnotations, volumeMismatchReason } from '@wherry/api/pod-logic';
import type { ClusterView } from '../../cluster-view.ts';
import { noteOn, type Explanation, type Fault } from '../../finding.ts';
import { note, onlyIf } from '../../repairs/commands.ts';
import { mergeArguments, recreateCommands } from '../../repairs/recreate.ts';
import {
  adaptedFields,
  isDefaultClass,
  newClaimCommands,
  reserveCommand,
  type ClaimName,
} from '../../repairs/volumes.ts';
import { listNames, namesOf, similarName } from '../../wording.ts';
import { describeDifferences } from '../scheduling/volume-candidates.ts';

type Cause = Omit<Explanation, 'evidence'>;

/**
 * Explains why a claim is not bound to a volume that exists. The cause continues "... has no volume, because".
 * Returns undefined if no volume seems to be meant.
 */
export function explainStaticVolume(view: ClusterView, claim: PersistentVolumeClaim): Cause | undefined {
  const { volumeName } = claim.spec;
  const meant = volumeName ? namedVolumes(view, volumeName) : unusedVolumes(view);
  const matching = findMatchingVolume(claim, meant);
  if (matching && (!volumeName || volumeName === matching.metadata.name)) return undefined;
  const earlier = earlierVolumeOf(view, claim.metadata);
  const ofClass = meant.filter((volume) => volumeName || storageClassOf(volume) === storageClassOf(claim));
  if (earlier && meant.includes(earlier)) return explainReserved(claim, earlier);
  // A provisioned volume was made for one claim, so it is no candidate for another.
  const reserved = ofClass
    .filter(({ metadata }) => volumeName || !metadata.annotations?.[volumeAnnotations.provisionedBy])
    .find((volume) => isReleased(volume) && !volumeMismatchReason(volume, claim));
  if (reserved) return explainReserved(claim, reserved);
  // If another claim has taken the volume that fits, that is the better explanation.
  const isTaken = (volume: PersistentVolume): boolean => !!volume.spec.claimRef && !volumeMismatchReason(volume, claim);
  if (!volumeName && view.snapshot.volumes?.some(isTaken)) return undefined;
  const isClassMisspelled = similarName(storageClassOf(claim), namesOf(view.list('StorageClass'))) !== undefined;
  const ofOtherClass = isClassMisspelled ? [] : meant.filter((volume) => differsOnlyInClass(claim, volume));
  const free = [...ofClass, ...ofOtherClass].find(({ spec }) => !spec.claimRef);
  return free && explainMismatch(view, claim, free);
}

/** Notes a claim that has got a new volume, although an existing one was probably meant. */
export function* checkUnusedVolume(view: ClusterView, claim: PersistentVolumeClaim): Iterable<Fault> {
  if (!claim.metadata.annotations?.[volumeAnnotations.provisioner]) return;
  const earlier = earlierVolumeOf(view, claim.metadata);
  const fits = (volume: PersistentVolume): boolean => !volume.spec.claimRef && differsOnlyInClass(claim, volume);
  const volume = earlier ?? (hasInjectedClass(view, claim) ? unusedVolumes(view).find(fits) : undefined);
  if (volume === undefined) return;
  const text = earlier
    ? `has a new volume. The data of an earlier claim with this name is in the Released PersistentVolume ${volume.metadata.name}`
    : `has a new volume instead of the free PersistentVolume ${volume.metadata.name}, because it named no class and got the default StorageClass ${storageClassOf(claim)}`;
  const name = `${claim.metadata.name}-existing`;
  const advice = note(
    `If you need that volume, claim it as ${name}, and use this name in the pods. The newer data stays in ${claim.metadata.name}.`,
  );
  const commands = newClaimCommands(volume, { name, namespace: claim.metadata.namespace });
  const take = earlier ? commands : onlyIf('If the volume is not meant for another claim', commands);
  yield noteOn(claim, 'UnusedVolume', text, `${advice}\n${take}`);
}

/** Returns the newest volume that has kept the data of a deleted claim with this name. */
export function earlierVolumeOf(view: ClusterView, { name, namespace }: ClaimName): PersistentVolume | undefined {
  const byClaim = view.once('released volumes', () => {
    const released = view.oldestFirst(unusedVolumes(view).filter(isReleased));
    return new Map(released.map((one) => [`${one.spec.claimRef?.namespace}/${one.spec.claimRef?.name}`, one]));
  });
  return byClaim.get(`${namespace}/${name}`);
}

function unusedVolumes(view: ClusterView): PersistentVolume[] {
  return view.once('unused volumes', () =>
    (view.snapshot.volumes ?? []).filter(
      ({ metadata, status }) => status?.phase !== 'Bound' && !metadata.deletionTimestamp,
    ),
  );
}

function namedVolumes(view: ClusterView, name: string): PersistentVolume[] {
  const exists = view.snapshot.volumes?.some(({ metadata }) => metadata.name === name);
  const meant = exists ? name : similarName(name, namesOf(unusedVolumes(view)));
  return unusedVolumes(view).filter(({ metadata }) => metadata.name === meant);
}

function differsOnlyInClass(claim: PersistentVolumeClaim, volume: PersistentVolume): boolean {
  return Object.keys(adaptedFields(claim, volume)).join() === 'storageClassName';
}

/** With another reclaim policy, the data is being deleted. */
function isReleased({ spec, status }: PersistentVolume): boolean {
  return status?.phase === 'Released' && spec.persistentVolumeReclaimPolicy === 'Retain';
}

/** No client manages a field that admission has set. */
function hasInjectedClass(view: ClusterView, claim: PersistentVolumeClaim): boolean {
  const found = view.get('StorageClass', storageClassOf(claim));
  const { managedFields } = claim.metadata;
  if (!found || !isDefaultClass(found) || managedFields === undefined) return false;
  return !JSON.stringify(managedFields).includes('"f:storageClassName"');
}

function explainReserved(claim: PersistentVolumeClaim, volume: PersistentVolume): Cause {
  const { name, namespace } = volume.spec.claimRef ?? {};
  const cause = `the PersistentVolume ${volume.metadata.name} is Released. It has the data of the deleted claim ${namespace}/${name}, and its claimRef still has the UID of that claim.`;
  const reserve = reserveCommand(volume, claim.metadata);
  const fields = adaptedFields(claim, volume);
  const commands = Object.keys(fields).length === 0 ? reserve : `${adaptCommands(claim, volume)}\n${reserve}`;
  // Anybody can write a claim, so pasting the repair must not hand over the data of another claim.
  const repair =
    namespace === claim.metadata.namespace && name === claim.metadata.name
      ? `${note('Bind the volume with its data. A new volume would be empty, and leave that data behind.')}\n${commands}`
      : onlyIf(
          `This cannot be undone. Only if this claim may read and change the data of ${namespace}/${name}`,
          commands,
        );
  return { reason: 'VolumeReleased', cause, repair };
}

/** The new claim names the volume. Otherwise it could get another one that fits, or a new, empty one. */
function adaptCommands(claim: PersistentVolumeClaim, volume: PersistentVolume): string {
  const spec = { ...adaptedFields(claim, volume), volumeName: volume.metadata.name };
  return recreateCommands(claim, [mergeArguments({ spec })]);
}

function explainMismatch(view: ClusterView, claim: PersistentVolumeClaim, volume: PersistentVolume): Cause | undefined {
  const spec = adaptedFields(claim, volume);
  if (Object.keys(spec).length === 0) return undefined;
  const differences = describeDifferences(claim, volume);
  if (spec.volumeName) differences.unshift(`is not named ${claim.spec.volumeName}`);
  const isInjected = spec.storageClassName !== undefined && hasInjectedClass(view, claim);
  const hint = isInjected
    ? ` The claim named no class, so it got the default StorageClass ${storageClassOf(claim)}.`
    : '';
  const asked = spec.storageClassName === undefined ? '' : ` The claim asks for the class "${storageClassOf(claim)}".`;
  const condition = `If the claim should use ${volume.metadata.name} and the files in it`;
  const commands = adaptCommands(claim, volume);
  // Labels and classes keep the volumes of teams apart, and another volumeMode can destroy the data.
  const isExcluded =
    spec.selector === null || spec.volumeMode || (spec.storageClassName !== undefined && !claim.spec.volumeName);
  return {
    reason: 'NoVolume',
    cause: `the free PersistentVolume ${volume.metadata.name} ${listNames(differences)}.${hint || asked}`,
    repair: isExcluded ? onlyIf(condition, commands) : `${note(`${condition}, ask for what it offers:`)}\n${commands}`,
  };
}
