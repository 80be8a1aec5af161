import { isPodTerminal } from '@wherry/api';
import type { GarbageCollection } from '../garbage-collection/garbage-collection.ts';
import type { KubeletContext } from '../options.ts';
import type { PodManager } from '../worker/pod-manager.ts';
import { runningContainers } from '../pod/state/pod-properties.ts';
import type { KubeletComponents } from '../worker/kubelet-components.ts';
import type { PodWorker } from '../worker/pod-worker.ts';
import { EvictionManager, type EvictablePod } from './eviction-manager.ts';
import { measureSignals } from './measure-signals.ts';
import type { PodUsageReader } from './read-pod-usage.ts';
import { parseThresholds } from './thresholds.ts';

export interface EvictionContext {
  readonly parts: KubeletComponents;
  readonly manager: PodManager;
  readonly garbage: GarbageCollection;
  readonly usage: PodUsageReader;
  conditionsChanged(): void;
  evicted(signal: string): void;
}

export function createEvictionManager(
  { flags: options, log }: KubeletContext,
  { parts, manager, garbage, usage, conditionsChanged, evicted }: EvictionContext,
): EvictionManager {
  const { nodeName, recorder, now } = parts;
  return new EvictionManager({
    thresholds: parseThresholds(options),
    transitionPeriodMs: options.evictionPressureTransitionPeriod,
    maxGraceSeconds: options.evictionMaxPodGracePeriod,
    nodeName,
    recorder,
    log,
    now,
    observe: () => measureSignals(options.rootDir, parts.engine().dataRoot),
    pods: () => manager.workers.filter((worker) => isActive(worker, parts)).map((worker) => evictable(worker)),
    usage: (pods, measured, fresh) => usage.read(pods, measured, fresh),
    async freeDisk() {
      await garbage.containers.collect(true);
      await garbage.images.removeUnused();
    },
    conditionsChanged,
    evicted,
  });
}

function isActive({ uid, pod, removed, history }: PodWorker, { containerCache }: KubeletComponents): boolean {
  const isEnding = removed || history.released || history.failed !== undefined || isPodTerminal(pod);
  return !isEnding && runningContainers(containerCache.pod(uid)).length > 0;
}

function evictable(worker: PodWorker): EvictablePod {
  return {
    pod: worker.pod,
    hasEnded: () => worker.history.released,
    evict: (eviction) => worker.evict(eviction),
  };
}
