import { isPodTerminal } from '@wherry/api';
import { protectDaemons, protectionPeriodMs } from '../cgroups/protect-daemons.ts';
import { EvictionManager, memoryPeriodMs, type EvictablePod } from '../eviction/eviction-manager.ts';
import { measureMemory, measureSignals } from '../eviction/measure-signals.ts';
import { PodUsageReader } from '../eviction/read-pod-usage.ts';
import { parseThresholds } from '../eviction/thresholds.ts';
import { deadContainersToRemove } from '../garbage-collection/dead-containers.ts';
import { imageCollectionPeriodMs, ImageCollector } from '../garbage-collection/image-collector.ts';
import type { PulledImages } from '../garbage-collection/pulled-images.ts';
import type { NodeObserver } from '../node/node-observer.ts';
import type { KubeletContext, KubeletOptions } from '../options.ts';
import { runningContainers } from '../pod/state/pod-properties.ts';
import { readFilesystem } from '../stats/filesystem.ts';
import { runPeriodically } from '../timers.ts';
import type { KubeletComponents } from '../worker/kubelet-components.ts';
import type { PodManager } from '../worker/pod-manager.ts';
import type { PodWorker } from '../worker/pod-worker.ts';

export interface NodeReclaimOptions {
  readonly parts: KubeletComponents;
  readonly manager: PodManager;
  readonly pulled: PulledImages;
  readonly observer: NodeObserver;
  /** Called when the pressure conditions of the node have changed. */
  changed(): void;
}

/** Interval between collections of containers, as in upstream. */
const containerCollectionPeriodMs = 60_000;
/** Interval at which the group kill is enabled again, because `systemctl daemon-reload` disables it. */
const groupKillPeriodMs = 10_000;

/** Runs garbage collection and evictions, so that the node does not run out of memory and disk space. */
export function reclaimNodeResources(
  { flags, log, signal }: KubeletContext,
  { parts, manager, pulled, observer, changed }: NodeReclaimOptions,
): Promise<unknown> {
  const images = createImageCollector(flags, parts, pulled);
  const usage = new PodUsageReader(parts);
  const evictions = new EvictionManager({
    ...parts,
    thresholds: parseThresholds(flags),
    transitionPeriodMs: flags.evictionPressureTransitionPeriod,
    maxGraceSeconds: flags.evictionMaxPodGracePeriod,
    observe: () => measureSignals(flags.rootDir, parts.runtime.info.imageFsPath, parts.cgroups.availableMemoryBytes()),
    observeMemory: () => measureMemory(parts.cgroups.availableMemoryBytes()),
    pods: () => manager.workers.filter((worker) => isActive(worker)).map((worker) => evictable(worker)),
    usage: (pods, measured, fresh) => usage.read(pods, measured, fresh),
    async freeDisk() {
      await collectContainers(flags, parts, manager, true);
      await images.removeUnused();
    },
    conditionsChanged: changed,
    evicted: (reason) => parts.metrics.podEvicted(reason),
  });
  observer.evictions = evictions;
  const every = (periodMs: number, task: () => unknown, failure: string): Promise<void> =>
    runPeriodically(periodMs, task, (error) => log.warn({ err: error }, failure), signal);
  return Promise.all([
    every(
      containerCollectionPeriodMs,
      () => collectContainers(flags, parts, manager, false),
      'containers not collected',
    ),
    parts.cgroups.collect().catch((error: unknown) => log.warn({ err: error }, 'cgroups not collected')),
    every(containerCollectionPeriodMs, () => parts.cgroups.collect(), 'cgroups not collected'),
    every(groupKillPeriodMs, () => adjustCgroups(parts), 'cgroups of containers not adjusted'),
    every(protectionPeriodMs, () => protectDaemons(), 'memory of daemons not protected'),
    every(imageCollectionPeriodMs, () => images.collect(), 'images not collected'),
    pulled.follow(signal, (id) => parts.images.noteLoaded(id)),
    every(memoryPeriodMs, () => evictions.tick(), 'eviction thresholds not checked'),
  ]);
}

/** @param removeEnded whether to remove all containers of pods that have ended, to free disk space */
async function collectContainers(
  flags: KubeletOptions,
  { containerCache, now }: KubeletComponents,
  { workers }: PodManager,
  removeEnded: boolean,
): Promise<void> {
  const policy = {
    minAgeMs: flags.minimumContainerTtlDuration,
    maxPerContainer: flags.maximumDeadContainersPerContainer,
    maxContainers: flags.maximumDeadContainers,
  };
  const pods = workers.map(({ uid, history }) => ({ observed: containerCache.pod(uid), hasEnded: history.released }));
  for (const id of deadContainersToRemove(pods, policy, now(), removeEnded)) await containerCache.remove(id);
}

async function adjustCgroups({ cgroups, containerCache }: KubeletComponents): Promise<void> {
  for (const uid of containerCache.podUids())
    await cgroups.adjustContainers(uid, runningContainers(containerCache.pod(uid)));
}

function createImageCollector(flags: KubeletOptions, parts: KubeletComponents, pulled: PulledImages): ImageCollector {
  return new ImageCollector({
    ...parts,
    pulled,
    policy: {
      highPercent: flags.imageGCHighThresholdPercent,
      lowPercent: flags.imageGCLowThresholdPercent,
      minAgeMs: flags.imageMinimumGCAge,
      maxAgeMs: flags.imageMaximumGCAge,
    },
    filesystem: () => readFilesystem(parts.runtime.info.imageFsPath),
    removed: (reason) => parts.metrics.imageRemoved(reason),
  });
}

function isActive({ uid, pod, removed, history, parts }: PodWorker): boolean {
  const isEnding = removed || history.released || history.failed !== undefined || isPodTerminal(pod);
  return !isEnding && runningContainers(parts.containerCache.pod(uid)).length > 0;
}

function evictable(worker: PodWorker): EvictablePod {
  return { pod: worker.pod, hasEnded: () => worker.history.released, evict: (eviction) => worker.evict(eviction) };
}
