import {
  clone,
  fieldForbidden,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  parseQuantity,
  semanticEqual,
} from '@wherry/apimachinery';
import type { PersistentVolume, PersistentVolumeSpec } from '../../types/core/persistent-volume.ts';
import { validateImmutable } from '../metadata.ts';
import { validateNodeSelector } from '../node-selector.ts';
import { validateDns1123Subdomain, validateOptionalEnum, type FieldErrors } from '../rules.ts';
import { formatSpecDifference } from '../spec-difference.ts';
import { validateAccessModes } from './persistent-volume-claim.ts';
import { persistentVolumeSourceTypes, validatePersistentVolumeSource } from './persistent-volume-source.ts';

const reclaimPolicies = ['Delete', 'Recycle', 'Retain'];

export function* validatePersistentVolume({ metadata, spec }: PersistentVolume): FieldErrors {
  const accessModes = spec.accessModes ?? [];
  if (accessModes.length === 0) yield fieldRequired('spec.accessModes');
  yield* validateAccessModes(accessModes, 'spec.accessModes');
  yield* validateVolumeCapacity(spec.capacity ?? {}, 'spec.capacity');
  const policy = spec.persistentVolumeReclaimPolicy;
  if (policy) yield* validateOptionalEnum(policy, reclaimPolicies, 'spec.persistentVolumeReclaimPolicy');
  yield* validateVolumeNodeAffinity(spec);
  yield* validateSinglePersistentVolumeSource(spec, metadata.name);
  if (spec.hostPath !== undefined && isRootPath(spec.hostPath.path) && policy === 'Recycle') {
    yield fieldForbidden('spec.persistentVolumeReclaimPolicy', "may not be 'recycle' for a hostPath mount of '/'");
  }
  if (spec.storageClassName) yield* validateDns1123Subdomain(spec.storageClassName, 'spec.storageClassName');
  yield* validateOptionalEnum(spec.volumeMode, ['Block', 'Filesystem'], 'spec.volumeMode');
  yield* validateVolumeAttributesClassName(spec);
}

/** Validates the volume in a VolumeAttachment that has no PersistentVolume. */
export function* validateInlineVolumeSpec(spec: PersistentVolumeSpec, field: string): FieldErrors {
  const context = 'in the context of inline volumes';
  const isSet = {
    claimRef: spec.claimRef !== undefined,
    capacity: Object.keys(spec.capacity ?? {}).length > 0,
    nodeAffinity: spec.nodeAffinity !== undefined,
    storageClassName: Boolean(spec.storageClassName),
  };
  for (const [name, set] of Object.entries(isSet))
    if (set) yield fieldForbidden(`${field}.${name}`, `may not be specified ${context}`);
  if (spec.csi === undefined) yield fieldRequired(`${field}.csi`, `has to be specified ${context}`);
  if ((spec.accessModes ?? []).length === 0) yield fieldRequired(`${field}.accessModes`);
  yield* validateAccessModes(spec.accessModes ?? [], `${field}.accessModes`);
  if ((spec.persistentVolumeReclaimPolicy || 'Retain') !== 'Retain')
    yield fieldForbidden(`${field}.persistentVolumeReclaimPolicy`, `may only be Retain ${context}`);
  if ((spec.volumeMode ?? 'Filesystem') !== 'Filesystem')
    yield fieldForbidden(`${field}.volumeMode`, `may not specify volumeMode other than Filesystem ${context}`);
  for (const error of validateSinglePersistentVolumeSource(spec, ''))
    yield { ...error, field: field + error.field.slice('spec'.length) };
}

function isRootPath(path: string): boolean {
  return path.startsWith('/') && path.split('/').every((part) => part === '' || part === '.');
}

function* validateVolumeCapacity(amounts: Readonly<Record<string, string>>, field: string): FieldErrors {
  const names = Object.keys(amounts);
  if (names.length === 0) yield fieldRequired(field);
  if (!names.includes('storage') || names.length > 1) yield fieldNotSupported(field, amounts, ['storage']);
  for (const [name, amount] of Object.entries(amounts)) {
    const { nano } = parseQuantity(amount);
    if (nano < 0n) yield fieldInvalid(`${field}[${name}]`, amount, 'must be a valid resource quantity');
    if (nano <= 0n) yield fieldInvalid(`${field}[${name}]`, amount, 'must be greater than zero');
  }
}

function* validateVolumeNodeAffinity({ nodeAffinity: affinity }: PersistentVolumeSpec): FieldErrors {
  if (affinity === undefined) return;
  const field = 'spec.nodeAffinity.required';
  if (affinity.required === undefined) yield fieldRequired(field, 'must specify required node constraints');
  else yield* validateNodeSelector(affinity.required, field);
}

function* validateSinglePersistentVolumeSource(spec: PersistentVolumeSpec, name: string): FieldErrors {
  const present = persistentVolumeSourceTypes.filter((type) => spec[type] !== undefined);
  for (const [index, type] of present.entries()) {
    if (index === 0) yield* validatePersistentVolumeSource(spec, type, name);
    else yield fieldForbidden(`spec.${type}`, 'may not specify more than 1 volume type');
  }
  if (present.length === 0) yield fieldRequired('spec', 'must specify a volume type');
}

function* validateVolumeAttributesClassName({
  volumeAttributesClassName: name,
  csi,
}: PersistentVolumeSpec): FieldErrors {
  if (name === undefined) return;
  const field = 'spec.volumeAttributesClassName';
  if (name === '') yield fieldRequired(field, 'an empty string is disallowed');
  else yield* validateDns1123Subdomain(name, field);
  if (csi === undefined) yield fieldRequired('spec.csi', 'has to be specified when using volumeAttributesClassName');
}

export function* validatePersistentVolumeUpdate(next: PersistentVolume, old: PersistentVolume): FieldErrors {
  yield* validatePersistentVolume(next);
  const after = volumeSourceOf(next.spec);
  const before = volumeSourceOf(old.spec);
  for (const name of ['controllerExpandSecretRef', 'nodeExpandSecretRef'] as const) {
    if (after.csi !== undefined && before.csi !== undefined && before.csi[name] === undefined) {
      after.csi[name] = undefined;
    }
  }
  if (!semanticEqual(after, before)) {
    const message = 'spec.persistentvolumesource is immutable after creation';
    yield fieldForbidden('spec.persistentvolumesource', `${message}\n${formatSpecDifference(before, after)}`);
  }
  yield* validateImmutable(next.spec.volumeMode, old.spec.volumeMode, 'volumeMode');
  if (old.spec.nodeAffinity !== undefined) {
    yield* validateImmutable(next.spec.nodeAffinity, old.spec.nodeAffinity, 'nodeAffinity');
  }
}

function volumeSourceOf(spec: PersistentVolumeSpec): Partial<PersistentVolumeSpec> {
  return clone(Object.fromEntries(persistentVolumeSourceTypes.map((type) => [type, spec[type]])));
}
