import { isMap, type JsonMap } from '@wherry/apimachinery';
import type { Unstructured } from '../../resources/unstructured.ts';

export interface ManagedFieldsEntry {
  readonly manager: string;
  readonly operation: string;
  readonly subresource?: string;
  readonly apiVersion?: string;
  readonly fieldsV1?: JsonMap;
}

const lastAppliedPath = ['f:metadata', 'f:annotations', 'f:kubectl.kubernetes.io/last-applied-configuration'];

export function managedFieldsOf(object: Unstructured): readonly ManagedFieldsEntry[] {
  return (object.metadata['managedFields'] ?? []) as ManagedFieldsEntry[];
}

/** Returns the field managers that own the last-applied-configuration annotation through the given operation. */
export function lastAppliedOwners(object: Unstructured, operation: 'Apply' | 'Update'): readonly string[] {
  return managedFieldsOf(object)
    .filter((entry) => entry.operation === operation && ownsField(entry.fieldsV1, lastAppliedPath))
    .map(({ manager }) => manager);
}

function ownsField(fields: unknown, path: readonly string[]): boolean {
  let at = fields;
  for (const name of path) {
    if (!isMap(at)) return false;
    at = at[name];
  }
  return at !== undefined;
}

/**
 * Transfers the fields that the client-side manager `from` owns to the server-side manager `to`. Without the transfer,
 * a field that was removed from the manifest would remain forever, because its old owner never writes again.
 * @returns the new managed fields, or undefined if there is nothing to transfer
 */
export function transferFieldOwnership(
  entries: readonly ManagedFieldsEntry[],
  from: readonly string[],
  to: string,
): readonly ManagedFieldsEntry[] | undefined {
  let current = entries;
  for (const manager of new Set(from)) {
    const isOld = (entry: ManagedFieldsEntry): boolean =>
      entry.manager === manager && entry.operation === 'Update' && !entry.subresource;
    const old = current.find(isOld);
    if (!old) continue;
    const existing = current.find((e) => e.manager === to && e.operation === 'Apply' && !e.subresource);
    const target = existing ?? old;
    const source = current.find((entry) => isOld(entry) && entry.apiVersion === target.apiVersion);
    const fieldsV1 =
      source && source !== target ? mergeFields(target.fieldsV1 ?? {}, source.fieldsV1 ?? {}) : target.fieldsV1;
    const newOwner: ManagedFieldsEntry = {
      ...target,
      manager: to,
      operation: 'Apply',
      ...(fieldsV1 ? { fieldsV1 } : {}),
    };
    const kept = current.filter((entry) => entry === target || !isOld(entry));
    current = kept.map((entry) => (entry === target ? newOwner : entry));
  }
  return current === entries ? undefined : current;
}

function mergeFields(a: JsonMap, b: JsonMap): JsonMap {
  const both: JsonMap = { ...a };
  for (const [key, value] of Object.entries(b)) {
    const other = both[key];
    both[key] = isMap(other) && isMap(value) ? mergeFields(other, value) : value;
  }
  return both;
}
