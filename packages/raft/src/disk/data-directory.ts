import {
  closeSync,
  constants,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  writeSync,
} from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { flushFolderSync, writeFileAtomicallySync } from '@wherry/basics';
import { corruptDiskError, type DataDirectory, type Disk, type DiskObserver } from './disk.ts';
import { openLevelDisk } from './level-disk.ts';
import { pointerRemedy } from './level-files.ts';

const acknowledgedBytes = 64;
const initialStateFolder = 'db';
const unfinishedFilePattern = /^(state\.new|\.\w+\.tmp)$/;
const stateFolderPattern = /^(db|state-[1-9][0-9]{0,14})$/;

/**
 * Opens a data directory with this content:
 *
 *   log/             LevelDB with raft's log. Its lock protects the whole directory
 *   db/, state-<n>/  LevelDB with the state. Only one of these folders is current
 *   state            the name of the current folder. If the file is missing, it is db
 *   acknowledged     see DataDirectory.readAcknowledged()
 */
export async function openDataDirectory(
  path: string,
  observer?: DiskObserver,
  unsafeNoFsync = false,
): Promise<DataDirectory> {
  mkdirSync(path, { recursive: true, mode: 0o700 });
  requireLog(path);
  const log = await openLevelDisk(join(path, 'log'), path, observer?.logSynced, unsafeNoFsync);
  const openState = (folder: string): Promise<Disk> =>
    openLevelDisk(join(path, folder), path, observer?.stateSynced, unsafeNoFsync);
  try {
    const folder = currentFolder(path);
    for (const name of readdirSync(path)) {
      if ((stateFolderPattern.test(name) && name !== folder) || unfinishedFilePattern.test(name))
        await removeFolder(join(path, name));
    }
    return new LevelDataDirectory(path, log, folder, await openState(folder), openState);
  } catch (error) {
    await log.close();
    throw error;
  }
}

/** The log is created before the state. A member that began a new log would forget its vote, and could vote twice. */
function requireLog(path: string): void {
  const hasFiles = (name: string): boolean => existsSync(join(path, name)) && readdirSync(join(path, name)).length > 0;
  if (!hasFiles('log') && readdirSync(path).some((name) => stateFolderPattern.test(name) && hasFiles(name)))
    throw corruptDiskError(`the folder ${join(path, 'log')} is missing or empty`);
}

function currentFolder(path: string): string {
  const pointer = join(path, 'state');
  const names = readdirSync(path);
  const folders = names.filter((name) => stateFolderPattern.test(name));
  const remedy = pointerRemedy(pointer, folders);
  if (!names.includes('state')) {
    // The folder db is created first, and removed only after the file `state` is on disk. So one of them always exists.
    if (!names.includes(initialStateFolder) && folders.length > 0) {
      throw corruptDiskError(
        `the file "state" in ${path}, which contains the name of the state folder, is missing`,
        remedy,
      );
    }
    return initialStateFolder;
  }
  const folder = readFileSync(pointer, 'utf8').trim();
  if (!stateFolderPattern.test(folder))
    throw corruptDiskError(`the file "state" in ${path} does not contain the name of a state folder`, remedy);
  if (!names.includes(folder)) throw corruptDiskError(`the folder ${folder} in ${path} is missing`);
  return folder;
}

class LevelDataDirectory implements DataDirectory {
  readonly log: Disk;
  readonly path: string;
  readonly #openState: (folder: string) => Promise<Disk>;
  #folder: string;
  #state: Disk;
  #incomingState: { folder: string; disk: Disk } | undefined;
  #acknowledgedFile: number | undefined;
  #closed: Promise<void> | undefined;

  constructor(path: string, log: Disk, folder: string, state: Disk, openState: (folder: string) => Promise<Disk>) {
    this.path = path;
    this.#openState = openState;
    this.log = log;
    this.#folder = folder;
    this.#state = state;
  }

  get state(): Disk {
    return this.#state;
  }

  async newState(): Promise<Disk> {
    await this.#removeIncomingState();
    const folder = `state-${(Number(this.#folder.slice('state-'.length)) || 0) + 1}`;
    await removeFolder(join(this.path, folder));
    const disk = await this.#openState(folder);
    this.#incomingState = { folder, disk };
    return disk;
  }

  async replaceState(disk: Disk): Promise<void> {
    if (this.#incomingState?.disk !== disk) throw new Error('this is not the disk that newState() returned last');
    const old = { folder: this.#folder, disk: this.#state };
    // The files of the new folder must be on disk before its name is.
    flushFolderSync(join(this.path, this.#incomingState.folder));
    writeFileAtomicallySync(join(this.path, 'state'), `${this.#incomingState.folder}\n`);
    this.#folder = this.#incomingState.folder;
    this.#state = disk;
    this.#incomingState = undefined;
    await old.disk.close();
    await removeFolder(join(this.path, old.folder));
  }

  readAcknowledged(): Buffer | undefined {
    const path = join(this.path, 'acknowledged');
    return existsSync(path) ? readFileSync(path) : undefined;
  }

  writeAcknowledged(acknowledged: Buffer): void {
    if (acknowledged.length > acknowledgedBytes)
      throw new RangeError(`the file "acknowledged" is limited to ${acknowledgedBytes} bytes`);
    const padded = Buffer.alloc(acknowledgedBytes, ' ');
    acknowledged.copy(padded);
    if (this.#acknowledgedFile !== undefined) {
      writeSync(this.#acknowledgedFile, padded, 0, acknowledgedBytes, 0);
      return;
    }
    const path = join(this.path, 'acknowledged');
    const isNew = !existsSync(path);
    this.#acknowledgedFile = openSync(path, constants.O_WRONLY | constants.O_CREAT, 0o600);
    writeSync(this.#acknowledgedFile, padded, 0, acknowledgedBytes, 0);
    // After a power failure the file may be outdated, but it must not be empty.
    if (isNew) {
      fsyncSync(this.#acknowledgedFile);
      flushFolderSync(this.path);
    }
  }

  close(): Promise<void> {
    this.#closed ??= this.#close();
    return this.#closed;
  }

  async #close(): Promise<void> {
    if (this.#acknowledgedFile !== undefined) {
      fsyncSync(this.#acknowledgedFile);
      closeSync(this.#acknowledgedFile);
      this.#acknowledgedFile = undefined;
    }
    await this.#removeIncomingState();
    await this.#state.close();
    await this.log.close();
  }

  async #removeIncomingState(): Promise<void> {
    const arriving = this.#incomingState;
    if (arriving === undefined) return;
    this.#incomingState = undefined;
    await arriving.disk.close();
    await removeFolder(join(this.path, arriving.folder));
  }
}

function removeFolder(path: string): Promise<void> {
  return rm(path, { recursive: true, force: true });
}
