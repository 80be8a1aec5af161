import type { Logger } from '../logger.ts';
import type { ContainerCache } from './container-cache.ts';
import type { ContainerRuntime, RuntimeEventHandler } from './container-runtime.ts';
import type { RuntimeAvailability } from './runtime-availability.ts';

export interface FollowRuntimeOptions {
  readonly runtime: ContainerRuntime;
  readonly containerCache: ContainerCache;
  readonly availability: RuntimeAvailability;
  readonly nodeName: string;
  readonly log: Logger;
  /** Called when the runtime responds again after an interruption. */
  changed(): void;
}

/** Updates the container cache after each event of the runtime, until the signal is aborted. */
export function followRuntime(options: FollowRuntimeOptions, signal: AbortSignal): Promise<void> {
  const { runtime, containerCache, availability, nodeName, log, changed } = options;
  const warn = (message: string, id?: string) => (error: unknown) => log.warn({ id, err: error }, message);
  const handler: RuntimeEventHandler = {
    changed: (id) => void containerCache.refresh(id).catch(warn('container not inspected', id)),
    opened() {
      if (availability.markUp()) {
        void runtime.refreshInfo().catch(warn('container runtime features not read')).then(changed);
        log.info({ node: nodeName }, 'container runtime is up again');
      }
      containerCache.relist().catch(warn('containers not listed'));
    },
    failed(error) {
      // Only the first failed connection attempt is logged.
      if (availability.markDown()) log.warn({ err: error }, 'container runtime is down');
    },
  };
  return runtime.followEvents(handler, signal);
}
