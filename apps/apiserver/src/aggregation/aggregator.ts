import { apiServices, apiVersionOf, type APIService } from '@wherry/api';
import { deepEqual } from '@wherry/apimachinery';
import type { Entry } from '../cache/entry.ts';
import { findServed } from '../registry/registry.ts';
import type { Answer, RequestContext } from '../request/context.ts';
import { serviceReferenceOf } from './locate-server.ts';
import type { RemoteApi, RemoteApiOptions } from './remote-api.ts';

const serviceNameLabel = 'kubernetes.io/service-name';

export type AggregatorOptions = Omit<RemoteApiOptions, 'apiServices' | 'onChange'>;

/**
 * Finds the aggregated API server of a group-version, and forwards requests to it. The code for connections is loaded
 * with the first such server.
 */
export class Aggregator {
  readonly #options: Omit<RemoteApiOptions, 'onChange'>;
  /** The APIServices that refer to an aggregated API server, by name. */
  readonly #wanted = new Map<string, APIService>();
  readonly #remotes = new Map<string, RemoteApi>();
  #made: typeof RemoteApi | undefined;

  /** Create the aggregator before the caches are filled, so that it receives all APIServices. */
  constructor(options: AggregatorOptions) {
    const { registry, log } = options;
    const served = findServed(registry, apiServices.group, apiServices.version, apiServices.plural)!;
    this.#options = { ...options, apiServices: served };
    const changed = (name: string, entry: Entry | undefined, previous: Entry | undefined) => {
      const object = entry?.object as APIService | undefined;
      if (object && isRemote(object)) this.#wanted.set(name, object);
      else this.#wanted.delete(name);
      if (!registry.hub.ready || deepEqual(specOf(entry), specOf(previous))) return;
      this.#changed(name);
      this.#reconcile([name]).catch((error: unknown) =>
        log.error({ err: error }, 'aggregated API servers not updated'),
      );
    };
    served.cache.observe({ reset: () => this.#wanted.clear(), changed });
    this.#observeServices();
  }

  /** Checks an APIService again as soon as its Service or the endpoints of that Service change, as in upstream. */
  #observeServices(): void {
    const { served } = this.#options.registry;
    const reset = (): void => undefined;
    served.get('/v1/services')?.cache.observe({ reset, changed: (key) => this.#serviceChanged(key) });
    served.get('discovery.k8s.io/v1/endpointslices')?.cache.observe({
      reset,
      changed: (key, entry, previous) => {
        if (this.#remotes.size === 0) return;
        const namespace = key.slice(0, key.indexOf('/'));
        // Labels are only read if an APIService refers to this namespace, because a cluster may have many
        // EndpointSlices.
        if (!this.#references().some((one) => one.namespace === namespace)) return;
        const names = new Set([entry, previous].map((one) => one?.labels?.[serviceNameLabel]));
        for (const name of names) if (name !== undefined) this.#serviceChanged(`${namespace}/${name}`);
      },
    });
  }

  #references(): { apiService: string; namespace: string; name: string }[] {
    return [...this.#wanted].flatMap(([apiService, object]) => {
      const { namespace, name } = serviceReferenceOf(object)!;
      return [{ apiService, namespace, name }];
    });
  }

  #serviceChanged(key: string): void {
    for (const { apiService, namespace, name } of this.#references())
      if (key === `${namespace}/${name}`) this.#remotes.get(apiService)?.checkNow();
  }

  /** Reconciles all APIServices: at startup, and periodically in case an event was missed. */
  reconcile(): Promise<void> {
    return this.#reconcile(new Set([...this.#remotes.keys(), ...this.#wanted.keys()]));
  }

  async #reconcile(names: Iterable<string>): Promise<void> {
    // The caller may be an observer that is called before the cache contains the change. After this line, the cache
    // contains it.
    await Promise.resolve();
    if (this.#wanted.size > 0) this.#made ??= (await import('./remote-api.ts')).RemoteApi;
    for (const name of names) {
      const object = this.#wanted.get(name);
      const remote = this.#remotes.get(name);
      if (object !== undefined) {
        const current = remote ?? this.#make(name, object);
        current.update(object.spec, serviceReferenceOf(object)!);
      } else if (remote !== undefined) {
        remote.remove();
        this.#remotes.delete(name);
        this.#changed(name);
      }
    }
  }

  #make(name: string, object: APIService): RemoteApi {
    const made = new this.#made!({ ...this.#options, onChange: () => this.#changed(name) }, object);
    this.#remotes.set(name, made);
    return made;
  }

  /** Notifies observers, such as discovery, that the group-version has changed. */
  #changed(name: string): void {
    const dot = name.indexOf('.');
    this.#options.registry.served.touch(apiVersionOf({ version: name.slice(0, dot), group: name.slice(dot + 1) }));
  }

  /** Returns the server of a path below /apis/GROUP/VERSION; undefined if this apiserver serves it. */
  find(path: string): RemoteApi | undefined {
    if (this.#remotes.size === 0 || !path.startsWith('/apis/')) return undefined;
    const [, , group, version] = path.split('/', 4);
    return this.#remotes.get(`${version}.${group}`);
  }

  /** Returns the server of a group-version; undefined if this apiserver serves it. */
  of(group: string, version: string): RemoteApi | undefined {
    return this.#remotes.get(`${version}.${group}`);
  }

  async answer(context: RequestContext, remote: RemoteApi): Promise<Answer> {
    const { forwardToAggregatedServer } = await import('./relay.ts');
    return forwardToAggregatedServer(context, remote, await this.#options.connect());
  }
}

/**
 * The core group and the group of APIServices are always served locally: otherwise nobody could repair an APIService.
 */
function isRemote({ spec }: APIService): boolean {
  return spec.service !== undefined && Boolean(spec.group) && spec.group !== apiServices.group;
}

function specOf(entry: Entry | undefined): APIService['spec'] | undefined {
  return (entry?.object as APIService | undefined)?.spec;
}
