import { ignoreIfGone } from '../runtime/docker/engine/engine-error.ts';
import type { KubeletComponents } from '../worker/kubelet-components.ts';
import type { PodWorker } from '../worker/pod-worker.ts';
import { deadContainersToRemove, type DeadContainerPolicy } from './dead-containers.ts';

/** Interval between collections of containers, as in upstream. */
export const containerCollectionPeriodMs = 60_000;

/** Removes exited containers that exceed the limits of the policy. */
export class ContainerCollector {
  readonly #parts: KubeletComponents;
  readonly #policy: DeadContainerPolicy;
  readonly #workers: () => readonly PodWorker[];

  constructor(parts: KubeletComponents, policy: DeadContainerPolicy, workers: () => readonly PodWorker[]) {
    this.#parts = parts;
    this.#policy = policy;
    this.#workers = workers;
  }

  /** @param removeEnded whether to remove all containers of pods that have ended, to free disk space */
  async collect(removeEnded = false): Promise<void> {
    const { docker, containerCache, now } = this.#parts;
    const pods = this.#workers().map(({ uid, history }) => ({
      observed: containerCache.pod(uid),
      hasEnded: history.released,
    }));
    for (const id of deadContainersToRemove(pods, this.#policy, now(), removeEnded)) {
      await ignoreIfGone(docker.getContainer(id).remove({ v: true }));
      containerCache.forget(id);
    }
  }
}
