import { mkdir, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type Cidr, writeFileAtomically } from '@wherry/basics';
import type { SandboxKey } from '../network.ts';
import { nextFreeAddress } from './pod-range.ts';

/**
 * Assigns an IP address to each sandbox. Each assignment is recorded in its own file, so a crash during a write cannot
 * damage the other records.
 */
export class AddressAllocator {
  readonly #dir: string;
  readonly #byAddress = new Map<string, SandboxKey>();
  readonly #byKey = new Map<string, string>();
  #last: string | undefined;

  private constructor(dir: string) {
    this.#dir = dir;
  }

  static async open(dir: string): Promise<AddressAllocator> {
    const addresses = new AddressAllocator(dir);
    await mkdir(dir, { recursive: true, mode: 0o700 });
    for (const name of await readdir(dir)) {
      if (!/^\d+(\.\d+){3}$/.test(name)) continue;
      addresses.#remember(name, JSON.parse(await readFile(join(dir, name), 'utf8')) as SandboxKey);
      addresses.#last = name;
    }
    return addresses;
  }

  find(podUid: string, attempt: number): string | undefined {
    return this.#byKey.get(`${podUid}_${attempt}`);
  }

  /** Returns the sandboxes that have an address. */
  holders(): SandboxKey[] {
    return [...this.#byAddress.values()];
  }

  /**
   * Returns the address of a sandbox. Assigns one if it has none.
   * @throws {Error} if no address is free
   */
  async reserve(key: SandboxKey, cidr: Cidr): Promise<string> {
    const existing = this.find(key.podUid, key.attempt);
    if (existing !== undefined) return existing;
    const address = nextFreeAddress(cidr, new Set(this.#byAddress.keys()), this.#last);
    if (address === undefined) throw new Error('no free IP address in the pod CIDR range of this node');
    this.#last = address;
    this.#remember(address, key);
    await writeFileAtomically(join(this.#dir, address), JSON.stringify({ podUid: key.podUid, attempt: key.attempt }));
    return address;
  }

  async release(key: SandboxKey): Promise<void> {
    const address = this.find(key.podUid, key.attempt);
    if (address === undefined) return;
    await rm(join(this.#dir, address), { force: true });
    this.#byAddress.delete(address);
    this.#byKey.delete(`${key.podUid}_${key.attempt}`);
  }

  #remember(address: string, key: SandboxKey): void {
    this.#byAddress.set(address, key);
    this.#byKey.set(`${key.podUid}_${key.attempt}`, address);
  }
}
