import { eventLabel, type ClusterEvent, type Plugin, type PodInfo } from '@wherry/scheduling';
import { Heap } from './heap.ts';
import type { Profiles } from './profile.ts';
import type { Stopwatch } from './stopwatch.ts';

export type QueueName = 'active' | 'backoff' | 'unschedulable' | 'gated';

/** A pod that waits for a node. */
export interface QueuedPod {
  info: PodInfo;
  /** The queue that contains the pod. Undefined while the pod is being scheduled or bound. */
  queue: QueueName | undefined;
  attempts: number;
  /** Time at which the pod entered its current queue. */
  queuedMs: number;
  /** Time at which the scheduler first saw the pod. */
  firstMs: number;
  /** Time of the last failed attempt. */
  failedMs: number;
  /** Names of the plugins that rejected nodes in the last attempt. */
  rejectedBy: ReadonlySet<string>;
}

export interface QueueTiming {
  readonly initialBackoffMs: number;
  readonly maxBackoffMs: number;
  /** Time after which an unschedulable pod is retried without an event. */
  readonly maxUnschedulableMs: number;
}
export const defaultQueueTiming: QueueTiming = {
  initialBackoffMs: 1_000,
  maxBackoffMs: 10_000,
  maxUnschedulableMs: 300_000,
};

export interface SchedulingQueueMetrics {
  /** Records that a pod has entered a queue. `event` is upstream's name of the cause. */
  queued(queue: QueueName, event: string): void;
  /** Starts to measure extension points of the profile with this schedulerName. */
  stopwatch(profile: string): Stopwatch;
}

/** Number of outdated entries that the active queue may always keep. */
const maxOutdated = 100;

interface Entry {
  readonly pod: QueuedPod;
  /**
   * The pod's `queuedMs` when this entry was added. If the pod has another value now, the entry is outdated and must be
   * skipped.
   */
  readonly queuedMs: number;
  readonly readyMs: number;
}

/**
 * Placeholder in `#rejected` for extenders and plugin files. They have no queueing hints, so any event may help the
 * pods that they rejected.
 */
const withoutHints: Plugin = { name: '', followsPlacements: true };

/**
 * The scheduling queue. Pods in `active` are scheduled next, and pods in `backoff` after a delay. Pods in
 * `unschedulable` wait for an event that may help them, according to a plugin that rejected them. Pods in `gated` wait
 * until PreEnqueue accepts them. The queue has no clock: callers pass the time.
 */
export class SchedulingQueue {
  readonly #pods = new Map<string, QueuedPod>();
  /** The unschedulable pods by each plugin that rejected them. The key is undefined if the cluster had no nodes. */
  readonly #rejected = new Map<Plugin | undefined, Set<QueuedPod>>();
  readonly #active: Heap<Entry>;
  readonly #backoff = new Heap<Entry>((a, b) => a.readyMs - b.readyMs);
  readonly #profiles: Profiles;
  readonly #timing: QueueTiming;
  readonly #metrics: SchedulingQueueMetrics | undefined;
  readonly #counts = { active: 0, backoff: 0, unschedulable: 0, gated: 0 };

  constructor(profiles: Profiles, timing: QueueTiming = defaultQueueTiming, metrics?: SchedulingQueueMetrics) {
    const { queueSort } = profiles;
    this.#active = new Heap<Entry>((a, b) => queueSort.compare?.(a.pod, b.pod) ?? 0);
    this.#profiles = profiles;
    this.#timing = timing;
    this.#metrics = metrics;
  }

  get counts(): Readonly<Record<QueueName, number>> {
    return this.#counts;
  }
  get(key: string): QueuedPod | undefined {
    return this.#pods.get(key);
  }

  add(info: PodInfo, nowMs: number): void {
    const pod: QueuedPod = {
      info,
      queue: undefined,
      attempts: 0,
      queuedMs: nowMs,
      firstMs: nowMs,
      failedMs: 0,
      rejectedBy: new Set(),
    };
    this.delete(info.key);
    this.#pods.set(info.key, pod);
    this.#enqueue(pod, 'active', 'UnschedulablePodAdd', nowMs);
  }

  /** Updates a pod. `relevant` is false if only its status has changed. */
  update(info: PodInfo, relevant: boolean, nowMs: number): void {
    const pod = this.#pods.get(info.key);
    if (pod === undefined || pod.info.uid !== info.uid) return this.add(info, nowMs);
    const samePriority = pod.info.priority === info.priority;
    pod.info = info;
    if (!relevant || pod.queue === undefined) return;
    if (pod.queue === 'gated')
      this.#enqueue(pod, 'active', 'UnschedulablePodUpdatePodSchedulingGatesEliminated', nowMs);
    else if (pod.queue === 'active' && !samePriority) this.#enqueue(pod, 'active', 'UnschedulablePodUpdate', nowMs);
    // Changes of waiting pods are rare, so they need no queueing hints.
    else if (pod.queue === 'unschedulable') this.#wake(pod, 'UnschedulablePodUpdate', nowMs);
  }

  /** Removes a pod that has been bound or deleted. */
  delete(key: string): void {
    const pod = this.#pods.get(key);
    if (pod === undefined) return;
    this.#leave(pod);
    this.#pods.delete(key);
    // A scheduler that is not the leader never calls `pop`, which removes outdated entries.
    if (this.#active.size > 2 * this.#counts.active + maxOutdated)
      this.#active.retain((entry) => isCurrent(entry, 'active'));
  }

  /** Removes and returns the next pod to schedule. Call `delete` or `fail` for it when the attempt has ended. */
  pop(nowMs: number): QueuedPod | undefined {
    this.flush(nowMs);
    for (let entry = this.#active.pop(); entry !== undefined; entry = this.#active.pop()) {
      if (!isCurrent(entry, 'active')) continue;
      const { pod } = entry;
      this.#leave(pod);
      pod.attempts++;
      return pod;
    }
    return undefined;
  }

  /**
   * Returns a pod to the queue after a failed attempt. `rejectedBy` are the plugins that rejected nodes. After an
   * `error`, the pod is retried after its backoff.
   */
  fail(pod: QueuedPod, rejectedBy: ReadonlySet<string> | 'error', nowMs: number): void {
    if (this.#pods.get(pod.info.key) !== pod) return;
    pod.failedMs = nowMs;
    pod.rejectedBy = rejectedBy === 'error' ? new Set() : rejectedBy;
    this.#enqueue(pod, rejectedBy === 'error' ? 'backoff' : 'unschedulable', 'ScheduleAttemptFailure', nowMs);
  }

  /** Retries the unschedulable pods that an event may help. @returns their number */
  wake(event: ClusterEvent, nowMs: number): number {
    const before = this.#counts.unschedulable;
    if (before === 0) return 0;
    for (const [plugin, pods] of this.#rejected) {
      if (event.type === 'pod-placed' && plugin?.followsPlacements !== true) continue;
      for (const pod of pods)
        if (plugin?.mayHelp?.(event, pod.info) !== false) this.#wake(pod, eventLabel(event), nowMs);
    }
    return before - this.#counts.unschedulable;
  }

  /** Retries an unschedulable pod, regardless of events. */
  retry(key: string, nowMs: number): void {
    const pod = this.#pods.get(key);
    if (pod?.queue === 'unschedulable') this.#wake(pod, 'ForceActivate', nowMs);
  }

  /** Moves the pods whose backoff has ended to the active queue. */
  flush(nowMs: number): void {
    for (let entry = this.#backoff.peek(); entry !== undefined; entry = this.#backoff.peek()) {
      if (isCurrent(entry, 'backoff')) {
        if (entry.readyMs > nowMs) return;
        this.#enqueue(entry.pod, 'active', 'BackoffComplete', nowMs);
      }
      this.#backoff.pop();
    }
  }

  /** Retries the pods that have been unschedulable for maxUnschedulableMs. Call this method periodically. */
  flushUnschedulable(nowMs: number): void {
    for (const pod of this.#pods.values()) {
      if (pod.queue === 'unschedulable' && nowMs - pod.queuedMs >= this.#timing.maxUnschedulableMs)
        this.#wake(pod, 'UnschedulableTimeout', nowMs);
    }
  }

  /** Returns the time at which the next backoff ends, or undefined if no pod is in backoff. */
  nextReadyMs(): number | undefined {
    return this.#counts.backoff === 0 ? undefined : this.#backoff.peek()?.readyMs;
  }

  #wake(pod: QueuedPod, event: string, nowMs: number): void {
    this.#enqueue(pod, this.#readyMs(pod) > nowMs ? 'backoff' : 'active', event, nowMs);
  }

  #readyMs(pod: QueuedPod): number {
    const { initialBackoffMs, maxBackoffMs } = this.#timing;
    return pod.failedMs + Math.min(maxBackoffMs, initialBackoffMs * 2 ** Math.min(20, Math.max(0, pod.attempts - 1)));
  }

  #enqueue(pod: QueuedPod, to: QueueName, event: string, nowMs: number): void {
    const gated = to === 'active' && this.#isGated(pod.info);
    const queue = gated ? 'gated' : to;
    if (queue !== pod.queue) this.#metrics?.queued(queue, event);
    this.#leave(pod);
    pod.queue = queue;
    pod.queuedMs = nowMs;
    this.#counts[queue]++;
    if (queue === 'active') this.#active.push({ pod, queuedMs: nowMs, readyMs: nowMs });
    if (queue === 'backoff') this.#backoff.push({ pod, queuedMs: nowMs, readyMs: this.#readyMs(pod) });
    if (queue !== 'unschedulable') return;
    for (const plugin of this.#rejectorsOf(pod)) {
      const pods = this.#rejected.get(plugin);
      if (pods === undefined) this.#rejected.set(plugin, new Set([pod]));
      else pods.add(pod);
    }
  }

  #isGated(info: PodInfo): boolean {
    const profile = this.#profiles.of(info.pod);
    if (profile === undefined) return false;
    const stopwatch = this.#metrics?.stopwatch(profile.schedulerName);
    const isGated = profile.preEnqueue.some((plugin) => plugin.preEnqueue?.(info) !== undefined);
    stopwatch?.lap('PreEnqueue', isGated ? 'UnschedulableAndUnresolvable' : 'Success');
    return isGated;
  }

  #rejectorsOf({ info, rejectedBy }: QueuedPod): Iterable<Plugin | undefined> {
    if (rejectedBy.size === 0) return [undefined];
    const profile = this.#profiles.of(info.pod);
    return new Set([...rejectedBy].map((name) => profile?.plugins.get(name) ?? withoutHints));
  }

  #leave(pod: QueuedPod): void {
    if (pod.queue !== undefined) this.#counts[pod.queue]--;
    if (pod.queue === 'unschedulable')
      for (const plugin of this.#rejectorsOf(pod)) this.#rejected.get(plugin)?.delete(pod);
    pod.queue = undefined;
  }
}

function isCurrent(entry: Entry, queue: QueueName): boolean {
  return entry.pod.queue === queue && entry.pod.queuedMs === entry.queuedMs;
}
