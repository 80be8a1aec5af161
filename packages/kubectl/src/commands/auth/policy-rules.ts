import {
  holdsGroup,
  holdsName,
  holdsPath,
  holdsResource,
  holdsVerb,
  ruleSetsOf,
  type RbacRule,
} from '@wherry/api/rbac';

/** Rule of a Role or ClusterRole, which `describe role` and `auth can-i --list` split and merge. */
export type PolicyRule = RbacRule;

/** Splits a rule into one rule per API group, resource and name, and one per URL and verb. */
export function splitRule(rule: PolicyRule): PolicyRule[] {
  const { verbs } = rule;
  const names = rule.resourceNames ?? [];
  const parts: PolicyRule[] = [];
  for (const group of rule.apiGroups ?? []) {
    for (const resource of rule.resources ?? []) {
      const part = { verbs, apiGroups: [group], resources: [resource] };
      if (names.length === 0) parts.push(part);
      for (const name of names) parts.push({ ...part, resourceNames: [name] });
    }
  }
  for (const url of rule.nonResourceURLs ?? [])
    for (const verb of verbs) parts.push({ verbs: [verb], nonResourceURLs: [url] });
  return parts;
}

/** Merges rules for the same resource into one rule with all verbs. Other rules are unchanged and come first. */
export function mergeRules(rules: readonly PolicyRule[]): PolicyRule[] {
  const others: PolicyRule[] = [];
  const simple = new Map<string, PolicyRule & { verbs: string[] }>();
  for (const rule of rules) {
    if (!hasSingleResource(rule)) {
      others.push(rule);
      continue;
    }
    const key = JSON.stringify([rule.apiGroups, rule.resources, rule.resourceNames ?? []]);
    const known = simple.get(key);
    if (!known) simple.set(key, { ...rule, verbs: [...rule.verbs] });
    else known.verbs.push(...rule.verbs.filter((verb) => !known.verbs.includes(verb)));
  }
  return [...others, ...simple.values()];
}

function hasSingleResource(rule: PolicyRule): boolean {
  const count = (list: readonly string[] | null | undefined): number => list?.length ?? 0;
  return (
    count(rule.resourceNames) <= 1 &&
    count(rule.nonResourceURLs) === 0 &&
    count(rule.apiGroups) === 1 &&
    count(rule.resources) === 1
  );
}

/** Sorts rules by their text in Go's format, which starts with the verbs. */
export function sortRules(rules: readonly PolicyRule[]): PolicyRule[] {
  const keyed = rules.map((rule) => ({ rule, key: sortText(rule) }));
  keyed.sort((a, b) => {
    if (a.key === b.key) return 0;
    return a.key < b.key ? -1 : 1;
  });
  return keyed.map(({ rule }) => rule);
}

function sortText(rule: PolicyRule): string {
  const { verbs, apiGroups, resources, resourceNames, nonResourceURLs } = rule;
  return [verbs, apiGroups, resources, resourceNames, nonResourceURLs].map(formatGoList).join(',');
}

/** Formats a list like Go's `%v`, such as `[get list]`. */
export function formatGoList(list: readonly string[] | null | undefined): string {
  return `[${(list ?? []).join(' ')}]`;
}

/** Returns the resource of a rule, such as `deployments.apps/scale`, or an empty string for a rule about URLs. */
export function formatRuleResource({ resources, apiGroups }: PolicyRule): string {
  const [resource] = resources ?? [];
  if (resource === undefined) return '';
  const slash = resource.indexOf('/');
  const name = slash < 0 ? resource : resource.slice(0, slash);
  const group = apiGroups?.[0] ? `.${apiGroups[0]}` : '';
  return name + group + (slash < 0 ? '' : resource.slice(slash));
}

/** Returns the permissions in `wanted` that `owned` does not grant. Follows validation.Covers of Kubernetes. */
export function uncoveredRules(owned: readonly PolicyRule[], wanted: readonly PolicyRule[]): PolicyRule[] {
  return wanted.flatMap(splitCompletely).filter((part) => !owned.some((rule) => covers(rule, part)));
}

function splitCompletely(rule: PolicyRule): PolicyRule[] {
  const names = rule.resourceNames?.length ? rule.resourceNames : [undefined];
  const found: PolicyRule[] = [];
  for (const group of rule.apiGroups ?? []) {
    for (const resource of rule.resources ?? []) {
      for (const verb of rule.verbs) {
        for (const name of names) {
          const one = { verbs: [verb], apiGroups: [group], resources: [resource] };
          found.push(name === undefined ? one : { ...one, resourceNames: [name] });
        }
      }
    }
  }
  for (const url of rule.nonResourceURLs ?? [])
    for (const verb of rule.verbs) found.push({ verbs: [verb], nonResourceURLs: [url] });
  return found;
}

/** @param part a result of splitCompletely, which has at most one name */
function covers(rule: PolicyRule, part: PolicyRule): boolean {
  const sets = ruleSetsOf(rule);
  return (
    part.verbs.every((verb) => holdsVerb(sets, verb)) &&
    (part.apiGroups ?? []).every((group) => holdsGroup(sets, group)) &&
    (part.resources ?? []).every((resource) => holdsResource(sets, resource)) &&
    holdsName(sets, part.resourceNames?.[0]) &&
    (part.nonResourceURLs ?? []).every((url) => holdsPath(sets, url))
  );
}
