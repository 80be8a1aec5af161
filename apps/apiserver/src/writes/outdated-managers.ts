import { apiVersionOf } from '@wherry/api';
import { internalError } from '@wherry/apimachinery';
import { appliedConfigurationErrors, type FieldManager } from '@wherry/apimachinery/managed-fields';
import type { Served } from '../registry/served.ts';

/**
 * Rejects the applies to a custom resource that upstream cannot merge, because it converts the object to the version of
 * each manager without pruning it. Wherry can merge them, but the tests of an operator should fail as on upstream.
 * @param objects the live object and the applied configuration
 * @throws {StatusError} 500 if the version of a manager was removed, or lacks a field of an object
 */
export function rejectOutdatedManagers(
  { resource, versions, converter }: Served,
  managers: readonly FieldManager[],
  objects: readonly object[],
): void {
  if (versions === undefined) return;
  const others = new Set(managers.map(({ apiVersion }) => apiVersion));
  others.delete(apiVersionOf(resource));
  for (const apiVersion of others) {
    const other = versions.get(apiVersion);
    if (other === undefined) throw internalError(`request to convert CR to an invalid group/version: ${apiVersion}`);
    // A conversion webhook replaces the fields that differ.
    if (converter !== undefined) continue;
    for (const object of objects) {
      const errors = appliedConfigurationErrors(other.resource.schema, object);
      if (errors !== undefined) throw internalError(errors);
    }
  }
}
