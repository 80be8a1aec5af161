import {
  fieldDuplicate,
  fieldForbidden,
  fieldInvalid,
  fieldRequired,
  parseQuantity,
  type FieldError,
} from '@wherry/apimachinery';
import type { PersistentVolumeClaimTemplate } from '../../types/core/persistent-volume-claim.ts';
import type { KeyToPath, LocalObjectReference } from '../../types/core/references.ts';
import type { DownwardAPIVolumeFile, Volume, VolumeProjection } from '../../types/core/volume.ts';
import { validateTemplateMetadata } from '../metadata.ts';
import {
  invalidIf,
  validateDns1123Label,
  validateDns1123Subdomain,
  validateOptionalEnum,
  validateRequired,
  type FieldErrors,
} from '../rules.ts';
import { validateCsiDriverName } from '../storage/csi.ts';
import { validateLegacyVolumeSource } from '../storage/legacy-volume-sources.ts';
import { validatePersistentVolumeClaimSpec } from '../storage/persistent-volume-claim.ts';
import {
  validateHostPath,
  validateLocalDescendingPath,
  validateLocalNonReservedPath,
  validateNfs,
} from '../storage/volume-paths.ts';
import { asNewerRule, withSubject } from '../stored-errors.ts';
import { certificateFiles, validateCertificateProjections } from './certificate-projections.ts';
import { validateObjectFieldSelector, validateResourceFieldSelector } from './container-env.ts';

const pullPolicies = ['Always', 'IfNotPresent', 'Never'];
const volumeFieldPaths = [
  'metadata.annotations',
  'metadata.labels',
  'metadata.name',
  'metadata.namespace',
  'metadata.uid',
];

/**
 * Validates the volumes of a pod.
 * @returns the names of the invalid volumes
 */
export function* validateVolumes(list: readonly Volume[], field: string): Generator<FieldError, Set<string>> {
  const names = new Set<string>();
  const invalid = new Set<string>();
  for (const [index, volume] of list.entries()) {
    for (const error of volumeErrors(volume, names, `${field}[${index}]`)) {
      if (!names.has(volume.name)) invalid.add(volume.name);
      yield error;
    }
    names.add(volume.name);
  }
  return invalid;
}

function* volumeErrors(volume: Volume, names: ReadonlySet<string>, path: string): FieldErrors {
  if (volume.name === '') yield fieldRequired(`${path}.name`);
  else yield* validateDns1123Label(volume.name, `${path}.name`);
  if (names.has(volume.name)) yield fieldDuplicate(`${path}.name`, volume.name);
  yield* validateSingleVolumeSource(volume, path);
}

/** Validates the source of a volume, which must have exactly one. Further sources are forbidden. */
function* validateSingleVolumeSource(volume: Volume, path: string): FieldErrors {
  const { name: _, ...sources } = volume;
  const present = Object.entries(sources).filter(([, source]) => source !== undefined);
  if (present.length === 0) yield fieldRequired(path, 'must specify a volume type');
  for (const [index, [type]] of present.entries()) {
    if (index > 0) yield fieldForbidden(`${path}.${type}`, 'may not specify more than 1 volume type');
    else {
      yield* validateLegacyVolumeSource(volume, type, volume.name, path);
      yield* validateVolumeSource(volume, type, `${path}.${type}`);
    }
  }
}

function* validateVolumeSource(volume: Volume, type: string, field: string): FieldErrors {
  switch (type) {
    case 'emptyDir':
      return yield* validateEmptyDir(volume.emptyDir?.sizeLimit, field);
    case 'hostPath':
      return yield* validateHostPath(volume.hostPath?.path ?? '', volume.hostPath?.type, field);
    case 'secret':
      yield* validateRequired(volume.secret?.secretName, `${field}.secretName`);
      return yield* validateKeyToPaths(volume.secret?.defaultMode, volume.secret?.items, field);
    case 'configMap':
      yield* validateRequired(volume.configMap?.name, `${field}.name`);
      return yield* validateKeyToPaths(volume.configMap?.defaultMode, volume.configMap?.items, field);
    case 'downwardAPI':
      yield* validateFileMode(volume.downwardAPI?.defaultMode, `${field}.defaultMode`);
      return yield* validateDownwardApiFiles(volume.downwardAPI?.items, field);
    case 'projected':
      yield* validateFileMode(volume.projected?.defaultMode, `${field}.defaultMode`);
      yield* asNewerRule(validateUniqueProjectedPaths(volume.projected?.sources ?? [], field));
      return yield* validateProjectionSources(volume.projected?.sources ?? [], field);
    case 'persistentVolumeClaim':
      return yield* validateRequired(volume.persistentVolumeClaim?.claimName, `${field}.claimName`);
    case 'nfs':
      return yield* validateNfs(volume.nfs?.server ?? '', volume.nfs?.path ?? '', field);
    case 'image':
      yield* validateRequired(volume.image?.reference, `${field}.reference`);
      return yield* asNewerRule(validateOptionalEnum(volume.image?.pullPolicy, pullPolicies, `${field}.pullPolicy`));
    case 'csi':
      yield* validateCsiDriverName(volume.csi?.driver ?? '', `${field}.driver`);
      return yield* validateCsiSecretName(volume.csi?.nodePublishSecretRef, `${field}.nodePublishSecretRef.name`);
    case 'ephemeral':
      return yield* validatePersistentVolumeClaimTemplate(
        volume.ephemeral?.volumeClaimTemplate,
        `${field}.volumeClaimTemplate`,
      );
    case 'gitRepo':
      // Hooks of a git repository would run as root on the node (CVE-2024-10220).
      return yield fieldForbidden(field, 'gitRepo volumes are not supported');
    default:
      return;
  }
}

function validateCsiSecretName(reference: LocalObjectReference | undefined, field: string): FieldErrors {
  if (reference === undefined) return [];
  return reference.name ? asNewerRule(validateDns1123Subdomain(reference.name, field)) : [fieldRequired(field)];
}

function* validatePersistentVolumeClaimTemplate(
  template: PersistentVolumeClaimTemplate | undefined,
  field: string,
): FieldErrors {
  if (template === undefined) {
    yield fieldRequired(field);
    return;
  }
  yield* validateTemplateMetadata(template.metadata, `${field}.metadata`);
  yield* validatePersistentVolumeClaimSpec(template.spec, `${field}.spec`);
}

function* validateEmptyDir(sizeLimit: string | undefined, field: string): FieldErrors {
  if (sizeLimit !== undefined && parseQuantity(sizeLimit).nano < 0n) {
    yield fieldForbidden(`${field}.sizeLimit`, 'SizeLimit field must be a valid resource quantity');
  }
}

function* validateFileMode(value: number | undefined, field: string): FieldErrors {
  if (value !== undefined && (value < 0 || value > 0o777)) {
    yield fieldInvalid(field, value, 'must be a number between 0 and 0777 (octal), both inclusive');
  }
}

function* validateKeyToPaths(
  defaultMode: number | undefined,
  items: readonly KeyToPath[] | undefined,
  field: string,
): FieldErrors {
  yield* validateFileMode(defaultMode, `${field}.defaultMode`);
  for (const [index, item] of (items ?? []).entries()) {
    const path = `${field}.items[${index}]`;
    yield* validateRequired(item.key, `${path}.key`);
    yield* validateRequired(item.path, `${path}.path`);
    yield* validateLocalNonReservedPath(item.path, `${path}.path`);
    yield* validateFileMode(item.mode, `${path}.mode`);
  }
}

function* validateDownwardApiFiles(items: readonly DownwardAPIVolumeFile[] | undefined, field: string): FieldErrors {
  for (const item of items ?? []) {
    yield* validateRequired(item.path, `${field}.path`);
    yield* validateLocalNonReservedPath(item.path, `${field}.path`);
    if (item.fieldRef !== undefined) {
      yield* validateObjectFieldSelector(item.fieldRef, volumeFieldPaths, `${field}.fieldRef`);
      if (item.resourceFieldRef !== undefined) {
        yield fieldInvalid(field, 'resource', 'fieldRef and resourceFieldRef can not be specified simultaneously');
      }
    } else if (item.resourceFieldRef !== undefined) {
      yield* validateResourceFieldSelector(item.resourceFieldRef, `${field}.resourceFieldRef`, true);
    } else {
      yield fieldRequired(field, 'one of fieldRef and resourceFieldRef is required');
    }
    yield* validateFileMode(item.mode, `${field}.mode`);
  }
}

function* validateUniqueProjectedPaths(sources: readonly VolumeProjection[], field: string): FieldErrors {
  const paths = new Set<string>();
  for (const item of sources) {
    for (const source of [item.secret, item.configMap, item.downwardAPI, { items: certificateFiles(item) }]) {
      for (const { path } of source?.items ?? []) {
        const value = source !== undefined && 'name' in source ? source.name : path;
        if (path !== '' && paths.has(path))
          yield withSubject(fieldInvalid(field, value, 'conflicting duplicate paths'), path);
        paths.add(path);
      }
    }
  }
}

const minTokenExpirationSeconds = 600;

function* validateProjectionSources(sources: readonly VolumeProjection[], field: string): FieldErrors {
  for (const [index, item] of sources.entries()) {
    const path = `${field}.sources[${index}]`;
    if (Object.values(item).filter((value) => value !== undefined).length > 1) {
      yield fieldForbidden(path, 'may not specify more than 1 volume type per source');
    }
    if (item.secret !== undefined) {
      yield* validateRequired(item.secret.name, `${path}.secret.name`);
      yield* validateKeyToPaths(undefined, item.secret.items, `${path}.secret`);
    }
    if (item.configMap !== undefined) {
      yield* validateRequired(item.configMap.name, `${path}.configMap.name`);
      yield* validateKeyToPaths(undefined, item.configMap.items, `${path}.configMap`);
    }
    yield* validateDownwardApiFiles(item.downwardAPI?.items, `${path}.downwardAPI`);
    if (item.serviceAccountToken !== undefined)
      yield* validateServiceAccountTokenProjection(item.serviceAccountToken, `${path}.serviceAccountToken`);
    yield* asNewerRule(validateCertificateProjections(item, path));
  }
}

function* validateServiceAccountTokenProjection(
  item: NonNullable<VolumeProjection['serviceAccountToken']>,
  field: string,
): FieldErrors {
  const seconds = item.expirationSeconds ?? 0;
  if (seconds < minTokenExpirationSeconds) {
    yield fieldInvalid(`${field}.expirationSeconds`, seconds, 'may not specify a duration less than 10 minutes');
  }
  if (seconds > 2 ** 32) {
    yield fieldInvalid(`${field}.expirationSeconds`, seconds, 'may not specify a duration larger than 2^32 seconds');
  }
  if (item.path === '') yield fieldRequired(`${field}.path`);
  else if (item.path.startsWith('..'))
    yield* asNewerRule(invalidIf(!item.path.startsWith('../'), `${field}.path`, item.path, "must not start with '..'"));
  yield* validateLocalDescendingPath(item.path, `${field}.path`);
}
