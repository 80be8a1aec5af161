import { ConcurrencyLimit, LruCache } from '@wherry/basics';
import type { Logger } from '../logger.ts';
import { countFolderBytes, readFolderSpace, type FolderSpace } from './measure-folder.ts';

export interface FolderUsage extends FolderSpace {
  /** Undefined until the files have been counted. */
  readonly usedBytes?: number;
  readonly countedAtMs?: number;
}

/** Requests wait for a measurement only during its first seconds. */
const patienceMs = 2_000;
const spaceMaxAgeMs = 10_000;
/** The pause after a count is a multiple of its duration, so that a large folder keeps its disk busy only rarely. */
const countPause = { factor: 100, minMs: 60_000, maxMs: 6 * 3_600_000 };
const maxCountsAtOnce = 2;
const maxCached = 4_096;
/** Error messages contain file names, whose number and length a pod controls. */
const maxReasonLength = 500;

type Count = Pick<FolderUsage, 'usedBytes' | 'countedAtMs'>;

/**
 * Measures the folders of provisioned volumes, and does nothing between requests.
 *
 * - read() resolves within four seconds, and never rejects. A slow count continues in the background, and read()
 *   returns the previous one meanwhile.
 * - A folder whose disk hangs gets no further process until the previous one has ended.
 */
export class FolderMeter {
  readonly #log: Logger;
  readonly #signal: AbortSignal;
  readonly #spaces = new LruCache<Measurement<FolderSpace | 'missing'>>(maxCached);
  readonly #counts = new LruCache<Measurement<Count>>(maxCached);
  /** Each type of file system has a queue, so that an NFS server that hangs does not delay the local disks. */
  readonly #queues = new LruCache<ConcurrencyLimit>(maxCached);

  constructor(log: Logger, signal: AbortSignal) {
    this.#log = log;
    this.#signal = signal;
  }

  /**
   * Returns undefined if the disk fails or does not respond.
   * @param name the name of the folder, which identifies a shared volume that is mounted at several paths
   */
  async read(name: string, path: string): Promise<FolderUsage | 'missing' | undefined> {
    const spaces = this.#spaces.get(path, () => new Measurement());
    await spaces.refresh(async () => ({
      value: await readFolderSpace(path, this.#signal).catch((error: Error) => this.#warn(path, error)),
      maxAgeMs: spaceMaxAgeMs,
    }));
    const space = spaces.isRunning ? undefined : spaces.latest;
    if (space === undefined || space === 'missing') return space;
    const counts = this.#counts.get(name, () => new Measurement());
    const queue = this.#queues.get(space.filesystemType, () => new ConcurrencyLimit(maxCountsAtOnce));
    await counts.refresh(() => queue.run(() => this.#count(path)));
    return { ...space, ...counts.latest };
  }

  async #count(path: string): Promise<Result<Count>> {
    const startMs = performance.now();
    const value = await countFolderBytes(path, this.#signal).then(
      (usedBytes) => ({ usedBytes, countedAtMs: Date.now() }),
      (error: Error) => this.#warn(path, error),
    );
    const pauseMs = (performance.now() - startMs) * countPause.factor;
    return { value, maxAgeMs: Math.min(Math.max(pauseMs, countPause.minMs), countPause.maxMs) };
  }

  #warn(path: string, { message }: Error): undefined {
    if (!this.#signal.aborted)
      this.#log.warn({ path, reason: message.slice(0, maxReasonLength) }, 'volume not measured');
  }
}

interface Result<T> {
  /** Undefined after a failure. */
  readonly value: T | undefined;
  readonly maxAgeMs: number;
}

class Measurement<T> {
  latest: T | undefined;
  isRunning = false;
  #expiresAtMs = 0;
  #waited = Promise.resolve();

  /** Measures again if the value has expired. Resolves when that has ended or takes long. `measure` must not reject. */
  refresh(measure: () => Promise<Result<T>>): Promise<void> {
    if (this.isRunning || performance.now() < this.#expiresAtMs) return this.#waited;
    const { promise, resolve } = Promise.withResolvers<void>();
    const timer = setTimeout(resolve, patienceMs);
    this.#waited = promise;
    this.isRunning = true;
    void measure().then(({ value, maxAgeMs }) => {
      this.latest = value;
      this.isRunning = false;
      this.#expiresAtMs = performance.now() + maxAgeMs;
      clearTimeout(timer);
      resolve();
    });
    return promise;
  }
}
