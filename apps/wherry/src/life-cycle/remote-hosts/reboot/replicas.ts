// Decides which pods must be ready before a drain begins or goes on. A PodDisruptionBudget is not needed for that.
import type { Pod } from '@wherry/api';
import { isPodActive, isPodReady } from '@wherry/api/pod-logic';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { replicatedKinds, type Workloads } from './read-cluster.ts';

/** The numbers of ready pods, by titles such as `ReplicaSet default/web-5d8f`. */
export type ReadyCounts = Readonly<Record<string, number>>;

/** A workload with several pods, whose ready pods are all on one node. */
export interface GatheredWorkload {
  readonly title: string;
  /** The pod that leaves before the others. Without one, a pod on another node is already starting. */
  readonly first: Pod | undefined;
}

/** Counts the ready pods, on all nodes, of each workload that has a ready pod on a node. */
export function countReady({ pods }: Workloads, nodeName: string): ReadyCounts {
  const groups = [...byWorkload(pods.filter(isServing))];
  const concerned = groups.filter(([, ready]) => ready.some(({ spec }) => spec.nodeName === nodeName));
  return Object.fromEntries(concerned.map(([title, ready]) => [title, ready.length]));
}

/** Describes the workloads that have fewer ready pods than before, unless they have been scaled down since. */
export function missingReplicas(workloads: Workloads, before: ReadyCounts): string[] {
  const groups = byWorkload(workloads.pods.filter(isServing));
  return Object.entries(before).flatMap(([title, count]) => {
    const wanted = Math.min(count, replicasOf(workloads, title));
    const ready = groups.get(title)?.length ?? 0;
    return ready >= wanted ? [] : `${title} has ${ready} of ${wanted} pods ready`;
  });
}

/**
 * Returns the workloads that a drain would leave without a ready pod, although another node could have one first.
 * @param waiting the pods that no other node can run
 */
export function gatheredWorkloads({ pods }: Workloads, nodeName: string, waiting: readonly Pod[]): GatheredWorkload[] {
  return [...byWorkload(pods.filter(isPodActive))].flatMap(([title, active]): GatheredWorkload[] => {
    const ready = active.filter(isServing);
    const isGathered = ready.length > 0 && ready.every(({ spec }) => spec.nodeName === nodeName);
    if (!isGathered || title.startsWith('DaemonSet ')) return [];
    const first = ready.find((pod) => !waiting.includes(pod));
    if (ready.length > 1 && first !== undefined) return [{ title, first }];
    return active.some(({ spec }) => spec.nodeName && spec.nodeName !== nodeName) ? [{ title, first: undefined }] : [];
  });
}

/** Whether a workload has a ready pod on another node, or no longer needs one. */
export function servesElsewhere(workloads: Workloads, title: string, nodeName: string): boolean {
  const ready = byWorkload(workloads.pods.filter(isServing)).get(title) ?? [];
  return ready.some(({ spec }) => spec.nodeName !== nodeName) || replicasOf(workloads, title) < 2;
}

function isServing(pod: Pod): boolean {
  return isPodActive(pod) && isPodReady(pod);
}

/** The pods of Jobs end by themselves, and nothing replaces a static pod. */
function byWorkload(pods: readonly Pod[]): Map<string, Pod[]> {
  const owned = pods.filter((pod) => !['Job', 'Node', undefined].includes(controllerOf(pod)?.kind));
  return Map.groupBy(owned, (pod) => {
    const { kind, name } = controllerOf(pod)!;
    return titleOf(kind, pod.metadata.namespace, name);
  });
}

/** The wishes of DaemonSets and of operators are unknown, so they set no limit. */
function replicasOf({ controllers }: Workloads, title: string): number {
  if (!replicatedKinds.some((kind) => title.startsWith(`${kind} `))) return Infinity;
  const found = controllers.find(({ kind, metadata }) => titleOf(kind, metadata.namespace, metadata.name) === title);
  return found === undefined ? 0 : (found.spec.replicas ?? 1);
}

function titleOf(kind: string | undefined, namespace: string | undefined, name: string): string {
  return `${kind} ${namespace}/${name}`;
}
