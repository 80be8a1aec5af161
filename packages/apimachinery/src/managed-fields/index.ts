export { compareObjects } from './compare.ts';
export { atomicFieldPaths, toFieldSet } from './to-field-set.ts';
export { difference, emptyFieldSet, isEmptyFieldSet, type FieldSet } from './field-set.ts';
export { decodeStoredManagers, equalManagers, formatManagers, parseManagers, type FieldManager } from './managers.ts';
export { mergeConfiguration } from './merge.ts';
export { fieldsAtPaths, formatFieldPaths, omitFields } from './omit-fields.ts';
export { ListItemError } from './items.ts';
export {
  applyConfiguration,
  applyConflict,
  managersAfterUpdate,
  type ApplyResult,
  type VersionedSchema,
  type WriteContext,
} from './update.ts';
export { appliedConfigurationErrors } from './validate-configuration.ts';
