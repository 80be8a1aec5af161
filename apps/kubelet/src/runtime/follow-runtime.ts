import type Docker from 'dockerode';
import type { Logger } from '../logger.ts';
import type { EngineAvailability } from './runtime-availability.ts';
import { negotiateApiVersion } from './docker/engine/docker-client.ts';
import { followEngineEvents } from './docker/engine/events.ts';
import { ownerFilter, type ContainerOwner } from './docker/settings/labels.ts';
import type { ContainerCache } from './container-cache.ts';

/**
 * Docker's events after which a container is inspected again. `oom` is one of them, because it can come after `die`.
 */
const containerEvents = ['start', 'oom', 'die', 'destroy'];

export interface FollowEngineOptions {
  readonly docker: Docker;
  /** Docker client without a timeout, because the event stream stays open. */
  readonly patient: Docker;
  readonly owner: ContainerOwner;
  readonly containerCache: ContainerCache;
  readonly engine: EngineAvailability;
  readonly log: Logger;
  /** Called when the engine responds again after an interruption. */
  onEngineBack(): void;
}

/** Updates the container cache after each event of the engine, until the signal is aborted. */
export function followEngine(follower: FollowEngineOptions, signal: AbortSignal): Promise<void> {
  const { docker, patient, owner, containerCache, engine, log, onEngineBack } = follower;
  return followEngineEvents(
    patient,
    {
      async connect() {
        // The engine may have been upgraded since the last connection.
        await negotiateApiVersion([docker, patient]);
        return { filters: { type: ['container'], event: containerEvents, label: ownerFilter(owner) } };
      },
      received: ({ Actor: { ID: id } }) =>
        void containerCache
          .refresh(id)
          .catch((error: unknown) => log.warn({ id, err: error }, 'container not inspected')),
      opened: () => {
        if (engine.markUp()) {
          onEngineBack();
          log.info({ node: owner.node }, 'container runtime is up again');
        }
        void containerCache.relist().catch((error: unknown) => log.warn({ err: error }, 'containers not listed'));
      },
      failed: (error) => {
        // Only the first failed connection attempt is logged.
        if (engine.markDown()) log.warn({ err: error }, 'container runtime is down');
      },
    },
    signal,
  );
}
