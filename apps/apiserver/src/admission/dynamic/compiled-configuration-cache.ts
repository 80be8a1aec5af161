import type { KubeObject } from '@wherry/apimachinery';
import { apiserverUser } from '../../access/identify.ts';
import type { WatchCache } from '../../cache/watch-cache.ts';
import type { AdmissionRequest, ServerRegistry } from '../plugin.ts';

const group = 'admissionregistration.k8s.io';
const configurations = /^(Mutating|Validating)(WebhookConfiguration|AdmissionPolicy(Binding)?)$/;

/**
 * Compiles the webhooks or policies of a cluster and caches the result. After a change of any of these objects, the
 * next request compiles all of them again. Manifests are compiled separately, so that no stored binding applies to them.
 */
export class CompiledConfigurationCache<T> {
  readonly #plurals: readonly string[];
  readonly #ids: readonly string[];
  readonly #compile: (...objects: KubeObject[][]) => Promise<readonly T[]>;
  readonly #known = new WeakMap<object, { readonly version: unknown; readonly made: Promise<readonly T[]> }>();

  /**
   * @param plurals the resources to compile, in the group admissionregistration.k8s.io
   * @param compile receives one list for each resource, sorted by name. It must not fail for any stored object.
   */
  constructor(plurals: readonly string[], compile: (...objects: never[][]) => Promise<readonly T[]>) {
    this.#plurals = plurals;
    this.#ids = plurals.map((plural) => `${group}/v1/${plural}`);
    this.#compile = compile as (...objects: KubeObject[][]) => Promise<readonly T[]>;
  }

  /**
   * Returns the compiled webhooks or policies for a request: first those of manifests, then the stored ones.
   * @returns undefined if there are none. Writes then need not wait for a promise.
   */
  of({ user, served: { resource } }: AdmissionRequest, registry: ServerRegistry): Promise<readonly T[]> | undefined {
    // Writes by the apiserver itself must not wait for webhooks, whose pods may need the apiserver to start.
    if (user === apiserverUser) return undefined;
    const ofManifests = this.#ofManifests(registry);
    // Users must be able to change the stored configuration of a webhook that fails.
    if (resource.group === group && configurations.test(resource.kind)) return ofManifests;
    const stored = this.#ofStore(registry);
    if (ofManifests === undefined || stored === undefined) return ofManifests ?? stored;
    return Promise.all([ofManifests, stored]).then(([first, second]) => [...first, ...second]);
  }

  #ofManifests({ admissionManifests: manifests }: ServerRegistry): Promise<readonly T[]> | undefined {
    if (manifests === undefined) return undefined;
    const lists = this.#plurals.map((plural) => manifests.objects.get(plural) ?? []);
    if (lists.some((list) => list.length === 0)) return undefined;
    return this.#compileOnce(manifests, lists[0], () => lists);
  }

  #ofStore(registry: ServerRegistry): Promise<readonly T[]> | undefined {
    for (const id of this.#ids) if ((registry.served.get(id)?.cache.size ?? 0) === 0) return undefined;
    const caches = this.#ids.map((id) => registry.served.get(id)!.cache);
    const version = caches.map(({ lastChange }) => lastChange).join();
    return this.#compileOnce(registry, version, () => caches.map(objectsIn));
  }

  /** @param version a value that changes with the objects of the source */
  #compileOnce(source: object, version: unknown, lists: () => KubeObject[][]): Promise<readonly T[]> {
    const known = this.#known.get(source);
    if (known !== undefined && known.version === version) return known.made;
    const made = this.#compile(...lists());
    const entry = { version, made };
    this.#known.set(source, entry);
    // After a failure, for example of a module that cannot be loaded, the next request tries again.
    made.catch(() => {
      if (this.#known.get(source) === entry) this.#known.delete(source);
    });
    return made;
  }
}

function objectsIn(cache: WatchCache): KubeObject[] {
  return cache.list().map((entry) => entry.object);
}
