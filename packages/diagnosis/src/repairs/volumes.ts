import type { PersistentVolume, PersistentVolumeClaim, StorageClass } from '@wherry/api';
import { requestedStorageOf, storageClassOf } from '@wherry/api/pod-logic';
import { compareQuantities, matchesLabelSelector, type KubeObject } from '@wherry/apimachinery';
import { commandOn, createCommand, jsonPatchCommand, note } from './commands.ts';
import { editPodsCommands } from './pod-templates.ts';

export interface ClaimName {
  readonly name: string;
  readonly namespace?: string | undefined;
}

/** A merge patch for the spec of a claim. */
interface ClaimFields {
  storageClassName?: string;
  volumeName?: string;
  resources?: { requests: { storage: string } };
  accessModes?: readonly string[];
  volumeMode?: string | undefined;
  selector?: null;
}

export function isDefaultClass({ metadata }: StorageClass): boolean {
  return metadata.annotations?.['storageclass.kubernetes.io/is-default-class'] === 'true';
}

/** Returns the fields that a claim must change to fit a volume. */
export function adaptedFields(claim: PersistentVolumeClaim, volume: PersistentVolume): ClaimFields {
  const { accessModes = [], capacity, volumeMode } = volume.spec;
  const { name, labels } = volume.metadata;
  const { spec } = claim;
  const storage = capacity?.['storage'] ?? '0';
  const fields: ClaimFields = {};
  if (storageClassOf(volume) !== storageClassOf(claim)) fields.storageClassName = storageClassOf(volume);
  if (claim.status?.phase !== 'Bound' && spec.volumeName && spec.volumeName !== name) fields.volumeName = name;
  if (compareQuantities(storage, requestedStorageOf(claim)) < 0) fields.resources = { requests: { storage } };
  if (spec.accessModes?.some((mode) => !accessModes.includes(mode))) fields.accessModes = accessModes;
  if (volumeMode !== spec.volumeMode) fields.volumeMode = volumeMode;
  if (spec.selector && !matchesLabelSelector(spec.selector, labels)) fields.selector = null;
  return fields;
}

/** Reserves an unused volume for one claim. Without any claimRef, another claim could take the data. */
export function reserveCommand(volume: PersistentVolume, { name, namespace }: ClaimName): string {
  return jsonPatchCommand(
    { ...volume, kind: 'PersistentVolume' },
    // The volume may have been bound since the repair was printed.
    { op: 'test', path: '/status/phase', value: volume.status?.phase },
    { op: 'add', path: '/spec/claimRef', value: { namespace, name } },
  );
}

/** Formats the commands that create a claim for an unused volume. */
export function newClaimCommands(volume: PersistentVolume, metadata: ClaimName): string {
  const { accessModes, capacity, volumeMode } = volume.spec;
  const spec = {
    volumeName: volume.metadata.name,
    storageClassName: storageClassOf(volume),
    accessModes,
    volumeMode,
    resources: { requests: capacity },
  };
  const create = createCommand({ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata, spec });
  return `${reserveCommand(volume, metadata)} && ${create}`;
}

/** Asks the user to give the pods of a workload another claim. */
export function otherClaimCommands(workload: KubeObject, change: string): string {
  const warning = note('The data of a claim stays behind when the pods stop using it. Nothing is copied.');
  return `${warning}\n${editPodsCommands(workload, change)}`;
}

/** Formats the change to a single pod, also during updates, for a volume that only one node can use. */
export function singleReplicaCommands(workload: KubeObject): string {
  const patch = JSON.stringify({ spec: { replicas: 1, strategy: { type: 'Recreate', rollingUpdate: null } } });
  const command =
    workload.kind === 'Deployment'
      ? commandOn('patch', workload, '-p', patch)
      : commandOn('scale', workload, '--replicas=1');
  return `${note('Run one pod at a time. A new claim with ReadWriteMany would not have the data.')}\n${command}`;
}
