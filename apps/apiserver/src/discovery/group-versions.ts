import { apiVersionOf, type APIService } from '@wherry/api';
import type { Served } from '../registry/served.ts';
import type { ServedResources } from '../registry/served-resources.ts';
import type { OpenApiDocument } from './openapi-document.ts';
import type { OpenApiPart } from './openapi-part.ts';
import { defaultApiServicePriorities, type ApiServicePriorities } from './api-service-priorities.ts';

/** An API version that an aggregated API server serves. */
export interface AggregatedGroupVersion {
  /** The resources, in the format of aggregated discovery. */
  readonly resources: readonly object[];
  /** True if the last request for the resources failed. */
  readonly isStale: boolean;
  readonly openApi: { readonly v2: OpenApiPart | undefined; readonly v3: OpenApiDocument | undefined };
}

export interface AggregatedGroupVersions {
  /** Returns an API version that an aggregated API server serves. Returns undefined if this apiserver serves it. */
  of(group: string, version: string): AggregatedGroupVersion | undefined;
}

export interface GroupVersion {
  readonly group: string;
  readonly version: string;
  /** The resources, sorted by plural name. */
  readonly resources: readonly Served[];
  /** Set if an aggregated API server serves this API version. `resources` is then empty. */
  readonly remote: AggregatedGroupVersion | undefined;
  readonly priorities: ApiServicePriorities;
}

/** An API group. Each change creates a new object, so that objects can be used as cache keys. */
export interface ApiGroup {
  readonly name: string;
  /** The highest groupPriorityMinimum of the group's APIServices. */
  readonly priority: number;
  /** The versions in the order of preference. */
  readonly versions: readonly GroupVersion[];
}

const apiServices = 'apiregistration.k8s.io/v1/apiservices';

/** All API groups and versions of the apiserver. Only groups that have changed are updated, at the next access. */
export class GroupVersions {
  readonly #served: ServedResources;
  readonly #remotes: AggregatedGroupVersions;
  readonly #changed: Set<string>;
  readonly #byName = new Map<string, ApiGroup>();
  readonly #sorted: ApiGroup[] = [];

  constructor(served: ServedResources, remotes: AggregatedGroupVersions) {
    this.#served = served;
    this.#remotes = remotes;
    this.#changed = new Set(served.groupVersions());
    served.observe((groupVersion) => this.#changed.add(groupVersion));
  }

  /** A number that changes with every change of the served resources. */
  get generation(): number {
    return this.#served.generation;
  }

  /** The groups in the order of their priority, which is also the order in discovery. */
  get groups(): readonly ApiGroup[] {
    this.#refresh();
    return this.#sorted.slice();
  }

  group(name: string): ApiGroup | undefined {
    this.#refresh();
    return this.#byName.get(name);
  }

  find(group: string, version: string): GroupVersion | undefined {
    return this.group(group)?.versions.find((item) => item.version === version);
  }

  #refresh(): void {
    for (const groupVersion of this.#changed) {
      const slash = groupVersion.indexOf('/');
      this.#renew(groupVersion.slice(0, Math.max(0, slash)), groupVersion.slice(slash + 1));
    }
    this.#changed.clear();
  }

  #renew(name: string, version: string): void {
    const before = this.#byName.get(name);
    if (before !== undefined) this.#sorted.splice(this.#positionOf(before), 1);
    const versions = (before?.versions ?? []).filter((item) => item.version !== version);
    const now = this.#make(name, version);
    if (now !== undefined) versions.push(now);
    if (versions.length === 0) {
      this.#byName.delete(name);
      return;
    }
    const priority = Math.max(...versions.map(({ priorities }) => priorities.groupPriorityMinimum));
    const group: ApiGroup = { name, priority, versions: versions.sort(byPreference) };
    this.#byName.set(name, group);
    this.#sorted.splice(this.#positionOf(group), 0, group);
  }

  #make(group: string, version: string): GroupVersion | undefined {
    const remote = this.#remotes.of(group, version);
    const served = remote ? [] : this.#served.in(apiVersionOf({ group, version }));
    if (remote === undefined && served.length === 0) return undefined;
    const registered = this.#served.get(apiServices)?.cache.get(`${version}.${group}`)?.object as
      | APIService
      | undefined;
    const priorities =
      registered?.spec ?? defaultApiServicePriorities(served[0]?.resource ?? { group, version, custom: undefined });
    const resources = served.sort((a, b) => (a.resource.plural < b.resource.plural ? -1 : 1));
    const { groupPriorityMinimum, versionPriority } = priorities;
    return { group, version, resources, remote, priorities: { groupPriorityMinimum, versionPriority } };
  }

  /** Returns the index of a group in `#sorted`, or the index at which to insert it. */
  #positionOf({ name, priority }: ApiGroup): number {
    let low = 0;
    let high = this.#sorted.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const other = this.#sorted[middle]!;
      if (other.priority > priority || (other.priority === priority && other.name < name)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function byPreference(a: GroupVersion, b: GroupVersion): number {
  return b.priorities.versionPriority - a.priorities.versionPriority || compareApiVersions(a.version, b.version);
}

/**
 * Compares versions in the order of preference: v2, v1, v2beta1, v1beta2, v1alpha1, and then all other names
 * alphabetically.
 */
export function compareApiVersions(a: string, b: string): number {
  const left = partsOf(a);
  const right = partsOf(b);
  if (left === undefined || right === undefined) {
    if (left !== right) return left === undefined ? 1 : -1;
    if (a < b) return -1;
    return a > b ? 1 : 0;
  }
  return right.stability - left.stability || right.major - left.major || right.minor - left.minor;
}

function partsOf(version: string) {
  const found = /^v(\d+)(?:(alpha|beta)(\d+))?$/.exec(version);
  if (found === null) return undefined;
  const [, major, stage = 'stable', minor = '0'] = found;
  return { stability: ['alpha', 'beta', 'stable'].indexOf(stage), major: Number(major), minor: Number(minor) };
}
