import type { PolicyRule } from '@wherry/api';
import { allowsRequest, ruleSetsOf, withoutWildcard, type RuleSets } from '@wherry/api/rbac';
import type { AuthorizationAttributes } from '../authorizer.ts';

/** Maximum size of an index. A rule needs an entry for each combination of its groups, resources, verbs and names. */
const maxEntries = 10_000;

/**
 * The object names for which a verb is allowed: all names if `any` is set, and the keys of `named`. The strings in
 * `any` and `named` describe the binding that allows the verb.
 */
interface Names {
  any: string | undefined;
  named: Map<string, string> | undefined;
}

/**
 * The permissions of a set of bindings, indexed by `group|resource` and verb. Decisions about resources take the same
 * time for all rules that fit into the index.
 */
export class PermissionIndex {
  readonly #resources = new Map<string, Map<string, Names>>();
  readonly #paths = new Map<string, Map<string, string>>();
  /** Permissions for paths that end in `*`. `prefix` is the path without the `*`. */
  readonly #prefixes: { prefix: string; verbs: ReadonlySet<string>; grant: string }[] = [];
  /** The rules that did not fit into the index. They are checked one by one. */
  readonly #others: { sets: RuleSets; grant: string }[] = [];
  #size = 0;
  /** Errors of the bindings, such as a missing role. */
  readonly errors: string[] = [];

  add(rule: PolicyRule, grant: string): void {
    const { verbs, apiGroups = [], resources = [], resourceNames = [], nonResourceURLs = [] } = rule;
    const entries =
      verbs.length * (apiGroups.length * resources.length * (resourceNames.length || 1) + nonResourceURLs.length);
    const size = entries + apiGroups.length * resources.length;
    if (this.#size + size > maxEntries) {
      this.#others.push({ sets: ruleSetsOf(rule), grant });
      return;
    }
    this.#size += size;
    for (const group of apiGroups) {
      for (const resource of resources) {
        const byVerb = entry(this.#resources, `${group}|${resource}`, () => new Map<string, Names>());
        for (const verb of verbs) {
          const names = entry(byVerb, verb, (): Names => ({ any: undefined, named: undefined }));
          addNames(names, resourceNames, grant);
        }
      }
    }
    for (const url of nonResourceURLs) {
      if (url.endsWith('*')) {
        this.#prefixes.push({ prefix: withoutWildcard(url), verbs: new Set(verbs), grant });
        continue;
      }
      const byVerb = entry(this.#paths, url, () => new Map<string, string>());
      for (const verb of verbs) if (!byVerb.has(verb)) byVerb.set(verb, grant);
    }
  }

  /**
   * Returns the description of the binding that allows the request, or undefined.
   * @param keys the result of ruleKeys for the same attributes
   */
  find(attributes: AuthorizationAttributes, keys: readonly string[]): string | undefined {
    return (
      this.#findIndexed(attributes, keys) ?? this.#others.find(({ sets }) => allowsRequest(sets, attributes))?.grant
    );
  }

  #findIndexed(attributes: AuthorizationAttributes, keys: readonly string[]): string | undefined {
    if (!attributes.isResource) return this.#findPath(attributes.path, attributes.verb);
    if (this.#resources.size === 0) return undefined;
    for (const key of keys) {
      const byVerb = this.#resources.get(key);
      if (byVerb === undefined) continue;
      const grant = granted(byVerb.get(attributes.verb), attributes.name) ?? granted(byVerb.get('*'), attributes.name);
      if (grant !== undefined) return grant;
    }
    return undefined;
  }

  #findPath(path: string, verb: string): string | undefined {
    const byVerb = this.#paths.get(path);
    const grant = byVerb?.get(verb) ?? byVerb?.get('*');
    if (grant !== undefined) return grant;
    for (const { prefix, verbs, grant: found } of this.#prefixes) {
      if (path.startsWith(prefix) && (verbs.has(verb) || verbs.has('*'))) return found;
    }
    return undefined;
  }
}

/**
 * Returns the `group|resource` keys of all rules that can allow a request. Callers compute them once for several
 * indexes.
 */
export function ruleKeys({ isResource, group, resource, subresource }: AuthorizationAttributes): readonly string[] {
  if (!isResource) return [];
  const combined = subresource === '' ? resource : `${resource}/${subresource}`;
  const keys = [`${group}|${combined}`, `${group}|*`, `*|${combined}`, '*|*'];
  if (subresource !== '') keys.push(`${group}|*/${subresource}`, `*|*/${subresource}`);
  return keys;
}

/** Allows the names of a rule. The first binding that allows a name remains the reason for it. */
function addNames(names: Names, resourceNames: readonly string[], grant: string): void {
  if (resourceNames.length === 0) names.any ??= grant;
  for (const name of resourceNames) {
    names.named ??= new Map();
    if (!names.named.has(name)) names.named.set(name, grant);
  }
}

function granted(names: Names | undefined, name: string): string | undefined {
  return names?.any ?? names?.named?.get(name);
}

function entry<V>(map: Map<string, V>, key: string, make: () => V): V {
  let value = map.get(key);
  if (value === undefined) {
    value = make();
    map.set(key, value);
  }
  return value;
}
