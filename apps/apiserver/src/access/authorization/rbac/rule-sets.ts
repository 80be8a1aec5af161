import type { PolicyRule } from '@wherry/api';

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

const known = new WeakMap<PolicyRule, RuleSets>();

/** Returns the sets of a rule. All subjects that have the rule share them. */
export function ruleSetsOf(rule: PolicyRule): RuleSets {
  let sets = known.get(rule);
  if (sets === undefined) {
    const { verbs, apiGroups, resources, resourceNames, nonResourceURLs = [] } = rule;
    sets = {
      verbs: new Set(verbs),
      groups: new Set(apiGroups),
      resources: new Set(resources),
      names: new Set(resourceNames),
      paths: new Set(nonResourceURLs),
      prefixes: nonResourceURLs.filter((url) => url.endsWith('*')).map(withoutWildcard),
    };
    known.set(rule, sets);
  }
  return sets;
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
