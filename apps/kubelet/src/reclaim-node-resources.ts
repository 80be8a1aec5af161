import { createEvictionManager } from './eviction/create-eviction-manager.ts';
import { evictionPeriodMs } from './eviction/eviction-manager.ts';
import { PodUsageReader } from './eviction/read-pod-usage.ts';
import { createGarbageCollection } from './garbage-collection/garbage-collection.ts';
import type { PulledImages } from './garbage-collection/pulled-images.ts';
import type { NodeObserver } from './node/node-observer.ts';
import type { KubeletContext } from './options.ts';
import type { PodManager } from './worker/pod-manager.ts';
import { runPeriodically } from './run-periodically.ts';
import type { KubeletComponents } from './worker/kubelet-components.ts';

export interface NodeReclaimOptions {
  readonly parts: KubeletComponents;
  readonly manager: PodManager;
  readonly pulled: PulledImages;
  readonly observer: NodeObserver;
  /** Called when the pressure conditions of the node have changed. */
  changed(): void;
}

/** Runs garbage collection and evictions, so that the node does not run out of memory and disk space. */
export function reclaimNodeResources(
  context: KubeletContext,
  { parts, manager, pulled, observer, changed }: NodeReclaimOptions,
  signal: AbortSignal,
): Promise<unknown> {
  const garbage = createGarbageCollection(context, parts, manager, pulled, (reason) =>
    parts.metrics.imageRemoved(reason),
  );
  const evictions = createEvictionManager(context, {
    parts,
    manager,
    garbage,
    usage: new PodUsageReader(parts),
    conditionsChanged: changed,
    evicted: (reason) => parts.metrics.podEvicted(reason),
  });
  observer.evictions = evictions;
  const failed = (error: unknown): void => context.log.warn({ err: error }, 'eviction thresholds not checked');
  return Promise.all([garbage.run(signal), runPeriodically(evictionPeriodMs, () => evictions.check(), failed, signal)]);
}
