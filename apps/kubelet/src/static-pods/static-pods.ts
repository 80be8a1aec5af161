import type { Pod } from '@wherry/api';
import { nodeShutdownReasons } from '../pod/state/pod-history.ts';
import { fullName, isHostNetwork, isStaticPod } from '../pod/state/pod-properties.ts';
import type { KubeletComponents } from '../worker/kubelet-components.ts';
import type { PodManager } from '../worker/pod-manager.ts';
import type { PodWorker } from '../worker/pod-worker.ts';
import type { ManifestFolder } from './manifest-folder.ts';

export interface StaticPodsOptions {
  readonly parts: KubeletComponents;
  readonly manager: PodManager;
  readonly folder: ManifestFolder;
  /** Opens the pod network without the apiserver, if that is possible. */
  openNetwork(): Promise<void>;
}

/** Gives the pods of the manifests to the pod manager, and ends those whose manifest was changed or removed. */
export class StaticPods {
  readonly #options: StaticPodsOptions;
  #wanted: readonly Pod[] = [];

  constructor(options: StaticPodsOptions) {
    this.#options = options;
  }

  /** Takes over the existing containers. It must end before the pod manager removes orphans. */
  async start(): Promise<void> {
    const { parts, manager, folder } = this.#options;
    const before = await folder.restore();
    await this.#read();
    for (const pod of before) {
      const hasContainers = parts.containerCache.identityOf(pod.metadata.uid ?? '') !== undefined;
      if (hasContainers && !this.#isWanted(pod)) manager.set(this.#deleted(pod));
    }
    this.#reconcile();
  }

  async refresh(): Promise<void> {
    await this.#read();
    this.#reconcile();
  }

  #reconcile(): void {
    const { manager } = this.#options;
    const workers = manager.workers.filter(({ pod }) => isStaticPod(pod));
    for (const worker of workers) {
      const isOver = !this.#isWanted(worker.pod) || this.#wasStoppedInVain(worker);
      if (isOver && worker.pod.metadata.deletionTimestamp === undefined) manager.set(this.#deleted(worker.pod));
    }
    // A new version waits for the end of the old one, whose ports and files it needs.
    const taken = new Set(workers.map(({ pod }) => fullName(pod)));
    for (const pod of this.#wanted) if (!taken.has(fullName(pod))) manager.set(pod);
  }

  async #read(): Promise<void> {
    const { parts, folder } = this.#options;
    this.#wanted = await folder.read();
    if (parts.network() === undefined && !this.#wanted.every(isHostNetwork)) await this.#options.openNetwork();
  }

  #isWanted({ metadata }: Pod): boolean {
    return this.#wanted.some((pod) => pod.metadata.uid === metadata.uid);
  }

  /** No controller replaces a static pod after a shutdown that was cancelled. */
  #wasStoppedInVain({ history, parts }: PodWorker): boolean {
    return !parts.isShuttingDown() && Object.values<string>(nodeShutdownReasons).includes(history.failed?.reason ?? '');
  }

  /** A pod that is marked for deletion gets its hooks and its grace period. */
  #deleted(pod: Pod): Pod {
    const deletionTimestamp = new Date(this.#options.parts.now()).toISOString();
    const deletionGracePeriodSeconds = pod.spec.terminationGracePeriodSeconds;
    return { ...pod, metadata: { ...pod.metadata, deletionTimestamp, deletionGracePeriodSeconds } };
  }
}
