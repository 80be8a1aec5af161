import { addOnNames, splitApiVersion } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { emptyFieldSet, fieldsAtPaths, omitFields, type FieldSet } from '@wherry/apimachinery/managed-fields';
import { poll } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import { isStatusReason } from '@wherry/command-line';
import type { AddOn } from './add-on-list.ts';
import { type AddOnRecord, type AppliedObject, addOnFieldManager } from './add-on-record.ts';
import {
  fieldConflictsOf,
  toKeptFields,
  type KeptField,
  type ObjectCreator,
  objectCreatorOf,
  fieldsToRecord,
  fieldsRemovedByUsers,
  takeOverFields,
} from './field-ownership.ts';
import { addOnResourceOf } from './manifest.ts';

/** Maximum number of attempts if other clients change an object at the same time. */
const maxAttempts = 5;
/** These managers are no users: the vertical autoscaler sets the path of its webhook, and a controller sets replicas. */
const ownFieldManagers = ['vertical-pod-autoscaler', addOnNames.redundancyFieldManager];
const deletionTimeoutMs = 60_000;
const pollMs = 100;

export interface UpdateResult {
  readonly objects: readonly AppliedObject[];
  /** Messages about fields that users have changed, and about objects that could not be updated. */
  readonly messages: readonly string[];
  readonly failed: boolean;
}

interface UpdateOptions {
  readonly addOn: AddOn;
  readonly record: AddOnRecord;
  /** Whether to overwrite fields that users have changed, and objects that the add-on did not create. */
  readonly force: boolean;
}

/**
 * Applies the objects of an add-on, and deletes objects that only its previous manifest contained. If one object fails,
 * the others are still updated.
 */
export async function updateAddOn(
  client: RestClient,
  manifest: readonly KubeObject[],
  options: UpdateOptions,
): Promise<UpdateResult> {
  const { addOn, record, force } = options;
  const lives = await Promise.all(manifest.map((object) => getUnlessDeleted(client, object)));
  const owners = lives.map((live) => live && objectCreatorOf(live, addOn, record));
  const others = manifest.filter((_, index) => owners[index] === 'other' && !force);
  const messages = others.map((object) => `${describe(object)} already exists and does not belong to the add-on`);
  // If other software uses these names, and no object belongs to the add-on yet, nothing is applied.
  if (others.length > 0 && !owners.includes('add-on')) return { objects: [], messages, failed: true };
  const objects: AppliedObject[] = [];
  let failed = others.length > 0;
  for (const [index, object] of manifest.entries()) {
    if (others.includes(object)) continue;
    const previous = (record.applied?.objects ?? []).find((one) => isSame(one, object));
    try {
      const found = { live: lives[index], owner: owners[index], previous: previous?.fields };
      const { fields, kept } = await applyObject(client, object, { ...found, force });
      objects.push({ ...referenceOf(object), fields });
      messages.push(...kept.map((field) => describeKept(object, field)));
    } catch (error) {
      failed = true;
      messages.push(`${describe(object)}: ${(error as Error).message}`);
      // The object may exist, so it stays in the record.
      objects.push(previous ?? { ...referenceOf(object), fields: emptyFieldSet });
    }
  }
  const dropped = (record.applied?.objects ?? []).filter((one) => !manifest.some((object) => isSame(one, object)));
  const removal = await deleteAddOnObjects(client, dropped, options);
  return {
    objects: [...objects, ...removal.remaining],
    messages: [...messages, ...removal.messages],
    failed: failed || removal.remaining.length > 0,
  };
}

interface Found {
  readonly live: KubeObject | undefined;
  readonly owner: ObjectCreator | undefined;
  /** Fields that the object had after the last update. */
  readonly previous: FieldSet | undefined;
  readonly force: boolean;
}

/** Applies an object without the fields that users have changed or removed. */
async function applyObject(
  client: RestClient,
  manifest: KubeObject,
  { live, owner, previous = emptyFieldSet, force }: Found,
): Promise<{ fields: FieldSet; kept: KeptField[] }> {
  const resource = addOnResourceOf(manifest);
  const { name, namespace } = manifest.metadata;
  if (live !== undefined && owner === 'released') await takeOver(client, live);
  const removed =
    live === undefined || force ? emptyFieldSet : fieldsRemovedByUsers(resource, { manifest, live, previous });
  const kept = toKeptFields(removed);
  let configuration = omitFields(resource.schema, manifest, removed);
  for (let attempt = 1; ; attempt++) {
    try {
      const options = { type: 'apply', namespace, fieldManager: addOnFieldManager, force } as const;
      const applied = await client.resource(resource).patch(name, configuration, options);
      return { fields: fieldsToRecord(resource, { manifest, live: applied, removed }), kept };
    } catch (error) {
      const conflicts = fieldConflictsOf(error);
      if (conflicts.length === 0 || attempt === maxAttempts) throw error;
      kept.push(...conflicts.filter((conflict) => !ownFieldManagers.includes(conflict.owner ?? '')));
      const paths = conflicts.map(({ field }) => field);
      configuration = omitFields(resource.schema, configuration, fieldsAtPaths(resource.schema, configuration, paths));
    }
  }
}

/**
 * Makes the add-on the owner of the fields that an earlier version applied. Otherwise the fields would cause conflicts,
 * and would stay on the object after a later manifest no longer contains them.
 */
async function takeOver(client: RestClient, found: KubeObject): Promise<void> {
  const resource = client.resource(addOnResourceOf(found));
  const { name, namespace } = found.metadata;
  let live = found;
  for (let attempt = 1; ; attempt++) {
    const patch = [
      { op: 'replace', path: '/metadata/managedFields', value: takeOverFields(live) },
      { op: 'replace', path: '/metadata/resourceVersion', value: live.metadata.resourceVersion },
    ];
    try {
      await resource.patch(name, patch, { type: 'json', namespace, fieldManager: addOnFieldManager });
      return;
    } catch (error) {
      if (!isStatusReason(error, 'Conflict') || attempt === maxAttempts) throw error;
      live = await resource.get(name, { namespace });
    }
  }
}

/**
 * Returns all objects that an add-on can have: the objects in its manifest, and the recorded objects of the last
 * update.
 */
export function manifestAndRecordedObjects(manifest: readonly KubeObject[], { applied }: AddOnRecord): AppliedObject[] {
  const earlier = applied?.objects ?? [];
  const others = manifest.filter((object) => !earlier.some((one) => isSame(one, object)));
  return [...earlier, ...others.map((object) => ({ ...referenceOf(object), fields: emptyFieldSet }))];
}

/** Deletes objects if they belong to the add-on, in reverse order. Returns those that could not be deleted. */
export async function deleteAddOnObjects(
  client: RestClient,
  objects: readonly AppliedObject[],
  { addOn, record }: Pick<UpdateOptions, 'addOn' | 'record'>,
): Promise<{ messages: string[]; remaining: AppliedObject[] }> {
  const messages: string[] = [];
  const remaining: AppliedObject[] = [];
  for (const object of objects.toReversed()) {
    const { apiVersion, kind, name, namespace } = object;
    // The deletion of a definition would delete the objects of users.
    if (kind === 'CustomResourceDefinition') continue;
    const reference = { apiVersion, kind, metadata: { name, namespace } };
    try {
      const live = await getIfExists(client, reference);
      if (live === undefined) continue;
      if (objectCreatorOf(live, addOn, record) === 'other') {
        messages.push(`${describe(reference)} is kept, because it does not belong to the add-on`);
        continue;
      }
      const preconditions = { uid: live.metadata.uid };
      const options = { namespace, propagationPolicy: 'Background', preconditions } as const;
      await client.resource(addOnResourceOf(reference)).delete(name, options);
    } catch (error) {
      if (isStatusReason(error, 'NotFound')) continue;
      messages.push(`${describe(reference)}: ${(error as Error).message}`);
      remaining.unshift(object);
    }
  }
  return { messages, remaining };
}

/**
 * Returns an object if it exists. Waits until a deletion in progress is complete, for example after "addon disable".
 */
async function getUnlessDeleted(client: RestClient, object: KubeObject): Promise<KubeObject | undefined> {
  let live: KubeObject | undefined;
  const isSettled = async (): Promise<boolean> => {
    live = await getIfExists(client, object);
    return live?.metadata.deletionTimestamp === undefined;
  };
  if (await poll(isSettled, { timeoutMs: deletionTimeoutMs, intervalMs: pollMs })) return live;
  throw new Error(`${describe(object)} is still being deleted after ${deletionTimeoutMs / 1000} seconds`);
}

export async function getIfExists(client: RestClient, object: KubeObject): Promise<KubeObject | undefined> {
  const { name, namespace } = object.metadata;
  try {
    return await client.resource(addOnResourceOf(object)).get(name, { namespace });
  } catch (error) {
    if (isStatusReason(error, 'NotFound')) return undefined;
    throw error;
  }
}

function referenceOf({ apiVersion = '', kind = '', metadata }: KubeObject): Omit<AppliedObject, 'fields'> {
  return { apiVersion, kind, namespace: metadata.namespace, name: metadata.name };
}

/**
 * Whether a recorded object and an object of a manifest are the same one. Their API versions may differ, because a
 * newer manifest can use a newer version.
 */
function isSame(one: AppliedObject, object: KubeObject): boolean {
  const other = referenceOf(object);
  return (
    splitApiVersion(one.apiVersion).group === splitApiVersion(other.apiVersion).group &&
    one.kind === other.kind &&
    one.namespace === other.namespace &&
    one.name === other.name
  );
}

/** Returns a name for messages, such as `Deployment kube-system/cluster-dns`. */
function describe({ kind = '', metadata: { name, namespace } }: KubeObject): string {
  return `${kind} ${namespace === undefined ? '' : `${namespace}/`}${name}`;
}

function describeKept(object: KubeObject, { field, owner }: KeptField): string {
  const change = owner === undefined ? 'it was removed' : `it was changed by ${JSON.stringify(owner)}`;
  return `${describe(object)}: kept ${field} as it is, because ${change}`;
}
