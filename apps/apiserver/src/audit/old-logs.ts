import { createReadStream, createWriteStream } from 'node:fs';
import { readdir, stat, unlink } from 'node:fs/promises';
import { basename, dirname, extname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { selectExpiredBackups, type BackupLimits } from './log-backups.ts';

export interface OldLogOptions extends BackupLimits {
  /** Path of the current log. Rotated files are in the same folder. */
  readonly path: string;
  readonly compress: boolean;
  /** Called if rotated files cannot be deleted or compressed. */
  onError(error: Error): void;
}

/** Size of the pieces in which files are compressed. Each piece takes time from requests, so there are few of them. */
const pieceBytes = 512 * 1024;
/** The fastest compression. Audit logs become a twentieth of their size with it. */
const compressionLevel = 1;
/** The apiserver is idle if its main thread was busy for at most this share of the last check interval. */
const maxBusy = 0.5;
const idleCheckMs = 500;
/** With more files than this, the oldest one is compressed even if the apiserver is busy, to limit the disk space. */
const maxWaiting = 10;

/**
 * Deletes and compresses the rotated files of a log in the background. Files are compressed while the apiserver is idle.
 * During a long load, many of them expire before that.
 */
export class OldLogs {
  readonly #options: OldLogOptions;
  #isDue = false;
  #isClosed = false;
  #running: Promise<void> | undefined;
  #wake: () => void = () => undefined;

  constructor(options: OldLogOptions) {
    this.#options = options;
  }

  /** Called after each rotation. After an error, nothing more happens until the next call. */
  tidy(): void {
    this.#isDue = true;
    this.#wake();
    this.#running ??= this.#run()
      .catch((error: unknown) => this.#options.onError(error as Error))
      .finally(() => {
        this.#running = undefined;
        if (this.#isDue) this.tidy();
      });
  }

  /** Waits only for the file that is being compressed. The next start compresses the others. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#wake();
    while (this.#running !== undefined) await this.#running;
  }

  async #run(): Promise<void> {
    while (this.#isDue) {
      this.#isDue = false;
      const plain = await this.#deleteExpired();
      const oldest = plain.at(-1);
      if (!this.#options.compress || oldest === undefined) continue;
      if (plain.length <= maxWaiting) await this.#untilIdle();
      // After another rotation, the oldest file may have expired.
      if (this.#isDue) continue;
      if (this.#isClosed) return;
      await compressFile(join(dirname(this.#options.path), oldest));
      this.#isDue = true;
    }
  }

  /** Returns the names of the remaining files that are not compressed, newest first. */
  async #deleteExpired(): Promise<string[]> {
    const { path } = this.#options;
    const folder = dirname(path);
    const { expired, kept } = selectExpiredBackups(basename(path), await readdir(folder), Date.now(), this.#options);
    for (const name of expired) await unlink(join(folder, name));
    const isPlain = (name: string): boolean => !name.endsWith('.gz') || extname(path) === '.gz';
    return kept.filter(isPlain);
  }

  /** Returns when the apiserver is idle, after another rotation, and when the log is closed. */
  async #untilIdle(): Promise<void> {
    for (let busy = 1; busy > maxBusy && !this.#isDue && !this.#isClosed; ) {
      const before = performance.eventLoopUtilization();
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, idleCheckMs).unref();
        this.#wake = () => {
          clearTimeout(timer);
          resolve();
        };
      });
      busy = performance.eventLoopUtilization(before).utilization;
    }
  }
}

async function compressFile(path: string): Promise<void> {
  const { createGzip } = await import('node:zlib');
  const { mode } = await stat(path);
  const target = `${path}.gz`;
  try {
    await pipeline(
      createReadStream(path, { highWaterMark: pieceBytes }),
      createGzip({ level: compressionLevel, chunkSize: pieceBytes }),
      createWriteStream(target, { mode: mode & 0o777 }),
    );
  } catch (error) {
    // The incomplete file does not exist if it could not be created. The first error is the one to report.
    await unlink(target).catch(() => undefined);
    throw error;
  }
  await unlink(path);
}
