import { StorageError, type Storage } from '@wherry/store';

/** The address of an apiserver. */
export interface ApiserverAddress {
  readonly ip: string;
  readonly port: number;
}

const prefix = '/registry/masterleases/';
/** Duration of the lease, as in upstream. It is long enough for several failed renewals. */
const ttlSeconds = 15;

/**
 * Lists the running apiservers. Each one has a record in the store with a lease, so the record of a crashed apiserver
 * expires (upstream: lease endpoint reconciler).
 */
export class LiveApiservers {
  readonly #storage: Storage;
  readonly #self: ApiserverAddress;
  #lease = 0;

  constructor(storage: Storage, self: ApiserverAddress) {
    this.#storage = storage;
    this.#self = self;
  }

  /** Creates or renews the record of this apiserver. Must be called again well before the lease expires. */
  async renew(): Promise<void> {
    if (this.#lease !== 0) {
      try {
        await this.#storage.keepAliveLease(this.#lease);
      } catch (error) {
        if (!hasExpired(error)) throw error;
        this.#lease = 0;
      }
    }
    if (this.#lease === 0) this.#lease = (await this.#storage.grantLease(ttlSeconds)).id;
    const key = this.#key();
    const { kv } = await this.#storage.get(key);
    if (kv?.lease === this.#lease) return;
    const value = Buffer.from(JSON.stringify(this.#self));
    await this.#storage.txn({
      compares: [],
      success: [{ type: 'put', key, value, lease: this.#lease }],
      ignoreQuota: true,
    });
  }

  /** Returns the running apiservers, sorted by port and then by address. */
  async list(): Promise<ApiserverAddress[]> {
    const { items } = await this.#storage.list(prefix);
    const found = items.map(({ value }) => JSON.parse(Buffer.from(value).toString('utf8')) as ApiserverAddress);
    return found.sort((a, b) => a.port - b.port || (a.ip < b.ip ? -1 : 1));
  }

  /** Removes the record of this apiserver. */
  async leave(): Promise<void> {
    const lease = this.#lease;
    this.#lease = 0;
    if (lease === 0) return;
    await this.#storage.revokeLease(lease).catch((error: unknown) => {
      if (!hasExpired(error)) throw error;
    });
  }

  #key(): string {
    return `${prefix}${this.#self.ip}:${this.#self.port}`;
  }
}

function hasExpired(error: unknown): boolean {
  return error instanceof StorageError && error.code === 'lease-not-found';
}
