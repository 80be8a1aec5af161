import {
  alwaysWritten,
  boolean,
  fieldsV1,
  int64,
  list,
  map,
  object,
  optional,
  pointer,
  required,
  stored,
  string,
  time,
  type Static,
  type TypedField,
} from './schema.ts';

export const ManagedFieldsEntry = object('io.k8s.apimachinery.pkg.apis.meta.v1.ManagedFieldsEntry', {
  apiVersion: optional(string, 'API version of the object in which the fields are listed.'),
  fieldsType: optional(string, 'Format of the field list. The only one is FieldsV1.'),
  fieldsV1: optional(fieldsV1, 'Fields that the manager has set.'),
  manager: optional(string, 'Name of the client that manages the fields.'),
  operation: optional(string, 'Apply for server-side apply, or Update for all other requests.'),
  subresource: optional(string, 'Subresource that was used, such as status. Empty for the object itself.'),
  time: optional(time, 'Time when the manager last changed the list.'),
});
export type ManagedFieldsEntry = Static<typeof ManagedFieldsEntry>;

export const OwnerReference = object(
  'io.k8s.apimachinery.pkg.apis.meta.v1.OwnerReference',
  {
    apiVersion: required(string, 'API group and version of the owner.'),
    blockOwnerDeletion: pointer(
      boolean,
      'Whether foreground deletion of the owner must wait until this object is deleted.',
    ),
    controller: pointer(boolean, 'Whether the owner is the controller that manages this object.'),
    kind: required(string, 'Kind of the owner.'),
    name: required(string, 'Name of the owner.'),
    uid: required(string, 'UID of the owner.'),
  },
  { mapType: 'atomic' },
);
export type OwnerReference = Static<typeof OwnerReference>;

export const ObjectMeta = object(
  'io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta',
  {
    annotations: optional(
      map(string),
      'Arbitrary metadata for tools, as keys and values. Objects cannot be selected by their annotations.',
    ),
    creationTimestamp: optional(
      time,
      'CreationTimestamp is a timestamp that the server sets when it creates the object.',
    ),
    deletionGracePeriodSeconds: pointer(
      int64,
      'Time in seconds that the object has to terminate gracefully before it is removed. Set when its deletion is requested.',
    ),
    deletionTimestamp: optional(
      time,
      'Time at which the object will be removed. Set by the server when its deletion is requested.',
    ),
    finalizers: optional(
      list(string, { listType: 'set', patchStrategy: 'merge' }),
      'Identifiers of components that have work to do before the object can be removed. Each removes its entry when it is done.',
    ),
    generateName: optional(
      string,
      'Prefix for the name of the object. The server adds a unique suffix if name is not set.',
    ),
    generation: optional(int64, 'Sequence number that increases with each change of the desired state.'),
    labels: optional(map(string), 'Keys and values for organizing and selecting objects.'),
    managedFields: optional(
      list(ManagedFieldsEntry, { listType: 'atomic' }),
      'Fields of the object that each manager (user or component) has set. Used by server-side apply.',
    ),
    name: stored(
      string,
      'Name of the object, which must be unique for its kind in the namespace. It cannot be changed.',
    ),
    namespace: optional(string, 'Namespace of the object. It cannot be changed.'),
    ownerReferences: optional(
      list(OwnerReference, { listType: 'map', mapKeys: ['uid'], patchStrategy: 'merge', patchMergeKey: 'uid' }),
      'Objects that this object depends on. It is deleted when all of them have been deleted.',
    ),
    resourceVersion: optional(
      string,
      'Opaque value that changes with each update of the object. Use it to detect concurrent changes.',
    ),
    selfLink: optional(string, 'Deprecated: no longer set.'),
    uid: optional(
      string,
      'Unique ID of the object, which differs from that of earlier objects with the same name. Set by the server.',
    ),
  },
  { doc: 'Metadata that all objects have.' },
);
export type ObjectMeta = Static<typeof ObjectMeta>;

/** The metadata of a template, or of an object that does not have its name yet. */
export type TemplateMeta = Omit<ObjectMeta, 'name'> & { name?: string | undefined };

/** The field `metadata` of a template. It has the schema of all metadata, but its type needs no name. */
export function templateMetadata(doc: string): TypedField<TemplateMeta, 'optional'> {
  return alwaysWritten(ObjectMeta, doc);
}

/** The schemas of apiVersion, kind and metadata, which all kinds have. */
export const objectFields = {
  apiVersion: optional(string, 'API group and version of this object.'),
  kind: optional(string, 'Kind of this object.'),
  metadata: stored(ObjectMeta, 'Standard metadata, such as name, labels and annotations.'),
};

/** The schemas of the fields that the conditions of most kinds have. */
export const conditionFields = {
  lastTransitionTime: optional(time, "Time of the last change of the condition's status."),
  message: optional(string, 'Human-readable details about the last change.'),
  reason: optional(string, 'Machine-readable reason for the last change, in CamelCase.'),
  status: required(string, 'Status of the condition: True, False or Unknown.'),
  type: required(string, 'Type of the condition.'),
};

export const LabelSelectorRequirement = object('io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelectorRequirement', {
  key: required(string, 'Label key that the requirement applies to.'),
  operator: required(string, 'Relation between the key and the values: In, NotIn, Exists or DoesNotExist.'),
  values: optional(
    list(string, { listType: 'atomic' }),
    'Values to compare with. Must be empty for Exists and DoesNotExist.',
  ),
});
export type LabelSelectorRequirement = Static<typeof LabelSelectorRequirement>;

export const LabelSelector = object(
  'io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector',
  {
    matchExpressions: optional(
      list(LabelSelectorRequirement, { listType: 'atomic' }),
      'Requirements for labels. All of them must be met.',
    ),
    matchLabels: optional(map(string), 'Labels that an object must have, with their values.'),
  },
  {
    doc: 'Selects objects by their labels. All requirements must be met. An empty selector matches all objects.',
    mapType: 'atomic',
  },
);
export type LabelSelector = Static<typeof LabelSelector>;

export const Condition = object('io.k8s.apimachinery.pkg.apis.meta.v1.Condition', {
  lastTransitionTime: required(time, "Time of the last change of the condition's status."),
  message: required(string, 'Human-readable details about the last change.'),
  observedGeneration: optional(int64, 'Generation of the spec that the condition is based on.'),
  reason: required(string, 'Machine-readable reason for the last change, in CamelCase.'),
  status: required(string, 'Status of the condition: True, False or Unknown.'),
  type: required(string, 'Type of the condition.'),
});
export type Condition = Static<typeof Condition>;

/** The fields that all stored kinds have. */
export interface KubeObject {
  apiVersion?: string | undefined;
  kind?: string | undefined;
  metadata: ObjectMeta;
}

export interface ListMeta {
  resourceVersion?: string | undefined;
  continue?: string | undefined;
  remainingItemCount?: number | undefined;
}

export interface KubeList<T> {
  apiVersion: string;
  kind: string;
  metadata: ListMeta;
  items: T[];
}

/** One event of a watch response: a line of JSON or a WebSocket message. */
export interface WatchEvent<T> {
  type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR';
  object: T;
}
