import { matchesLabelSelector, type KubeObject } from '@wherry/apimachinery';
import { isPodActive, pods, replicaSets, type Pod, type ReplicaSet, type Resource } from '@wherry/api';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { keyOf } from '@wherry/client';
import { controlledOrMatchingObjects } from '../ownership/candidates.ts';
import { objectInput, type Cache, type Controller } from '../runner/controller.ts';
import { resourceName } from '../runner/resource-name.ts';
import { reconcileReplicaSet, type ReplicaSetView } from './reconcile.ts';

export function replicaSetController(workers: number): Controller<ReplicaSetView> {
  const kind = { resource: replicaSets, toSet: (set: ReplicaSet) => set };
  return { ...replicaKindController(kind), name: 'replicaset-controller', component: 'replicaset-controller', workers };
}

/**
 * A kind whose objects keep a number of pods: ReplicaSet or ReplicationController. `toSet` converts an object to a
 * ReplicaSet.
 */
export interface ReplicaKind<T extends KubeObject> {
  readonly resource: Resource<T>;
  readonly toSet: (object: T) => ReplicaSet;
}

export function replicaKindController<T extends KubeObject>(
  kind: ReplicaKind<T>,
): Omit<Controller<ReplicaSetView>, 'name' | 'component' | 'workers'> {
  const { resource, toSet } = kind;
  return {
    inputs: [
      objectInput(resource, (object) => [keyOf(object)]),
      objectInput(pods, (pod, cache) => ownersOfPod(kind, pod, cache)),
    ],
    outputs: { pods: ['create', 'delete', 'patch'], [resourceName(resource)]: ['status'] },
    reportsFailures: true,
    view(key, { cache, failure }) {
      const object = cache.get(resource, key);
      if (object === undefined) return undefined;
      const set = toSet(object);
      return {
        resource,
        set,
        pods: controlledOrMatchingObjects(set, pods, cache),
        related: related(kind, set, cache),
        failure,
      };
    },
    reconcile: reconcileReplicaSet,
  };
}

/** Returns the key of the object that controls a pod, or else the keys of all whose selector matches the pod. */
function ownersOfPod<T extends KubeObject>({ resource, toSet }: ReplicaKind<T>, pod: Pod, cache: Cache): string[] {
  const reference = controllerOf(pod);
  if (reference !== undefined) {
    return reference.kind === resource.kind ? [`${pod.metadata.namespace ?? ''}/${reference.name}`] : [];
  }
  if (pod.metadata.labels === undefined) return [];
  return cache
    .byIndex(resource, 'namespace', pod.metadata.namespace ?? '')
    .filter((object) => matchesLabelSelector(toSet(object).spec.selector, pod.metadata.labels))
    .map(keyOf);
}

function related<T extends KubeObject>({ resource }: ReplicaKind<T>, set: ReplicaSet, cache: Cache): Pod[] {
  const owner = controllerOf(set);
  const sets: KubeObject[] = owner === undefined ? [set] : cache.byIndex(resource, 'owner', owner.uid);
  return sets.flatMap((other) => cache.byIndex(pods, 'owner', other.metadata.uid ?? '')).filter(isPodActive);
}
