import type { KeyVersion } from '../core/key-index.ts';

/** Keeps the values of versions in memory, by revision: the state returns a new object for each read of an old version. */
export class VersionValues {
  readonly #values = new Map<string, Uint8Array>();

  get({ mod, sub }: KeyVersion): Uint8Array | undefined {
    return this.#values.get(`${mod}.${sub}`);
  }

  set({ mod, sub }: KeyVersion, value: Uint8Array): void {
    this.#values.set(`${mod}.${sub}`, value);
  }
}
