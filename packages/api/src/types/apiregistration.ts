import {
  boolean,
  bytes,
  int32,
  list,
  object,
  objectFields,
  optional,
  pointer,
  required,
  stored,
  string,
  time,
  type Static,
} from '@wherry/apimachinery';

export const ApiregistrationServiceReference = object(
  'io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.ServiceReference',
  {
    name: optional(2, string, 'Name of the Service.'),
    namespace: optional(1, string, 'Namespace of the Service.'),
    port: pointer(3, int32, 'Port of the Service. Defaults to 443.'),
  },
);
export type ApiregistrationServiceReference = Static<typeof ApiregistrationServiceReference>;

export const APIServiceSpec = object('io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceSpec', {
  caBundle: optional(
    5,
    { ...bytes, listType: 'atomic' },
    'CA bundle for verifying the certificate of the API server (PEM).',
  ),
  group: optional(2, string, 'API group that is served.'),
  groupPriorityMinimum: required(7, int32, 'Priority of the API group. Clients prefer groups with a higher value.'),
  insecureSkipTLSVerify: optional(4, boolean, "Whether to skip verification of the API server's certificate."),
  service: optional(
    1,
    ApiregistrationServiceReference,
    'Service of the API server. If not set, this apiserver serves the API itself.',
  ),
  version: optional(3, string, 'API version that is served.'),
  versionPriority: required(
    8,
    int32,
    'Priority of the version in its group. Clients prefer versions with a higher value.',
  ),
});
export type APIServiceSpec = Static<typeof APIServiceSpec>;

export const APIServiceCondition = object('io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceCondition', {
  lastTransitionTime: optional(3, time, "Time of the last change of the condition's status."),
  message: optional(5, string, 'Human-readable details about the last change.'),
  reason: optional(4, string, 'Machine-readable reason for the last change, in CamelCase.'),
  status: required(2, string, 'Status of the condition: True, False or Unknown.'),
  type: required(1, string, 'Type of the condition, such as Available.'),
});
export type APIServiceCondition = Static<typeof APIServiceCondition>;

export const APIServiceStatus = object('io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIServiceStatus', {
  conditions: optional(
    1,
    list(APIServiceCondition, { listType: 'map', mapKeys: ['type'], patchStrategy: 'merge', patchMergeKey: 'type' }),
    'Current conditions, such as Available.',
  ),
});
export type APIServiceStatus = Static<typeof APIServiceStatus>;

export const APIService = object(
  'io.k8s.kube-aggregator.pkg.apis.apiregistration.v1.APIService',
  {
    ...objectFields,
    spec: stored(2, APIServiceSpec, 'Desired state of the object.'),
    status: optional(3, APIServiceStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'Registers a version of an API group, and the API server that serves it.' },
);
export type APIService = Static<typeof APIService>;
