import { randomUUID } from 'node:crypto';
import { openDB, type IDBPDatabase } from 'idb';
import type { PageApi } from './messages.ts';

/** The format of the records (README.md). */
const version = 1;
const table = 'records';
const openTimeoutMs = 20_000;

/**
 * Keeps records in IndexedDB. They are written in order, and never again after a failure, so the saved data is always a
 * state that once existed. Only the tab that opened the database last can write.
 */
export class Database {
  readonly #page: PageApi;
  readonly #owner = randomUUID();
  #connection: IDBPDatabase | undefined;
  #waiting = new Map<string, unknown>();
  #written: Promise<void> = Promise.resolve();

  constructor(page: PageApi) {
    this.#page = page;
  }

  /** Returns all records. If the browser keeps none, the cluster runs without. */
  async open(name: string): Promise<Map<string, unknown>> {
    const records = new Map<string, unknown>();
    const timer = setTimeout(
      () => this.#page.warn('The saved cluster is not available yet. Close other tabs of this page.'),
      openTimeoutMs,
    );
    try {
      const connection = await openDB(name, version, {
        upgrade: (created) => created.createObjectStore(table),
        blocking: () => this.#page.moved(),
      });
      this.#connection = connection;
      const { store, done } = connection.transaction(table, 'readwrite');
      const read = async (): Promise<void> => {
        const [keys, values] = await Promise.all([store.getAllKeys(), store.getAll()]);
        for (const [index, key] of keys.entries()) records.set(key as string, values[index]);
        await store.put(this.#owner, 'owner');
      };
      await Promise.all([read(), done]);
    } catch (error) {
      this.#stopSaving(error as Error);
    }
    clearTimeout(timer);
    return records;
  }

  /** Writes records in one transaction. The value undefined deletes one. Never resolves in a tab that lost the data. */
  write(records: readonly (readonly [string, unknown])[]): Promise<void> {
    // Only the first waiting record plans a flush. Later ones join its transaction.
    if (this.#waiting.size === 0 && records.length > 0) {
      this.#written = this.#written.then(() => this.#flush()).catch((error: Error) => this.#stopSaving(error));
    }
    for (const [key, value] of records) this.#waiting.set(key, value);
    return this.#written;
  }

  async #flush(): Promise<void> {
    const records = [...this.#waiting];
    this.#waiting.clear();
    if (this.#connection === undefined) return;
    const { store, done } = this.#connection.transaction(table, 'readwrite');
    const change = async (): Promise<unknown> => {
      const owner: unknown = await store.get('owner');
      if (owner !== this.#owner) {
        this.#page.moved();
        // The write must never count as saved. The page ends this worker.
        return new Promise(() => {});
      }
      return Promise.all(
        records.map(([key, value]) => (value === undefined ? store.delete(key) : store.put(value, key))),
      );
    };
    await Promise.all([done, change()]);
  }

  #stopSaving({ name }: Error): void {
    this.#connection?.close();
    this.#connection = undefined;
    const reasons: Record<string, string> = {
      QuotaExceededError: "The browser's storage for this page is full",
      VersionError: 'A newer version of this page has saved a cluster here',
    };
    const reason = reasons[name] ?? `The browser does not let this page store data (${name})`;
    this.#page.warn(`${reason}. The cluster works, but a reload loses all changes from now on.`);
  }
}
