import { readFile } from 'node:fs/promises';

/** Interval of full checks. They are needed because `files` do not contain forwarding entries and MTUs. */
const fullCheckMs = 60_000;

/**
 * Files with the routes, addresses and neighbours of this network namespace. Reading them is much faster than starting
 * `ip`.
 */
const files = ['/proc/net/route', '/proc/net/fib_trie', '/proc/net/arp'] as const;

/** Detects changes of the kernel's network state without starting a program. */
export class NetworkStateWatcher {
  readonly #read: () => Promise<string | undefined>;
  readonly #nowMs: () => number;
  #seen: string | undefined;
  #fullCheckAtMs = 0;

  constructor(read = readNetworkState, nowMs = () => performance.now()) {
    this.#read = read;
    this.#nowMs = nowMs;
  }

  /** Reports whether the network state may have changed since the last call that returned true. */
  async found(): Promise<boolean> {
    const state = await this.#read();
    if (state !== undefined && state === this.#seen && this.#nowMs() < this.#fullCheckAtMs) return false;
    this.#seen = state;
    this.#fullCheckAtMs = this.#nowMs() + fullCheckMs;
    return true;
  }
}

/** Reads the files. Returns undefined if this kernel lacks one of them; each check is then a full one. */
async function readNetworkState(): Promise<string | undefined> {
  const texts = await Promise.all(files.map((file) => readFile(file, 'utf8').catch(() => undefined)));
  if (texts.includes(undefined)) return undefined;
  const [routes, addresses, neighbours] = texts;
  return `${routes}\n${addresses}\n${permanentNeighbours(neighbours!)}`;
}

/**
 * Returns the permanent neighbours in /proc/net/arp, whose flags are 0x6. Neighbours that the kernel has learnt are
 * left out, because they change all the time.
 */
export function permanentNeighbours(arp: string): string {
  return arp
    .split('\n')
    .filter((line) => line.split(/\s+/)[2] === '0x6')
    .join('\n');
}
