import { isNotFound, type KubeObject } from '@wherry/apimachinery';
import { findResource, type Resource } from '@wherry/api';
import { Informer, type Handler, type RestClient } from '@wherry/client';
import { reductionOf } from './cached-form.ts';
import type { Cache, DiscoveredResources } from './controller.ts';
import { indexersOf } from './indexes.ts';
import { resourceName } from './resource-name.ts';

export interface InformersOptions {
  readonly client: RestClient;
  readonly onError: (resource: string, error: unknown, delayMs: number) => void;
  /** Called once, in place of `onError`, for a resource that the apiserver does not serve yet. */
  readonly onMissing?: ((resource: string) => void) | undefined;
}

/** The informers of all controllers. Controllers that watch the same resource share its informer. */
export class Informers implements Cache {
  readonly #options: InformersOptions;
  readonly #informers = new Map<string, Informer<KubeObject>>();
  readonly #running = new Map<string, Run>();
  /** Promises that resolve when a resource turns out to be missing before its first list. */
  readonly #missing = new Map<string, Promise<void>>();
  #served: ReadonlyMap<string, Resource> | undefined;
  #signal: AbortSignal | undefined;

  constructor(options: InformersOptions) {
    this.#options = options;
  }

  /**
   * Returns the informer of a resource. Creates it on the first call, and starts it if the other informers are already
   * running.
   */
  of(resource: Resource): Informer<KubeObject> {
    const name = resourceName(resource);
    const known = this.#informers.get(name);
    if (known !== undefined) return known;
    const missing = Promise.withResolvers<void>();
    this.#missing.set(
      name,
      missing.promise.then(() => this.#options.onMissing?.(name)),
    );
    const informer: Informer<KubeObject> = new Informer(this.#options.client, resource, {
      indexers: indexersOf(resource),
      transform: reductionOf(resource),
      startsWithNewest: true,
      sharesEqualParts: true,
      onError: (error, delayMs) => {
        // An older apiserver answers 403 instead of 404 if its roles lack the resource too.
        const isMissing = isNotFound(error) || this.#served?.has(name) === false;
        if (isMissing && !informer.hasSynced) missing.resolve();
        else this.#options.onError(name, error, delayMs);
      },
    });
    this.#informers.set(name, informer);
    if (this.#signal !== undefined) this.#start(name, informer, this.#signal);
    return informer;
  }

  byName(name: string): Informer<KubeObject> | undefined {
    return this.#informers.get(name);
  }

  addHandler(resource: Resource, handler: Handler<KubeObject>): void {
    this.of(resource).addHandler(handler);
  }

  /**
   * Starts all informers and waits for their first lists, except those of resources that the apiserver does not serve.
   * These informers keep trying. Informers that are added later start at once.
   */
  async start(signal: AbortSignal): Promise<void> {
    this.#signal = signal;
    for (const [name, informer] of this.#informers) this.#start(name, informer, signal);
    await Promise.all(
      [...this.#informers].map(([name, informer]) =>
        Promise.race([informer.waitForSync(signal), this.#missing.get(name)]),
      ),
    );
  }

  /** Waits until all informers have stopped, after the signal of `start` has aborted. */
  async stopped(): Promise<void> {
    await Promise.all([...this.#running.values()].map(({ ended }) => ended));
  }

  /**
   * Stops the informers of custom resources that are no longer served, and restarts them when they are served again.
   * The others follow their resource to the version that was discovered.
   */
  discovered({ resources, failures }: DiscoveredResources): void {
    const served = new Map(resources.map(({ resource }) => [resourceName(resource), resource]));
    this.#served = served;
    const unknown = new Set(failures.map(({ groupVersion }) => groupVersion));
    for (const [name, informer] of this.#informers) {
      const { group, version, plural } = informer.resource;
      if (findResource(group, version, plural) !== undefined || unknown.has(`${group}/${version}`)) continue;
      const resource = served.get(name);
      if (resource === undefined) {
        this.#running.get(name)?.stop.abort();
        continue;
      }
      informer.follow(resource);
      if (this.#signal !== undefined) this.#start(name, informer, this.#signal);
    }
  }

  get<T extends KubeObject>(resource: Resource<T>, key: string): T | undefined {
    return this.#store(resource).get(key) as T | undefined;
  }
  list<T extends KubeObject>(resource: Resource<T>): T[] {
    return this.#store(resource).list() as T[];
  }
  byIndex<T extends KubeObject>(resource: Resource<T>, index: string, value: string): T[] {
    return this.#store(resource).byIndex(index, value) as T[];
  }
  countByIndex<T extends KubeObject>(resource: Resource<T>, index: string, value: string): number {
    return this.#store(resource).countByIndex(index, value);
  }

  isWatching<T extends KubeObject>(resource: Resource<T>): boolean {
    return this.#known(resource).state === 'watching';
  }

  #store<T extends KubeObject>(resource: Resource<T>): Informer<KubeObject>['store'] {
    return this.#known(resource).store;
  }

  #known<T extends KubeObject>(resource: Resource<T>): Informer<KubeObject> {
    const informer = this.#informers.get(resourceName(resource));
    if (informer === undefined) throw new Error(`${resourceName(resource)} is read but no input of any controller`);
    return informer;
  }

  #start(name: string, informer: Informer<KubeObject>, signal: AbortSignal): void {
    const before = this.#running.get(name);
    if (before !== undefined && !before.stop.signal.aborted) return;
    const stop = new AbortController();
    const run = async (): Promise<void> => {
      await before?.ended;
      await informer.run(AbortSignal.any([signal, stop.signal]));
    };
    this.#running.set(name, { stop, ended: run() });
  }
}

interface Run {
  readonly stop: AbortController;
  readonly ended: Promise<void>;
}
