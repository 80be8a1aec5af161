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
  apiVersion: optional(3, string, 'API version of the object in which the fields are listed.'),
  fieldsType: optional(6, string, 'Format of the field list. The only one is FieldsV1.'),
  fieldsV1: optional(7, fieldsV1, 'Fields that the manager has set.'),
  manager: optional(1, string, 'Name of the client that manages the fields.'),
  operation: optional(2, string, 'Apply for server-side apply, or Update for all other requests.'),
  subresource: optional(8, string, 'Subresource that was used, such as status. Empty for the object itself.'),
  time: optional(4, time, 'Time when the manager last changed the list.'),
});
export type ManagedFieldsEntry = Static<typeof ManagedFieldsEntry>;

export const OwnerReference = object(
  'io.k8s.apimachinery.pkg.apis.meta.v1.OwnerReference',
  {
    apiVersion: required(5, string, 'API group and version of the owner.'),
    blockOwnerDeletion: pointer(
      7,
      boolean,
      'Whether foreground deletion of the owner must wait until this object is deleted.',
    ),
    controller: pointer(6, boolean, 'Whether the owner is the controller that manages this object.'),
    kind: required(1, string, 'Kind of the owner.'),
    name: required(3, string, 'Name of the owner.'),
    uid: required(4, string, 'UID of the owner.'),
  },
  { mapType: 'atomic' },
);
export type OwnerReference = Static<typeof OwnerReference>;

export const ObjectMeta = object(
  'io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta',
  {
    annotations: optional(
      12,
      map(string),
      'Arbitrary metadata for tools, as keys and values. Objects cannot be selected by their annotations.',
    ),
    creationTimestamp: optional(
      8,
      time,
      'CreationTimestamp is a timestamp that the server sets when it creates the object.',
    ),
    deletionGracePeriodSeconds: pointer(
      10,
      int64,
      'Time in seconds that the object has to terminate gracefully before it is removed. Set when its deletion is requested.',
    ),
    deletionTimestamp: optional(
      9,
      time,
      'Time at which the object will be removed. Set by the server when its deletion is requested.',
    ),
    finalizers: optional(
      14,
      list(string, { listType: 'set', patchStrategy: 'merge' }),
      'Identifiers of components that have work to do before the object can be removed. Each removes its entry when it is done.',
    ),
    generateName: optional(
      2,
      string,
      'Prefix for the name of the object. The server adds a unique suffix if name is not set.',
    ),
    generation: optional(7, int64, 'Sequence number that increases with each change of the desired state.'),
    labels: optional(11, map(string), 'Keys and values for organizing and selecting objects.'),
    managedFields: optional(
      17,
      list(ManagedFieldsEntry, { listType: 'atomic' }),
      'Fields of the object that each manager (user or component) has set. Used by server-side apply.',
    ),
    name: stored(
      1,
      string,
      'Name of the object, which must be unique for its kind in the namespace. It cannot be changed.',
    ),
    namespace: optional(3, string, 'Namespace of the object. It cannot be changed.'),
    ownerReferences: optional(
      13,
      list(OwnerReference, { listType: 'map', mapKeys: ['uid'], patchStrategy: 'merge', patchMergeKey: 'uid' }),
      'Objects that this object depends on. It is deleted when all of them have been deleted.',
    ),
    resourceVersion: optional(
      6,
      string,
      'Opaque value that changes with each update of the object. Use it to detect concurrent changes.',
    ),
    selfLink: optional(4, string, 'Deprecated: no longer set.'),
    uid: optional(
      5,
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
  return alwaysWritten(1, ObjectMeta, doc);
}

/** The schemas of apiVersion, kind and metadata, which all kinds have. In protobuf, the envelope has the first two. */
export const objectFields = {
  apiVersion: optional(string, 'API group and version of this object.'),
  kind: optional(string, 'Kind of this object.'),
  metadata: stored(1, ObjectMeta, 'Standard metadata, such as name, labels and annotations.'),
};

/** The schemas of the fields that the conditions of most kinds have, with their most common numbers. */
export const conditionFields = {
  lastTransitionTime: optional(3, time, "Time of the last change of the condition's status."),
  message: optional(5, string, 'Human-readable details about the last change.'),
  reason: optional(4, string, 'Machine-readable reason for the last change, in CamelCase.'),
  status: required(2, string, 'Status of the condition: True, False or Unknown.'),
  type: required(1, string, 'Type of the condition.'),
};

export const LabelSelectorRequirement = object('io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelectorRequirement', {
  key: required(1, string, 'Label key that the requirement applies to.'),
  operator: required(2, string, 'Relation between the key and the values: In, NotIn, Exists or DoesNotExist.'),
  values: optional(
    3,
    list(string, { listType: 'atomic' }),
    'Values to compare with. Must be empty for Exists and DoesNotExist.',
  ),
});
export type LabelSelectorRequirement = Static<typeof LabelSelectorRequirement>;

export const LabelSelector = object(
  'io.k8s.apimachinery.pkg.apis.meta.v1.LabelSelector',
  {
    matchExpressions: optional(
      2,
      list(LabelSelectorRequirement, { listType: 'atomic' }),
      'Requirements for labels. All of them must be met.',
    ),
    matchLabels: optional(1, map(string), 'Labels that an object must have, with their values.'),
  },
  {
    doc: 'Selects objects by their labels. All requirements must be met. An empty selector matches all objects.',
    mapType: 'atomic',
  },
);
export type LabelSelector = Static<typeof LabelSelector>;

export const Condition = object('io.k8s.apimachinery.pkg.apis.meta.v1.Condition', {
  lastTransitionTime: required(4, time, "Time of the last change of the condition's status."),
  message: required(6, string, 'Human-readable details about the last change.'),
  observedGeneration: optional(3, int64, 'Generation of the spec that the condition is based on.'),
  reason: required(5, string, 'Machine-readable reason for the last change, in CamelCase.'),
  status: required(2, string, 'Status of the condition: True, False or Unknown.'),
  type: required(1, string, 'Type of the condition.'),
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
