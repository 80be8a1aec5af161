import { fieldDuplicate, fieldInvalid, fieldNotSupported, fieldRequired, fieldTooMany } from '@wherry/apimachinery';
import type { MatchResources, NamedRuleWithOperations } from '../../types/admission-policies.ts';
import type { MatchCondition, RuleWithOperations } from '../../types/admission-webhooks.ts';
import { validateLabelSelector } from '../metadata.ts';
import {
  validateOptionalEnum,
  validatePathSegmentName,
  validateQualifiedName,
  validateRequiredEnum,
  validateWildcardIsAlone,
  type FieldErrors,
} from '../rules.ts';
import { repeatedIndexes } from '../lookups.ts';

const admissionOperations = ['*', 'CONNECT', 'CREATE', 'DELETE', 'UPDATE'];
const maxMatchConditions = 64;

export const failurePolicies = ['Fail', 'Ignore'];
export const matchPolicies = ['Equivalent', 'Exact'];
export const reinvocationPolicies = ['IfNeeded', 'Never'];

export function* validateRuleWithOperations(rule: RuleWithOperations, field: string): FieldErrors {
  const { operations: list = [], apiGroups = [], apiVersions = [], resources = [], scope } = rule;
  if (list.length === 0) yield fieldRequired(`${field}.operations`);
  yield* validateWildcardIsAlone(list, 'other operations', `${field}.operations`);
  for (const [index, operation] of list.entries()) {
    if (!admissionOperations.includes(operation)) {
      yield fieldNotSupported(`${field}.operations[${index}]`, operation, admissionOperations);
    }
  }
  if (apiGroups.length === 0) yield fieldRequired(`${field}.apiGroups`);
  yield* validateWildcardIsAlone(apiGroups, 'other API groups', `${field}.apiGroups`);
  if (apiVersions.length === 0) yield fieldRequired(`${field}.apiVersions`);
  yield* validateWildcardIsAlone(apiVersions, 'other API versions', `${field}.apiVersions`);
  for (const [index, version] of apiVersions.entries()) {
    if (version === '') yield fieldRequired(`${field}.apiVersions[${index}]`);
  }
  yield* validateRuleResources(resources, `${field}.resources`);
  yield* validateOptionalEnum(scope, ['*', 'Cluster', 'Namespaced'], `${field}.scope`);
}

/**
 * Validates the resources of a rule, such as `pods`, `pods/status` or `pods/*`. The resource may be a wildcard too. An
 * entry must not be covered by a wildcard earlier in the list.
 */
function* validateRuleResources(resources: readonly string[], field: string): FieldErrors {
  if (resources.length === 0) yield fieldRequired(field);
  const allSubresources = new Set<string>();
  const ofAllResources = new Set<string>();
  let plain = false;
  for (const [index, text] of resources.entries()) {
    const path = `${field}[${index}]`;
    if (text === '') {
      yield fieldRequired(path);
      continue;
    }
    const slashIndex = text.indexOf('/');
    if (slashIndex < 0) {
      plain = text !== '*';
      continue;
    }
    const resource = text.slice(0, slashIndex);
    const subresource = text.slice(slashIndex + 1);
    if (allSubresources.has(resource)) {
      yield fieldInvalid(path, text, `if '${resource}/*' is present, must not specify ${text}`);
    }
    if (ofAllResources.has(subresource)) {
      yield fieldInvalid(path, text, `if '*/${subresource}' is present, must not specify ${text}`);
    }
    if (subresource === '*') allSubresources.add(resource);
    if (resource === '*') ofAllResources.add(subresource);
  }
  if (resources.length > 1 && resources.includes('*/*')) {
    yield fieldInvalid(field, resources, "if '*/*' is present, must not specify other resources");
  }
  if (resources.includes('*') && plain) {
    const detail = "if '*' is present, must not specify other resources without subresources";
    yield fieldInvalid(field, resources, detail);
  }
}

/** Validates match conditions. Their CEL expressions must be present, but are not compiled here. */
export function* validateMatchConditions(
  conditions: readonly MatchCondition[] | undefined,
  field: string,
): FieldErrors {
  const list = conditions ?? [];
  if (list.length > maxMatchConditions) yield fieldTooMany(field, list.length, maxMatchConditions);
  const names = new Set<string>();
  for (const [index, { name, expression }] of list.entries()) {
    const path = `${field}[${index}]`;
    if (expression.trim() === '') yield fieldRequired(`${path}.expression`);
    if (name === '') {
      yield fieldRequired(`${path}.name`);
      continue;
    }
    yield* validateQualifiedName(name, `${path}.name`);
    if (names.has(name)) yield fieldDuplicate(`${path}.name`, name);
    names.add(name);
  }
}

export function* validateMatchResources(match: MatchResources | undefined, field: string): FieldErrors {
  if (match === undefined) return;
  yield* validateRequiredEnum(match.matchPolicy, matchPolicies, `${field}.matchPolicy`);
  for (const part of ['namespaceSelector', 'objectSelector'] as const) {
    if (match[part] === undefined) yield fieldRequired(`${field}.${part}`);
    else yield* validateLabelSelector(match[part], `${field}.${part}`);
  }
  for (const part of ['resourceRules', 'excludeResourceRules'] as const) {
    for (const [index, rule] of (match[part] ?? []).entries())
      yield* validateNamedRuleWithOperations(rule, `${field}.${part}[${index}]`);
  }
}

function* validateNamedRuleWithOperations(rule: NamedRuleWithOperations, field: string): FieldErrors {
  const names = rule.resourceNames ?? [];
  const repeated = repeatedIndexes(names);
  for (const [index, name] of names.entries()) {
    yield* validatePathSegmentName(name, `${field}.resourceNames[${index}]`);
    if (repeated.has(index)) yield fieldDuplicate(`${field}.resourceNames[${index}]`, name);
  }
  yield* validateRuleWithOperations(rule, field);
}
