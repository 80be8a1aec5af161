import type { KubeObject, OwnerReference } from '@wherry/apimachinery';
import {
  deployments,
  replicaSets,
  replicationControllers,
  statefulSets,
  type Pod,
  type PodDisruptionBudget,
  type Resource,
} from '@wherry/api';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import type { Cache, LiveReader } from '../runner/controller.ts';

/** The number of pods from which a budget computes its percentages. */
export interface ExpectedPods {
  readonly count: number;
  /** Whether pods without a controller were left out. */
  readonly unmanaged: boolean;
}

type Sized = KubeObject & { readonly spec: { readonly replicas?: number | undefined } };

/**
 * The kinds of controllers whose replicas are read from the cache. For other kinds, the scale is read from the
 * apiserver.
 */
export const cachedControllerKinds: readonly Resource<Sized>[] = [
  replicationControllers,
  replicaSets,
  deployments,
  statefulSets,
];

/**
 * Counts the expected pods of a budget. For an absolute minAvailable, these are the existing pods. Otherwise, they are
 * the replicas of the pods' controllers. @throws {Error} if a controller is unknown or has no scale
 */
export async function countExpectedPods(
  { spec: { minAvailable, maxUnavailable } }: PodDisruptionBudget,
  pods: readonly Pod[],
  cache: Cache,
  live: LiveReader,
): Promise<ExpectedPods> {
  if (maxUnavailable === undefined && typeof minAvailable !== 'string') {
    return { count: minAvailable === undefined ? 0 : pods.length, unmanaged: false };
  }
  const sizes = new Map<string, number>();
  let unmanaged = false;
  for (const pod of pods) {
    const owner = controllerOf(pod);
    const namespace = pod.metadata.namespace ?? '';
    if (owner === undefined) unmanaged = true;
    else if (!sizes.has(owner.uid)) {
      const controller = cachedController(owner, namespace, cache) ?? (await live.scale(owner, namespace));
      const { uid } = controller?.metadata ?? {};
      if (uid === undefined) throw new Error(`found no controllers for pod "${pod.metadata.name}"`);
      sizes.set(uid, controller?.spec.replicas ?? 0);
    }
  }
  return { count: [...sizes.values()].reduce((sum, size) => sum + size, 0), unmanaged };
}

/** Finds a controller in the cache. For a ReplicaSet, returns its Deployment, which may have several ReplicaSets. */
function cachedController(owner: OwnerReference, namespace: string, cache: Cache): Sized | undefined {
  const found = lookUp(owner, namespace, cache);
  const above = found?.kind === 'ReplicaSet' ? controllerOf(found) : undefined;
  return (above?.kind === 'Deployment' ? lookUp(above, namespace, cache) : undefined) ?? found;
}

function lookUp({ kind, name, uid }: OwnerReference, namespace: string, cache: Cache): Sized | undefined {
  const resource = cachedControllerKinds.find((one) => one.kind === kind);
  const found = resource === undefined ? undefined : cache.get(resource, `${namespace}/${name}`);
  return found?.metadata.uid === uid ? found : undefined;
}
