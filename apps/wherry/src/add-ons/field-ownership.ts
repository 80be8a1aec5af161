import { addOnNames, type Resource } from '@wherry/api';
import type { KubeObject, ManagedFieldsEntry } from '@wherry/apimachinery';
import {
  decodeStoredManagers,
  difference,
  toFieldSet,
  formatFieldPaths,
  formatManagers,
  type FieldManager,
  type FieldSet,
} from '@wherry/apimachinery/managed-fields';
import { statusOf } from '@wherry/command-line';
import type { AddOn } from './add-on-list.ts';
import { type AddOnRecord, addOnFieldManager } from './add-on-record.ts';

/** Field manager of `wherry apply` and `kubectl apply`, with which earlier versions created add-ons. */
const clientSideManager = 'kubectl-client-side-apply';

/** A field of an add-on's object that a user has changed or removed. Updates of the add-on leave it unchanged. */
export interface KeptField {
  /** Path such as `.spec.replicas`. */
  readonly field: string;
  /** Field manager that set the value, or undefined if the field was removed. */
  readonly owner: string | undefined;
}

/**
 * Creator of an object: the add-on, an earlier version of Wherry that did not record it (`released`), or another
 * client.
 */
export type ObjectCreator = 'add-on' | 'released' | 'other';

export function objectCreatorOf(live: KubeObject, addOn: AddOn, record: AddOnRecord): ObjectCreator {
  const managers = managersOf(live);
  // The label is missing if an update failed after it had taken over the fields, or if a user removed it.
  const isOwn = live.metadata.labels?.[addOnNames.label] === addOn.name || managers.some(isAddOnManager);
  if (isOwn) return 'add-on';
  const isReleased = addOn.isReleased === true && record.applied === undefined;
  return isReleased && managers.some(isClientSide) ? 'released' : 'other';
}

/**
 * Returns the managed fields of an object with the add-on as the owner of all fields that an earlier version applied.
 */
export function takeOverFields(live: KubeObject): ManagedFieldsEntry[] {
  return formatManagers(
    managersOf(live).map((manager) =>
      isClientSide(manager) ? { ...manager, name: addOnFieldManager, operation: 'Apply' } : manager,
    ),
  );
}

/**
 * Returns the fields that users have removed: the object had them after the last update, and the manifest has them
 * still.
 */
export function fieldsRemovedByUsers(
  { schema }: Resource,
  { manifest, live, previous }: { manifest: KubeObject; live: KubeObject; previous: FieldSet },
): FieldSet {
  return difference(intersection(previous, toFieldSet(schema, manifest)), toFieldSet(schema, live));
}

/**
 * Returns the fields to record after an update: fields of the manifest that the object has, or that users have removed.
 */
export function fieldsToRecord(
  { schema }: Resource,
  { manifest, live, removed }: { manifest: KubeObject; live: KubeObject; removed: FieldSet },
): FieldSet {
  const wanted = toFieldSet(schema, manifest);
  const missing = difference(difference(wanted, toFieldSet(schema, live)), removed);
  return difference(wanted, missing);
}

/** Returns the paths of removed fields. Fields below another removed field are omitted. */
export function toKeptFields(removed: FieldSet): KeptField[] {
  const paths = formatFieldPaths(removed);
  const isBelow = (path: string, parent: string): boolean =>
    path !== parent && path.startsWith(parent) && '.['.includes(path.charAt(parent.length));
  return paths
    .filter((path) => !paths.some((parent) => isBelow(path, parent)))
    .map((field) => ({ field, owner: undefined }));
}

/** Returns the fields of other managers that prevented an apply, or none if the error has another reason. */
export function fieldConflictsOf(error: unknown): KeptField[] {
  const causes = statusOf(error)?.details?.causes ?? [];
  return causes.flatMap(({ reason, field, message = '' }) => {
    const owner = /^conflict with ("(?:[^"\\]|\\.)*")/.exec(message)?.[1];
    if (reason !== 'FieldManagerConflict' || field === undefined || owner === undefined) return [];
    return [{ field, owner: JSON.parse(owner) as string }];
  });
}

function managersOf({ metadata }: KubeObject): FieldManager[] {
  return decodeStoredManagers(metadata.managedFields ?? []);
}

function isAddOnManager({ name, operation }: FieldManager): boolean {
  return name === addOnFieldManager && operation === 'Apply';
}

function isClientSide({ name, operation, subresource }: FieldManager): boolean {
  return name === clientSideManager && operation === 'Update' && subresource === '';
}

function intersection(a: FieldSet, b: FieldSet): FieldSet {
  return difference(a, difference(a, b));
}
