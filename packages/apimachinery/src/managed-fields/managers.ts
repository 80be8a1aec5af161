import { compareText } from '../json.ts';
import type { ManagedFieldsEntry } from '../meta.ts';
import { difference, equalFieldSets, isEmptyFieldSet, sortFieldSet, unionOfAll, type FieldSet } from './field-set.ts';
import { parseFieldSet } from './parse.ts';

/** A decoded entry of metadata.managedFields. */
export interface FieldManager {
  readonly name: string;
  readonly operation: 'Apply' | 'Update';
  /** The API version to which the field paths belong. */
  readonly apiVersion: string;
  readonly subresource: string;
  /** The time of the last change, in the format of metav1.Time. */
  readonly time: string | undefined;
  readonly fields: FieldSet;
}

export type FieldManagerId = Pick<FieldManager, 'name' | 'operation' | 'apiVersion' | 'subresource'>;

/**
 * Whether two entries belong to the same manager. A manager that applies configurations has one entry for all API
 * versions. Other managers have one entry for each version.
 */
export function isSameManager(a: FieldManagerId, b: FieldManagerId): boolean {
  return (
    a.name === b.name &&
    a.operation === b.operation &&
    a.subresource === b.subresource &&
    (a.operation === 'Apply' || a.apiVersion === b.apiVersion)
  );
}

function managerKey({ name, operation, apiVersion, subresource }: FieldManagerId): string {
  return JSON.stringify([operation, name, subresource, operation === 'Apply' ? '' : apiVersion]);
}

/** Fields whose owners are not tracked, as in upstream. Every object has them, and only the server changes them. */
const systemFields: FieldSet = {
  'f:apiVersion': {},
  'f:kind': {},
  'f:metadata': {
    '.': {},
    'f:clusterName': {},
    'f:creationTimestamp': {},
    'f:generation': {},
    'f:managedFields': {},
    'f:name': {},
    'f:namespace': {},
    'f:resourceVersion': {},
    'f:selfLink': {},
    'f:uid': {},
  },
};

export function withoutSystemFields(set: FieldSet): FieldSet {
  return difference(set, systemFields);
}

/** Decodes the managedFields of a stored object. The server has written them, so they need no validation. */
export function decodeStoredManagers(entries: readonly ManagedFieldsEntry[]): FieldManager[] {
  return entries.map((entry) => toFieldManager(entry, (entry.fieldsV1 ?? {}) as FieldSet));
}

/**
 * Parses the managedFields that a client sent.
 * @returns undefined if the list is empty or one of its entries is invalid
 */
export function parseManagers(entries: readonly ManagedFieldsEntry[] | undefined): FieldManager[] | undefined {
  if (entries === undefined || entries.length === 0) return undefined;
  const managers = new Map<string, FieldManager>();
  for (const entry of entries) {
    const isKnownOperation = entry.operation === 'Apply' || entry.operation === 'Update';
    if (!isKnownOperation || (entry.apiVersion ?? '') === '' || entry.fieldsType !== 'FieldsV1') return undefined;
    const fields = parseFieldSet(entry.fieldsV1 ?? {});
    if (fields === undefined) return undefined;
    const manager = toFieldManager(entry, fields);
    managers.set(managerKey(manager), manager);
  }
  return [...managers.values()];
}

function toFieldManager(entry: ManagedFieldsEntry, fields: FieldSet): FieldManager {
  return {
    name: entry.manager ?? '',
    operation: entry.operation === 'Apply' ? 'Apply' : 'Update',
    apiVersion: entry.apiVersion ?? '',
    subresource: entry.subresource ?? '',
    time: entry.time,
    fields,
  };
}

/** Encodes the managers as metadata.managedFields, in upstream's order. */
export function formatManagers(managers: readonly FieldManager[]): ManagedFieldsEntry[] {
  const ordered = managers.length > 1 ? [...managers].sort(compareManagers) : managers;
  return ordered.map((manager) => ({
    ...(manager.name === '' ? {} : { manager: manager.name }),
    operation: manager.operation,
    apiVersion: manager.apiVersion,
    ...(manager.time === undefined ? {} : { time: manager.time }),
    fieldsType: 'FieldsV1',
    fieldsV1: manager.fields,
    ...(manager.subresource === '' ? {} : { subresource: manager.subresource }),
  }));
}

function compareManagers(a: FieldManager, b: FieldManager): number {
  return (
    compareText(a.operation, b.operation) ||
    compareText(a.time ?? '', b.time ?? '') ||
    compareText(a.name, b.name) ||
    compareText(a.apiVersion, b.apiVersion) ||
    compareText(a.subresource, b.subresource)
  );
}

/**
 * Replaces the fields of a manager.
 * @returns undefined if it owns no field any more
 */
export function withManagerFields(manager: FieldManager, fields: FieldSet): FieldManager | undefined {
  if (fields === manager.fields) return manager;
  return isEmptyFieldSet(fields) ? undefined : { ...manager, fields: sortFieldSet(fields) };
}

/** Compares managers without their times. */
export function equalManagers(a: readonly FieldManager[], b: readonly FieldManager[]): boolean {
  if (a.length !== b.length) return false;
  const others = new Map(b.map((manager) => [managerKey(manager), manager]));
  return a.every((manager) => {
    const other = others.get(managerKey(manager));
    return (
      other !== undefined && other.apiVersion === manager.apiVersion && equalFieldSets(other.fields, manager.fields)
    );
  });
}

const maxUpdateManagers = 10;
const ancientChangesManager = 'ancient-changes';

/**
 * Limits the number of entries with operation Update. The oldest entries of the same API version are merged, like
 * upstream.
 */
export function capUpdateManagers(managers: FieldManager[]): FieldManager[] {
  const updaters = managers.filter(({ operation }) => operation === 'Update');
  if (updaters.length <= maxUpdateManagers) return managers;
  updaters.sort((a, b) => compareText(a.time ?? '', b.time ?? '') || compareText(a.name, b.name));
  const oldestByVersion = new Map<string, FieldManager[]>();
  let count = updaters.length;
  for (const updater of updaters) {
    if (count <= maxUpdateManagers) break;
    const oldest = oldestByVersion.get(updater.apiVersion);
    if (oldest === undefined) oldestByVersion.set(updater.apiVersion, [updater]);
    else {
      oldest.push(updater);
      count--;
    }
  }
  const remaining = new Set(managers);
  for (const oldest of oldestByVersion.values()) {
    if (oldest.length === 1) continue;
    for (const updater of oldest) remaining.delete(updater);
    const fields = sortFieldSet(unionOfAll(oldest.map((updater) => updater.fields)));
    remaining.add({ ...oldest.at(-1)!, name: ancientChangesManager, subresource: '', fields });
  }
  return [...remaining];
}
