import type { Schema } from '../schema.ts';
import { shortenText } from '../shorten.ts';
import type { Steps } from '../steps.ts';
import { statusError, type StatusError } from '../status.ts';
import { withWholeAtomicValues } from './atomic-values.ts';
import { changedFields, compareObjects, excludeFields, type Comparison } from './compare.ts';
import { toFieldSet, withNamedFields } from './to-field-set.ts';
import {
  countPaths,
  difference,
  emptyFieldSet,
  fieldPaths,
  intersection,
  isEmptyFieldSet,
  recursiveDifference,
  sortFieldSet,
  union,
  unionOfAll,
  type FieldSet,
} from './field-set.ts';
import {
  capUpdateManagers,
  isSameManager,
  withManagerFields,
  withoutSystemFields,
  type FieldManager,
  type FieldManagerId,
} from './managers.ts';
import { dropEmptiedFields, mergeConfiguration, removeFields } from './merge.ts';
import { formatElement } from './parse.ts';

/** The schema of a kind in another API version, with the conversion to and from that version. */
export interface VersionedSchema {
  readonly schema: Schema;
  /**
   * convertTo() converts an object from the version of the request to this version, convertFrom() converts it back.
   * Both leave their argument unchanged.
   */
  convertTo(object: unknown): unknown;
  convertFrom(object: unknown): unknown;
}

/** The data of a write request that every kind of update needs. */
export interface WriteContext {
  readonly manager: FieldManagerId;
  readonly schema: Schema;
  /**
   * The schema of the kind in another API version.
   * @returns undefined if that version does not exist
   */
  versionedSchema(apiVersion: string): VersionedSchema | undefined;
  /** The fields that the endpoint ignores in requests, such as `status`. Clients do not become their owners. */
  readonly resetFields: FieldSet;
  /** The current time, in the format of metav1.Time. */
  readonly now: string;
}

interface Conflict {
  readonly manager: FieldManager;
  readonly fields: FieldSet;
}

/**
 * Updates the managers after a create, update or patch request. Its manager becomes the owner of all changed fields.
 * Returns the same list if nothing changed.
 */
export function managersAfterUpdate(
  write: WriteContext,
  stored: readonly FieldManager[],
  live: unknown,
  next: unknown,
): readonly FieldManager[] {
  const comparison = excludeFields(compareObjects(write.schema, live, next), write.resetFields);
  const changed = changedFields(comparison);
  if (isEmptyFieldSet(changed) && isEmptyFieldSet(comparison.removed)) return stored;
  const managers = adaptToSchemas(write, stored);
  const ownedSet = withoutSystemFields(changed);
  // Fields that are only added are already sorted.
  const isOnlyAdded = isEmptyFieldSet(withoutSystemFields(comparison.modified));
  // Most create requests take this shortcut, because a new object has no other managers.
  if (managers.length === 0)
    return isEmptyFieldSet(ownedSet)
      ? managers
      : [{ ...write.manager, time: write.now, fields: isOnlyAdded ? ownedSet : sortFieldSet(ownedSet) }];
  const { remaining } = removeFromManagers(write, managers, live, next, comparison);
  if (isEmptyFieldSet(ownedSet)) return remaining;
  const previous = managers.find((manager) => isSameManager(manager, write.manager));
  const others = remaining.filter((manager) => !isSameManager(manager, write.manager));
  const remainingFields = previous === undefined ? emptyFieldSet : difference(previous.fields, comparison.removed);
  const fields = union(remainingFields, ownedSet);
  const isOrdered = previous === undefined ? isOnlyAdded : fields === previous.fields;
  const newManager: FieldManager = {
    ...write.manager,
    time: write.now,
    fields: isOrdered ? fields : sortFieldSet(fields),
  };
  return capUpdateManagers([...others, newManager]);
}

function adaptToSchemas(write: WriteContext, managers: readonly FieldManager[]): FieldManager[] {
  return managers.map((manager) => {
    const schema = versionedSchemaOf(write, manager.apiVersion)?.schema;
    return schema === undefined ? manager : { ...manager, fields: withWholeAtomicValues(manager.fields, schema) };
  });
}

/**
 * Removes changed and deleted fields from all managers. Managers of API versions that no longer exist are dropped.
 */
function removeFromManagers(
  write: WriteContext,
  managers: readonly FieldManager[],
  live: unknown,
  next: unknown,
  comparison: Comparison,
): { remaining: FieldManager[]; conflicts: Conflict[] } {
  const byVersion = new Map<string, Comparison | undefined>([[write.manager.apiVersion, comparison]]);
  const changedByVersion = new Map<string, FieldSet>();
  const remaining: FieldManager[] = [];
  const conflicts: Conflict[] = [];
  for (const manager of managers) {
    if (!byVersion.has(manager.apiVersion))
      byVersion.set(manager.apiVersion, compareInVersion(write, manager.apiVersion, live, next));
    const changes = byVersion.get(manager.apiVersion);
    if (changes === undefined) continue;
    const changed = changedByVersion.get(manager.apiVersion) ?? changedFields(changes);
    changedByVersion.set(manager.apiVersion, changed);
    const conflict = intersection(manager.fields, changed);
    if (!isEmptyFieldSet(conflict)) conflicts.push({ manager, fields: conflict });
    const remainingManager = withManagerFields(
      manager,
      difference(difference(manager.fields, conflict), changes.removed),
    );
    if (remainingManager !== undefined) remaining.push(remainingManager);
  }
  return { remaining, conflicts };
}

function compareInVersion(
  write: WriteContext,
  apiVersion: string,
  live: unknown,
  next: unknown,
): Comparison | undefined {
  const targetSchema = write.versionedSchema(apiVersion);
  return (
    targetSchema &&
    excludeFields(
      compareObjects(targetSchema.schema, targetSchema.convertTo(live), targetSchema.convertTo(next)),
      write.resetFields,
    )
  );
}

/** The result of applying a configuration: the conflicts with other managers, or the new object and its managers. */
export type ApplyResult =
  | { readonly conflicts: readonly Conflict[] }
  | {
      /**
       * The new object. It is the live object itself if the configuration changes nothing. Otherwise the caller must
       * decode the new object and apply defaults.
       */
      readonly object: unknown;
      readonly managers: readonly FieldManager[];
    };

/**
 * Applies a configuration to the live object (server-side apply). Fields that its manager applied before but omits now
 * are removed, unless another manager owns them. Changes to fields of other managers are conflicts, unless `force` is
 * set. The configuration must be valid (appliedConfigurationErrors).
 */
export function* applyConfiguration(
  write: WriteContext,
  stored: readonly FieldManager[],
  live: unknown,
  config: unknown,
  force: boolean,
): Steps<ApplyResult> {
  const { schema, manager: writer, resetFields } = write;
  const merged = mergeConfiguration(schema, live, config);
  yield;
  const set = recursiveDifference(toFieldSet(schema, config), resetFields);
  yield;
  const managers = adaptToSchemas(write, stored);
  const previousManager = managers.find((manager) => isSameManager(manager, writer));
  const others = managers.filter((manager) => manager !== previousManager);
  const previousWithoutReset = previousManager && {
    ...previousManager,
    fields: recursiveDifference(previousManager.fields, resetFields),
  };
  const newManager: FieldManager = { ...writer, time: write.now, fields: set };
  const next =
    previousWithoutReset === undefined || keepsAllFields(previousWithoutReset, newManager)
      ? merged
      : yield* removeAbandonedFields(write, merged, config, previousWithoutReset, [...others, newManager]);
  yield;
  const comparison = excludeFields(compareObjects(schema, live, next), resetFields);
  yield;
  const { remaining, conflicts } = removeFromManagers(write, others, live, next, comparison);
  if (conflicts.length > 0 && !force) return { conflicts };
  yield;
  const fields = sortFieldSet(withoutSystemFields(set));
  const isChanged = !isEmptyFieldSet(changedFields(comparison)) || !isEmptyFieldSet(comparison.removed);
  return {
    object: isChanged ? next : live,
    managers: isEmptyFieldSet(fields) ? remaining : [...remaining, { ...newManager, fields }],
  };
}

/** Most configurations omit nothing. The search for abandoned fields would take most of the time of their merge. */
function keepsAllFields(previous: FieldManager, next: FieldManager): boolean {
  return previous.apiVersion === next.apiVersion && isEmptyFieldSet(difference(previous.fields, next.fields));
}

/**
 * Removes the fields that the manager's previous configuration had and the new one omits. Maps and lists that become
 * empty are removed too, unless the new configuration contains them.
 */
function* removeAbandonedFields(
  write: WriteContext,
  merged: unknown,
  config: unknown,
  previousManager: FieldManager,
  managers: readonly FieldManager[],
): Steps<unknown> {
  const pruned = yield* pruneAbandonedFields(write, merged, previousManager, managers);
  if (pruned === merged) return merged;
  yield;
  return mergeConfiguration(write.schema, dropEmptiedFields(merged, pruned), config);
}

/** Removes the fields of the manager's previous configuration that have no owner any more. */
function* pruneAbandonedFields(
  write: WriteContext,
  merged: unknown,
  previousManager: FieldManager,
  managers: readonly FieldManager[],
): Steps<unknown> {
  if (isEmptyFieldSet(previousManager.fields)) return merged;
  const targetSchema = versionedSchemaOf(write, previousManager.apiVersion);
  if (targetSchema === undefined) return merged;
  const { schema } = targetSchema;
  const converted = targetSchema.convertTo(merged);
  const wanted = withNamedFields(previousManager.fields, schema);
  yield;
  let pruned = removeFields(schema, converted, wanted);
  const byVersion = Map.groupBy(managers, ({ apiVersion }) => apiVersion);
  // The API version of the previous configuration must be processed first.
  for (const apiVersion of new Set([previousManager.apiVersion, ...byVersion.keys()])) {
    yield;
    const owned = unionOfAll((byVersion.get(apiVersion) ?? []).map(({ fields }) => fields));
    pruned = yield* addBackOwnedFields(write, targetSchema, apiVersion, converted, pruned, owned);
  }
  const allFields = yield* fieldsWithParents(schema, converted);
  const keptFields = yield* fieldsWithParents(schema, pruned);
  const dangling = difference(intersection(wanted, allFields), keptFields);
  yield;
  return targetSchema.convertFrom(removeFields(schema, converted, dangling));
}

function* addBackOwnedFields(
  write: WriteContext,
  targetSchema: VersionedSchema,
  apiVersion: string,
  converted: unknown,
  pruned: unknown,
  owned: FieldSet,
): Steps<unknown> {
  const other = versionedSchemaOf(write, apiVersion);
  if (other === undefined) return pruned;
  const convertedObject = other.convertTo(targetSchema.convertFrom(converted));
  const prunedObject = other.convertTo(targetSchema.convertFrom(pruned));
  const prunedFields = yield* fieldsWithParents(other.schema, prunedObject);
  const ownedFields = withNamedFields(owned, other.schema);
  yield;
  const keptFields = union(prunedFields, ownedFields);
  const unowned = difference(yield* fieldsWithParents(other.schema, convertedObject), keptFields);
  yield;
  const remaining = removeFields(other.schema, convertedObject, unowned);
  return targetSchema.convertTo(other.convertFrom(remaining));
}

function* fieldsWithParents(schema: Schema, value: unknown): Steps<FieldSet> {
  yield;
  const fields = toFieldSet(schema, value);
  yield;
  const withParents = withNamedFields(fields, schema);
  yield;
  return withParents;
}

function versionedSchemaOf(write: WriteContext, apiVersion: string): VersionedSchema | undefined {
  if (apiVersion !== write.manager.apiVersion) return write.versionedSchema(apiVersion);
  return { schema: write.schema, convertTo: (object) => object, convertFrom: (object) => object };
}

/** Creates the 409 response of a conflicting apply, with one cause for each of the first fields. */
export function applyConflict(conflicts: readonly Conflict[]): StatusError {
  const sorted = conflicts
    .map(({ manager, fields }) => ({ manager: printManager(manager), fields }))
    .sort((a, b) => (a.manager < b.manager ? -1 : 1));
  const shown: { manager: string; fields: string[] }[] = [];
  let left = maxConflicts;
  for (const { manager, fields } of sorted) {
    if (left === 0) break;
    const paths = fieldPaths(fields).take(left).map(formatShortPath).toArray();
    shown.push({ manager, fields: paths });
    left -= paths.length;
  }
  const causes = shown.flatMap(({ manager, fields }) =>
    fields.map((field) => ({ reason: 'FieldManagerConflict', message: `conflict with ${manager}`, field })),
  );
  const count = conflicts.reduce((sum, { fields }) => sum + countPaths(fields), 0);
  return statusError(409, 'Conflict', conflictMessage(shown, count), { causes });
}

const maxConflicts = 1_000;
const maxPathLength = 1024;

function formatShortPath(path: readonly string[]): string {
  let text = '';
  for (const element of path) {
    if (text.length > maxPathLength) break;
    text += formatElement(element.length > maxPathLength ? `f:${element.slice(2, maxPathLength)}` : element);
  }
  return shortenText(text, maxPathLength);
}

function conflictMessage(conflicts: readonly { manager: string; fields: string[] }[], count: number): string {
  if (count === 1)
    return `Apply failed with 1 conflict: conflict with ${conflicts[0]!.manager}: ${conflicts[0]!.fields[0]}`;
  const lines = conflicts.flatMap(({ manager, fields }) => [
    `conflicts with ${manager}:`,
    ...fields.map((field) => `- ${field}`),
  ]);
  return `Apply failed with ${count} conflicts: ${lines.join('\n')}`;
}

function printManager({ name, subresource, operation, apiVersion }: FieldManager): string {
  const subresourceText = subresource === '' ? '' : ` with subresource ${JSON.stringify(subresource)}`;
  const versionText = operation === 'Update' ? ` using ${apiVersion}` : '';
  return `${JSON.stringify(name)}${subresourceText}${versionText}`;
}
