import { apiVersionOf, splitApiVersion, ValidatingAdmissionPolicyBinding, type Resource } from '@wherry/api';
import {
  decode,
  deepEqual,
  isMap,
  type KubeObject,
  type ManagedFieldsEntry,
  type ObjectSchema,
} from '@wherry/apimachinery';
import {
  emptyFieldSet,
  formatManagers,
  ListItemError,
  managersAfterUpdate,
  parseManagers,
  equalManagers,
  decodeStoredManagers,
  type FieldSet,
  type FieldManager,
  type VersionedSchema,
  type WriteContext,
} from '@wherry/apimachinery/managed-fields';
import { formatMetaTime } from '../registry/object-meta.ts';
import { findServed, type Registry } from '../registry/registry.ts';
import type { Served } from '../registry/served.ts';
import { storedManagersOf } from './stored-managers.ts';
import { withWebhookConversions, type ConvertSync } from './webhook-conversions.ts';
import type { WriteOptions } from './write-options.ts';

/** The field manager of the apiserver's own writes. */
const server = 'kube-apiserver';

/** Sets metadata.managedFields of a new object: its creator owns all fields. */
export function initManagedFields(registry: Registry, served: Served, object: KubeObject, options: WriteOptions): void {
  const write = fieldWriteContext(registry, served, '', options, 'Update');
  setFieldManagers(
    object,
    managersAfterWrite(write, [], emptyObject(served.resource.schema), withoutManagedFields(object)),
  );
}

/**
 * Updates metadata.managedFields after a write other than server-side apply. Clients may send managed fields
 * themselves. Invalid ones are ignored. An empty list or a single empty entry removes all of them, and the next
 * server-side apply creates new ones. Returns a promise only if a conversion webhook is called.
 */
export function updateManagedFields(
  registry: Registry,
  served: Served,
  object: KubeObject,
  old: KubeObject,
  subresource: string,
  options: WriteOptions,
): void | Promise<void> {
  const stored = old.metadata.managedFields;
  const sent = object.metadata.managedFields;
  const changed = sent !== undefined && subresource === '' && !deepEqual(sent, stored);
  object.metadata.managedFields = stored;
  if (changed && isReset(sent)) return setFieldManagers(object, []);
  const given = changed ? parseManagers(sent) : undefined;
  const managers = given ?? storedManagersOf(served.resource, old);
  if (managers.length === 0) return;
  const work = (convert?: ConvertSync) => {
    const write = fieldWriteContext(registry, served, subresource, options, 'Update', convert);
    return managersAfterWrite(write, managers, asWritten(served, old), asWritten(served, object));
  };
  const finish = (after: readonly FieldManager[]) => {
    if (after !== managers || given !== undefined) setFieldManagers(object, after);
  };
  if (!served.converter) return finish(work());
  return withWebhookConversions(work).then(finish, (error: unknown) => {
    // As in upstream, the write succeeds without managed fields.
    registry.log.warn({ err: error, name: object.metadata.name }, 'managed fields were dropped');
    setFieldManagers(object, []);
  });
}

function isReset(sent: readonly ManagedFieldsEntry[]): boolean {
  return sent.length === 0 || (sent.length === 1 && Object.values(sent[0]!).every((value) => value === undefined));
}

/** Returns the field managers after a write. As in upstream, a list with duplicate keys leaves them unchanged. */
export function managersAfterWrite(
  write: WriteContext,
  managers: readonly FieldManager[],
  before: unknown,
  after: unknown,
): readonly FieldManager[] {
  try {
    return managersAfterUpdate(write, managers, before, after);
  } catch (error) {
    if (error instanceof ListItemError) return managers;
    throw error;
  }
}

export function setFieldManagers(object: KubeObject, managers: readonly FieldManager[]): void {
  if (managers.length > 0) object.metadata.managedFields = formatManagers(managers);
  else delete object.metadata.managedFields;
}

/** Whether two objects have the same field managers, except for times. A change of the times alone is not stored. */
export function haveSameFieldManagers(a: KubeObject, b: KubeObject): boolean {
  const mine = a.metadata.managedFields ?? [];
  const theirs = b.metadata.managedFields ?? [];
  return mine === theirs || equalManagers(decodeStoredManagers(mine), decodeStoredManagers(theirs));
}

export function fieldWriteContext(
  registry: Registry,
  served: Served,
  subresource: string,
  options: WriteOptions,
  operation: FieldManager['operation'],
  convertNow?: ConvertSync,
): WriteContext {
  const { resource } = served;
  const apiVersion = apiVersionOf(resource);
  return {
    manager: { name: options.manager ?? server, operation, apiVersion, subresource },
    schema: resource.schema,
    versionedSchema: (other) => viewOf(registry, served, other, convertNow),
    resetFields: resetFields(resource, subresource),
    now: formatMetaTime(options.now),
  };
}

/**
 * Returns the schema of another version of the resource, with functions for the conversion. Returns undefined if the
 * version does not exist.
 */
function viewOf(
  registry: Registry,
  served: Served,
  apiVersion: string,
  convertNow: ConvertSync | undefined,
): VersionedSchema | undefined {
  const { group, version } = splitApiVersion(apiVersion);
  const other = served.versions?.get(apiVersion) ?? findServed(registry, group, version, served.resource.plural);
  if (other === undefined || other.cache !== served.cache) return undefined;
  return {
    schema: other.resource.schema,
    convertTo: convert(served, other, convertNow),
    convertFrom: convert(other, served, convertNow),
  };
}

function convert(from: Served, to: Served, convertNow?: ConvertSync): (object: unknown) => unknown {
  return (object) => {
    // `object` may be a part of an object, without fields that conversions need.
    const whole = decode(from.resource.schema, object).object as KubeObject;
    if (to.converter) return convertNow!(to, to.converter, whole);
    const hub = from.conversion ? from.conversion.toStorage(whole) : whole;
    const converted = to.conversion ? to.conversion.fromStorage(hub) : hub;
    return { ...converted, apiVersion: apiVersionOf(to.resource) };
  };
}

/**
 * Returns the object without managed fields. A built-in object without a status gets an empty one, because upstream's
 * Go types always encode it.
 */
function asWritten(served: Served, object: KubeObject): KubeObject {
  const bare = withoutManagedFields(object);
  return served.resource.subresources.includes('status') && !served.resource.custom
    ? ({ status: {}, ...bare } as KubeObject)
    : bare;
}

/** Returns the object without managed fields and resourceVersion. It shares all other parts. */
export function withoutManagedFields(object: KubeObject): KubeObject {
  const { managedFields: _fields, resourceVersion: _version, ...metadata } = object.metadata;
  return { ...object, metadata: metadata as KubeObject['metadata'] };
}

const empties = new WeakMap<ObjectSchema, KubeObject>();

/**
 * Returns the fields that Go encodes for an empty object of a kind. The result is shared, so it must not be changed.
 */
export function emptyObject(schema: ObjectSchema): KubeObject {
  let empty = empties.get(schema);
  if (empty === undefined) {
    const object = decode(schema, {}).object as KubeObject;
    empty = { ...object, metadata: isMap(object.metadata) ? object.metadata : { name: '' } };
    // Unlike other required lists, Go omits this one if it is empty. So a writer adds the list, not only its items.
    if (schema === ValidatingAdmissionPolicyBinding)
      delete (empty as { spec?: { validationActions?: unknown } }).spec?.validationActions;
    empties.set(schema, empty);
  }
  return empty;
}

const spec: FieldSet = { 'f:spec': {} };
const status: FieldSet = { 'f:status': {} };
const specAndMetadata: FieldSet = { 'f:metadata': {}, 'f:spec': {} };

/**
 * The fields that a status update cannot change, by resource. For all others, this is only `spec`. The source is
 * GetResetFields in upstream's strategies.
 */
const ofStatus: Readonly<Record<string, FieldSet>> = {
  '/pods': { 'f:metadata': { 'f:deletionTimestamp': {}, 'f:ownerReferences': {} }, 'f:spec': {} },
  'apps/deployments': { 'f:metadata': { 'f:labels': {} }, 'f:spec': {} },
  'admissionregistration.k8s.io/validatingadmissionpolicies': specAndMetadata,
  'apiextensions.k8s.io/customresourcedefinitions': specAndMetadata,
  'apiregistration.k8s.io/apiservices': specAndMetadata,
  'flowcontrol.apiserver.k8s.io/flowschemas': specAndMetadata,
  'flowcontrol.apiserver.k8s.io/prioritylevelconfigurations': specAndMetadata,
  'networking.k8s.io/servicecidrs': specAndMetadata,
  'resource.k8s.io/devicetaintrules': specAndMetadata,
  'resource.k8s.io/resourceclaims': specAndMetadata,
  'storage.k8s.io/volumeattachments': specAndMetadata,
  'storagemigration.k8s.io/storageversionmigrations': specAndMetadata,
};

/**
 * Returns the fields that a write to a resource or subresource cannot change. The writer does not become their manager.
 */
function resetFields(resource: Resource, subresource: string): FieldSet {
  const id = `${resource.group}/${resource.plural}`;
  if (subresource === 'status') return resource.custom ? specAndMetadata : (ofStatus[id] ?? spec);
  if (subresource !== '' || !resource.subresources.includes('status')) return emptyFieldSet;
  return id === 'certificates.k8s.io/certificatesigningrequests' ? { ...spec, ...status } : status;
}
