import {
  clone,
  compareQuantities,
  fieldForbidden,
  fieldInvalid,
  fieldNotSupported,
  fieldRequired,
  parseQuantity,
  semanticEqual,
} from '@wherry/apimachinery';
import type { PersistentVolumeClaim, PersistentVolumeClaimSpec } from '../../types/core/persistent-volume-claim.ts';
import type { TypedLocalObjectReference, TypedObjectReference } from '../../types/core/references.ts';
import { validateImmutable, validateLabelSelector } from '../metadata.ts';
import { isNativeResource, validateResourceQuantityValue } from '../resource-requirements.ts';
import {
  validateDns1123Label,
  validateDns1123Subdomain,
  validateOptionalEnum,
  validateQualifiedName,
  type FieldErrors,
} from '../rules.ts';
import { formatSpecDifference } from '../spec-difference.ts';

const accessModeNames = ['ReadOnlyMany', 'ReadWriteMany', 'ReadWriteOnce', 'ReadWriteOncePod'];
const storageClassAnnotation = 'volume.beta.kubernetes.io/storage-class';

export function* validatePersistentVolumeClaim({ spec }: PersistentVolumeClaim): FieldErrors {
  yield* validatePersistentVolumeClaimSpec(spec, 'spec');
}

/** Validates the spec of a claim, or of the claim template of an ephemeral volume. */
export function* validatePersistentVolumeClaimSpec(spec: PersistentVolumeClaimSpec, field: string): FieldErrors {
  const accessModes = spec.accessModes ?? [];
  if (accessModes.length === 0) yield fieldRequired(`${field}.accessModes`, 'at least 1 access mode is required');
  yield* validateLabelSelector(spec.selector, `${field}.selector`);
  yield* validateAccessModes(accessModes, `${field}.accessModes`);
  yield* validateStorageRequest(spec, `${field}.resources[storage]`);
  if (spec.storageClassName) yield* validateDns1123Subdomain(spec.storageClassName, `${field}.storageClassName`);
  yield* validateOptionalEnum(spec.volumeMode, ['Block', 'Filesystem'], `${field}.volumeMode`);
  if (spec.dataSource !== undefined) yield* validateDataSource(spec.dataSource, `${field}.dataSource`);
  if (spec.dataSourceRef !== undefined) yield* validateDataSourceRef(spec.dataSourceRef, `${field}.dataSourceRef`);
  if (spec.dataSource !== undefined && spec.dataSourceRef !== undefined) {
    yield* validateMatchingDataSources(spec.dataSource, spec.dataSourceRef, field);
  }
  if (spec.volumeAttributesClassName) {
    yield* validateDns1123Subdomain(spec.volumeAttributesClassName, `${field}.volumeAttributesClassName`);
  }
}

export function* validateAccessModes(accessModes: readonly string[], field: string): FieldErrors {
  for (const mode of accessModes)
    if (!accessModeNames.includes(mode)) yield fieldNotSupported(field, mode, accessModeNames);
  if (
    accessModes.includes('ReadWriteOncePod') &&
    accessModes.some((mode) => mode !== 'ReadWriteOncePod' && accessModeNames.includes(mode))
  ) {
    yield fieldForbidden(field, 'may not use ReadWriteOncePod with other access modes');
  }
}

function* validateStorageRequest({ resources }: PersistentVolumeClaimSpec, field: string): FieldErrors {
  const amount = resources?.requests?.['storage'];
  if (amount === undefined) {
    yield fieldRequired(field);
    return;
  }
  if (parseQuantity(amount).nano <= 0n) yield fieldInvalid(field, amount, 'must be greater than zero');
}

function* validateDataSource(source: TypedLocalObjectReference, field: string): FieldErrors {
  if (source.name === '') yield fieldRequired(`${field}.name`);
  if (source.kind === '') yield fieldRequired(`${field}.kind`);
  const group = source.apiGroup ?? '';
  if (group === '' && source.kind !== 'PersistentVolumeClaim') {
    const detail = "must be 'PersistentVolumeClaim' when referencing the default apiGroup";
    yield fieldInvalid(field, source.kind, detail);
  }
  if (group !== '') yield* validateDns1123Subdomain(group, `${field}.apiGroup`);
}

function* validateDataSourceRef(source: TypedObjectReference, field: string): FieldErrors {
  yield* validateDataSource(source, field);
  if (source.namespace) yield* validateDns1123Label(source.namespace, `${field}.namespace`);
}

function* validateMatchingDataSources(
  source: TypedLocalObjectReference,
  ref: TypedObjectReference,
  field: string,
): FieldErrors {
  if (ref.namespace) {
    const detail = 'may not be specified when dataSourceRef.namespace is specified';
    yield fieldInvalid(field, `${field}.dataSource`, detail);
    return;
  }
  const { apiGroup, kind, name } = ref;
  if (!semanticEqual(source, { apiGroup, kind, name })) {
    yield fieldInvalid(field, `${field}.dataSource`, 'must match dataSourceRef');
  }
}

/**
 * Validates an update of a claim. Its spec is immutable, with these exceptions: the volume name can be set once, and
 * bound claims can be resized and get another VolumeAttributesClass.
 */
export function* validatePersistentVolumeClaimUpdate(
  next: PersistentVolumeClaim,
  old: PersistentVolumeClaim,
): FieldErrors {
  yield* validatePersistentVolumeClaim(next);
  const spec = clone(next.spec);
  const before = clone(old.spec);
  if (!before.volumeName) before.volumeName = spec.volumeName;
  if (movesStorageClassToSpec(next, old)) spec.storageClassName = undefined;
  else {
    const annotation = next.metadata.annotations?.[storageClassAnnotation];
    const previous = old.metadata.annotations?.[storageClassAnnotation];
    if (annotation !== previous) {
      yield fieldInvalid(`metadata.annotations[${storageClassAnnotation}]`, annotation ?? '', 'field is immutable');
    }
    // The default StorageClass may be set later on claims that were created without a class.
    if (previous === undefined && before.storageClassName === undefined) spec.storageClassName = undefined;
  }
  if (next.status?.phase === 'Bound') {
    const size = before.resources?.requests?.['storage'];
    if (spec.resources?.requests !== undefined && size !== undefined) spec.resources.requests['storage'] = size;
    spec.volumeAttributesClassName = before.volumeAttributesClassName;
  }
  if (!semanticEqual(spec, before)) {
    const message =
      'spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims';
    yield fieldForbidden('spec', `${message}\n${formatSpecDifference(before, spec)}`);
  }
  yield* validateStorageRequestUpdate(next, old);
  yield* validateImmutable(next.spec.volumeMode, old.spec.volumeMode, 'volumeMode');
  yield* validateClaimAttributesClassUpdate(next, old);
}

/** Whether an update copies the deprecated StorageClass annotation to the field storageClassName, which is allowed. */
function movesStorageClassToSpec(next: PersistentVolumeClaim, old: PersistentVolumeClaim): boolean {
  const oldClassName = old.metadata.annotations?.[storageClassAnnotation];
  const className = next.metadata.annotations?.[storageClassAnnotation];
  if (oldClassName === undefined || old.spec.storageClassName !== undefined) return false;
  return next.spec.storageClassName === oldClassName && (className === undefined || className === oldClassName);
}

/**
 * Validates a change of the requested storage. It may be reduced to cancel a failed expansion, but must stay above the
 * current capacity.
 */
function* validateStorageRequestUpdate(next: PersistentVolumeClaim, old: PersistentVolumeClaim): FieldErrors {
  const after = next.spec.resources?.requests?.['storage'];
  const before = old.spec.resources?.requests?.['storage'];
  if (after === undefined || before === undefined || compareQuantities(after, before) >= 0) return;
  if (compareQuantities(after, old.status?.capacity?.['storage'] ?? '0') > 0) return;
  yield fieldForbidden('spec.resources.requests.storage', 'field can not be less than status.capacity');
}

function* validateClaimAttributesClassUpdate({ spec }: PersistentVolumeClaim, old: PersistentVolumeClaim): FieldErrors {
  const name = spec.volumeAttributesClassName;
  if (name === old.spec.volumeAttributesClassName) return;
  if (old.status?.currentVolumeAttributesClassName === undefined) return;
  const field = 'spec.volumeAttributesClassName';
  if (name === undefined) yield fieldForbidden(field, 'update from non-nil value to nil is forbidden');
  else if (name === '') yield fieldForbidden(field, 'update from non-nil value to an empty string is forbidden');
}

const resizeStatuses = [
  'ControllerResizeInProgress',
  'ControllerResizeInfeasible',
  'NodeResizePending',
  'NodeResizeInProgress',
  'NodeResizeInfeasible',
];

export function* validatePersistentVolumeClaimStatus({ spec, status }: PersistentVolumeClaim): FieldErrors {
  if ((spec.accessModes ?? []).length === 0) yield fieldRequired('Spec.accessModes');
  for (const [name, amount] of Object.entries(status?.capacity ?? {})) {
    if (parseQuantity(amount).nano < 0n) {
      yield fieldInvalid(`status.capacity[${name}]`, amount, 'must be a valid resource quantity');
    }
  }
  for (const [name, state] of Object.entries(status?.allocatedResourceStatuses ?? {})) {
    yield* validateClaimResourceName(name, 'status.allocatedResourceStatuses');
    yield* validateOptionalEnum(state, resizeStatuses.toSorted(), 'status.allocatedResourceStatuses');
  }
  for (const [name, amount] of Object.entries(status?.allocatedResources ?? {})) {
    yield* validateClaimResourceName(name, 'status.allocatedResources');
    yield* validateResourceQuantityValue('storage', amount, `status.allocatedResources[${name}]`);
  }
}

function* validateClaimResourceName(name: string, field: string): FieldErrors {
  const errors = [...validateQualifiedName(name, field)];
  yield* errors;
  if (errors.length === 0 && isNativeResource(name)) yield* validateOptionalEnum(name, ['storage'], field);
}
