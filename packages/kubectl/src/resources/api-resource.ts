/**
 * Resource type from API discovery. The functions in this file find the resource types for names such as `po`,
 * `deploy.apps`, `Deployment`, `deployments.v1.apps` or `all`.
 */

export interface ApiResource {
  /** API group, which is empty for the core group. */
  readonly group: string;
  readonly version: string;
  readonly plural: string;
  readonly singular: string;
  readonly kind: string;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
  readonly subresources: readonly string[];
  /** Whether `version` is the preferred version of the group. */
  readonly preferred: boolean;
}

/** Returns the plural name with the group, such as `pods` or `deployments.apps`. */
export function qualifiedName(r: Pick<ApiResource, 'plural' | 'group'>): string {
  return r.group ? `${r.plural}.${r.group}` : r.plural;
}
/** Returns the singular name with the group, such as `pod` or `deployment.apps`, for messages. */
export function singularName(r: Pick<ApiResource, 'kind' | 'group'>): string {
  const kind = r.kind.toLowerCase();
  return r.group ? `${kind}.${r.group}` : kind;
}
export function apiVersionOf(r: Pick<ApiResource, 'group' | 'version'>): string {
  return r.group ? `${r.group}/${r.version}` : r.version;
}
export function isSameApiResource(a: ApiResource, b: ApiResource): boolean {
  return a.group === b.group && a.version === b.version && a.plural === b.plural;
}

/** Returns the API path of a resource or object, such as `/api/v1/namespaces/default/pods/web/status`. */
export function resourcePath(r: ApiResource, namespace?: string, name?: string, subresource?: string): string {
  const root = r.group ? `/apis/${r.group}/${r.version}` : `/api/${r.version}`;
  const scope = r.namespaced && namespace ? `/namespaces/${encodeURIComponent(namespace)}` : '';
  const tail = [name, subresource].filter((part) => part !== undefined).map((part) => `/${encodeURIComponent(part)}`);
  return `${root}${scope}/${r.plural}${tail.join('')}`;
}

/** Finds a resource type by any of its names. If several types match, the first one is returned. */
export function findApiResource(resources: readonly ApiResource[], typeName: string): ApiResource | undefined {
  const lower = typeName.toLowerCase();
  for (const { name, matches } of interpretations(lower)) {
    const candidates = resources.filter(matches);
    const match =
      candidates.find((r) => r.plural === name) ??
      candidates.find((r) => r.shortNames.includes(name)) ??
      candidates.find((r) => r.singular === name || r.kind.toLowerCase() === name);
    if (match) return match;
  }
  return undefined;
}

/** Returns the possible meanings of `a.b.c`: a name, a name with a group, or a name with a version and a group. */
function interpretations(typeName: string): { name: string; matches: (r: ApiResource) => boolean }[] {
  const [name = '', ...rest] = typeName.split('.');
  if (rest.length === 0) return [{ name, matches: (r) => r.preferred }];
  const group = rest.join('.');
  const readings = [{ name, matches: (r: ApiResource) => r.group === group && r.preferred }];
  const version = rest[0] ?? '';
  const versionGroup = rest.slice(1).join('.');
  readings.push({ name, matches: (r: ApiResource) => r.version === version && r.group === versionGroup });
  readings.push({ name, matches: (r: ApiResource) => r.group.startsWith(`${group}.`) && r.preferred });
  return readings;
}

export function findApiResourceByKind(
  resources: readonly ApiResource[],
  apiVersion: string,
  kind: string,
): ApiResource | undefined {
  return resources.find((r) => r.kind === kind && apiVersionOf(r) === apiVersion);
}

/** Returns the resource types of a category such as `all`. */
export function findApiResourcesByCategory(
  resources: readonly ApiResource[],
  category: string,
): readonly ApiResource[] {
  return resources.filter((r) => r.preferred && r.categories.includes(category) && r.verbs.includes('list'));
}

export class UnknownResourceTypeError extends Error {
  constructor(typeName: string) {
    const [name, ...group] = typeName.split('.');
    const where = group.some(Boolean) ? ` in group ${JSON.stringify(group.join('.'))}` : '';
    super(`the server doesn't have a resource type ${JSON.stringify(name)}${where}`);
  }
}

/** Finds the resource types for a list such as `pods,svc,all`. Throws UnknownResource. */
export function resolveResourceTypes(resources: readonly ApiResource[], text: string): ApiResource[] {
  const found: ApiResource[] = [];
  for (const typeName of text.split(',').filter((w) => w !== '')) {
    const category = findApiResourcesByCategory(resources, typeName);
    const one = category.length > 0 ? undefined : findApiResource(resources, typeName);
    if (!one && category.length === 0) throw new UnknownResourceTypeError(typeName);
    for (const r of one ? [one] : category) if (!found.some((f) => isSameApiResource(f, r))) found.push(r);
  }
  return found;
}
