import { deepEqual } from '@wherry/apimachinery';
import type { Pod, PodStatus } from '@wherry/api';
import { withImageDamage } from '../images/damaged-images.ts';
import { withReportedResources, findPendingAllocation } from '../pod/state/allocation.ts';
import { nodeShutdownReasons } from '../pod/state/pod-history.ts';
import {
  allContainers,
  isEnding,
  isHostNetwork,
  isStaticPod,
  maxContainers,
  readySandbox,
  runningContainers,
} from '../pod/state/pod-properties.ts';
import type { ObservedPod } from '../pod/state/observed-pod.ts';
import type { PodOperation } from '../metrics/kubelet-metrics.ts';
import { withOthersConditions } from '../pod/status/conditions.ts';
import { computePodStatus } from '../pod/status/status.ts';
import { statusEvents } from '../pod/status/status-events.ts';
import { VolumePendingError, VolumeSetupError } from '../volumes/disk/volume-error.ts';
import { TokenError } from '../volumes/objects/tokens.ts';
import type { NodeSteps } from './core/core-handle.ts';
import { executeActions } from './core/execute-actions.ts';
import { WorkerCore } from './core/worker-core.ts';
import { hostSteps } from './host-steps.ts';
import type { PodHandle } from './pod-handle.ts';
import { PodTrace } from './pod-trace.ts';
import { recordEvent, recordPodEvent, type PodEvent } from '../events.ts';
import { exposeHostPorts } from './sandbox.ts';
import { reportFailedMount, setUpVolumes } from './prepare-container.ts';
import type { KubeletComponents } from './kubelet-components.ts';
import { SyncLoop } from './sync-loop.ts';

const refreshRetryMs = 10_000;

/** The worker of a pod on a real host. It adds the loop, the writing of statuses, updates of volumes, and metrics. */
export class PodWorker extends WorkerCore implements PodHandle {
  readonly parts: KubeletComponents;
  readonly steps: NodeSteps;
  readonly #onChange: () => void;
  readonly #onEnd: (uid: string) => void;
  readonly #loop = new SyncLoop(
    () => this.#sync(),
    (error) => {
      const { name, namespace } = this.pod.metadata;
      this.parts.log.error({ pod: name, namespace, err: error }, 'pod sync failed');
    },
  );
  readonly #trace = new PodTrace();
  readonly #ending = new AbortController();
  /** The signals of `whileNeeding`, by image. */
  readonly #neededImages = new Map<string, AbortController>();
  /**
   * Whether the files in the pod's volumes may be outdated. True at the start, because objects may have changed while
   * no kubelet was running, and tokens are only kept in memory.
   */
  #volumesStale = true;
  #isWaiting = false;
  #reported: PodStatus | undefined;
  #containersWithDamagedImage: readonly string[] = [];
  /** Reason for the next sync, for the metrics. */
  #operation: PodOperation = 'create';
  /**
   * Time at which the kubelet received the pod, for the metric about the duration of pod starts. It is undefined after
   * the start was measured, and for pods that were accepted before the kubelet restarted.
   */
  #receivedAtMs: number | undefined;

  constructor(parts: KubeletComponents, pod: Pod, onChange: () => void, onEnd: (uid: string) => void) {
    super(pod, parts.now());
    this.parts = parts;
    this.steps = hostSteps(this);
    this.#onChange = onChange;
    this.#onEnd = onEnd;
    this.history.allocation = findPendingAllocation(withReportedResources(pod), pod);
    if (pod.status?.startTime === undefined) this.#receivedAtMs = parts.now();
  }

  /** The last status that the worker has computed for the API. */
  get reported(): PodStatus | undefined {
    return this.#reported;
  }

  get ending(): AbortSignal {
    return this.#ending.signal;
  }

  whileNeeding(image: string): AbortSignal {
    const needed = this.#neededImages.get(image) ?? new AbortController();
    this.#neededImages.set(image, needed);
    this.#dropUnwantedWork();
    return needed.signal;
  }

  update(pod: Pod): void {
    // Labels and annotations can be files in a downwardAPI volume.
    if (pod.metadata.generation !== this.pod.metadata.generation || !hasSameMetadata(pod, this.pod))
      this.#volumesStale = true;
    const ephemeral = pod.spec.ephemeralContainers?.length ?? 0;
    if (ephemeral > maxContainers && pod.metadata.generation !== this.pod.metadata.generation) {
      const message = `Only the first ${maxContainers} of ${ephemeral} ephemeral containers are started`;
      recordPodEvent(this.parts, pod, 'Warning', 'TooManyContainers', message);
    }
    this.#trace.observe(this.pod, pod);
    this.pod = pod;
    if (this.#operation === 'sync') this.#operation = 'update';
    this.parts.statuses.observe(pod);
    this.#onChange();
    this.wake();
  }

  /** Called when the pod no longer exists in the API. Removes everything of the pod from this node. */
  remove(pod: Pod): void {
    this.#trace.observe(this.pod, pod);
    this.pod = pod;
    this.removed = true;
    this.#onChange();
    this.wake();
  }

  /** Ends the pod, because its node shuts down. A pod that has already failed or ended keeps its reason. */
  shutDown(graceSeconds: number): void {
    const { history } = this;
    if (history.released) return;
    const message = 'Pod was terminated in response to imminent node shutdown.';
    const isDisruption = history.failed === undefined;
    const eviction = history.eviction ?? { message, graceSeconds, isDisruption, atMs: this.parts.now() };
    history.eviction = { ...eviction, graceSeconds: Math.min(eviction.graceSeconds, graceSeconds) };
    history.failed ??= { reason: nodeShutdownReasons.stopped, message };
    this.wake();
  }

  /** Delays the first sync until the promise is resolved, or until the pod is deleted or evicted. */
  waitFor(admission: Promise<unknown>): void {
    this.#isWaiting = true;
    void admission.finally(() => {
      this.#isWaiting = false;
      this.wake();
    });
  }

  wake(): void {
    this.#dropUnwantedWork();
    if (!this.#isWaiting || this.ending.aborted) this.#loop.request();
  }

  wakeIn(delayMs: number): void {
    this.#loop.requestIn(delayMs);
  }

  record(event: PodEvent): void {
    recordEvent(this.parts, this.pod, event);
  }

  /** Ends the worker. Called after everything of the pod was removed from this node. */
  end(): void {
    this.#loop.stop();
    this.parts.prober.keepOnly(this.uid, new Set());
    this.parts.probeMetrics.forget(this.uid);
    this.parts.objects.unwatch(this.uid);
    this.parts.tokens.forget(this.uid);
    this.parts.certificates.forget(this.uid);
    this.parts.claims.forget(this.uid);
    this.parts.statuses.forget(this.uid);
    this.#onEnd(this.uid);
    if (isStaticPod(this.pod)) this.parts.staticPodChanged();
  }

  /** Computes the current status of the pod. */
  status(): PodStatus {
    const { parts } = this;
    const observed = parts.containerCache.pod(this.uid);
    const pod = { ...this.granted, status: this.#knownStatus() };
    const { recursiveReadOnly } = parts.runtime.info;
    const input = { pod, observed, history: this.history, nowMs: parts.now(), recursiveReadOnly };
    const status = parts.devices.withHealth(pod, computePodStatus(input, { hostIPs: parts.hostIPs }));
    return withImageDamage(status, this.#containersWithDamagedImage);
  }

  report(): void {
    if (this.removed) return;
    const status = this.status();
    if (!deepEqual(status, this.#reported)) {
      for (const event of statusEvents(this.granted, this.#reported, status)) this.record(event);
      this.parts.metrics.countTerminations(this.#reported ?? this.pod.status, status);
      this.#reported = status;
      this.#onChange();
      this.#measureStart(status);
      void this.#checkImages(status);
      if (isStaticPod(this.pod)) this.parts.staticPodChanged();
    }
    // The status of a static pod is written to its mirror pod.
    if (!isStaticPod(this.pod)) this.parts.statuses.set(this.pod, status);
  }

  async #checkImages(status: PodStatus): Promise<void> {
    try {
      const found = await this.parts.damagedImages.findContainers(this.pod, status);
      if (status !== this.#reported || deepEqual(found, this.#containersWithDamagedImage)) return;
      this.#containersWithDamagedImage = found;
      this.wake();
    } catch (error) {
      const { name, namespace } = this.pod.metadata;
      this.parts.log.debug({ pod: name, namespace, err: error }, 'images not checked for damage');
    }
  }

  #dropUnwantedWork(): void {
    const { pod } = this;
    if (this.removed || isEnding(pod, this.history)) this.#ending.abort();
    if (this.#neededImages.size === 0) return;
    const ofVolumes = (pod.spec.volumes ?? []).map(({ image }) => image?.reference);
    const images = new Set([...allContainers(pod).map(({ image }) => image), ...ofVolumes]);
    for (const [image, needed] of this.#neededImages) {
      if (images.has(image) && !this.ending.aborted) continue;
      this.#neededImages.delete(image);
      needed.abort();
    }
  }

  #measureStart({ phase }: PodStatus): void {
    if (this.#receivedAtMs === undefined || phase === undefined || phase === 'Pending') return;
    if (phase === 'Running') this.parts.metrics.podStarted((this.parts.now() - this.#receivedAtMs) / 1000);
    this.#receivedAtMs = undefined;
  }

  async #sync(): Promise<void> {
    const beganMs = performance.now();
    const isDeleted = this.removed || this.pod.metadata.deletionTimestamp !== undefined;
    const operation = isDeleted ? 'kill' : this.#operation;
    this.#operation = 'sync';
    await this.#trace.sync(this, operation, () => this.#syncOnce());
    this.parts.metrics.podSynced(operation, (performance.now() - beganMs) / 1000);
  }

  async #syncOnce(): Promise<void> {
    const { parts, history } = this;
    const observed = parts.containerCache.pod(this.uid);
    const pod = { ...this.granted, status: this.#knownStatus() };
    // A static pod can be known before the pod network is open. Its running sandbox would then seem to be broken.
    const needsNetwork = isStaticPod(pod) && !isHostNetwork(pod) && !isEnding(pod, history);
    if (needsNetwork && parts.network() === undefined) return this.wakeIn(1_000);
    if (this.useNewObjects()) this.#volumesStale = true;
    const actions = this.plan(pod, observed);
    // The plan also ends a pod whose deadline has passed.
    this.#dropUnwantedWork();
    this.report();
    await this.#restoreHostPorts(observed);
    await executeActions(this, pod, observed, actions);
    if (this.#volumesStale) await this.#refreshContent(pod, observed);
  }

  /** Updates the volumes of running containers. If an object in a volume was deleted, its files stay. */
  async #refreshContent(pod: Pod, observed: ObservedPod): Promise<void> {
    this.#volumesStale = false;
    const sandbox = readySandbox(observed);
    const ending = this.removed || pod.metadata.deletionTimestamp !== undefined || this.history.released;
    if (sandbox === undefined || ending || runningContainers(observed).length === 0) return;
    try {
      await setUpVolumes(this, pod, sandbox.ips);
    } catch (error) {
      if (error instanceof VolumePendingError) return;
      if (!(error instanceof VolumeSetupError) || error.cause instanceof TokenError) {
        // No watch reports that the apiserver answers again.
        this.#volumesStale = true;
        this.wakeIn(refreshRetryMs);
      }
      if (!(error instanceof VolumeSetupError)) throw error;
      reportFailedMount(this, pod, error);
    }
  }

  /**
   * Returns the last status that this kubelet reported, with the conditions of other writers. The informer may still
   * have an older status.
   */
  #knownStatus(): PodStatus | undefined {
    const stored = this.parts.statuses.stored(this.pod);
    return withOthersConditions(this.#reported, stored);
  }

  /** The records of open host ports are lost when the kubelet restarts. */
  async #restoreHostPorts(observed: ObservedPod): Promise<void> {
    const sandbox = readySandbox(observed);
    if (sandbox === undefined || this.removed || this.history.released) return;
    await exposeHostPorts(this, this.pod, sandbox);
  }
}

function hasSameMetadata(a: Pod, b: Pod): boolean {
  const { labels, annotations } = a.metadata;
  return deepEqual(labels, b.metadata.labels) && deepEqual(annotations, b.metadata.annotations);
}
