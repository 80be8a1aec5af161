import {
  controllerRevisions,
  persistentVolumeClaims,
  pods,
  statefulSets,
  type PersistentVolumeClaim,
  type Pod,
} from '@wherry/api';
import { keyOf } from '@wherry/client';
import { readRevisions } from '../controller-revision/read.ts';
import { controlledOrMatchingObjects, ownerKeysOf } from '../ownership/candidates.ts';
import { changeInput, objectInput, type Cache, type Controller } from '../runner/controller.ts';
import { registerStatefulSetMetrics } from './metrics.ts';
import { reconcileStatefulSet, type StatefulSetView } from './reconcile.ts';
import type { BackOffMemory } from '../ownership/back-off.ts';

export function statefulSetController(workers: number): Controller<StatefulSetView, BackOffMemory> {
  return {
    name: 'statefulset-controller',
    component: 'statefulset-controller',
    workers,
    inputs: [
      objectInput(statefulSets, (set) => [keyOf(set)]),
      objectInput(pods, (pod, cache) => ownerKeysOf(statefulSets, pod, cache)),
      changeInput(pods, (old, pod, cache) => (old !== undefined && pod === undefined ? setsOfName(old, cache) : [])),
      objectInput(controllerRevisions, (revision, cache) => ownerKeysOf(statefulSets, revision, cache)),
      objectInput(persistentVolumeClaims, setsOfClaim),
    ],
    outputs: {
      pods: ['create', 'delete', 'patch'],
      persistentvolumeclaims: ['create', 'update'],
      'controllerrevisions.apps': ['create', 'patch', 'delete'],
      'statefulsets.apps': ['status'],
    },
    reportsFailures: true,
    memoryOwner: statefulSets,
    async view(key, sources) {
      const { cache, memory } = sources;
      const set = cache.get(statefulSets, key);
      if (set === undefined) return undefined;
      const { namespace = '' } = set.metadata;
      return {
        set,
        pods: controlledOrMatchingObjects(set, pods, cache),
        kept: await readRevisions(set, statefulSets, sources),
        memory,
        volumeClaim: (name) => cache.get(persistentVolumeClaims, `${namespace}/${name}`),
      };
    },
    reconcile: reconcileStatefulSet,
    registerMetrics: registerStatefulSetMetrics,
  };
}

/** Returns the StatefulSet that may wait for the name of a pod, although the pod does not belong to it. */
function setsOfName(pod: Pod, cache: Cache): string[] {
  const key = keyOf(pod).replace(/-\d+$/, '');
  return cache.get(statefulSets, key) === undefined ? [] : [key];
}

/**
 * Returns the StatefulSets whose claim templates match the name of a claim. The name is compared because a claim may
 * have no owner reference.
 */
function setsOfClaim({ metadata }: PersistentVolumeClaim, cache: Cache): string[] {
  return cache
    .byIndex(statefulSets, 'namespace', metadata.namespace ?? '')
    .filter(({ metadata: { name }, spec }) =>
      spec.volumeClaimTemplates?.some((template) => metadata.name.startsWith(`${template.metadata.name}-${name}-`)),
    )
    .map(keyOf);
}
