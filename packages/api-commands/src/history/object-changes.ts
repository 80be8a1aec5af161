import type { ManagedFieldsEntry } from '@wherry/apimachinery';
import type { Unstructured } from '@wherry/kubectl/resources';
import { fieldChanges, type FieldChange } from './field-changes.ts';

export interface ObjectChange {
  readonly type: 'created' | 'changed' | 'deleted';
  /** The current object. For a deleted object, its state at the earlier time. */
  readonly object: Unstructured;
  /**
   * Field managers that changed the object. Empty for deleted objects, because the API does not record who deleted
   * them.
   */
  readonly managers: readonly string[];
  /** The time of the last change, or undefined if it is not known. */
  readonly time: string | undefined;
  /** The changed fields. Empty if the object was created or deleted. */
  readonly fields: readonly FieldChange[];
}

/** Compares the objects of one type at two times. */
export function objectChanges(before: readonly Unstructured[], after: readonly Unstructured[]): ObjectChange[] {
  const old = new Map(before.map((object) => [object.metadata.uid, object]));
  const current = new Set(after.map(({ metadata }) => metadata.uid));
  const deleted = before
    .filter(({ metadata }) => !current.has(metadata.uid))
    .map((object): ObjectChange => ({ type: 'deleted', object, managers: [], time: undefined, fields: [] }));
  const others = after.flatMap((object) => {
    const previous = old.get(object.metadata.uid);
    return previous === undefined ? [creationOf(object)] : changeOf(previous, object);
  });
  return [...deleted, ...others].toSorted(compareByName);
}

function compareByName(a: ObjectChange, b: ObjectChange): number {
  if (nameOf(a) === nameOf(b)) return 0;
  return nameOf(a) < nameOf(b) ? -1 : 1;
}

const nameOf = ({ object: { metadata } }: ObjectChange): string => `${metadata.namespace ?? ''}/${metadata.name}`;

function creationOf(object: Unstructured): ObjectChange {
  const { creationTimestamp: time } = object.metadata;
  const first = managedFieldsOf(object).filter((entry) => entry.time === time && !entry.subresource);
  return { type: 'created', object, managers: managersOf(first), time, fields: [] };
}

function changeOf(before: Unstructured, after: Unstructured): ObjectChange[] {
  if (before.metadata.resourceVersion === after.metadata.resourceVersion) return [];
  const fields = fieldChanges(before, after);
  if (fields.length === 0) return [];
  const written = writtenSince(managedFieldsOf(before), managedFieldsOf(after));
  const time = written.reduce<string | undefined>(
    (last, entry) => (entry.time !== undefined && (last === undefined || entry.time > last) ? entry.time : last),
    undefined,
  );
  return [{ type: 'changed', object: after, managers: managersOf(written), time, fields }];
}

/**
 * Returns the `managedFields` entries of the managers that have written the object since the earlier time. Entries of
 * other managers can differ too, because a manager can lose fields to another one.
 */
function writtenSince(
  before: readonly ManagedFieldsEntry[],
  after: readonly ManagedFieldsEntry[],
): ManagedFieldsEntry[] {
  const newEntries = (textOf: (entry: ManagedFieldsEntry) => string): ManagedFieldsEntry[] => {
    const known = new Set(before.map(textOf));
    return after.filter((entry) => !known.has(textOf(entry)));
  };
  const later = newEntries(({ manager, operation, subresource, time }) =>
    JSON.stringify([manager, operation, subresource, time]),
  );
  // Times have whole seconds, so a second write may have the time of the first.
  return later.length > 0 ? later : newEntries((entry) => JSON.stringify(entry));
}

function managedFieldsOf({ metadata }: Unstructured): readonly ManagedFieldsEntry[] {
  return (metadata['managedFields'] ?? []) as readonly ManagedFieldsEntry[];
}

function managersOf(entries: readonly ManagedFieldsEntry[]): string[] {
  return [...new Set(entries.flatMap(({ manager }) => (manager ? [manager] : [])))];
}
