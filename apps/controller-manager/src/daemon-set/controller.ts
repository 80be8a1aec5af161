import { deepEqual } from '@wherry/apimachinery';
import { controllerRevisions, daemonSets, nodes, pods, type Node } from '@wherry/api';
import { keyOf } from '@wherry/client';
import { readRevisions } from '../controller-revision/read.ts';
import { controlledOrMatchingObjects, ownerKeysOf } from '../ownership/candidates.ts';
import { changeInput, objectInput, type Cache, type Controller } from '../runner/controller.ts';
import { nodeFitOf } from './placement.ts';
import { reconcileDaemonSet, type DaemonSetView } from './reconcile.ts';
import type { BackOffMemory } from '../ownership/back-off.ts';

export function daemonSetController(workers: number): Controller<DaemonSetView, BackOffMemory> {
  return {
    name: 'daemonset-controller',
    component: 'daemonset-controller',
    workers,
    inputs: [
      objectInput(daemonSets, (set) => [keyOf(set)]),
      objectInput(pods, (pod, cache) => ownerKeysOf(daemonSets, pod, cache)),
      objectInput(controllerRevisions, (revision, cache) => ownerKeysOf(daemonSets, revision, cache)),
      changeInput(nodes, setsOfNode),
    ],
    outputs: {
      pods: ['create', 'delete', 'patch'],
      'controllerrevisions.apps': ['create', 'patch', 'delete'],
      'daemonsets.apps': ['status'],
    },
    reportsFailures: true,
    memoryOwner: daemonSets,
    async view(key, sources) {
      const { cache, memory } = sources;
      const set = cache.get(daemonSets, key);
      if (set === undefined) return undefined;
      const kept = await readRevisions(set, daemonSets, sources);
      return { set, nodes: cache.list(nodes), pods: controlledOrMatchingObjects(set, pods, cache), kept, memory };
    },
    reconcile: reconcileDaemonSet,
  };
}

/**
 * Returns the keys of the DaemonSets that must add or remove a pod after a node has changed. Heartbeats of a node
 * affect no DaemonSet.
 */
function setsOfNode(old: Node | undefined, node: Node | undefined, cache: Cache): string[] {
  if (old !== undefined && node !== undefined && deepEqual(placing(old), placing(node))) return [];
  const woken = cache.list(daemonSets).filter((set) => {
    const fit = nodeFitOf(set);
    return fit(old) !== fit(node);
  });
  return woken.map(keyOf);
}

function placing({ metadata, spec }: Node): unknown {
  return { labels: metadata.labels, taints: spec.taints };
}
