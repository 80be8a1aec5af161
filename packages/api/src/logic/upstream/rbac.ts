import type { Subject } from '../../types/rbac.ts';

// The matching of RBAC rules and subjects. This module loads no schemas, so that commands start quickly.

type OptionalList = readonly string[] | null | undefined;

/** A PolicyRule from the server or from a manifest, in which an empty list can be null. */
export interface RbacRule {
  readonly verbs: readonly string[];
  readonly apiGroups?: OptionalList;
  readonly resources?: OptionalList;
  readonly resourceNames?: OptionalList;
  readonly nonResourceURLs?: OptionalList;
}

/** A request for a resource or, unless `isResource` is set, for `path`. Absent parts are empty strings. */
export interface RbacRequest {
  readonly isResource: boolean;
  readonly verb: string;
  readonly path: string;
  readonly group: string;
  readonly resource: string;
  readonly subresource: string;
  readonly name: string;
}

/** The lists of a rule in a form that answers a question in constant time. */
export interface RuleSets {
  readonly verbs: ReadonlySet<string>;
  readonly groups: ReadonlySet<string>;
  readonly resources: ReadonlySet<string>;
  readonly names: ReadonlySet<string>;
  readonly paths: ReadonlySet<string>;
  /** The paths that end in `*`, without it. */
  readonly prefixes: readonly string[];
}

const known = new WeakMap<RbacRule, RuleSets>();

/**
 * Returns the sets of a rule. They are cached, so the rule must not change afterwards.
 *
 * @example
 * const sets = ruleSetsOf({ verbs: ['*'], apiGroups: [''], resources: ['pods'] });
 * holdsVerb(sets, 'get'); // true
 * holdsResource(sets, 'pods/log'); // false
 */
export function ruleSetsOf(rule: RbacRule): RuleSets {
  let sets = known.get(rule);
  if (sets === undefined) {
    const { verbs, apiGroups, resources, resourceNames, nonResourceURLs } = rule;
    sets = {
      verbs: new Set(verbs),
      groups: new Set(apiGroups),
      resources: new Set(resources),
      names: new Set(resourceNames),
      paths: new Set(nonResourceURLs),
      prefixes: (nonResourceURLs ?? []).filter((url) => url.endsWith('*')).map(withoutWildcard),
    };
    known.set(rule, sets);
  }
  return sets;
}

export function allowsRequest(sets: RuleSets, request: RbacRequest): boolean {
  if (!holdsVerb(sets, request.verb)) return false;
  if (!request.isResource) return holdsPath(sets, request.path);
  return holdsRequestedResource(sets, request) && holdsGroup(sets, request.group) && holdsName(sets, request.name);
}

/**
 * Returns the name of the user for a subject of a binding, or undefined if the subject is no user or service account.
 * @param bindingNamespace the default for the namespace of a service account; '' for a ClusterRoleBinding
 */
export function userOfSubject(subject: Subject, bindingNamespace: string): string | undefined {
  if (subject.kind === 'User') return subject.name;
  if (subject.kind !== 'ServiceAccount') return undefined;
  const namespace = subject.namespace || bindingNamespace;
  return namespace === '' ? undefined : `system:serviceaccount:${namespace}:${subject.name}`;
}

export function withoutWildcard(url: string): string {
  return url.replace(/(?<!\*)\*+$/, '');
}

export function holdsVerb({ verbs }: RuleSets, verb: string): boolean {
  return verbs.has('*') || verbs.has(verb);
}

export function holdsGroup({ groups }: RuleSets, group: string): boolean {
  return groups.has('*') || groups.has(group);
}

/** @param resource a resource such as `pods`, or with its subresource, such as `pods/log` */
export function holdsResource({ resources }: RuleSets, resource: string): boolean {
  if (resources.has('*') || resources.has(resource)) return true;
  const slash = resource.indexOf('/');
  return slash >= 0 && resources.has(`*${resource.slice(slash)}`);
}

export function holdsPath({ paths, prefixes }: RuleSets, path: string): boolean {
  return paths.has(path) || prefixes.some((prefix) => path.startsWith(prefix));
}

/** A rule without resourceNames applies to all names. */
export function holdsName({ names }: RuleSets, name: string | undefined): boolean {
  return names.size === 0 || (name !== undefined && names.has(name));
}

/** Unlike in holdsResource, a slash in `resource` does not begin a subresource. An access review can contain one. */
function holdsRequestedResource({ resources }: RuleSets, { resource, subresource }: RbacRequest): boolean {
  if (resources.has('*')) return true;
  if (subresource === '') return resources.has(resource);
  return resources.has(`${resource}/${subresource}`) || resources.has(`*/${subresource}`);
}
