import { deepEqual } from '@wherry/apimachinery';
import type { Node, Pod } from '@wherry/api';
import type { NodeInfo } from '../state/node-info.ts';
import type { PodInfo } from '../state/pod-info.ts';

export type NodeChange = 'allocatable' | 'features' | 'labels' | 'taints' | 'unschedulable';

/** A change that may make an unschedulable pod schedulable. */
export type ClusterEvent =
  | { readonly type: 'node-added'; readonly node: NodeInfo }
  | { readonly type: 'node-updated'; readonly node: NodeInfo; readonly changes: ReadonlySet<NodeChange> }
  | { readonly type: 'node-removed'; readonly node: NodeInfo }
  /** A pod was assigned to a node. */
  | { readonly type: 'pod-placed'; readonly placed: PodInfo }
  /** A pod is being deleted. It still uses the resources of its node. */
  | { readonly type: 'pod-terminating'; readonly terminating: PodInfo }
  /** A pod left its node, needs fewer resources, or lost its nomination to a node. */
  | { readonly type: 'pod-freed'; readonly freed: PodInfo }
  /**
   * A claim, a volume, a storage class or an object of a CSI driver has changed. `claim` is the key of the changed
   * claim. It is undefined for the other kinds, which may affect any claim.
   */
  | { readonly type: 'storage-changed'; readonly claim: string | undefined };

const eventLabels = {
  'node-added': 'NodeAdd',
  'node-removed': 'NodeDelete',
  'pod-placed': 'AssignedPodAdd',
  'pod-terminating': 'AssignedPodUpdate',
  'pod-freed': 'AssignedPodDelete',
};
const nodeChangeLabels = {
  allocatable: 'NodeUpdateNodeAllocatable',
  features: 'NodeUpdateNodeDeclaredFeature',
  labels: 'NodeUpdateNodeLabel',
  taints: 'NodeUpdateNodeTaint',
  unschedulable: 'NodeUpdateNodeTaint',
};

/** Returns the name of the most similar event in upstream's metrics. */
export function eventLabel(event: ClusterEvent): string {
  if (event.type === 'storage-changed')
    return event.claim === undefined ? 'PersistentVolumeUpdate' : 'PersistentVolumeClaimUpdate';
  if (event.type !== 'node-updated') return eventLabels[event.type];
  const [change] = event.changes;
  return change === undefined ? 'NodeUpdate' : nodeChangeLabels[change];
}

/** Returns the changes that matter for scheduling. Most updates of a node are only heartbeats. */
export function nodeChanges(old: Node, node: Node): Set<NodeChange> {
  const changes = new Set<NodeChange>();
  if (!deepEqual(old.status?.allocatable, node.status?.allocatable)) changes.add('allocatable');
  if (!deepEqual(old.status?.declaredFeatures, node.status?.declaredFeatures)) changes.add('features');
  if (!deepEqual(old.metadata.labels, node.metadata.labels)) changes.add('labels');
  if (!deepEqual(old.spec.taints, node.spec.taints)) changes.add('taints');
  if (Boolean(old.spec.unschedulable) !== Boolean(node.spec.unschedulable)) changes.add('unschedulable');
  return changes;
}

/**
 * Whether two versions of a pod are equal for the scheduler. It ignores the status, which the scheduler writes itself.
 */
export function isSamePodSpec(old: Pod, pod: Pod): boolean {
  if ((old.metadata.deletionTimestamp === undefined) !== (pod.metadata.deletionTimestamp === undefined)) return false;
  return deepEqual(old.metadata.labels, pod.metadata.labels) && deepEqual(old.spec, pod.spec);
}
