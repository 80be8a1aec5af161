import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  MemoryDataDirectory,
  openDataDirectory,
  type Disk,
  type DiskOperation,
  type DiskReader,
  type DataDirectory,
} from '@wherry/raft/disk';
import { describe, expect, test } from 'vitest';
import { contractCases, ManualClock, storageContract, type ContractBackend } from '../testing/contract/contract.ts';
import { acknowledgedSurvives } from '../testing/contract/durability-cases.ts';
import { openStore } from './open.ts';
import type { Store } from './store.ts';

const limits = { maxValueBytes: 200_000, watchQueueEvents: 2000 };

storageContract('memory', async () => memoryBackend({ keepAcknowledged: true }), { describe, test });
storageContract('LevelDB, of which a power cut leaves only what was synced', async () => levelBackend(), {
  describe,
  test,
});

describe('a store that does not sync', () => {
  const survives = contractCases.find(({ name }) => name === acknowledgedSurvives);

  test('fails the contract on memory', async () => {
    await using backend = memoryBackend({ keepAcknowledged: false, wrap: withoutSync });
    await expect(survives?.run(backend)).rejects.toThrow();
  });

  test('fails the contract on LevelDB', async () => {
    await using backend = levelBackend(withoutSync);
    await expect(survives?.run(backend)).rejects.toThrow();
  });

  test('is refused when it is opened again, because writes after the acknowledged position are missing', async () => {
    await using backend = memoryBackend({ keepAcknowledged: true, wrap: withoutSync });
    const store = await backend.open();
    await store.txn({ compares: [], success: [{ type: 'put', key: '/a', value: Buffer.from('1') }] });
    await backend.powerCut();
    await expect(backend.open()).rejects.toMatchObject({
      code: 'corrupt',
      message: expect.stringContaining('acknowledged'),
    });
  });
});

/** Wraps a data directory so that its log is never synced. */
function withoutSync(dataDirectory: DataDirectory): DataDirectory {
  const { log } = dataDirectory;
  const unsynced: Disk = {
    getSync: (key) => log.getSync(key),
    batch: (operations) => log.batch(operations, { sync: false }),
    pages: () => log.pages(),
    snapshot: () => log.snapshot(),
    defragment: () => log.defragment(),
    close: () => log.close(),
  };
  return {
    log: unsynced,
    get state() {
      return dataDirectory.state;
    },
    newState: () => dataDirectory.newState(),
    replaceState: (disk) => dataDirectory.replaceState(disk),
    readAcknowledged: () => dataDirectory.readAcknowledged(),
    writeAcknowledged: (acknowledged) => dataDirectory.writeAcknowledged(acknowledged),
    close: () => dataDirectory.close(),
  };
}

function memoryBackend(options: {
  keepAcknowledged: boolean;
  wrap?: (dataDirectory: DataDirectory) => DataDirectory;
}): ContractBackend {
  const clock = new ManualClock();
  let dataDirectory = new MemoryDataDirectory();
  let store: Store | undefined;
  return {
    ...limits,
    open: async () =>
      (store = await openStore({ dataDirectory: options.wrap?.(dataDirectory) ?? dataDirectory, clock, limits })),
    advance: (ms) => clock.pass(ms, () => (store?.stats().proposalsPending ?? 0) > 0),
    powerCut: async () => {
      dataDirectory = dataDirectory.powerCut(options);
    },
    [Symbol.asyncDispose]: async () => undefined,
  };
}

function levelBackend(
  wrap: (dataDirectory: DataDirectory) => DataDirectory = (dataDirectory) => dataDirectory,
): ContractBackend {
  const folder = mkdtempSync(join(tmpdir(), 'wherry-store-'));
  const clock = new ManualClock();
  let last: SyncedOnlyDataDirectory | undefined;
  let store: Store | undefined;
  return {
    ...limits,
    open: async () => {
      last = new SyncedOnlyDataDirectory(await openDataDirectory(folder));
      store = await openStore({ dataDirectory: wrap(last), clock, limits });
      return store;
    },
    advance: (ms) => clock.pass(ms, () => (store?.stats().proposalsPending ?? 0) > 0),
    powerCut: async () => last?.powerCut(),
    [Symbol.asyncDispose]: async () => {
      // A failed case may have left the directory open.
      await last?.close();
      rmSync(folder, { recursive: true });
    },
  };
}

/** A data directory that loses all unsynced data in a simulated power failure. */
class SyncedOnlyDataDirectory implements DataDirectory {
  readonly #dataDirectory: DataDirectory;
  readonly log: SyncedOnlyDisk;
  readonly state: SyncedOnlyDisk;
  #closed = false;

  constructor(dataDirectory: DataDirectory) {
    this.#dataDirectory = dataDirectory;
    this.log = new SyncedOnlyDisk(dataDirectory.log);
    this.state = new SyncedOnlyDisk(dataDirectory.state);
  }

  async powerCut(): Promise<void> {
    this.log.dead = true;
    this.state.dead = true;
    await this.close();
  }

  newState(): Promise<Disk> {
    return this.#dataDirectory.newState();
  }

  replaceState(disk: Disk): Promise<void> {
    return this.#dataDirectory.replaceState(disk);
  }

  readAcknowledged(): Buffer | undefined {
    // Without this position the store does not detect lost writes when it opens, so the case itself has to find them.
    return undefined;
  }

  writeAcknowledged(): void {}

  async close(): Promise<void> {
    if (!this.#closed) await this.#dataDirectory.close();
    this.#closed = true;
  }
}

/** Delays unsynced writes until the next synced one, and discards them in a simulated power failure. */
class SyncedOnlyDisk implements Disk {
  dead = false;
  readonly #disk: Disk;
  #unsynced: DiskOperation[] = [];

  constructor(disk: Disk) {
    this.#disk = disk;
  }

  getSync(key: string): Buffer | undefined {
    const operation = this.#unsynced.findLast((each) => each.key === key);
    if (operation === undefined) return this.#disk.getSync(key);
    return operation.type === 'put' ? operation.value : undefined;
  }

  async batch(operations: DiskOperation[], options: { sync: boolean }): Promise<void> {
    this.#refuseIfDead();
    this.#unsynced.push(...operations);
    if (options.sync) {
      await this.#disk.batch(this.#unsynced, options);
      this.#unsynced = [];
    }
    this.#refuseIfDead();
  }

  pages(): AsyncIterable<[string, Buffer][]> {
    return this.#disk.pages();
  }

  snapshot(): DiskReader & { close(): Promise<void> } {
    return this.#disk.snapshot();
  }

  defragment(): Promise<void> {
    return this.#disk.defragment();
  }

  async close(): Promise<void> {}

  #refuseIfDead(): void {
    if (this.dead) throw new Error('the power is cut');
  }
}
