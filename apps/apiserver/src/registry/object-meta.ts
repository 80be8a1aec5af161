import { randomUUID } from 'node:crypto';
import {
  badRequest,
  conflict,
  fieldInvalid,
  type GroupResource,
  invalid,
  type KubeObject,
  type ObjectMeta,
  StatusError,
} from '@wherry/apimachinery';
import type { Served } from './served.ts';

/** Formats a time as metav1.Time: RFC 3339 with whole seconds. */
export function formatMetaTime(now: Date): string {
  return `${now.toISOString().slice(0, 19)}Z`;
}

export function groupResource(served: Served): GroupResource {
  return { group: served.resource.group, resource: served.resource.plural };
}

/** Checks that the namespace of the body matches the URL, and sets it if it is missing. */
export function ensureNamespaceMatches(served: Served, meta: ObjectMeta, namespace: string): void {
  if (!served.resource.namespaced) {
    delete meta.namespace;
    return;
  }
  if (meta.namespace === undefined || meta.namespace === '') meta.namespace = namespace;
  if (meta.namespace !== namespace) {
    throw badRequest('the namespace of the provided object does not match the namespace sent on the request');
  }
}

/** Sets the metadata that only the server sets on a new object. */
export function initObjectMeta(meta: ObjectMeta, now: Date): void {
  delete meta.resourceVersion;
  delete meta.selfLink;
  delete meta.deletionTimestamp;
  delete meta.deletionGracePeriodSeconds;
  delete meta.managedFields;
  meta.uid = randomUUID();
  meta.creationTimestamp = formatMetaTime(now);
}

/** Removes repetitions of an owner reference, with upstream's warning. */
export function removeRepeatedOwners(meta: ObjectMeta, warn: ((text: string) => void) | undefined): void {
  const references = meta.ownerReferences ?? [];
  if (references.length < 2) return;
  const groups = [
    ...Map.groupBy(references, (reference) =>
      JSON.stringify(Object.entries(reference).toSorted(([a], [b]) => (a < b ? -1 : 1))),
    ).values(),
  ];
  if (groups.length === references.length) return;
  meta.ownerReferences = groups.map(([first]) => first!);
  const uids = groups.filter((group) => group.length > 1).map(([first]) => first!.uid);
  warn?.(`.metadata.ownerReferences contains duplicate entries; duplicate UID(s) observed: ${uids.join(', ')}`);
}

/**
 * Restores the metadata that an update cannot change.
 * @param isPrecondition whether a different UID is a failed precondition (409), as for a complete object. For a patch,
 * it is the change of an immutable field (422).
 */
export function keepSystemMetadata(served: Served, object: KubeObject, old: KubeObject, isPrecondition = true): void {
  const meta = object.metadata;
  const before = old.metadata;
  if (meta.uid !== undefined && meta.uid !== '' && meta.uid !== before.uid) {
    if (!isPrecondition)
      throw invalid(served.resource, before.name, [fieldInvalid('metadata.uid', meta.uid, 'field is immutable')]);
    throw otherUidError(served, before.name, meta.uid, before.uid);
  }
  meta.uid = before.uid;
  meta.creationTimestamp = before.creationTimestamp;
  // Validation refuses an update that tries to start a deletion or to change its grace period.
  meta.deletionTimestamp = before.deletionTimestamp ?? meta.deletionTimestamp;
  meta.deletionGracePeriodSeconds ??= before.deletionGracePeriodSeconds;
  meta.generation = before.generation;
  delete meta.selfLink;
  if (before.generateName !== undefined && meta.generateName === undefined) meta.generateName = before.generateName;
}

/** Returns the conflict for a write that is meant for another object with the same name. */
export function otherUidError(served: Served, name: string, sentUid = '', storedUid = ''): StatusError {
  const why = `Precondition failed: UID in precondition: ${sentUid}, UID in object meta: ${storedUid}`;
  return conflict(groupResource(served), name, why);
}
