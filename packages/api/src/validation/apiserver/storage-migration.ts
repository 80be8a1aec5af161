import { fieldInvalid, fieldRequired, isDns1035Label, isDns1123Subdomain } from '@wherry/apimachinery';
import { hasMigrationCondition, type StorageVersionMigration } from '../../types/storage-migration.ts';
import { validateConditions, validateImmutable } from '../metadata.ts';
import type { FieldErrors } from '../rules.ts';

export function* validateMigration({ spec }: StorageVersionMigration): FieldErrors {
  const { group, resource } = spec.resource;
  if (resource === '') yield fieldRequired('spec.resource.resource', 'resource is required to be set');
  else yield* invalidName(isDns1035Label(resource), resource, 'spec.resource.resource');
  if (group !== '') yield* invalidName(isDns1123Subdomain(group), group, 'spec.resource.group');
}

export function* validateMigrationUpdate(
  migration: StorageVersionMigration,
  old: StorageVersionMigration,
): FieldErrors {
  yield* validateMigration(migration);
  yield* validateImmutable(migration.spec, old.spec, 'spec');
}

export function* validateMigrationStatus(
  migration: StorageVersionMigration,
  old: StorageVersionMigration,
): FieldErrors {
  const { resourceVersion = '', conditions } = migration.status ?? {};
  if (resourceVersion !== '' && !/^[1-9]\d*$/.test(resourceVersion)) {
    const detail = `resource version is not well formed: ${resourceVersion}`;
    yield fieldInvalid('status.resourceVersion', resourceVersion, detail);
  }
  const field = 'status.conditions';
  yield* validateConditions(conditions, field);
  if (old.status?.resourceVersion)
    yield* validateImmutable(resourceVersion, old.status.resourceVersion, 'status.resourceVersion');
  const hasSucceeded = hasMigrationCondition(migration, 'Succeeded');
  const hasFailed = hasMigrationCondition(migration, 'Failed');
  if (hasSucceeded && hasFailed)
    yield fieldInvalid(field, conditions, 'Both success and failed conditions cannot be true at the same time');
  if (hasMigrationCondition(old, 'Succeeded') && !hasSucceeded)
    yield fieldInvalid(field, conditions, 'Success condition cannot be set to false once it is true');
  if (hasMigrationCondition(old, 'Failed') && !hasFailed)
    yield fieldInvalid(field, conditions, 'Failed condition cannot be set to false once it is true');
}

/** Upstream reports all faults of these names in one error. */
function invalidName(messages: readonly string[], name: string, field: string): FieldErrors {
  return messages.length === 0 ? [] : [fieldInvalid(field, name, messages.join(','))];
}
