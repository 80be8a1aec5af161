import { deepEqual, type KubeObject, type OwnerReference } from '@wherry/apimachinery';
import { apiVersionOf, type Resource } from '@wherry/api';
import { keyOf } from '@wherry/client';
import type {
  Cache,
  Controller,
  DiscoveredResources,
  DiscoveredResource,
  ControllerInput,
  LiveReader,
  ViewSources,
} from '../runner/controller.ts';
import { resourceName } from '../runner/resource-name.ts';
import {
  foregroundFinalizer,
  isDeletedInForeground,
  orphanFinalizer,
  reconcileGarbage,
  type GarbageCollectorView,
  type CollectedObject,
  type OwnerState,
} from './reconcile.ts';

const maxAbsent = 500;

export function garbageCollector(workers: number): Controller<GarbageCollectorView> {
  const graph = new Graph();
  return {
    name: 'garbage-collector-controller',
    component: 'garbage-collector-controller',
    workers,
    inputs: [],
    outputs: 'everything',
    inputsOf: (discovered) => graph.inputsOf(discovered),
    view: (key, from) => graph.view(key, from),
    reconcile: reconcileGarbage,
  };
}

/**
 * The owners and dependents of objects of all kinds, from the indexes of the informers. A queue key has the form
 * `deployments.apps|default/web`.
 */
class Graph {
  readonly #byName = new Map<string, Resource>();
  /** The names of the resources, by each API version that owner references can have, and the kind. */
  readonly #names = new Map<string, string>();
  /** Deleted owners, to avoid repeated requests. The uid alone is not enough, because a reference may give it another name. */
  readonly #absent = new Set<string>();

  inputsOf({ resources }: DiscoveredResources): ControllerInput[] {
    const collected = resources.filter(isCollected);
    for (const { resource, otherVersions = [] } of collected) {
      this.#byName.set(resourceName(resource), resource);
      for (const version of [resource.version, ...otherVersions])
        this.#names.set(`${apiVersionOf({ ...resource, version })} ${resource.kind}`, resourceName(resource));
    }
    return collected.map(({ resource }) => ({
      resource,
      wakes: (old, object, cache) => this.#wakes(resource, old, object, cache),
    }));
  }

  async view(key: string, { cache, live }: ViewSources<unknown>): Promise<GarbageCollectorView | undefined> {
    const bar = key.indexOf('|');
    const name = key.slice(0, bar);
    const resource = this.#byName.get(name);
    const object = resource === undefined ? undefined : cache.get(resource, key.slice(bar + 1));
    if (resource === undefined || object === undefined) return undefined;
    const owners: OwnerState[] = [];
    for (const reference of object.metadata.ownerReferences ?? []) {
      owners.push({ reference, state: await this.#stateOf(reference, resource, object, cache, live) });
    }
    return { item: { resource: name, object }, owners, dependents: this.#dependents(object, cache) };
  }

  #wakes(resource: Resource, old: KubeObject | undefined, object: KubeObject | undefined, cache: Cache): Set<string> {
    const woken = new Set<string>();
    const key = (of: Resource, one: KubeObject): string => `${resourceName(of)}|${keyOf(one)}`;
    if (object !== undefined && concerns(object) && !(old !== undefined && sameTies(old, object))) {
      woken.add(key(resource, object));
    }
    const leaving = leavingOwner(old, object);
    if (leaving !== undefined) {
      for (const item of this.#dependents(leaving, cache)) woken.add(`${item.resource}|${keyOf(item.object)}`);
    }
    // An owner may wait for the deletion of this object.
    const kept = new Set(object?.metadata.ownerReferences?.map((reference) => JSON.stringify(reference)));
    for (const reference of old?.metadata.ownerReferences ?? []) {
      if (kept.has(JSON.stringify(reference))) continue;
      const owner = this.#resourceOf(reference);
      if (owner !== undefined) woken.add(`${resourceName(owner)}|${ownerKey(owner, reference, old as KubeObject)}`);
    }
    return woken;
  }

  #resourceOf({ apiVersion, kind }: OwnerReference): Resource | undefined {
    const name = this.#names.get(`${apiVersion} ${kind}`);
    return name === undefined ? undefined : this.#byName.get(name);
  }

  #dependents(object: KubeObject, cache: Cache): CollectedObject[] {
    const { uid } = object.metadata;
    if (uid === undefined) return [];
    const found: CollectedObject[] = [];
    for (const [name, resource] of this.#byName) {
      for (const dependent of cache.byIndex(resource, 'owner', uid)) found.push({ resource: name, object: dependent });
    }
    return found;
  }

  async #stateOf(
    reference: OwnerReference,
    resource: Resource,
    object: KubeObject,
    cache: Cache,
    live: LiveReader,
  ): Promise<OwnerState['state']> {
    const kind = this.#resourceOf(reference);
    if (kind === undefined) return 'unknown';
    if (kind.namespaced && !resource.namespaced) return 'misplaced';
    const cached = cache.get(kind, ownerKey(kind, reference, object));
    if (cached?.metadata.uid === reference.uid) return isDeletedInForeground(cached) ? 'waiting' : 'solid';
    if (cache.byIndex(kind, 'uid', reference.uid).some((found) => isElsewhere(found, object))) return 'elsewhere';
    const id = `${resourceName(kind)} ${ownerKey(kind, reference, object)} ${reference.uid}`;
    if (this.#absent.has(id)) return 'absent';
    // The cache may not have the owner yet, so the apiserver is asked.
    const found = await live.get(kind, kind.namespaced ? object.metadata.namespace : undefined, reference.name);
    if (found?.metadata.uid === reference.uid) {
      if (isDeletedInForeground(found)) return 'waiting';
      // If a broken watch misses both the creation and the deletion of the owner, no event wakes the dependent.
      return 'unknown';
    }
    this.#remember(id);
    return 'absent';
  }

  #remember(id: string): void {
    if (this.#absent.size >= maxAbsent)
      for (const oldest of this.#absent) {
        this.#absent.delete(oldest);
        break;
      }
    this.#absent.add(id);
  }
}

/**
 * Whether objects of a resource can have owners or dependents. Events are excluded, because there are many of them and
 * they have none.
 */
function isCollected({ resource, verbs }: DiscoveredResource): boolean {
  return resource.kind !== 'Event' && ['list', 'watch', 'delete'].every((verb) => verbs.includes(verb));
}

function ownerKey(owner: Resource, reference: OwnerReference, object: KubeObject): string {
  const namespace = owner.namespaced ? object.metadata.namespace : undefined;
  return keyOf({ metadata: { namespace, name: reference.name } });
}

/** Whether an object is in another namespace than the dependent that names it as its owner. */
function isElsewhere({ metadata }: KubeObject, dependent: KubeObject): boolean {
  return metadata.namespace !== undefined && metadata.namespace !== dependent.metadata.namespace;
}

/**
 * Whether the garbage collector has to process an object: it has owners, or is being deleted with a finalizer of the
 * garbage collector.
 */
function concerns({ metadata }: KubeObject): boolean {
  if ((metadata.ownerReferences?.length ?? 0) > 0) return true;
  return (
    metadata.deletionTimestamp !== undefined &&
    [foregroundFinalizer, orphanFinalizer].some((one) => metadata.finalizers?.includes(one))
  );
}

function sameTies(a: KubeObject, b: KubeObject): boolean {
  return (
    a.metadata.deletionTimestamp === b.metadata.deletionTimestamp &&
    deepEqual(a.metadata.ownerReferences, b.metadata.ownerReferences) &&
    deepEqual(a.metadata.finalizers, b.metadata.finalizers)
  );
}

/** Returns the object of a change if the change removes it, or begins its deletion in the foreground. */
function leavingOwner(old: KubeObject | undefined, object: KubeObject | undefined): KubeObject | undefined {
  if (object === undefined) return old;
  if (!isDeletedInForeground(object)) return undefined;
  return old !== undefined && isDeletedInForeground(old) ? undefined : object;
}
