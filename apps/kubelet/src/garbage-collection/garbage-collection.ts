import type { KubeletContext } from '../options.ts';
import type { PodManager } from '../worker/pod-manager.ts';
import { runPeriodically } from '../run-periodically.ts';
import { readFilesystem } from '../stats/filesystem.ts';
import type { KubeletComponents } from '../worker/kubelet-components.ts';
import { ContainerCollector, containerCollectionPeriodMs } from './container-collector.ts';
import { ImageCollector, imageCollectionPeriodMs, type ImageRemovalReason } from './image-collector.ts';
import type { PulledImages } from './pulled-images.ts';

/** Removes exited containers and unused images, both periodically and when the disk is nearly full. */
export interface GarbageCollection {
  readonly containers: ContainerCollector;
  readonly images: ImageCollector;
  run(signal: AbortSignal): Promise<unknown>;
}

export function createGarbageCollection(
  { flags: options, log }: KubeletContext,
  parts: KubeletComponents,
  manager: PodManager,
  pulled: PulledImages,
  removed: (reason: ImageRemovalReason) => void,
): GarbageCollection {
  const { patient: docker, nodeName, recorder, now } = parts;
  const containerPolicy = {
    minAgeMs: options.minimumContainerTtlDuration,
    maxPerContainer: options.maximumDeadContainersPerContainer,
    maxContainers: options.maximumDeadContainers,
  };
  const policy = {
    highPercent: options.imageGCHighThresholdPercent,
    lowPercent: options.imageGCLowThresholdPercent,
    minAgeMs: options.imageMinimumGCAge,
    maxAgeMs: options.imageMaximumGCAge,
  };
  const containers = new ContainerCollector(parts, containerPolicy, () => manager.workers);
  const filesystem = () => readFilesystem(parts.engine().dataRoot);
  const images = new ImageCollector({ docker, pulled, policy, nodeName, recorder, log, now, filesystem, removed });
  const failed = (message: string) => (error: unknown) => log.warn({ err: error }, message);
  return {
    containers,
    images,
    run: (signal) =>
      Promise.all([
        runPeriodically(
          containerCollectionPeriodMs,
          () => containers.collect(),
          failed('containers not collected'),
          signal,
        ),
        runPeriodically(imageCollectionPeriodMs, () => images.collect(), failed('images not collected'), signal),
        pulled.follow(signal, (id) => parts.images.noteLoaded(id)),
      ]),
  };
}
