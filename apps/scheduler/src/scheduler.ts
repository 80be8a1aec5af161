import { once } from 'node:events';
import { isNotFound, logLevelOf } from '@wherry/apimachinery';
import type { Pod } from '@wherry/api';
import { tracing } from '@wherry/basics';
import { eventMoment, systemClock, type Clock, type EventMoment, type EventRecorder, type Timer } from '@wherry/client';
import type { Logger } from '@wherry/daemon';
import { ClusterState, type PodInfo } from '@wherry/scheduling';
import { BindError, bindPod, prepareBinding } from './binding/binding-cycle.ts';
import { FailureReports } from './binding/failure-reports.ts';
import { staysUnconfirmed, type UnconfirmedBinding } from './binding/unconfirmed-binding.ts';
import { ExternalCheckResults } from './external-check-results.ts';
import { fitErrorMessage, preemptionMessage } from './framework/diagnosis.ts';
import type { Profile, Profiles } from './framework/profile.ts';
import { schedulePod, type NodeFound, type NoNodeFound } from './framework/schedule-pod.ts';
import { SchedulingQueue, type QueuedPod, type QueueTiming } from './framework/scheduling-queue.ts';
import type { SchedulerMetrics } from './metrics.ts';
import { PodSlots } from './pod-slots.ts';
import { evictVictims } from './binding/evict-victims.ts';
import type { UnscheduledReason, SchedulerWriter } from './binding/scheduler-writer.ts';
import { ClusterChanges } from './cluster-changes.ts';

export interface SchedulerOptions {
  readonly profiles: Profiles;
  /** The nodes, pods and other objects that the scheduler knows. By default, there are none. */
  readonly state?: ClusterState | undefined;
  /** Counts the pods that wait for their volumes. */
  readonly storage?: { readonly waitingPods: number };
  readonly write: SchedulerWriter;
  readonly recorder: Pick<EventRecorder, 'event'>;
  readonly metrics: SchedulerMetrics;
  readonly log: Logger;
  /** Defaults to the clock of the system. */
  readonly clock?: Clock | undefined;
  readonly queueTiming?: QueueTiming | undefined;
  /** Maximum number of pods of a profile that wait for plugin files and extenders at the same time. */
  readonly parallelism?: number | undefined;
}

const defaultParallelism = 16;
/** Time in milliseconds after which the scheduling loop pauses, so that other work of the process can run. */
const sliceMs = 10;
/** Maximum number of concurrent writes to the apiserver. At this limit, scheduling pauses until a write has ended. */
const maxWrites = 128;
const flushPeriodMs = 30_000;

/** An attempt to schedule a pod. */
interface PodAttempt {
  readonly pod: QueuedPod;
  readonly profile: Profile;
  readonly startMs: number;
}

/**
 * Schedules the pods of the queue one after another. The binding of a pod is written in the background. Until this is
 * done, the pod is assumed to be on its node. Pods that wait for plugin files or extenders do not delay other pods.
 */
export class Scheduler {
  readonly state: ClusterState;
  readonly queue: SchedulingQueue;
  /** The informers report their events here. */
  readonly changes: ClusterChanges;
  readonly #options: SchedulerOptions;
  readonly #clock: Clock;
  readonly #writes = new Set<Promise<void>>();
  readonly #slots = new Map<Profile, PodSlots<PodAttempt>>();
  readonly #unconfirmed = new Map<string, UnconfirmedBinding>();
  readonly #reports = new FailureReports();
  /** Number of pods in #writes that wait for plugins or extenders. They do not count towards maxWrites. */
  #preparing = 0;
  #signal = AbortSignal.abort();
  #startIndex = 0;
  #scheduled = false;
  #timer: Timer | undefined;
  #flusher: Timer | undefined;

  constructor(options: SchedulerOptions) {
    this.#options = options;
    this.#clock = options.clock ?? systemClock;
    this.state = options.state ?? new ClusterState();
    this.queue = new SchedulingQueue(options.profiles, options.queueTiming, options.metrics);
    this.changes = new ClusterChanges({
      state: this.state,
      queue: this.queue,
      profiles: options.profiles,
      clock: this.#clock,
      onQueueChanged: () => this.#kick(),
      onPodSettled: (key, boundTo) => {
        this.#reports.delete(key);
        this.#endUnconfirmed(key, boundTo);
      },
    });
  }

  /**
   * Schedules pods until the signal aborts, then waits for running writes. The state is kept, so that the method can be
   * called again.
   */
  async run(signal: AbortSignal): Promise<void> {
    this.#signal = signal;
    this.#flushLater();
    this.#clock.workers?.add(this);
    this.#kick();
    if (!signal.aborted) await once(signal, 'abort');
    this.#flusher?.cancel();
    this.#timer?.cancel();
    while (this.#writes.size > 0) await Promise.all(this.#writes);
    this.#clock.workers?.delete(this);
  }

  /** Lets pods whose binding is unconfirmed get a new node. Another leader may have given their place to other pods. */
  forgetUnconfirmed(): void {
    for (const key of this.#unconfirmed.keys()) this.#endUnconfirmed(key, undefined);
  }

  /** Whether no pod can be scheduled now and no write is running. */
  get isIdle(): boolean {
    const isWaiting = [...this.#slots.values()].some((slots) => !slots.isIdle);
    // A volume may never come, so a test clock must not wait for it.
    const isWriting = this.#writes.size > (this.#options.storage?.waitingPods ?? 0);
    return !this.#scheduled && !isWaiting && !isWriting && this.queue.counts.active === 0;
  }

  #flushLater(): void {
    const flush = (): void => {
      this.#flushLater();
      this.queue.flushUnschedulable(this.#clock.monotonicMs());
      this.#kick();
    };
    this.#flusher = this.#clock.after(flushPeriodMs, flush, { isPoll: true });
  }

  /** Runs the scheduling loop in the next turn of the event loop. Several calls before that turn run it only once. */
  #kick(): void {
    if (this.#scheduled || this.#signal.aborted) return;
    this.#scheduled = true;
    setImmediate(() => {
      this.#scheduled = false;
      this.#work();
      if (this.#signal.aborted) return;
      for (const report of this.#reports.start()) this.#write(report);
    });
  }

  #work(): void {
    const endMs = performance.now() + sliceMs;
    while (!this.#signal.aborted && this.#writes.size - this.#preparing < maxWrites) {
      if (performance.now() > endMs) return this.#kick();
      const nowMs = this.#clock.monotonicMs();
      const pod = this.queue.pop(nowMs);
      if (pod === undefined) return this.#wakeLater(nowMs);
      this.#decide(pod, nowMs);
    }
  }

  #wakeLater(nowMs: number): void {
    this.#timer?.cancel();
    const readyMs = this.queue.nextReadyMs();
    if (readyMs !== undefined) this.#timer = this.#clock.after(Math.max(1, readyMs - nowMs), () => this.#kick());
  }

  #decide(pod: QueuedPod, startMs: number): void {
    const { info } = pod;
    const profile = this.#options.profiles.of(info.pod);
    const unconfirmed = this.#unconfirmed.get(info.key);
    if (unconfirmed !== undefined && this.state.node(unconfirmed.nodeName)?.node !== undefined) {
      this.#unconfirmed.delete(info.key);
      const again = { pod, profile: unconfirmed.profile, startMs };
      return this.#write(this.#bind(again, unconfirmed.info, unconfirmed.nodeName, unconfirmed.sinceMs));
    }
    this.#endUnconfirmed(info.key, undefined);
    // The pod may have been bound by someone else, or by this scheduler in a request whose response was lost.
    if (profile === undefined || this.state.isPlaced(info.key)) return this.queue.delete(info.key);
    const attempt = { pod, profile, startMs };
    if (profile.external.some((check) => check.isInterested(info))) return this.#slotsOf(profile).add(attempt);
    let decision: NodeFound | NoNodeFound;
    try {
      const stopwatch = this.#options.metrics.stopwatch(profile.schedulerName);
      const options = { startIndex: this.#startIndex, random: Math.random(), stopwatch };
      decision = schedulePod(profile, this.state, info, options);
    } catch (error) {
      return this.#failed(attempt, error);
    }
    if ('diagnosis' in decision) this.#reject(attempt, decision);
    else this.#assign(attempt, decision);
  }

  #slotsOf(profile: Profile): PodSlots<PodAttempt> {
    let slots = this.#slots.get(profile);
    if (slots === undefined) {
      const { parallelism = defaultParallelism } = this.#options;
      const compare = (a: PodAttempt, b: PodAttempt): number => profile.queueSort.compare?.(a.pod, b.pod) ?? 0;
      slots = new PodSlots(parallelism, compare, (attempt) => this.#decideExternally(attempt));
      this.#slots.set(profile, slots);
    }
    return slots;
  }

  /** Schedules a pod that plugin files or extenders must check. The returned promise never rejects. */
  async #decideExternally(attempt: PodAttempt): Promise<void> {
    const deciding = this.#wait(this.#decideWithAnswers(attempt)).catch((error: unknown) =>
      this.#failed(attempt, error),
    );
    this.#write(deciding);
    await deciding;
  }

  async #decideWithAnswers(attempt: PodAttempt): Promise<void> {
    const { pod, profile } = attempt;
    const answers = new ExternalCheckResults(profile, pod.info);
    const options = { startIndex: this.#startIndex, random: Math.random(), additionalScores: answers.scores };
    // Each round asks about nodes that were not known before, so the number of nodes limits the rounds.
    for (;;) {
      this.#signal.throwIfAborted();
      const { info } = pod;
      if (this.queue.get(info.key) !== pod) return;
      if (this.state.isPlaced(info.key)) return this.queue.delete(info.key);
      const stopwatch = this.#options.metrics.stopwatch(profile.schedulerName);
      const decision = schedulePod(answers.profile, this.state, info, { ...options, stopwatch });
      if ('diagnosis' in decision) {
        const confirmed = await answers.confirmPreemption(info, this.state, decision, this.#signal);
        if (this.queue.get(info.key) === pod) this.#reject(attempt, confirmed);
        return;
      }
      if (answers.has(decision.node)) return this.#assign(attempt, decision);
      await answers.ask(info, decision.feasible, this.#signal);
    }
  }

  #assign(attempt: PodAttempt, { node, evaluatedNodes }: NodeFound): void {
    const { info } = attempt.pod;
    this.#options.metrics.decided((this.#clock.monotonicMs() - attempt.startMs) / 1000);
    this.#startIndex = (this.#startIndex + evaluatedNodes) % this.state.nodes.length;
    this.state.assume(info, node);
    this.changes.placed(info, node);
    const stopwatch = this.#options.metrics.stopwatch(attempt.profile.schedulerName);
    for (const plugin of attempt.profile.reserve) plugin.reserve?.(info, node);
    stopwatch.lap('Reserve', 'Success');
    this.#write(this.#inSpan(attempt, node, () => this.#bind(attempt, info, node)));
  }

  #reject(attempt: PodAttempt, { diagnosis, postFilter }: NoNodeFound): void {
    const { pod, profile, startMs } = attempt;
    const { metrics, log } = this.#options;
    const { info } = pod;
    const preemption = postFilter !== undefined && 'best' in postFilter ? postFilter.best : undefined;
    const failure = postFilter !== undefined && 'message' in postFilter ? postFilter : undefined;
    const message = fitErrorMessage(diagnosis, preemption ? preemptionMessage(preemption) : failure?.message);
    const nowMs = this.#clock.monotonicMs();
    metrics.decided((nowMs - startMs) / 1000);
    metrics.attempted('unschedulable', (nowMs - startMs) / 1000, profile.schedulerName);
    if (postFilter !== undefined) metrics.searchedVictims(preemption?.victims.length ?? 0);
    log.debug({ pod: info.key, reason: message }, 'no node for pod');
    const hasNomination = preemption !== undefined || this.state.nominations.nodeOf(info.key) !== undefined;
    // This precedes `fail`, because the end of the pod's own nomination must not retry the pod.
    if (preemption !== undefined || failure?.nominated === false) this.changes.nominate(info, preemption?.node);
    this.queue.fail(pod, diagnosis.plugins, nowMs);
    const nominatedNodeName = preemption?.node ?? (failure?.nominated === false ? null : undefined);
    const report = (): Promise<void> => this.#report(attempt, { reason: 'Unschedulable', message, nominatedNodeName });
    // A nomination must not wait or be replaced, because the next leader reads it from the status.
    if (hasNomination) this.#write(this.#reports.writeNow(info.key, report));
    else this.#reports.set(info.key, report);
    if (preemption !== undefined) this.#write(this.#makeRoom(info, preemption.node, preemption.victims));
  }

  async #makeRoom(info: PodInfo, nodeName: string, victims: readonly PodInfo[]): Promise<void> {
    // Pods of lower priority lose their nomination to this node and are scheduled again.
    for (const lesser of this.state.nominations.on(nodeName)) {
      if (lesser.priority >= info.priority || this.state.isPlaced(lesser.key)) continue;
      this.state.nominations.delete(lesser.key);
      this.queue.retry(lesser.key, this.#clock.monotonicMs());
      const withdraw = (): Promise<void> => this.#options.write.withdrawNomination(lesser.pod, this.#signal);
      this.#write(this.#statusWritten(lesser.pod, this.#reports.supersede(lesser.key).then(withdraw)));
    }
    const allLeave = await evictVictims(this.#options, info, nodeName, victims, this.#signal);
    if (!allLeave) this.queue.retry(info.key, this.#clock.monotonicMs());
  }

  /** Binds an assumed pod. `sinceMs` is given if this repeats an unconfirmed binding. */
  async #bind(attempt: PodAttempt, info: PodInfo, nodeName: string, sinceMs?: number): Promise<void> {
    const { metrics, log } = this.#options;
    const { pod, profile, startMs } = attempt;
    const reported = this.#reports.supersede(info.key);
    let moment: EventMoment | undefined;
    try {
      const assignment = { info, nodeName, signal: this.#signal, stopwatch: metrics.stopwatch(profile.schedulerName) };
      if (sinceMs === undefined) await prepareBinding(profile, assignment, (work) => this.#wait(work));
      await reported;
      // A node can start the pod before the response arrives.
      moment = eventMoment(this.#clock.epochMs());
      await bindPod(profile, assignment);
    } catch (error) {
      const failedMs = this.#clock.monotonicMs();
      const mayBeBound = staysUnconfirmed(error, sinceMs, failedMs);
      const isWaiting = this.queue.get(info.key) === pod;
      const isOnNode = this.state.node(nodeName)?.pods.get(info.key)?.uid === info.uid;
      // The watch has reported the binding before its request failed.
      if (mayBeBound && !isWaiting && isOnNode) return this.#announce(profile, info, nodeName, moment);
      if (mayBeBound && isWaiting)
        this.#unconfirmed.set(info.key, { info, nodeName, profile, sinceMs: sinceMs ?? failedMs });
      else this.#release(profile, info, nodeName);
      return this.#failed(attempt, error);
    }
    const nowMs = this.#clock.monotonicMs();
    metrics.attempted('scheduled', (nowMs - startMs) / 1000, profile.schedulerName);
    metrics.bound(pod.attempts, (nowMs - pod.firstMs) / 1000);
    if (this.queue.get(info.key) === pod) this.queue.delete(info.key);
    this.#announce(profile, info, nodeName, moment);
    log.info({ pod: info.key, node: nodeName, attempts: pod.attempts }, 'bound pod');
  }

  #announce(profile: Profile, info: PodInfo, nodeName: string, moment?: EventMoment): void {
    const stopwatch = this.#options.metrics.stopwatch(profile.schedulerName);
    for (const plugin of profile.postBind) plugin.postBind?.(info, nodeName);
    stopwatch.lap('PostBind', 'Success');
    const message = `Successfully assigned ${info.key} to ${nodeName}`;
    this.#options.recorder.event(info.pod, 'Normal', 'Scheduled', message, moment);
  }

  /** Frees the resources of an assumed pod. */
  #release(profile: Profile, info: PodInfo, nodeName: string): void {
    const stopwatch = this.#options.metrics.stopwatch(profile.schedulerName);
    for (const plugin of profile.reserve.toReversed()) plugin.unreserve?.(info, nodeName);
    stopwatch.lap('Unreserve', 'Success');
    this.state.forget(info);
    this.changes.wake({ type: 'pod-freed', freed: info });
  }

  /** Ends the unconfirmed binding of a pod, if it has one. `boundTo` is the node that the pod really has. */
  #endUnconfirmed(key: string, boundTo: string | undefined): void {
    const binding = this.#unconfirmed.get(key);
    if (binding === undefined) return;
    this.#unconfirmed.delete(key);
    const { profile, info, nodeName } = binding;
    if (boundTo === nodeName) this.#announce(profile, info, nodeName);
    else this.#release(profile, info, nodeName);
  }

  /** Waits for plugins or extenders. This can take minutes, so the waiting pods do not count towards maxWrites. */
  async #wait(work: Promise<void>): Promise<void> {
    this.#preparing++;
    try {
      await work;
    } finally {
      this.#preparing--;
    }
  }

  /** Ends an attempt after an error. The pod is retried after its backoff. */
  #failed(attempt: PodAttempt, error: unknown): void {
    const { pod, profile, startMs } = attempt;
    const { recorder, metrics, log } = this.#options;
    const { info } = pod;
    const nowMs = this.#clock.monotonicMs();
    if (this.#signal.aborted) return this.queue.fail(pod, 'error', nowMs);
    metrics.attempted('error', (nowMs - startMs) / 1000, profile.schedulerName);
    this.#kick();
    if (error instanceof BindError && isNotFound(error.cause)) {
      if (this.queue.get(info.key) === pod) this.queue.delete(info.key);
      return;
    }
    const cause = error instanceof BindError ? error.cause : error;
    log[logLevelOf(cause)]({ err: error, pod: info.key }, 'pod not scheduled');
    this.queue.fail(pod, 'error', nowMs);
    const message = error instanceof Error ? error.message : String(error);
    const report = (): Promise<void> => this.#report(attempt, { reason: 'SchedulerError', message });
    // A pod that may be bound must not get the condition that it is not scheduled.
    const mayBeBound = this.#unconfirmed.has(info.key) || this.queue.get(info.key) !== pod;
    if (mayBeBound) recorder.event(info.pod, 'Warning', 'FailedScheduling', message);
    else this.#write(this.#reports.writeNow(info.key, report));
  }

  /** Writes the Event and the condition of a failed attempt. The returned promise never rejects. */
  #report(attempt: PodAttempt, why: UnscheduledReason): Promise<void> {
    const { pod } = attempt.pod.info;
    this.#options.recorder.event(pod, 'Warning', 'FailedScheduling', why.message);
    const write = (): Promise<void> => this.#options.write.markUnscheduled(pod, why, this.#signal);
    return this.#statusWritten(pod, this.#inSpan(attempt, undefined, write));
  }

  /** Writes the result of an attempt, in a span that begins with the attempt and belongs to the trace of the pod. */
  #inSpan({ pod: { info }, startMs }: PodAttempt, node: string | undefined, write: () => Promise<void>): Promise<void> {
    const { tracer } = tracing;
    if (tracer === undefined) return write();
    const attributes = { 'k8s.pod': info.key, 'k8s.node.name': node };
    const elapsedMs = this.#clock.monotonicMs() - startMs;
    return tracer.react({ name: 'schedulePod', causes: [tracer.causeOf(info.pod)], attributes, elapsedMs }, write);
  }

  /** Waits for a write to the status of a pod. After a failure, the next attempt writes the status again. */
  #statusWritten({ metadata }: Pod, writing: Promise<void>): Promise<void> {
    return writing.catch((error: unknown) => {
      if (this.#signal.aborted || isNotFound(error)) return;
      this.#options.log[logLevelOf(error)]({ err: error, pod: metadata.name }, 'pod status not written');
    });
  }

  #write(write: Promise<void>): void {
    const done = write.finally(() => {
      this.#writes.delete(done);
      this.#kick();
    });
    this.#writes.add(done);
  }
}
