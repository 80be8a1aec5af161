import {
  addOnNames,
  findUntoleratedTaint,
  isPodReady,
  isPodTerminal,
  matchesNodeAffinity,
  isNodeReady,
  type Deployment,
  type Node,
  type Pod,
} from '@wherry/api';
import { decodeStoredManagers, formatFieldPaths } from '@wherry/apimachinery/managed-fields';
import type { DeleteStep, PatchStep, Plan } from '../runner/plan.ts';

export interface RedundancyView {
  readonly deployment: Deployment;
  readonly nodes: readonly Node[];
  readonly pods: readonly Pod[];
  readonly memory: MoveBackOff | undefined;
}

/** Delays the next move, because the scheduler chooses the same node again if the others are full. */
export interface MoveBackOff {
  readonly movedAt: number;
  readonly delayMs: number;
}

const firstDelayMs = 10_000;
const maxDelayMs = 3_600_000;

/**
 * Gives a Deployment a second replica when a second node can run it, and moves a pod if all are on one node.
 * A required anti-affinity would need no moves, but rollouts would get stuck while a node is lost or drained.
 */
export function reconcileRedundancy(view: RedundancyView, now: number): Plan<MoveBackOff> {
  const { deployment, nodes, memory } = view;
  const pods = view.pods.filter((pod) => pod.metadata.deletionTimestamp === undefined && !isPodTerminal(pod));
  const names = new Set(nodes.map(({ metadata }) => metadata.name));
  // The pod of a deleted node stays ready for a minute, so the ReplicaSet could keep it and delete the one that works.
  const orphans = pods.filter(({ spec }) => spec.nodeName && !names.has(spec.nodeName));
  if (orphans.length > 0) return { delete: orphans.map(deleteOrphan), remember: memory };
  const replicas = wantedReplicas(view);
  if (replicas !== deployment.spec.replicas && !hasReplicasOfUser(deployment))
    return { patch: [scale(deployment, replicas)] };
  return spread({ ...view, pods }, now);
}

/** A lost or drained node causes no scale-down, which could delete the pod on the other node. */
function wantedReplicas({ deployment, nodes }: RedundancyView): number | undefined {
  if (nodes.length < 2) return 1;
  const usable = nodes.filter((node) => acceptsPod(node, deployment));
  return usable.length >= 2 ? 2 : deployment.spec.replicas;
}

function hasReplicasOfUser({ metadata }: Deployment): boolean {
  const owners = decodeStoredManagers(metadata.managedFields ?? []).filter(({ fields }) =>
    formatFieldPaths(fields).includes('.spec.replicas'),
  );
  const own: string[] = [addOnNames.fieldManager, addOnNames.redundancyFieldManager];
  return owners.length === 0 || owners.some(({ name }) => !own.includes(name));
}

/** Deletes the newest pod if all pods share a node, and another node could run its replacement. */
function spread({ deployment, nodes, pods, memory }: RedundancyView, now: number): Plan<MoveBackOff> {
  if (pods.length < 2 || !isSettled(deployment, pods)) return { remember: memory };
  const pod = pods.reduce((a, b) => (createdAt(a) > createdAt(b) ? a : b));
  const { nodeName } = pod.spec;
  if (pods.some(({ spec }) => spec.nodeName !== nodeName)) return {};
  if (!nodes.some((node) => node.metadata.name !== nodeName && acceptsPod(node, deployment))) return {};
  const waitMs = memory === undefined ? 0 : memory.movedAt + memory.delayMs - now;
  if (waitMs > 0) return { remember: memory, requeueAfterMs: waitMs };
  const delayMs = memory === undefined ? firstDelayMs : Math.min(maxDelayMs, 2 * memory.delayMs);
  const done = { reason: 'SpreadingPods', message: `Deleted pod {name}, because all pods ran on node ${nodeName}` };
  return {
    delete: [{ ...deletePod(pod), announce: { about: deployment, done } }],
    remember: { movedAt: now, delayMs },
  };
}

/** Whether all pods are ready, and no rollout is about to delete one. */
function isSettled({ metadata, spec, status }: Deployment, pods: readonly Pod[]): boolean {
  const counts = [pods.length, status?.replicas, status?.updatedReplicas];
  return (
    status?.observedGeneration === metadata.generation &&
    counts.every((count) => count === spec.replicas) &&
    pods.every(isPodReady)
  );
}

function acceptsPod(node: Node, { spec: { template } }: Deployment): boolean {
  return (
    isNodeReady(node) &&
    node.spec.unschedulable !== true &&
    (!template.spec.nodeName || template.spec.nodeName === node.metadata.name) &&
    matchesNodeAffinity(template, node) &&
    findUntoleratedTaint(node.spec.taints, template.spec.tolerations, ['NoSchedule', 'NoExecute']) === undefined
  );
}

/** The patch has the resource version, because a user may have set the number since. */
function scale({ metadata }: Deployment, replicas: number | undefined): PatchStep {
  const { namespace, name, uid, resourceVersion } = metadata;
  const patch = { metadata: { resourceVersion }, spec: { replicas } };
  const fieldManager = addOnNames.redundancyFieldManager;
  return { resource: 'deployments.apps', namespace, name, uid, type: 'merge', patch, fieldManager };
}

function deleteOrphan(pod: Pod): DeleteStep {
  const name = pod.spec.nodeName ?? '';
  return { ...deletePod(pod), verify: { resource: 'nodes', namespace: undefined, name, state: 'absent' } };
}

function deletePod({ metadata: { namespace, name, uid } }: Pod): DeleteStep {
  return { resource: 'pods', namespace, name, uid };
}

function createdAt({ metadata }: Pod): string {
  return metadata.creationTimestamp ?? '';
}
