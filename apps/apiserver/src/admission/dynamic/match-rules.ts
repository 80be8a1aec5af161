import type { NamedRuleWithOperations } from '@wherry/api';
import { notFound, matchesLabelSelector, type KubeObject, type LabelSelector } from '@wherry/apimachinery';
import { findCachedObject, type Registry } from '../../registry/registry.ts';
import type { Served } from '../../registry/served.ts';
import type { AdmissionRequest } from '../plugin.ts';
import { reviewedObject } from './versioned-attributes.ts';

export interface MatchSelectors {
  readonly matchPolicy?: string | undefined;
  readonly namespaceSelector?: LabelSelector | undefined;
  readonly objectSelector?: LabelSelector | undefined;
}

type Rules = readonly NamedRuleWithOperations[] | undefined;

/**
 * Returns the resource in the version that the rules match, or undefined if they do not match the request. With
 * matchPolicy Equivalent, that can be another version than the one of the request. Throws 404 if the namespace does not
 * exist.
 */
export function matchRequest(
  request: AdmissionRequest,
  registry: Registry,
  rules: Rules,
  selectors: MatchSelectors,
): Served | undefined {
  const matched = matchRules(request, registry, rules, selectors.matchPolicy);
  return matched !== undefined && matchesSelectors(request, registry, selectors) ? matched : undefined;
}

export function matchRules(
  request: AdmissionRequest,
  registry: Registry,
  rules: Rules = [],
  matchPolicy = 'Equivalent',
): Served | undefined {
  const { served } = request;
  if (rules.some((rule) => matchesRule(rule, request, served))) return served;
  if (matchPolicy !== 'Equivalent') return undefined;
  // Equivalent resources have the same stored objects, but another version or group.
  const equivalents = registry.served.equivalentsOf(served);
  // The first rule that matches an equivalent resource determines the version.
  for (const rule of equivalents.length === 0 ? [] : rules) {
    const found = equivalents.find((other) => matchesRule(rule, request, other));
    if (found !== undefined) return found;
  }
  return undefined;
}

export function matchesRule(
  rule: NamedRuleWithOperations,
  request: Pick<AdmissionRequest, 'operation' | 'subresource' | 'name'>,
  { resource }: Pick<Served, 'resource'>,
): boolean {
  const { operations, apiGroups, apiVersions, resources = [], resourceNames = [], scope = '*' } = rule;
  return (
    has(operations, request.operation) &&
    has(apiGroups, resource.group) &&
    has(apiVersions, resource.version) &&
    resources.some((text) => isMeant(text, resource.plural, request.subresource)) &&
    (resourceNames.length === 0 || resourceNames.includes(request.name)) &&
    (scope === '*' || (scope === 'Namespaced') === resource.namespaced)
  );
}

function has(list: readonly string[] = [], wanted: string): boolean {
  return list.includes('*') || list.includes(wanted);
}

/** Returns true if an entry of `resources` in a rule matches, such as `pods`, `pods/status`, `pods/*` or `*`. */
function isMeant(text: string, plural: string, subresource: string): boolean {
  const slash = text.indexOf('/');
  const [resource, sub] = slash < 0 ? [text, ''] : [text.slice(0, slash), text.slice(slash + 1)];
  return (resource === '*' || resource === plural) && (sub === '*' || sub === subresource);
}

/**
 * Returns true if the namespace selector and the object selector match. As in upstream, every namespace selector
 * matches cluster-scoped objects.
 */
export function matchesSelectors(request: AdmissionRequest, registry: Registry, selectors: MatchSelectors): boolean {
  const { namespaceSelector = {}, objectSelector = {} } = selectors;
  if (!isEmpty(objectSelector)) {
    const candidates = [reviewedObject(request, request.object), reviewedObject(request, request.old)];
    if (!candidates.some((object) => object?.metadata && matchesLabelSelector(objectSelector, object.metadata.labels)))
      return false;
  }
  if (isEmpty(namespaceSelector)) return true;
  const namespace = findRequestNamespace(request, registry);
  return namespace === undefined || matchesLabelSelector(namespaceSelector, namespace.metadata.labels);
}

function isEmpty({ matchLabels = {}, matchExpressions = [] }: LabelSelector): boolean {
  return matchExpressions.length === 0 && Object.keys(matchLabels).length === 0;
}

/**
 * Returns the Namespace object of a request. If the request is for a Namespace, that is its new state. Returns
 * undefined for other cluster-scoped objects. Throws 404 if the namespace does not exist.
 */
export function findRequestNamespace(request: AdmissionRequest, registry: Registry): KubeObject | undefined {
  const { served, namespace, object, old } = request;
  if (served.resource.group === '' && served.resource.plural === 'namespaces') return object ?? old;
  if (namespace === '') return undefined;
  const found = findCachedObject(registry, '/v1/namespaces', namespace);
  if (found === undefined) throw notFound({ group: '', resource: 'namespaces' }, namespace);
  return found;
}
