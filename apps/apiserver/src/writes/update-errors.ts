import { applyDefaults } from '@wherry/api/defaults';
import { clone, deepEqual, maxFieldErrors, type FieldError, type KubeObject } from '@wherry/apimachinery';
import { loadValidation, type ValidationModule } from '../registry/load-validation.ts';
import type { Served } from '../registry/served.ts';
import { transitionErrors } from '../schemas/transition-errors.ts';

/** Validates an update of an object or of one of its subresources. Returns only errors that the update adds. */
export async function updateErrors(
  { resource, strategy }: Served,
  object: KubeObject,
  old: KubeObject,
  subresource: string,
): Promise<FieldError[]> {
  const rules = await loadValidation();
  if (resource.custom) return customResourceErrors(rules, resource, object, old, subresource);
  const validateWhole = subresource === 'status' ? rules.validateStatusUpdate : rules.validateUpdate;
  const validate = (before: KubeObject) =>
    strategy.subresources?.[subresource]?.validate(object, before, rules) ?? validateWhole(resource, object, before);
  const errors = validate(old);
  if (errors.length === 0) return errors;
  if (resource.rules && changesOnlyMetadata(object, old)) return rules.validateMetadataChange(resource, object, old);
  // A default that the stored object lacks is no change of an immutable field.
  const defaulted = clone(old);
  applyDefaults(resource, defaulted);
  return deepEqual(defaulted, old) ? errors : validate(defaulted);
}

/**
 * Validates an update of a custom resource. As in upstream, a changed value must follow all rules of its schema. But a
 * rule for the whole object does not prevent updates of the metadata and the status if the object already violates it.
 * Rules with `oldSelf` judge the update and not the stored object, so their errors count.
 */
async function customResourceErrors(
  rules: ValidationModule,
  resource: Served['resource'],
  object: KubeObject,
  old: KubeObject,
  subresource: string,
): Promise<FieldError[]> {
  const isStatus = subresource === 'status';
  const errors = (isStatus ? rules.validateStatusUpdate : rules.validateUpdate)(resource, object, old);
  await resource.rules?.evaluateExpressions?.(object, old, errors);
  if (errors.length === 0) return errors;
  if (changesOnlyMetadata(object, old)) {
    const binding = isUpkeep(object, old) ? [] : errors.filter((error) => transitionErrors.has(error));
    return [...rules.validateMetadataChange(resource, object, old), ...binding];
  }
  // The evaluation stops after the first errors, so a longer list could hide new ones.
  if (!isStatus || errors.length > maxFieldErrors) return errors;
  const stored: FieldError[] = [];
  await resource.rules?.evaluateExpressions?.(old, undefined, stored);
  // Rules that could not be evaluated, for example because of their cost, excuse nothing.
  const violations = stored.filter(
    (error) => !transitionErrors.has(error) && !error.detail.includes('no further validation rules will be run'),
  );
  return [...rules.addedErrors(errors, object, () => violations, old)];
}

function changesOnlyMetadata(object: KubeObject, old: KubeObject): boolean {
  return deepEqual({ ...object, metadata: old.metadata }, old);
}

/**
 * Whether no rule may prevent an update of the metadata. Deletions must remove finalizers, and remove or unblock owner
 * references. A migration of the storage or of its encryption writes each object unchanged.
 */
function isUpkeep({ metadata }: KubeObject, { metadata: before }: KubeObject): boolean {
  if (!new Set(before.finalizers).isSubsetOf(new Set(metadata.finalizers))) return true;
  const { ownerReferences, managedFields, resourceVersion } = before;
  const owners = new Set(ownerReferences?.map(({ uid }) => uid));
  return (
    (metadata.ownerReferences ?? []).every(({ uid }) => owners.has(uid)) &&
    deepEqual({ ...metadata, ownerReferences, managedFields, resourceVersion }, before)
  );
}
