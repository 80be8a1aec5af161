/**
 * Remembers what a controller has written for each key. The next reconcile of a key waits until the caches show these
 * writes, so that a slow cache does not cause duplicate pods. Upstream counts creations and deletions instead. Here, it
 * is enough to remember the last written resource version, because the versions of a store are ordered (KEP-5504).
 */
export class Expectations {
  readonly #cached: CachedState;
  readonly #keys = new Map<string, Expected>();
  #sweepAt = minSweep;

  constructor(cached: CachedState) {
    this.#cached = cached;
  }

  /** Records that the key has written an object. */
  wrote(key: string, resource: string, resourceVersion: string | undefined, now: number): void {
    const version = Number(resourceVersion);
    if (!Number.isFinite(version)) return;
    const expected = this.#of(key, resource, now);
    expected.versions.set(resource, Math.max(expected.versions.get(resource) ?? 0, version));
  }

  /**
   * Records that the key has deleted an object. The cache must then show that the object is gone or has a
   * deletionTimestamp.
   */
  deleted(key: string, resource: string, objectKey: string, uid: string | undefined, now: number): void {
    this.#of(key, resource, now).deletions.push({ resource, objectKey, uid });
  }

  /** Whether the caches show all writes of the key, or five minutes have passed. */
  satisfied(key: string, now: number): boolean {
    const expected = this.#keys.get(key);
    if (expected === undefined) return true;
    if (now < expected.expiresAt && !this.#met(expected)) return false;
    this.#keys.delete(key);
    return true;
  }

  /** Whether a cache has gone back, because the store was restored. It will never show the writes then. */
  #isUndone({ cachedVersions }: Expected): boolean {
    return cachedVersions.entries().some(([resource, before]) => {
      const version = this.#cached.resourceVersion(resource);
      // The version is 0 during a list, and infinite without a cache.
      return version > 0 && version < before && Number.isFinite(before);
    });
  }

  #met(expected: Expected): boolean {
    if (this.#isUndone(expected)) return true;
    for (const [resource, version] of expected.versions) {
      if (this.#cached.resourceVersion(resource) < version) return false;
      expected.versions.delete(resource);
    }
    expected.deletions = expected.deletions.filter(
      ({ resource, objectKey, uid }) => !this.#cached.goneOrLeaving(resource, objectKey, uid),
    );
    return expected.deletions.length === 0;
  }

  /** Removes the entries of keys that are not reconciled again, such as those of deleted objects. */
  #sweep(now: number): void {
    for (const [key, expected] of this.#keys) {
      if (now >= expected.expiresAt || this.#met(expected)) this.#keys.delete(key);
    }
    this.#sweepAt = Math.max(minSweep, 2 * this.#keys.size);
  }

  #of(key: string, resource: string, now: number): Expected {
    let expected = this.#keys.get(key);
    if (expected === undefined) {
      if (this.#keys.size >= this.#sweepAt) this.#sweep(now);
      expected = { versions: new Map(), cachedVersions: new Map(), deletions: [], expiresAt: 0 };
      this.#keys.set(key, expected);
    }
    expected.cachedVersions.set(resource, this.#cached.resourceVersion(resource));
    expected.expiresAt = now + expiryMs;
    return expected;
  }
}

export interface CachedState {
  /** Returns the last resource version in the cache of a resource. Infinity if the resource is not watched. */
  resourceVersion(resource: string): number;
  has(resource: string, objectKey: string): boolean;
  /** Whether the cache shows that an object is gone or being deleted. */
  goneOrLeaving(resource: string, objectKey: string, uid: string | undefined): boolean;
}

interface Expected {
  readonly versions: Map<string, number>;
  /** The version of each cache at the time of the last write. */
  readonly cachedVersions: Map<string, number>;
  deletions: { readonly resource: string; readonly objectKey: string; readonly uid: string | undefined }[];
  expiresAt: number;
}

const minSweep = 1_000;
/**
 * Time after which a key is reconciled even if the caches do not show its writes, as upstream's ExpectationsTimeout.
 */
const expiryMs = 5 * 60_000;
