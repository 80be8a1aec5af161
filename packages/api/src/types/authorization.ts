import {
  boolean,
  LabelSelectorRequirement,
  list,
  map,
  object,
  objectFields,
  optional,
  required,
  string,
  type Static,
} from '@wherry/apimachinery';

export const NonResourceAttributes = object('io.k8s.api.authorization.v1.NonResourceAttributes', {
  path: optional(1, string, 'URL path of the request, such as /healthz.'),
  verb: optional(2, string, 'HTTP method in lower case, such as get.'),
});
export type NonResourceAttributes = Static<typeof NonResourceAttributes>;

export const FieldSelectorRequirement = object('io.k8s.apimachinery.pkg.apis.meta.v1.FieldSelectorRequirement', {
  key: required(1, string, 'Field that the requirement applies to.'),
  operator: required(2, string, 'In, NotIn, Exists or DoesNotExist.'),
  values: optional(3, list(string, { listType: 'atomic' }), 'Values for the operators In and NotIn.'),
});
export type FieldSelectorRequirement = Static<typeof FieldSelectorRequirement>;

export const FieldSelectorAttributes = object('io.k8s.api.authorization.v1.FieldSelectorAttributes', {
  rawSelector: optional(1, string, 'Field selector as text, like in a request URL. It excludes `requirements`.'),
  requirements: optional(
    2,
    list(FieldSelectorRequirement, { listType: 'atomic' }),
    'Parsed field selector. All requirements must be met. It excludes `rawSelector`.',
  ),
});
export type FieldSelectorAttributes = Static<typeof FieldSelectorAttributes>;

export const LabelSelectorAttributes = object('io.k8s.api.authorization.v1.LabelSelectorAttributes', {
  rawSelector: optional(1, string, 'Label selector as text, like in a request URL. It excludes `requirements`.'),
  requirements: optional(
    2,
    list(LabelSelectorRequirement, { listType: 'atomic' }),
    'Parsed label selector. All requirements must be met. It excludes `rawSelector`.',
  ),
});
export type LabelSelectorAttributes = Static<typeof LabelSelectorAttributes>;

export const ResourceAttributes = object('io.k8s.api.authorization.v1.ResourceAttributes', {
  fieldSelector: optional(8, FieldSelectorAttributes, 'Field selector that limits the request.'),
  group: optional(3, string, 'API group of the resource, or * for all.'),
  labelSelector: optional(9, LabelSelectorAttributes, 'Label selector that limits the request.'),
  name: optional(7, string, 'Name of the object. If it is empty, the request is for all objects.'),
  namespace: optional(
    1,
    string,
    'Namespace of the object. It is empty for cluster-scoped resources and for requests to all namespaces.',
  ),
  resource: optional(5, string, 'Plural name of the resource, or * for all.'),
  subresource: optional(6, string, 'Subresource, such as status.'),
  verb: optional(
    2,
    string,
    'Verb of the request, such as get, list, watch, create, update, patch or delete, or * for all.',
  ),
  version: optional(4, string, 'API version of the resource, or * for all.'),
});
export type ResourceAttributes = Static<typeof ResourceAttributes>;

export const SubjectAccessReviewSpec = object('io.k8s.api.authorization.v1.SubjectAccessReviewSpec', {
  extra: optional(5, map(list(string)), 'Additional information about the user from the authenticator.'),
  groups: optional(4, list(string, { listType: 'atomic' }), 'Groups of the user.'),
  nonResourceAttributes: optional(2, NonResourceAttributes, 'The request to check, if it is not for a resource.'),
  resourceAttributes: optional(1, ResourceAttributes, 'The request to check, if it is for a resource.'),
  uid: optional(6, string, 'UID of the user.'),
  user: optional(3, string, 'Name of the user.'),
});
export type SubjectAccessReviewSpec = Static<typeof SubjectAccessReviewSpec>;

export const SubjectAccessReviewStatus = object('io.k8s.api.authorization.v1.SubjectAccessReviewStatus', {
  allowed: required(1, boolean, 'Whether the request is allowed.'),
  denied: optional(
    4,
    boolean,
    'Whether the request is explicitly denied. If a request is neither allowed nor denied, no authorizer has an opinion on it.',
  ),
  evaluationError: optional(3, string, 'Error during the check. The result can still be valid.'),
  reason: optional(2, string, 'Reason why the request is allowed or denied.'),
});
export type SubjectAccessReviewStatus = Static<typeof SubjectAccessReviewStatus>;

export const SubjectAccessReview = object('io.k8s.api.authorization.v1.SubjectAccessReview', {
  ...objectFields,
  spec: required(2, SubjectAccessReviewSpec, 'Desired state of the object.'),
  status: optional(3, SubjectAccessReviewStatus, 'Most recently observed state of the object.'),
});
export type SubjectAccessReview = Static<typeof SubjectAccessReview>;

export const SelfSubjectAccessReviewSpec = object('io.k8s.api.authorization.v1.SelfSubjectAccessReviewSpec', {
  nonResourceAttributes: optional(2, NonResourceAttributes, 'The request to check, if it is not for a resource.'),
  resourceAttributes: optional(1, ResourceAttributes, 'The request to check, if it is for a resource.'),
});
export type SelfSubjectAccessReviewSpec = Static<typeof SelfSubjectAccessReviewSpec>;

export const SelfSubjectAccessReview = object('io.k8s.api.authorization.v1.SelfSubjectAccessReview', {
  ...objectFields,
  spec: required(2, SelfSubjectAccessReviewSpec, 'Desired state of the object.'),
  status: optional(3, SubjectAccessReviewStatus, 'Most recently observed state of the object.'),
});
export type SelfSubjectAccessReview = Static<typeof SelfSubjectAccessReview>;

export const LocalSubjectAccessReview = object('io.k8s.api.authorization.v1.LocalSubjectAccessReview', {
  ...objectFields,
  spec: required(2, SubjectAccessReviewSpec, 'Desired state of the object.'),
  status: optional(3, SubjectAccessReviewStatus, 'Most recently observed state of the object.'),
});
export type LocalSubjectAccessReview = Static<typeof LocalSubjectAccessReview>;

export const SelfSubjectRulesReviewSpec = object('io.k8s.api.authorization.v1.SelfSubjectRulesReviewSpec', {
  namespace: optional(1, string, 'Namespace for which the permissions are listed.'),
});
export type SelfSubjectRulesReviewSpec = Static<typeof SelfSubjectRulesReviewSpec>;

export const NonResourceRule = object('io.k8s.api.authorization.v1.NonResourceRule', {
  nonResourceURLs: optional(
    2,
    list(string, { listType: 'atomic' }),
    'URL paths. A * at the end of a path matches everything.',
  ),
  verbs: required(1, list(string, { listType: 'atomic' }), 'Allowed HTTP methods in lower case, or * for all.'),
});
export type NonResourceRule = Static<typeof NonResourceRule>;

export const ResourceRule = object('io.k8s.api.authorization.v1.ResourceRule', {
  apiGroups: optional(2, list(string, { listType: 'atomic' }), 'API groups of the resources, or * for all.'),
  resourceNames: optional(4, list(string, { listType: 'atomic' }), 'Names of the objects. By default, all objects.'),
  resources: optional(3, list(string, { listType: 'atomic' }), 'Plural names of the resources, or * for all.'),
  verbs: required(1, list(string, { listType: 'atomic' }), 'Allowed verbs, or * for all.'),
});
export type ResourceRule = Static<typeof ResourceRule>;

export const SubjectRulesReviewStatus = object('io.k8s.api.authorization.v1.SubjectRulesReviewStatus', {
  evaluationError: optional(4, string, 'Error during the check, which explains why the list is incomplete.'),
  incomplete: required(3, boolean, 'Whether permissions may be missing from the list.'),
  nonResourceRules: required(
    2,
    list(NonResourceRule, { listType: 'atomic' }),
    'Permissions for URLs that are not resources.',
  ),
  resourceRules: required(1, list(ResourceRule, { listType: 'atomic' }), 'Permissions for resources.'),
});
export type SubjectRulesReviewStatus = Static<typeof SubjectRulesReviewStatus>;

export const SelfSubjectRulesReview = object('io.k8s.api.authorization.v1.SelfSubjectRulesReview', {
  ...objectFields,
  spec: required(2, SelfSubjectRulesReviewSpec, 'Desired state of the object.'),
  status: optional(3, SubjectRulesReviewStatus, 'Most recently observed state of the object.'),
});
export type SelfSubjectRulesReview = Static<typeof SelfSubjectRulesReview>;
