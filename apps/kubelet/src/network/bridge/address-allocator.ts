import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type Cidr, familyOf, formatCidr, parseIp, writeFileAtomically } from '@wherry/basics';
import { readRecord } from '../../files.ts';
import type { Logger } from '../../logger.ts';
import { type SandboxKey, sandboxKeyText } from '../network.ts';
import { nextFreeAddress } from './pod-range.ts';

/**
 * Assigns an IP address of each family to each sandbox. Each address is recorded in its own file, so a crash during a
 * write cannot damage the other records.
 */
export class AddressAllocator {
  readonly #dir: string;
  readonly #bySandbox = new Map<string, { readonly key: SandboxKey; readonly addresses: readonly string[] }>();
  /** The address that was assigned last, by family. */
  readonly #last = new Map<4 | 6, string>();

  private constructor(dir: string) {
    this.#dir = dir;
  }

  /** Removes damaged records. The caller must restore() the addresses that running sandboxes still have. */
  static async open(dir: string, log: Pick<Logger, 'warn'>): Promise<AddressAllocator> {
    const addresses = new AddressAllocator(dir);
    await mkdir(dir, { recursive: true, mode: 0o700 });
    for (const name of await readdir(dir)) {
      if (parseIp(name) === undefined) continue;
      const key = await readRecord<SandboxKey>(join(dir, name), ({ podUid }) => typeof podUid === 'string', log);
      if (key === undefined) await rm(join(dir, name), { force: true });
      else addresses.#remember(name, key);
    }
    return addresses;
  }

  find(key: SandboxKey): readonly string[] {
    return this.#bySandbox.get(sandboxKeyText(key))?.addresses ?? [];
  }

  /** Returns the sandboxes that have an address. */
  holders(): SandboxKey[] {
    return [...this.#bySandbox.values()].map(({ key }) => key);
  }

  /**
   * Returns the addresses of a sandbox. Assigns one from each range of whose family it has none.
   * @throws {Error} if a range has no free address. No address is assigned then.
   */
  async reserve(key: SandboxKey, cidrs: readonly Cidr[]): Promise<readonly string[]> {
    const families = this.find(key).map(familyOf);
    const added = cidrs.filter(({ family }) => !families.includes(family)).map((cidr) => this.#nextFree(cidr));
    await this.#assign(key, added);
    return this.find(key);
  }

  /** Records an address that a sandbox uses, unless it is taken or the sandbox has one of its family. */
  async restore(key: SandboxKey, address: string): Promise<boolean> {
    if (this.#taken().has(address) || this.find(key).map(familyOf).includes(familyOf(address))) return false;
    await this.#assign(key, [address]);
    return true;
  }

  async #assign(key: SandboxKey, added: readonly string[]): Promise<void> {
    for (const address of added) this.#remember(address, key);
    const record = JSON.stringify({ podUid: key.podUid, attempt: key.attempt });
    await Promise.all(added.map((address) => writeFileAtomically(join(this.#dir, address), record)));
  }

  async release(key: SandboxKey): Promise<void> {
    for (const address of this.find(key)) await rm(join(this.#dir, address), { force: true });
    this.#bySandbox.delete(sandboxKeyText(key));
  }

  #taken(): Set<string> {
    return new Set([...this.#bySandbox.values()].flatMap(({ addresses }) => addresses));
  }

  #nextFree(cidr: Cidr): string {
    const address = nextFreeAddress(cidr, this.#taken(), this.#last.get(cidr.family));
    if (address !== undefined) return address;
    throw new Error(`no free IP address in the pod CIDR range of this node (${formatCidr(cidr)})`);
  }

  #remember(address: string, key: SandboxKey): void {
    this.#bySandbox.set(sandboxKeyText(key), { key, addresses: [...this.find(key), address] });
    this.#last.set(familyOf(address), address);
  }
}
