import type { KubeObject } from '@wherry/apimachinery';
import type { WatchCache } from '../../cache/watch-cache.ts';
import type { Registry } from '../../registry/registry.ts';

const groupVersion = 'admissionregistration.k8s.io/v1';

/**
 * Compiles the webhooks or policies of a cluster and caches the result. After a change of any of these objects, the
 * next request compiles all of them again.
 */
export class CompiledConfigurationCache<T> {
  readonly #ids: readonly string[];
  readonly #compile: (...objects: KubeObject[][]) => Promise<T>;
  readonly #known = new WeakMap<Registry, { readonly version: string; readonly made: Promise<T> }>();

  /**
   * @param plurals the resources to compile, in the group admissionregistration.k8s.io
   * @param compile receives one list for each resource, sorted by name. It must not fail for any stored object.
   */
  constructor(plurals: readonly string[], compile: (...objects: never[][]) => Promise<T>) {
    this.#ids = plurals.map((plural) => `${groupVersion}/${plural}`);
    this.#compile = compile as (...objects: KubeObject[][]) => Promise<T>;
  }

  /**
   * Returns the compiled webhooks or policies.
   * @returns undefined if one of the resources has no objects, because then no webhook or policy can apply. Writes then
   * need not wait for a promise.
   */
  of(registry: Registry): Promise<T> | undefined {
    for (const id of this.#ids) if ((registry.served.get(id)?.cache.size ?? 0) === 0) return undefined;
    const caches = this.#ids.map((id) => registry.served.get(id)!.cache);
    const version = caches.map(({ lastChange }) => lastChange).join();
    const known = this.#known.get(registry);
    if (known?.version === version) return known.made;
    const made = this.#compile(...caches.map(objectsIn));
    const entry = { version, made };
    this.#known.set(registry, entry);
    // After a failure, for example of a module that cannot be loaded, the next request tries again.
    made.catch(() => {
      if (this.#known.get(registry) === entry) this.#known.delete(registry);
    });
    return made;
  }
}

function objectsIn(cache: WatchCache): KubeObject[] {
  return cache.list().map((entry) => entry.object);
}
