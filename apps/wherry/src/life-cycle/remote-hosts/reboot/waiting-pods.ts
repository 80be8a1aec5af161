import { claimKeysOfPod, isNodeReady, type Node, type Pod, sharedVolumes } from '@wherry/api';
import { isPodActive, nodeReachesVolume } from '@wherry/api/pod-logic';
import { controllerOf } from '@wherry/apimachinery/metadata-fields';
import { whyPodsDoNotFit } from '@wherry/diagnosis';
import { planDrain } from '@wherry/kubectl/drain-plan';
import { claimKeyOf, usersOf } from '../../volume-moves/cluster-objects.ts';
import { hasOwnCordon } from '../cluster-api.ts';
import { type HostMessage, mergeMessages } from '../host-messages.ts';
import { type Cluster, nodeNamed } from './read-cluster.ts';

export interface WaitingPod {
  /** The node for which the pod waits. */
  readonly nodeName: string;
  readonly pod: Pod;
  readonly reason: string;
}

/** Returns the pods that a drain evicts, without those that have ended or are ending. */
export function evictedPods({ pods }: Pick<Cluster, 'pods'>, nodeName: string): readonly Pod[] {
  const active = pods.filter((pod) => pod.spec.nodeName === nodeName && isPodActive(pod));
  return planDrain(active, { force: true, ignoreDaemonSets: true, deleteEmptyDirData: true }).evict;
}

/** Returns the pods that cannot work while a node is away. Each pod is examined alone, by the scheduler's filters. */
export function waitingPods(cluster: Cluster, nodeName: string): WaitingPod[] {
  const others = cluster.nodes.filter((node) => node.metadata.name !== nodeName && isNodeReady(node));
  const exported = cluster.volumes.filter(
    ({ metadata }) => metadata.annotations?.[sharedVolumes.nodeAnnotation] === nodeName,
  );
  const reasons = new Map<Pod, string | undefined>();
  for (const pod of evictedPods(cluster, nodeName)) reasons.set(pod, whyNoOtherNode(cluster, pod, others));
  for (const volume of exported)
    for (const pod of usersOf(cluster.pods, [volume]))
      reasons.set(pod, `the node serves the shared claim ${claimKeyOf(volume)}`);
  return [...reasons].flatMap(([pod, reason]) => (reason === undefined ? [] : { nodeName, pod, reason }));
}

/** Returns the pods that cannot return after the reboot either, because the owner has cordoned their node. */
export function lockedOutPods(cluster: Cluster, nodeName: string): Pod[] {
  const node = nodeNamed(cluster, nodeName);
  if (node?.spec.unschedulable !== true || hasOwnCordon(node)) return [];
  return waitingPods(cluster, nodeName).flatMap(({ pod }) => (pod.spec.nodeName === nodeName ? pod : []));
}

function whyNoOtherNode(cluster: Cluster, pod: Pod, others: readonly Node[]): string | undefined {
  if (others.length === 0) return 'no other node is ready';
  const controller = cluster.controllers.find(({ metadata }) => metadata.uid === controllerOf(pod)?.uid);
  if (controller?.spec.template?.spec?.nodeName) return 'its template has a nodeName';
  const problems: HostMessage[] = [];
  for (const node of others) {
    const problem = whyPodsDoNotFit(cluster, [pod], node, cluster);
    if (problem === undefined) return undefined;
    // Only the cause is kept. The hints are meant for a pod that cannot run anywhere.
    problems.push({ ssh: node.metadata.name, text: problem.replace(/^.*?: |\. .*/g, '') });
  }
  const local = cluster.volumes.find(
    (one) => claimKeysOfPod(pod).includes(claimKeyOf(one)) && !others.some((node) => nodeReachesVolume(node, one)),
  );
  return local === undefined
    ? mergeMessages(problems).join('; ')
    : `the data of the claim ${claimKeyOf(local)} is on this node`;
}
