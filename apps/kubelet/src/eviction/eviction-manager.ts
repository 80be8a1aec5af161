import type { Pod } from '@wherry/api';
import type { EventRecorder } from '@wherry/client';
import { nodeReference } from '../events.ts';
import type { Logger } from '../logger.ts';
import type { Eviction } from '../pod/state/pod-history.ts';
import { isCritical } from '../pod/state/pod-properties.ts';
import { evictionMessage } from './eviction-message.ts';
import type { SignalMeasurement } from './measure-signals.ts';
import type { PodUsage } from './pod-usage.ts';
import { evaluateThresholds, initialPressureState } from './pressure-state.ts';
import { rankPodsForEviction } from './rank-pods.ts';
import type { MeasuredUsage } from './read-pod-usage.ts';
import { evictionSignals, type PressureCondition, type EvictionSignal } from './signals.ts';
import { findExceededStorageLimit, hasStorageLimit } from './storage-limits.ts';
import { isThresholdMet, type EvictionThreshold } from './thresholds.ts';

/** Interval between measurements, as in upstream. */
const evictionPeriodMs = 10_000;
/** Interval between measurements of the memory alone. A host without memory stalls, and leaders lose their Leases in 10 s. */
export const memoryPeriodMs = 1_000;
/** Maximum time to wait until an evicted pod has ended, before the next pod can be evicted. The value is upstream's. */
const cleanupTimeoutMs = 30_000;
/** Grace period of pods that are evicted because of a hard threshold or a storage limit. */
const immediateGraceSeconds = 1;

/** A pod that runs on this node. */
export interface EvictablePod {
  readonly pod: Pod;
  /** Whether the pod has ended and released its resources. */
  hasEnded(): boolean;
  evict(eviction: Eviction): void;
}

export interface EvictionManagerOptions {
  readonly thresholds: readonly EvictionThreshold[];
  readonly transitionPeriodMs: number;
  /** Maximum grace period of pods that are evicted because of a soft threshold. */
  readonly maxGraceSeconds: number;
  readonly nodeName: string;
  readonly recorder: Pick<EventRecorder, 'event'>;
  readonly log: Logger;
  readonly now: () => number;
  observe(): Promise<SignalMeasurement>;
  observeMemory(): { available: number; capacity: number };
  pods(): readonly EvictablePod[];
  /**
   * Measures the resource usage of pods.
   * @param fresh whether to ignore the cached sizes of files, which can be up to a minute old
   */
  usage(pods: readonly Pod[], measured: MeasuredUsage, fresh: boolean): Promise<PodUsage[]>;
  /** Removes exited containers and unused images. */
  freeDisk(): Promise<void>;
  conditionsChanged(): void;
  /** Called for each evicted pod with the eviction signal or storage limit that caused the eviction. */
  evicted(signal: string): void;
}

/** Evicts pods when the node runs out of a resource, and pods that exceed a limit for local storage. */
export class EvictionManager {
  readonly #options: EvictionManagerOptions;
  #pressure = initialPressureState;
  #ticksSinceCheck = 0;
  #ending: { readonly pods: readonly EvictablePod[]; readonly untilMs: number } | undefined;

  constructor(options: EvictionManagerOptions) {
    this.#options = options;
  }

  get conditions(): readonly PressureCondition[] {
    return this.#pressure.conditions;
  }

  /** Must be called every `memoryPeriodMs`. Runs `check` if it is due, or if the memory is nearly used up. */
  async tick(): Promise<void> {
    const isDue = ++this.#ticksSinceCheck * memoryPeriodMs >= evictionPeriodMs;
    if (!isDue && !this.#needsEarlyEviction()) return;
    this.#ticksSinceCheck = 0;
    await this.check();
  }

  /**
   * Measures the node's resources. Evicts all pods that exceed a storage limit. If there are none and the node is short
   * of a resource, evicts one pod.
   */
  async check(): Promise<void> {
    const { thresholds, transitionPeriodMs, now, observe } = this.#options;
    if (this.#waitsForCleanup()) return;
    const observation = await observe();
    const before = this.conditions;
    this.#pressure = evaluateThresholds(
      this.#pressure,
      thresholds,
      observation.observations,
      transitionPeriodMs,
      now(),
    );
    if (String(before) !== String(this.conditions)) this.#options.conditionsChanged();
    try {
      if (await this.#enforceLimits(observation.hasImageFs)) return;
    } catch (error) {
      // The sizes of files come from the runtime, which often stops responding when memory is short.
      this.#options.log.warn({ err: error }, 'storage limits not checked');
    }
    const [threshold] = this.#pressure.met;
    if (threshold !== undefined) await this.#relieve(threshold, observation);
  }

  /** Only half of the hard threshold counts here, so that a short peak, as from a command on the host, evicts no pod. */
  #needsEarlyEviction(): boolean {
    const { thresholds, observeMemory, pods } = this.#options;
    const hard = thresholds.find(({ signal, graceMs }) => signal === 'memory.available' && graceMs === 0);
    if (hard === undefined || pods().every(({ pod }) => isCritical(pod))) return false;
    const { available, capacity } = observeMemory();
    return isThresholdMet(hard, { 'memory.available': { available: available * 2, capacity } }, false);
  }

  /** The kernel may have killed the largest pod since the measurement. Then the eviction would hit another one. */
  #hasRegainedMemory(threshold: EvictionThreshold): boolean {
    if (threshold.signal !== 'memory.available') return false;
    return !isThresholdMet(threshold, { 'memory.available': this.#options.observeMemory() }, true);
  }

  #waitsForCleanup(): boolean {
    if (this.#ending === undefined) return false;
    const { pods, untilMs } = this.#ending;
    if (this.#options.now() < untilMs && !pods.every((pod) => pod.hasEnded())) return true;
    this.#ending = undefined;
    return false;
  }

  /** Evicts all pods that exceed a limit for local storage. Returns whether there were any. */
  async #enforceLimits(hasImageFs: boolean): Promise<boolean> {
    const limited = this.#options.pods().filter(({ pod }) => hasStorageLimit(pod) && !isCritical(pod));
    if (limited.length === 0) return false;
    const usages = await this.#options.usage(
      limited.map(({ pod }) => pod),
      'files',
      false,
    );
    const evicted = limited.filter((one, index) => {
      const usage = usages[index];
      const exceeded = usage && findExceededStorageLimit(usage, hasImageFs);
      if (exceeded !== undefined) {
        const { message, signal } = exceeded;
        this.#evict(one, signal, { message, graceSeconds: immediateGraceSeconds, isDisruption: false });
      }
      return exceeded !== undefined;
    });
    this.#waitFor(evicted);
    return evicted.length > 0;
  }

  async #relieve(threshold: EvictionThreshold, { observations, hasImageFs }: SignalMeasurement): Promise<void> {
    const { recorder, nodeName, log, maxGraceSeconds } = this.#options;
    const { signal } = threshold;
    const { resource } = evictionSignals[signal];
    log.warn({ signal }, 'eviction threshold met');
    recorder.event(nodeReference(nodeName), 'Warning', 'EvictionThresholdMet', `Attempting to reclaim ${resource}`);
    if (await this.#freedDisk(signal, hasImageFs)) return;
    const candidates = this.#options.pods().filter(({ pod }) => !isCritical(pod));
    const usages = await this.#options.usage(
      candidates.map(({ pod }) => pod),
      measuredFor(signal),
      // Cached file sizes are not used, because a pod may have filled the disk in the last minute.
      true,
    );
    if (this.#hasRegainedMemory(threshold)) return;
    const [first] = rankPodsForEviction(signal, usages, hasImageFs);
    const usage = usages.find(({ pod }) => pod === first);
    const target = candidates.find(({ pod }) => pod === first);
    if (target === undefined || usage === undefined) {
      log.warn({ signal }, 'no pod can be evicted');
      return;
    }
    const message = evictionMessage(threshold, observations, usage);
    const graceSeconds = threshold.graceMs === 0 ? immediateGraceSeconds : maxGraceSeconds;
    this.#evict(target, signal, { message, graceSeconds, isDisruption: true });
    this.#waitFor([target]);
  }

  /**
   * Frees disk space if the signal is about a disk. Returns true if no threshold is met any more, so that no pod must
   * be evicted.
   */
  async #freedDisk(signal: EvictionSignal, hasImageFs: boolean): Promise<boolean> {
    const isDisk = evictionSignals[signal].condition === 'DiskPressure';
    if (!isDisk || (hasImageFs && signal.startsWith('nodefs'))) return false;
    await this.#options
      .freeDisk()
      .catch((error: unknown) => this.#options.log.warn({ err: error }, 'disk space not freed'));
    const { observations } = await this.#options.observe();
    return !this.#options.thresholds.some((threshold) => isThresholdMet(threshold, observations, true));
  }

  #evict(target: EvictablePod, signal: string, eviction: Eviction): void {
    const { name, namespace } = target.pod.metadata;
    this.#options.log.warn({ pod: name, namespace, signal }, 'pod evicted');
    target.evict(eviction);
    this.#options.evicted(signal);
  }

  #waitFor(pods: readonly EvictablePod[]): void {
    if (pods.length > 0) this.#ending = { pods, untilMs: this.#options.now() + cleanupTimeoutMs };
  }
}

function measuredFor(signal: EvictionSignal): MeasuredUsage {
  if (signal === 'memory.available') return 'memory';
  if (signal === 'pid.available') return 'processes';
  return signal.endsWith('inodesFree') ? 'inodes' : 'files';
}
