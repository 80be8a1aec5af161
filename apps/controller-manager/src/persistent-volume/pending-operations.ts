import type { KubeObject } from '@wherry/apimachinery';

/** The number of different plugins in the labels of a metric. Further ones are reported as `other`. */
const maxPlugins = 100;

/**
 * Measures operations that other programs perform for objects, such as the creation of a volume for a claim. Callers
 * must end an operation at the latest when its object is deleted.
 */
export class PendingOperations {
  readonly #byUid = new Map<string | undefined, { readonly plugin: string; readonly startMs: number }>();
  readonly #plugins = new Set<string>();

  /** Does nothing if the operation has already begun. */
  begin({ metadata: { uid } }: KubeObject, plugin: string): void {
    if (this.#byUid.has(uid)) return;
    if (this.#plugins.size < maxPlugins) this.#plugins.add(plugin);
    this.#byUid.set(uid, { plugin: this.#plugins.has(plugin) ? plugin : 'other', startMs: performance.now() });
  }

  /** Returns the running operation of an object, with its duration so far. */
  get({ metadata: { uid } }: KubeObject): { readonly plugin: string; readonly seconds: number } | undefined {
    const found = this.#byUid.get(uid);
    return found && { plugin: found.plugin, seconds: (performance.now() - found.startMs) / 1000 };
  }

  end({ metadata: { uid } }: KubeObject): void {
    this.#byUid.delete(uid);
  }
}
