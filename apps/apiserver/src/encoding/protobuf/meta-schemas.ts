import {
  boolean,
  int32,
  int64,
  list,
  ManagedFieldsEntry,
  ObjectMeta,
  object,
  optional,
  pointer,
  required,
  string,
  type ObjectSchema,
} from '@wherry/apimachinery';

/** The package of the following schemas. They describe responses without a resource: Status, metadata and discovery. */
const meta = 'io.k8s.apimachinery.pkg.apis.meta.v1';

export const ListMeta = object(`${meta}.ListMeta`, {
  continue: optional(3, string),
  remainingItemCount: pointer(4, int64),
  resourceVersion: optional(2, string),
  selfLink: optional(1, string),
});

const StatusCause = object(`${meta}.StatusCause`, {
  field: optional(3, string),
  message: optional(2, string),
  reason: optional(1, string),
});

const StatusDetails = object(`${meta}.StatusDetails`, {
  causes: optional(4, list(StatusCause)),
  group: optional(2, string),
  kind: optional(3, string),
  name: optional(1, string),
  retryAfterSeconds: optional(5, int32),
  uid: optional(6, string),
});

const Status = object(`${meta}.Status`, {
  code: optional(6, int32),
  details: optional(5, StatusDetails),
  message: optional(3, string),
  metadata: optional(1, ListMeta),
  reason: optional(4, string),
  status: optional(2, string),
});

export const PartialObjectMetadata = object(`${meta}.PartialObjectMetadata`, { metadata: optional(1, ObjectMeta) });

const GroupVersionForDiscovery = object(`${meta}.GroupVersionForDiscovery`, {
  groupVersion: required(1, string),
  version: required(2, string),
});

const ServerAddressByClientCIDR = object(`${meta}.ServerAddressByClientCIDR`, {
  clientCIDR: required(1, string),
  serverAddress: required(2, string),
});

const APIGroup = object(`${meta}.APIGroup`, {
  name: required(1, string),
  preferredVersion: optional(3, GroupVersionForDiscovery),
  serverAddressByClientCIDRs: optional(4, list(ServerAddressByClientCIDR)),
  versions: required(2, list(GroupVersionForDiscovery)),
});

const APIGroupList = object(`${meta}.APIGroupList`, { groups: required(1, list(APIGroup)) });

const APIResource = object(`${meta}.APIResource`, {
  categories: optional(7, list(string)),
  group: optional(8, string),
  kind: required(3, string),
  name: required(1, string),
  namespaced: required(2, boolean),
  shortNames: optional(5, list(string)),
  singularName: required(6, string),
  storageVersionHash: optional(10, string),
  verbs: { ...required(4, list(string)), isWrappedList: true },
  version: optional(9, string),
});

const APIResourceList = object(`${meta}.APIResourceList`, {
  groupVersion: required(1, string),
  resources: required(2, list(APIResource)),
});

const APIVersions = object(`${meta}.APIVersions`, {
  serverAddressByClientCIDRs: required(2, list(ServerAddressByClientCIDR)),
  versions: required(1, list(string)),
});

/** The schemas by `apiVersion/kind`. */
export const metaKinds: Readonly<Record<string, ObjectSchema>> = {
  'v1/Status': Status,
  'v1/APIGroup': APIGroup,
  'v1/APIGroupList': APIGroupList,
  'v1/APIResourceList': APIResourceList,
  'v1/APIVersions': APIVersions,
  'meta.k8s.io/v1/PartialObjectMetadata': PartialObjectMetadata,
};

export const metaSchemas: readonly ObjectSchema[] = [...Object.values(metaKinds), ListMeta, ManagedFieldsEntry];
