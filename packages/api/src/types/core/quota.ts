import {
  list,
  map,
  object,
  objectFields,
  optional,
  quantity,
  required,
  stored,
  string,
  type Static,
} from '@wherry/apimachinery';
import { ResourceQuotaScope, ScopeSelectorOperator } from '../enums.ts';

export const ScopedResourceSelectorRequirement = object('io.k8s.api.core.v1.ScopedResourceSelectorRequirement', {
  operator: required(
    2,
    ScopeSelectorOperator,
    'Relation between the scope and the values: In, NotIn, Exists or DoesNotExist.',
  ),
  scopeName: required(1, ResourceQuotaScope, 'Name of the scope, such as PriorityClass.'),
  values: optional(3, list(string, { listType: 'atomic' }), 'Values to compare with.'),
});
export type ScopedResourceSelectorRequirement = Static<typeof ScopedResourceSelectorRequirement>;

export const ScopeSelector = object(
  'io.k8s.api.core.v1.ScopeSelector',
  {
    matchExpressions: optional(
      1,
      list(ScopedResourceSelectorRequirement, { listType: 'atomic' }),
      'Requirements for scopes. All of them must be met.',
    ),
  },
  { mapType: 'atomic' },
);
export type ScopeSelector = Static<typeof ScopeSelector>;

export const ResourceQuotaSpec = object('io.k8s.api.core.v1.ResourceQuotaSpec', {
  hard: optional(1, map(quantity), 'Maximum amount of each resource.'),
  scopeSelector: optional(
    3,
    ScopeSelector,
    'Selects the objects that count towards the quota, by scopes and their values.',
  ),
  scopes: optional(
    2,
    list(ResourceQuotaScope, { listType: 'atomic' }),
    'Scopes that an object must match to count towards the quota. They cannot be changed.',
  ),
});
export type ResourceQuotaSpec = Static<typeof ResourceQuotaSpec>;

export const ResourceQuotaStatus = object('io.k8s.api.core.v1.ResourceQuotaStatus', {
  hard: optional(1, map(quantity), 'Maximum amount of each resource that is enforced.'),
  used: optional(2, map(quantity), 'Amount of each resource that is in use.'),
});
export type ResourceQuotaStatus = Static<typeof ResourceQuotaStatus>;

export const ResourceQuota = object(
  'io.k8s.api.core.v1.ResourceQuota',
  {
    ...objectFields,
    spec: stored(2, ResourceQuotaSpec, 'Desired state of the object.'),
    status: optional(3, ResourceQuotaStatus, 'Most recently observed state of the object.'),
  },
  { doc: 'Limits the total resources that all objects in a namespace can use.' },
);
export type ResourceQuota = Static<typeof ResourceQuota>;

export const LimitRangeItem = object('io.k8s.api.core.v1.LimitRangeItem', {
  default: optional(4, map(quantity), 'Default limits for containers that do not specify any.'),
  defaultRequest: optional(5, map(quantity), 'Default requests for containers that do not specify any.'),
  max: optional(2, map(quantity), 'Maximum amount of each resource.'),
  maxLimitRequestRatio: optional(6, map(quantity), 'Maximum ratio of the limit to the request, for each resource.'),
  min: optional(3, map(quantity), 'Minimum amount of each resource.'),
  type: required(1, string, 'Type of object that the limits apply to: Container, Pod or PersistentVolumeClaim.'),
});
export type LimitRangeItem = Static<typeof LimitRangeItem>;

export const LimitRangeSpec = object('io.k8s.api.core.v1.LimitRangeSpec', {
  limits: required(1, list(LimitRangeItem, { listType: 'atomic' }), 'Limits for each type of object.'),
});
export type LimitRangeSpec = Static<typeof LimitRangeSpec>;

export const LimitRange = object(
  'io.k8s.api.core.v1.LimitRange',
  {
    ...objectFields,
    spec: stored(2, LimitRangeSpec, 'Desired state of the object.'),
  },
  { doc: 'Default, minimum and maximum resources for the pods, containers and claims in a namespace.' },
);
export type LimitRange = Static<typeof LimitRange>;
