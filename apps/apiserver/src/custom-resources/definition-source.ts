import type { CustomResourceDefinition, JSONSchemaProps } from '@wherry/api';
import type { Entry } from '../cache/entry.ts';
import type { WatchCache } from '../cache/watch-cache.ts';

/**
 * Gives served resources access to their definition without keeping it parsed, which takes several times the memory of
 * its JSON. The definition is parsed again when a schema is needed.
 */
export class DefinitionSource {
  readonly #cache: WatchCache;
  /** The newest cache entry of the definition that still has the spec that is being served. */
  #entry: Entry;
  /** The cache entry that `#isTerminating` was read from. */
  #seen: Entry | undefined;
  #isTerminating = false;

  constructor(cache: WatchCache, entry: Entry) {
    this.#cache = cache;
    this.#entry = entry;
    this.#look(entry);
  }

  /** Switches to a newer cache entry with the same spec. */
  follow(entry: Entry): void {
    this.#entry = entry;
    this.#look(entry);
  }

  /** Whether the definition is being deleted. This parses the definition only if it has just changed. */
  isTerminating(): boolean {
    const now = this.#cache.get(this.#entry.key);
    if (now !== this.#seen) this.#look(now);
    return this.#isTerminating;
  }

  #look(entry: Entry | undefined): void {
    this.#seen = entry;
    this.#isTerminating = entry?.object.metadata.deletionTimestamp !== undefined;
  }

  schemaOf(version: string): JSONSchemaProps | undefined {
    const { spec } = this.#entry.object as CustomResourceDefinition;
    return spec.versions.find(({ name }) => name === version)?.schema?.openAPIV3Schema;
  }
}
