import type { Resource } from '@wherry/api';
import type { KubeObject } from '@wherry/apimachinery';
import { Informer, type InformerOptions, type RestClient } from '@wherry/client';
import type { Logger } from '../../logger.ts';

interface SharedWatchOptions<T> extends Pick<InformerOptions<T>, 'fieldSelector' | 'indexers'> {
  readonly client: RestClient;
  readonly log: Logger;
  /** Reports whether a pod must be notified of an object that has changed. */
  readonly concerns: (podUid: string, object: T) => boolean;
  /** Also called for all pods after the first list, and after its first failure. */
  readonly notify: (podUid: string) => void;
}

/** Watches a resource only while at least one pod needs it. */
export class SharedWatch<T extends KubeObject> {
  readonly #resource: Resource<T>;
  readonly #options: SharedWatchOptions<T>;
  readonly #podUids = new Set<string>();
  #running: { readonly informer: Informer<T>; readonly stop: AbortController } | undefined;
  #failure: Error | undefined;

  constructor(resource: Resource<T>, options: SharedWatchOptions<T>) {
    this.#resource = resource;
    this.#options = options;
  }

  /** Undefined until the first list has arrived. */
  get store(): Informer<T>['store'] | undefined {
    return this.#running?.informer.hasSynced ? this.#running.informer.store : undefined;
  }

  /** The reason why the first list has not arrived. */
  get failure(): Error | undefined {
    return this.store === undefined ? this.#failure : undefined;
  }

  add(podUid: string): void {
    this.#podUids.add(podUid);
    if (this.#running === undefined) this.#start();
  }

  remove(podUid: string): void {
    this.#podUids.delete(podUid);
    if (this.#podUids.size > 0) return;
    this.#running?.stop.abort();
    this.#running = undefined;
    this.#failure = undefined;
  }

  #start(): void {
    const { client, log, fieldSelector, indexers, concerns, notify } = this.#options;
    const resource = this.#resource.plural;
    const notifyAll = (): void => {
      for (const podUid of this.#podUids) notify(podUid);
    };
    const onError = (error: unknown, delayMs: number): void => {
      log.warn({ resource, err: error, delayMs }, 'cannot list or watch');
      const isFirst = this.#failure === undefined;
      this.#failure = error as Error;
      if (isFirst && !informer.hasSynced) notifyAll();
    };
    const changed = (object: T): void => {
      if (!informer.hasSynced) return;
      for (const podUid of this.#podUids) if (concerns(podUid, object)) notify(podUid);
    };
    const informer = new Informer(client, this.#resource, { fieldSelector, indexers, onError });
    informer.addHandler({ onAdd: changed, onUpdate: changed, onDelete: changed });
    const stop = new AbortController();
    this.#running = { informer, stop };
    void informer.waitForSync().then(notifyAll);
    informer.run(stop.signal).catch((error: unknown) => log.error({ resource, err: error }, 'watch ended'));
  }
}
