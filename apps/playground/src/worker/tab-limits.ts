import { pods } from '@wherry/api';
import { forbidden } from '@wherry/apimachinery';
import type { FaultInjector, FaultRequest, WatchFaults } from '@wherry/apiserver';
import type { RestClient } from '@wherry/client';

export const maxStoreBytes: number = 64 << 20;
const maxPods = 300;

/** Refuses the requests that a tab cannot carry out, and explains why. */
export class TabLimits implements FaultInjector {
  readonly isArmed = true;
  readonly #warn: (message: string) => void;
  /** The pods that exist or are being created. Deleted ones leave this number only when it is counted again. */
  #pods = Infinity;
  #counted: Promise<void> | undefined;
  readonly #creating = new Set<object>();
  client: RestClient | undefined;

  constructor(warn: (message: string) => void) {
    this.#warn = warn;
  }

  async beforeRequest({ info }: FaultRequest): Promise<undefined> {
    if (info.verb !== 'create') return;
    if (info.group === 'certificates.k8s.io') throw forbidden(info, '', 'a cluster in a browser has no certificates');
    if (info.group !== '') return;
    if (info.subresource === 'token') {
      throw forbidden(
        info,
        info.name,
        `a cluster in a browser issues no tokens. Use --as=system:serviceaccount:${info.namespace}:${info.name}`,
      );
    }
    if (info.resource !== 'pods' || info.subresource !== '') return;
    if (this.#pods >= maxPods) {
      // Requests that arrive together share one count.
      this.#counted ??= this.#count().finally(() => {
        this.#counted = undefined;
      });
      await this.#counted;
    }
    this.#pods++;
    if (this.#pods <= maxPods) {
      this.#creating.add(info);
      return;
    }
    this.#warn(
      `A cluster in a browser has at most ${maxPods} pods. Scale down or delete a workload, or reset the cluster.`,
    );
    throw forbidden(info, '', `a cluster in a browser has at most ${maxPods} pods`);
  }

  beforeAnswer({ info }: FaultRequest, error: unknown): undefined {
    this.#creating.delete(info);
    if (error instanceof Error && error.message.includes('database space exceeded')) {
      this.#warn(`A cluster in a browser stores at most ${maxStoreBytes >> 20} MiB. Reset the cluster to go on.`);
    }
  }

  watchOpened(): WatchFaults {
    return { beforeEvent: () => undefined, closed: () => undefined };
  }

  async #count(): Promise<void> {
    const creating = this.#creating.size;
    const { items, metadata } = await this.client!.resource(pods).list({ limit: 1 });
    this.#pods = creating + items.length + (metadata.remainingItemCount ?? 0);
  }
}
