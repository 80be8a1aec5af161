import {
  compareQuantities,
  fieldDuplicate,
  fieldForbidden,
  fieldInvalid,
  fieldRequired,
  isQualifiedName,
  parseQuantity,
} from '@wherry/apimachinery';
import type {
  LimitRange,
  LimitRangeItem,
  ResourceQuota,
  ResourceQuotaSpec,
  ScopedResourceSelectorRequirement,
} from '../../types/core/quota.ts';
import {
  countedResources,
  validateContainerResourceName,
  validateResourceQuantityValue,
} from '../resource-requirements.ts';
import { invalidWithMessages, type FieldErrors } from '../rules.ts';

const computeResources = ['cpu', 'memory', 'requests.cpu', 'requests.memory', 'limits.cpu', 'limits.memory'];
const localStorageResources = [
  'ephemeral-storage',
  'requests.ephemeral-storage',
  'limits.ephemeral-storage',
  'requests.storage',
];
const quotaResources = new Set([...countedResources, ...computeResources, ...localStorageResources]);

const isQuotaHugePages = (name: string): boolean => /^(requests\.)?hugepages-/.test(name);

function isQuotaResource(name: string): boolean {
  return quotaResources.has(name) || isQuotaHugePages(name);
}

/** Whether pods can request a resource. Quotas with pod scopes can limit only these resources and `pods`. */
function isComputeResource(name: string): boolean {
  return computeResources.includes(name);
}

/** Validates the name of a resource: a standard name, or one with a domain such as `example.com/gpu`. */
function* validateResourceName(name: string, field: string): FieldErrors {
  const messages = isQualifiedName(name);
  yield* invalidWithMessages(messages, name, field);
  const known = quotaResources.has(name) || isQuotaHugePages(name) || name === 'storage';
  if (messages.length === 0 && !name.includes('/') && !known) {
    yield fieldInvalid(field, name, 'must be a standard resource type or fully qualified');
  }
}

function* validateQuotaResourceName(name: string, field: string): FieldErrors {
  yield* validateResourceName(name, field);
  if (isQualifiedName(name).length === 0 && !name.includes('/') && !isQuotaResource(name)) {
    yield fieldInvalid(field, name, 'must be a standard resource for quota');
  }
}

/**
 * Validates the name of a limited resource. Limits of type Pod or Container only apply to resources that containers can
 * request.
 */
function validateLimitRangeResourceName(type: string, name: string, field: string): FieldErrors {
  return type === 'Pod' || type === 'Container'
    ? validateContainerResourceName(name, field)
    : validateResourceName(name, field);
}

const podScopes = ['Terminating', 'NotTerminating', 'NotBestEffort', 'PriorityClass', 'CrossNamespacePodAffinity'];
const quotaScopes = [...podScopes, 'BestEffort', 'VolumeAttributesClass'];
const scopesWithoutValues = [
  'BestEffort',
  'NotBestEffort',
  'Terminating',
  'NotTerminating',
  'CrossNamespacePodAffinity',
];
const conflictingScopes = [
  ['BestEffort', 'NotBestEffort'],
  ['Terminating', 'NotTerminating'],
] as const;

export function* validateResourceQuota({ spec, status }: ResourceQuota): FieldErrors {
  yield* validateQuotaResourceList(spec.hard, 'spec.hard');
  yield* validateScopes(spec);
  yield* validateScopeSelector(spec);
  yield* validateQuotaResourceList(status?.hard, 'status.hard');
  yield* validateQuotaResourceList(status?.used, 'status.used');
}

export function* validateResourceQuotaUpdate(next: ResourceQuota, old: ResourceQuota): FieldErrors {
  yield* validateResourceQuota(next);
  const after = new Set(next.spec.scopes);
  const before = new Set(old.spec.scopes);
  if (after.size !== before.size || [...after].some((scope) => !before.has(scope))) {
    yield fieldInvalid('spec.scopes', next.spec.scopes, 'field is immutable');
  }
}

export function* validateResourceQuotaStatus({ status }: ResourceQuota): FieldErrors {
  yield* validateQuotaResourceList(status?.hard, 'status.hard');
  yield* validateQuotaResourceList(status?.used, 'status.used');
}

function* validateQuotaResourceList(list: Readonly<Record<string, string>> | undefined, field: string): FieldErrors {
  for (const [name, amount] of Object.entries(list ?? {})) {
    const path = `${field}[${name}]`;
    yield* validateQuotaResourceName(name, path);
    yield* validateResourceQuantityValue(name, amount, path);
  }
}

function* validateScopes({ scopes = [], hard }: ResourceQuotaSpec): FieldErrors {
  const field = 'spec.scopes';
  const fitsResources = scopeCheck(hard);
  for (const scope of scopes) {
    if (!quotaScopes.includes(scope)) yield fieldInvalid(field, scopes, 'unsupported scope');
    if (!fitsResources(scope)) yield fieldInvalid(field, scopes, 'unsupported scope applied to resource');
  }
  for (const pair of conflictingScopes) {
    if (pair.every((scope) => scopes.includes(scope))) yield fieldInvalid(field, scopes, 'conflicting scopes');
  }
}

/** Returns isScopeValidForResources() for one quota. It reads the resources only once for each known scope. */
function scopeCheck(hard: ResourceQuotaSpec['hard']): (scope: string) => boolean {
  const results = new Map<string, boolean>();
  return (scope) => {
    if (!quotaScopes.includes(scope)) return true;
    if (!results.has(scope)) results.set(scope, isScopeValidForResources(scope, hard));
    return results.get(scope)!;
  };
}

/** Whether a scope can be combined with the resources that the quota limits. */
function isScopeValidForResources(scope: string, hard: ResourceQuotaSpec['hard']): boolean {
  return Object.keys(hard ?? {}).every((name) => {
    if (!isQuotaResource(name)) return true;
    if (podScopes.includes(scope)) return name === 'pods' || isComputeResource(name);
    if (scope === 'BestEffort') return name === 'pods';
    if (scope === 'VolumeAttributesClass') return name === 'persistentvolumeclaims' || name === 'requests.storage';
    return true;
  });
}

function* validateScopeSelector({ scopeSelector: selector, hard }: ResourceQuotaSpec): FieldErrors {
  const field = 'spec.scopeSelector.matchExpressions';
  const requirements = selector?.matchExpressions ?? [];
  const fitsResources = scopeCheck(hard);
  for (const requirement of requirements) {
    const { scopeName } = requirement;
    if (!quotaScopes.includes(scopeName)) yield fieldInvalid(`${field}.scopeName`, scopeName, 'unsupported scope');
    if (!fitsResources(scopeName)) yield fieldInvalid(field, selector, 'unsupported scope applied to resource');
    yield* validateScopedResourceSelectorRequirement(requirement, field);
  }
  const names = requirements.map(({ scopeName }) => scopeName);
  for (const pair of conflictingScopes) {
    if (pair.every((scope) => names.includes(scope))) yield fieldInvalid(field, selector, 'conflicting scopes');
  }
}

function* validateScopedResourceSelectorRequirement(
  requirement: ScopedResourceSelectorRequirement,
  field: string,
): FieldErrors {
  const { scopeName, operator, values = [] } = requirement;
  if (scopesWithoutValues.includes(scopeName) && operator !== 'Exists') {
    const detail =
      "must be 'Exist' when scope is any of ResourceQuotaScopeTerminating, ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity";
    yield fieldInvalid(`${field}.operator`, operator, detail);
  }
  switch (operator) {
    case 'In':
    case 'NotIn':
      if (values.length > 0) return;
      yield fieldRequired(
        `${field}.values`,
        "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector",
      );
      return;
    case 'Exists':
    case 'DoesNotExist':
      if (values.length === 0) return;
      yield fieldInvalid(
        `${field}.values`,
        values,
        "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector",
      );
      return;
    default:
      yield fieldInvalid(`${field}.operator`, operator, 'not a valid selector operator');
  }
}

const standardLimitTypes = ['Pod', 'Container', 'PersistentVolumeClaim'];

export function* validateLimitRange({ spec }: LimitRange): FieldErrors {
  const seen = new Set<string>();
  for (const [index, item] of spec.limits.entries()) {
    const path = `spec.limits[${index}]`;
    yield* validateLimitType(item.type, `${path}.type`);
    if (seen.has(item.type)) yield fieldDuplicate(`${path}.type`, item.type);
    seen.add(item.type);
    yield* validateLimitResourceNames(item, path);
    const keys = new Set(limitLists.flatMap((list) => Object.keys(item[list] ?? {})));
    for (const key of keys) yield* validateLimitRelations(item, key, path);
  }
}

const limitLists = ['max', 'min', 'default', 'defaultRequest', 'maxLimitRequestRatio'] as const;

function* validateLimitType(type: string, field: string): FieldErrors {
  const messages = isQualifiedName(type);
  yield* invalidWithMessages(messages, type, field);
  if (messages.length === 0 && !type.includes('/') && !standardLimitTypes.includes(type)) {
    yield fieldInvalid(field, type, 'must be a standard limit type or fully qualified');
  }
}

function* validateLimitResourceNames(item: LimitRangeItem, path: string): FieldErrors {
  for (const list of limitLists) {
    const amounts = item[list] ?? {};
    if (item.type === 'Pod' && (list === 'default' || list === 'defaultRequest')) {
      const isSet = Object.keys(amounts).length > 0;
      if (isSet) yield fieldForbidden(`${path}.${list}`, "may not be specified when `type` is 'Pod'");
      continue;
    }
    for (const name of Object.keys(amounts))
      yield* validateLimitRangeResourceName(item.type, name, `${path}.${list}[${name}]`);
  }
  if (item.type !== 'PersistentVolumeClaim') return;
  if (item.min?.['storage'] === undefined && item.max?.['storage'] === undefined) {
    const detail = 'either minimum or maximum storage value is required, but neither was provided';
    yield fieldRequired(`${path}.limits`, detail);
  }
}

/** Validates that min <= defaultRequest <= default <= max for each resource. */
function* validateLimitRelations(item: LimitRangeItem, key: string, path: string): FieldErrors {
  const amount = (list: (typeof limitLists)[number]): string | undefined =>
    Object.hasOwn(item[list] ?? {}, key) ? item[list]?.[key] : undefined;
  const min = amount('min');
  const max = amount('max');
  const limit = amount('default');
  const request = amount('defaultRequest');
  const exceeds = (a: string | undefined, b: string | undefined): boolean =>
    a !== undefined && b !== undefined && compareQuantities(a, b) > 0;
  const limitError = (list: string, value: string | undefined, detail: string) =>
    fieldInvalid(`${path}.${list}[${key}]`, value, detail);
  if (exceeds(min, max)) yield limitError('min', min, `min value ${min} is greater than max value ${max}`);
  if (exceeds(min, request)) {
    yield limitError('defaultRequest', request, `min value ${min} is greater than default request value ${request}`);
  }
  if (exceeds(request, max)) {
    yield limitError('defaultRequest', request, `default request value ${request} is greater than max value ${max}`);
  }
  if (exceeds(request, limit)) {
    const detail = `default request value ${request} is greater than default limit value ${limit}`;
    yield limitError('defaultRequest', request, detail);
  }
  if (exceeds(min, limit)) yield limitError('default', min, `min value ${min} is greater than default value ${limit}`);
  if (exceeds(limit, max)) yield limitError('default', max, `default value ${limit} is greater than max value ${max}`);
  yield* validateLimitRequestRatio(amount('maxLimitRequestRatio'), min, max, `${path}.maxLimitRequestRatio[${key}]`);
  const shared = ['cpu', 'memory', 'ephemeral-storage', 'storage'].includes(key);
  if (!shared && limit !== undefined && request !== undefined && compareQuantities(limit, request) !== 0) {
    const detail = `default value ${limit} must equal to defaultRequest value ${request} in ${key}`;
    yield limitError('defaultRequest', request, detail);
  }
}

function* validateLimitRequestRatio(
  value: string | undefined,
  min: string | undefined,
  max: string | undefined,
  field: string,
): FieldErrors {
  if (value === undefined) return;
  if (compareQuantities(value, '1') < 0) yield fieldInvalid(field, value, `ratio ${value} is less than 1`);
  if (min === undefined || max === undefined) return;
  const limit = Number(parseQuantity(max).nano) / Number(parseQuantity(min).nano);
  if (Number(parseQuantity(value).nano) / 1e9 > limit) {
    yield fieldInvalid(field, value, `ratio ${value} is greater than max/min = ${limit.toFixed(6)}`);
  }
}
