import type { Storage } from '@wherry/store';

/** Events that are created within this time share a lease, so the store may keep them longer by up to this time. */
const shareMs = 60_000;

/** Grants the leases with which the store deletes Events after --event-ttl. */
export class EventLeases {
  readonly #storage: Storage;
  readonly #ttlSeconds: number;
  #current: Promise<number> | undefined;
  #until = 0;

  constructor(storage: Storage, ttlSeconds: number) {
    this.#storage = storage;
    this.#ttlSeconds = ttlSeconds;
  }

  /** Returns the lease for an Event that is created at `now`. */
  async leaseFor(now: Date): Promise<number> {
    if (this.#current === undefined || now.getTime() >= this.#until) {
      this.#until = now.getTime() + shareMs;
      this.#current = this.#storage.grantLease(this.#ttlSeconds + shareMs / 1_000).then((lease) => lease.id);
    }
    const current = this.#current;
    try {
      return await current;
    } catch (error) {
      if (this.#current === current) this.#current = undefined;
      throw error;
    }
  }
}
