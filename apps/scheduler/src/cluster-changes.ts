import { isPodBeingResized, isPodTerminal, type Node, type Pod } from '@wherry/api';
import { keyOf, type Clock } from '@wherry/client';
import {
  createPodInfo,
  isSamePodSpec,
  nodeChanges,
  type ClusterEvent,
  type ClusterState,
  type PodInfo,
} from '@wherry/scheduling';
import type { Profiles } from './framework/profile.ts';
import type { SchedulingQueue } from './framework/scheduling-queue.ts';

interface ClusterChangesOptions {
  readonly state: ClusterState;
  readonly queue: SchedulingQueue;
  readonly profiles: Profiles;
  readonly clock: Clock;
  /** Called when the queue may have a further pod to schedule. */
  onQueueChanged(): void;
  /** Called when a pod is known to be bound, or to need no node any more. The state does not show this yet. */
  onPodSettled(key: string, boundTo: string | undefined): void;
}

/** Applies changes of nodes, pods and volumes to the scheduler's state, and retries the pods that they may help. */
export class ClusterChanges {
  readonly #state: ClusterState;
  readonly #queue: SchedulingQueue;
  readonly #options: ClusterChangesOptions;

  constructor(options: ClusterChangesOptions) {
    this.#state = options.state;
    this.#queue = options.queue;
    this.#options = options;
  }

  setNode(old: Node | undefined, node: Node): void {
    const info = this.#state.setNode(node);
    if (old === undefined) return this.wake({ type: 'node-added', node: info });
    const changes = nodeChanges(old, node);
    if (changes.size > 0) this.wake({ type: 'node-updated', node: info, changes });
  }

  removeNode(node: Node): void {
    const info = this.#state.removeNode(node.metadata.name);
    if (info !== undefined) this.wake({ type: 'node-removed', node: info });
  }

  setPod(old: Pod | undefined, pod: Pod): void {
    if (isPodTerminal(pod)) return this.removePod(pod);
    const before = old?.metadata.uid === pod.metadata.uid ? old : undefined;
    if (pod.spec.nodeName) return this.#setPlaced(before, pod, pod.spec.nodeName);
    // A restore has undone the binding.
    if (before?.spec.nodeName) this.removePod(before);
    if (this.#options.profiles.of(pod) === undefined) return;
    if (pod.metadata.deletionTimestamp !== undefined) return this.removePod(pod);
    const info = createPodInfo(pod);
    const nominated = pod.status?.nominatedNodeName;
    // The scheduler knows its own nominations before they are written, so only changes of the field count.
    const isChanged = before === undefined || before.status?.nominatedNodeName !== nominated;
    this.nominate(info, isChanged ? nominated : this.#state.nominations.nodeOf(info.key));
    const relevant = before === undefined || !isSamePodSpec(before, pod);
    this.#queue.update(info, relevant, this.#options.clock.monotonicMs());
    this.#options.onQueueChanged();
  }

  #setPlaced(old: Pod | undefined, pod: Pod, nodeName: string): void {
    const key = keyOf(pod);
    this.#queue.delete(key);
    this.#options.onPodSettled(key, nodeName);
    const before = old?.spec.nodeName === nodeName ? old : undefined;
    // Most changes only concern the status, which matters only during a resize.
    const isResized = before !== undefined && (isPodBeingResized(before) || isPodBeingResized(pod));
    if (before !== undefined && isSamePodSpec(before, pod) && !isResized) return this.#state.setPodStatus(key, pod);
    const info = createPodInfo(pod);
    const isAssumed = this.#state.isAssumed(key);
    this.#state.setPod(info, nodeName);
    if (before === undefined) {
      if (!isAssumed) this.placed(info, nodeName);
      this.#state.nominations.delete(key);
    } else if (isTerminating(pod) && !isTerminating(before)) this.wake({ type: 'pod-terminating', terminating: info });
    else {
      // The pod may need fewer resources now, or have other labels.
      this.wake({ type: 'pod-freed', freed: createPodInfo(before) });
      this.wake({ type: 'pod-placed', placed: info });
    }
  }

  removePod(pod: Pod): void {
    const key = keyOf(pod);
    this.#queue.delete(key);
    this.#options.onPodSettled(key, undefined);
    const freed = this.#state.removePod(key);
    if (freed !== undefined) this.wake({ type: 'pod-freed', freed });
    if (this.#state.nominations.nodeOf(key) !== undefined) this.nominate(createPodInfo(pod), undefined);
  }

  /** Sets or removes the nominated node of a pod. */
  nominate(info: PodInfo, nodeName: string | undefined): void {
    const { nominations } = this.#state;
    const before = nominations.nodeOf(info.key);
    if (nodeName === undefined) nominations.delete(info.key);
    else nominations.set(info, nodeName);
    if (before !== undefined && before !== nodeName) this.wake({ type: 'pod-freed', freed: info });
  }

  /** Reports that a pod has a node now. This frees its place on another node to which it was nominated. */
  placed(info: PodInfo, nodeName: string): void {
    const nominated = this.#state.nominations.nodeOf(info.key);
    if (nominated !== undefined && nominated !== nodeName) this.wake({ type: 'pod-freed', freed: info });
    this.wake({ type: 'pod-placed', placed: info });
  }

  storageChanged(claim: string | undefined): void {
    this.wake({ type: 'storage-changed', claim });
  }

  /** Retries the unschedulable pods that an event may help. */
  wake(event: ClusterEvent): void {
    this.#queue.wake(event, this.#options.clock.monotonicMs());
    this.#options.onQueueChanged();
  }
}

function isTerminating(pod: Pod): boolean {
  return pod.metadata.deletionTimestamp !== undefined;
}
