import { PersistentVolume, type Resource } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import {
  decodeStoredManagers,
  type FieldManager,
  isEmptyFieldSet,
  toFieldSet,
} from '@wherry/apimachinery/managed-fields';

/** Returns the field managers of a stored object, which an older version may have written. */
export function storedManagersOf({ schema }: Resource, object: KubeObject): FieldManager[] {
  const managers = decodeStoredManagers(object.metadata.managedFields ?? []);
  return schema === PersistentVolume ? withClaimRefFields(managers, object as PersistentVolume) : managers;
}

/**
 * Up to 0.4.0, a claimRef was owned as a whole. Its owners get its fields. Otherwise an apply could point a bound volume
 * at another claim without a conflict, which releases the volume.
 */
function withClaimRefFields(managers: FieldManager[], { spec: { claimRef } }: PersistentVolume): FieldManager[] {
  const ownedPart = ({ fields }: FieldManager) => fields['f:spec']?.['f:claimRef'];
  if (managers.some((manager) => !isEmptyFieldSet(ownedPart(manager) ?? {}))) return managers;
  const inSpec = toFieldSet(PersistentVolume, { spec: { claimRef } })['f:spec'];
  return managers.map((manager) => {
    if (ownedPart(manager) === undefined) return manager;
    return { ...manager, fields: { ...manager.fields, 'f:spec': { ...manager.fields['f:spec'], ...inSpec } } };
  });
}
