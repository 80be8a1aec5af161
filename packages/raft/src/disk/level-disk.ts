import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { Level } from 'level';
import { corruptDiskError, type Disk, DiskError, type DiskOperation, type DiskReader } from './disk.ts';
import { findLostFile } from './level-files.ts';
import { findDamagedTable } from './level-tables.ts';

const pageEntries = 1000;
const lowestKey = '\0';
const highestKey = '\uffff';

type Snapshot = ReturnType<Level<string, Buffer>['snapshot']>;

/**
 * Opens the LevelDB in the folder `path`, and creates it if it is missing. If another process has it open, throws
 * DiskError `unavailable`. `place` is the path that error messages contain. `synced` receives the duration of each
 * synced write in seconds. With `unsafeNoFsync`, no write is synced.
 */
export async function openLevelDisk(
  path: string,
  place: string = path,
  synced?: (seconds: number) => void,
  unsafeNoFsync = false,
): Promise<Disk> {
  mkdirSync(path, { recursive: true, mode: 0o700 });
  // The check is repeated, because another process that has the database open may have just replaced a file.
  const lost = (await findLostFile(path)) && (await findLostFile(path));
  if (lost !== undefined) throw lost;
  const damaged = await findDamagedTable(path);
  if (damaged !== undefined) throw corruptDiskError(`LevelDB's table ${join(path, damaged)} is damaged`);
  const db = new Level<string, Buffer>(path, {
    keyEncoding: 'utf8',
    valueEncoding: 'buffer',
    // Compression would slow down every write and every start, and disk space is cheap here.
    compression: false,
    // Large blocks and files speed up the full read at startup. Single reads stay fast, because uncompressed blocks are
    // read in place.
    blockSize: 64 << 10,
    maxFileSize: 8 << 20,
  });
  try {
    await db.open();
  } catch (error) {
    throw toDiskError(error, 'open', place);
  }
  return new LevelDisk(db, place, synced, unsafeNoFsync);
}

class LevelDisk implements Disk {
  readonly #db: Level<string, Buffer>;
  readonly #errorLocation: string;
  readonly #synced: ((seconds: number) => void) | undefined;
  readonly #unsafeNoFsync: boolean;

  constructor(
    db: Level<string, Buffer>,
    place: string,
    synced: ((seconds: number) => void) | undefined,
    unsafeNoFsync: boolean,
  ) {
    this.#db = db;
    this.#errorLocation = place;
    this.#synced = synced;
    this.#unsafeNoFsync = unsafeNoFsync;
  }

  getSync(key: string): Buffer | undefined {
    try {
      return this.#db.getSync(key);
    } catch (error) {
      throw toDiskError(error, 'read', this.#errorLocation);
    }
  }

  async batch(operations: DiskOperation[], options: { sync: boolean }): Promise<void> {
    const beganMs = performance.now();
    const sync = options.sync && !this.#unsafeNoFsync;
    try {
      await this.#db.batch(operations, { sync });
      if (sync) this.#synced?.((performance.now() - beganMs) / 1000);
    } catch (error) {
      throw toDiskError(error, 'write', this.#errorLocation);
    }
  }

  pages(): AsyncIterable<[string, Buffer][]> {
    return this.#pages(undefined);
  }

  snapshot(): DiskReader & { close(): Promise<void> } {
    const snapshot = this.#db.snapshot();
    return { pages: () => this.#pages(snapshot), close: () => snapshot.close() };
  }

  async *#pages(snapshot: Snapshot | undefined): AsyncIterable<[string, Buffer][]> {
    const iterator = this.#db.iterator({ fillCache: false, highWaterMarkBytes: 16 << 20, snapshot });
    try {
      // LevelDB's thread reads the next page while the consumer processes this one.
      let next = iterator.nextv(pageEntries);
      for (;;) {
        const page = await next.catch((error: unknown) => {
          throw toDiskError(error, 'read', this.#errorLocation);
        });
        if (page.length === 0) return;
        next = iterator.nextv(pageEntries);
        // The loop awaits this promise, unless the consumer stops early. Its error is irrelevant then.
        next.catch(() => undefined);
        yield page;
      }
    } finally {
      await iterator.close();
    }
  }

  async defragment(): Promise<void> {
    try {
      // The package `level` has types for all platforms. On Node the database is always classic-level, which has this
      // method.
      const db = this.#db as unknown as { compactRange(start: string, end: string): Promise<void> };
      // LevelDB rewrites a table of its last level only if a newer table overlaps it. The first round may create such a
      // table from the records in memory, deleted ones included. Deleting two unused keys overlaps all tables.
      for (let round = 0; round < 2; round++) {
        await this.#db.batch([lowestKey, highestKey].map((key) => ({ type: 'del', key })));
        await db.compactRange(lowestKey, highestKey);
      }
    } catch (error) {
      throw toDiskError(error, 'write', this.#errorLocation);
    }
  }

  close(): Promise<void> {
    return this.#db.close();
  }
}

function toDiskError(error: unknown, verb: 'open' | 'read' | 'write', place: string): DiskError {
  // If opening fails, the package returns an error whose `cause` is LevelDB's error.
  const levelError = ((error as Error).cause ?? error) as { code?: string; message: string };
  if (levelError.code === 'LEVEL_LOCKED') {
    return new DiskError('unavailable', `another process has the store at ${place} open`, { cause: error });
  }
  if (levelError.code === 'LEVEL_CORRUPTION') {
    return corruptDiskError(`LevelDB cannot ${verb} ${place}: ${levelError.message}`);
  }
  return new DiskError('unavailable', `cannot ${verb} the store at ${place}: ${levelError.message}`, { cause: error });
}
