import type { KubeObject, OwnerReference } from '@wherry/apimachinery';
import type { DeleteStep, PatchStep, Plan, PlannedEvent } from '../runner/plan.ts';

export interface GarbageCollectorView {
  /** The object to reconcile, and the name of its resource. */
  readonly item: CollectedObject;
  readonly owners: readonly OwnerState[];
  /** Objects with an owner reference to this object. */
  readonly dependents: readonly CollectedObject[];
}
export interface CollectedObject {
  readonly resource: string;
  readonly object: KubeObject;
}
export interface OwnerState {
  readonly reference: OwnerReference;
  /**
   * - `solid`: the owner exists and does not wait for its dependents.
   * - `waiting`: the owner is being deleted in the foreground and waits for this object.
   * - `absent`: the apiserver has no object with this name and uid.
   * - `elsewhere`: the owner is in another namespace, which counts as absent.
   * - `unknown`: the kind is not served, or the cache does not have the owner yet.
   * - `misplaced`: the owner is namespaced, but the object is cluster-scoped.
   */
  readonly state: 'solid' | 'waiting' | 'absent' | 'elsewhere' | 'unknown' | 'misplaced';
}

export const foregroundFinalizer = 'foregroundDeletion';
export const orphanFinalizer = 'orphan';
/** Delay before a retry if the state of an owner is unknown. */
const unknownKindMs = 30_000;

/** Deletes an object whose owners are all deleted, and processes the dependents of an object that is being deleted. */
export function reconcileGarbage(view: GarbageCollectorView): Plan {
  const { item, owners } = view;
  const { metadata } = item.object;
  if (metadata.deletionTimestamp !== undefined) {
    if (metadata.finalizers?.includes(orphanFinalizer) === true) return orphanDependents(view);
    if (metadata.finalizers?.includes(foregroundFinalizer) === true) return awaitDependents(view);
    return {};
  }
  if (owners.length === 0) return {};
  const events = owners
    .filter(({ state }) => state === 'misplaced' || state === 'elsewhere')
    .map(({ reference }) => invalidNamespace(item, reference));
  const gone = owners.filter(({ state }) => state === 'absent' || state === 'elsewhere' || state === 'waiting');
  if (gone.length < owners.length) {
    const requeueAfterMs = owners.some(({ state }) => state === 'unknown') ? unknownKindMs : undefined;
    if (gone.length === 0) return { events, requeueAfterMs };
    const dropped = new Set(gone.map(({ reference }) => reference.uid));
    return { events, requeueAfterMs, patch: [dropReferences(item, dropped)] };
  }
  return { events, ...collect(view) };
}

export function isDeletedInForeground(object: KubeObject): boolean {
  return (
    object.metadata.deletionTimestamp !== undefined &&
    object.metadata.finalizers?.includes(foregroundFinalizer) === true
  );
}

/** Deletes an object if all its owners are deleted or wait for its deletion. */
function collect({ item, owners, dependents }: GarbageCollectorView): Plan {
  const waited = owners.some(({ state }) => state === 'waiting');
  if (waited && dependents.length > 0) {
    // In a cycle of owners, all would wait for each other, so one of them must not block.
    const circular = dependents.some(({ object }) => isDeletedInForeground(object));
    return { patch: circular ? [stopBlocking(item)] : [], delete: [deletion(item, 'Foreground', !circular)] };
  }
  return { delete: [deletion(item, propagationPolicyOf(item.object.metadata.finalizers), true)] };
}

function propagationPolicyOf(finalizers: readonly string[] | undefined): 'Orphan' | 'Foreground' | 'Background' {
  if (finalizers?.includes(orphanFinalizer)) return 'Orphan';
  if (finalizers?.includes(foregroundFinalizer)) return 'Foreground';
  return 'Background';
}

function orphanDependents({ item, dependents }: GarbageCollectorView): Plan {
  const owner = new Set([item.object.metadata.uid ?? '']);
  return {
    patch: [...dependents.map((dependent) => dropReferences(dependent, owner)), dropFinalizer(item, orphanFinalizer)],
  };
}

/**
 * Removes the finalizer foregroundDeletion when the object has no blocking dependents any more. The dependents
 * themselves are deleted by their own reconciles.
 */
function awaitDependents({ item, dependents }: GarbageCollectorView): Plan {
  const { uid } = item.object.metadata;
  const blocked = dependents.some(({ object }) =>
    object.metadata.ownerReferences?.some((owner) => owner.uid === uid && owner.blockOwnerDeletion === true),
  );
  return blocked ? {} : { patch: [dropFinalizer(item, foregroundFinalizer)] };
}

function dropReferences(item: CollectedObject, uids: ReadonlySet<string>): PatchStep {
  const ownerReferences = item.object.metadata.ownerReferences?.filter((owner) => !uids.has(owner.uid));
  return patch(item, { ownerReferences });
}

function stopBlocking(item: CollectedObject): PatchStep {
  const ownerReferences = item.object.metadata.ownerReferences?.map((owner) => ({
    ...owner,
    blockOwnerDeletion: false,
  }));
  return patch(item, { ownerReferences });
}

function dropFinalizer(item: CollectedObject, finalizer: string): PatchStep {
  return patch(item, { finalizers: item.object.metadata.finalizers?.filter((one) => one !== finalizer) });
}

/** Patches the metadata of an object. The patch contains the resource version, because it replaces complete lists. */
function patch({ resource, object }: CollectedObject, change: Partial<KubeObject['metadata']>): PatchStep {
  const { namespace, name, uid, resourceVersion } = object.metadata;
  return { resource, namespace, name, uid, type: 'merge', patch: { metadata: { ...change, uid, resourceVersion } } };
}

/**
 * Deletes an object. With `unchanged`, the deletion fails if the object has changed in the meantime, because it may
 * have a new owner.
 */
function deletion(
  { resource, object }: CollectedObject,
  policy: DeleteStep['propagationPolicy'],
  unchanged: boolean,
): DeleteStep {
  const { namespace, name, uid, resourceVersion } = object.metadata;
  const version = unchanged ? resourceVersion : undefined;
  return { resource, namespace, name, uid, resourceVersion: version, propagationPolicy: policy };
}

function invalidNamespace({ object }: CollectedObject, { apiVersion, kind, name, uid }: OwnerReference): PlannedEvent {
  const { namespace = '' } = object.metadata;
  const owner = `${apiVersion}/${kind}, namespace: ${namespace}, name: ${name}, uid: ${uid}`;
  const message = `ownerRef [${owner}] does not exist in namespace "${namespace}"`;
  return { about: object, type: 'Warning', reason: 'OwnerRefInvalidNamespace', message };
}
