import { compact } from './bytes.ts';
import { FileError } from './errors.ts';
import { isWithin, joinPath, parentOf, resolvePath } from './paths.ts';
import { type Entry, folderEntry, type Inode, type Volume } from './volume.ts';

/** Mount points and their parents appear without being in the volume below. */
export interface Mount {
  readonly path: string;
  readonly volume: Volume;
  /** A file or a folder of the volume. A missing one is created as a folder. */
  readonly subPath?: string | undefined;
  readonly readOnly?: boolean | undefined;
}

export type User = { readonly uid: number; readonly gid: number; readonly groups: readonly number[] };

export const access = { read: 4, write: 2, execute: 1 };
export const deviceEntry: Entry = { ...folderEntry, data: '', mode: 0o666 };
const devices = ['null', 'zero', 'random', 'urandom', 'stdin', 'stdout', 'stderr'].map((name) => `/dev/${name}`);
const setGroupBit = 0o2000;
const stickyBit = 0o1000;
const maxPathBytes = 1024;
const maxPathDepth = 32;

/** The mounted volumes as one user sees them. The first mount is '/'. Failures are FileErrors. */
export class FileSystem {
  readonly user: User;
  readonly #mounts: readonly Mount[];
  readonly #fixedPaths: readonly string[];
  readonly #nowMs: () => number;

  constructor(mounts: readonly Mount[], user: User, nowMs: () => number) {
    this.user = user;
    this.#nowMs = nowMs;
    this.#mounts = mounts
      .map((mount) => ({ ...mount, path: resolvePath('/', mount.path) }))
      .sort((a, b) => a.path.length - b.path.length);
    this.#fixedPaths = [...this.#mounts.map((mount) => mount.path), ...devices];
    for (const mount of this.#mounts) {
      const { volume, key, inode } = this.locate(mount.path);
      if (!inode) volume.set(key, volume.inode('')!.entry);
    }
  }

  /** Looks up an entry without permission checks. All other methods need the result of `resolvePath`. */
  stat(name: string): Entry | undefined {
    const path = resolvePath('/', name);
    if (devices.includes(path)) return deviceEntry;
    return this.locate(path).inode?.entry ?? (this.#isFixed(path) ? folderEntry : undefined);
  }

  locate(path: string): Mount & { key: string; inode: Inode | undefined } {
    const mount = this.#mounts.findLast((mount) => isWithin(path, mount.path))!;
    const key = resolvePath('/', `${mount.subPath ?? ''}/${path.slice(mount.path.length)}`).slice(1);
    return { ...mount, key, inode: mount.volume.inode(key) };
  }

  allows({ mode, uid, gid, data }: Entry, wanted: number): boolean {
    if (this.user.uid === 0) return wanted !== access.execute || data === undefined || (mode & 0o111) !== 0;
    return ((mode >> (uid === this.user.uid ? 6 : this.#isMember(gid) ? 3 : 0)) & wanted) === wanted;
  }

  /** Returns an entry that the user can reach, and access in the wanted way. */
  require(path: string, wanted = 0): Entry {
    checkLength(path);
    if (path !== '/') this.requireFolder(parentOf(path));
    const entry = this.stat(path);
    if (!entry) throw new FileError('No such file or directory');
    if (wanted === access.write && entry !== deviceEntry) this.#writable(path);
    if (!this.allows(entry, wanted)) throw new FileError('Permission denied');
    return entry;
  }

  requireFolder(path: string, wanted = access.execute): void {
    const entry = this.require(path);
    if (entry.data !== undefined) throw new FileError('Not a directory');
    if (!this.allows(entry, wanted)) throw new FileError('Permission denied');
  }

  list(path: string): string[] {
    this.requireFolder(path, access.read);
    const { volume, key } = this.locate(path);
    const below = (prefix: string, paths: readonly string[]) =>
      paths.filter((other) => other.startsWith(prefix)).map((other) => other.slice(prefix.length).split('/', 1)[0]!);
    const keys = Array.from(volume.entries(), ([other]) => other);
    const names = [...below(joinPath(key, ''), keys), ...below(joinPath(path, ''), this.#fixedPaths)];
    return [...new Set(names)].filter(Boolean).sort();
  }

  create(path: string, content: Pick<Entry, 'data' | 'mode'>): void {
    checkLength(path);
    this.requireFolder(parentOf(path));
    if (this.stat(path)) throw new FileError('File exists');
    const parent = this.require(parentOf(path), access.write);
    const inherited = parent.mode & setGroupBit;
    const mode = content.mode | (content.data === undefined ? inherited : 0);
    const gid = inherited ? parent.gid : this.user.gid;
    const { volume, key } = this.locate(path);
    volume.set(key, { ...content, mode, uid: this.user.uid, gid, modifiedMs: this.#nowMs() });
  }

  /** Returns a function that appends to the file. */
  openForWriting(path: string, keepsContent: boolean): (bytes: string) => void {
    if (!this.stat(path)) this.create(path, { data: '', mode: 0o644 });
    const { volume, inode } = this.locate(path);
    if (inode?.entry.data === undefined) throw new FileError('Is a directory');
    this.require(path, access.write);
    const store = (data: string) => volume.update(inode, { ...inode.entry, data, modifiedMs: this.#nowMs() });
    if (!keepsContent) store('');
    // Copying the file whenever it has grown by 4% bounds both the number of its pieces and the time for copies.
    const sizeClass = (data = '') => Math.floor(16 * Math.log2(data.length));
    return (bytes) => {
      const data = (inode.entry.data ?? '') + compact(bytes);
      store(sizeClass(data) === sizeClass(inode.entry.data) ? data : compact(data));
    };
  }

  /** Changes the mode, the owner or the time. */
  change(path: string, changes: Partial<Omit<Entry, 'data'>>): void {
    const old = this.require(path);
    if (old === deviceEntry) return;
    const { volume, key } = this.#writable(path);
    const entry = { ...old, ...changes };
    const keepsOwner = entry.uid === old.uid && (entry.gid === old.gid || this.#isMember(entry.gid));
    if (this.user.uid !== 0 && !(old.uid === this.user.uid && keepsOwner)) {
      if (changes.modifiedMs === undefined) throw new FileError('Operation not permitted');
      this.require(path, access.write);
    }
    volume.set(key, entry);
  }

  remove(path: string): void {
    const { volume, key } = this.#removable(path);
    if (this.stat(path)?.data === undefined && this.list(path).length > 0) throw new FileError('Directory not empty');
    volume.delete(key);
  }

  moveFile(from: string, to: string): void {
    const source = this.#removable(from);
    const { volume, key, inode } = this.locate(to);
    if (inode === source.inode) return;
    if (this.stat(to)) this.remove(to);
    this.create(to, volume === source.volume ? { data: '', mode: 0 } : this.require(from, access.read));
    if (volume !== source.volume) return source.volume.delete(source.key);
    volume.delete(key);
    volume.rename(source.key, key);
  }

  #removable(path: string) {
    const entry = this.require(path);
    const parent = this.require(parentOf(path), access.write);
    const isOwner = [0, entry.uid, parent.uid].includes(this.user.uid);
    if (parent.mode & stickyBit && !isOwner) throw new FileError('Operation not permitted');
    if (this.#isFixed(path)) throw new FileError('Device or resource busy');
    return this.locate(path);
  }

  #writable(path: string) {
    const place = this.locate(path);
    if (place.readOnly) throw new FileError('Read-only file system');
    return place;
  }

  #isFixed(path: string): boolean {
    return this.#fixedPaths.some((fixed) => isWithin(fixed, path));
  }

  #isMember(gid: number): boolean {
    return gid === this.user.gid || this.user.groups.includes(gid);
  }
}

function checkLength(path: string): void {
  if (path.length > maxPathBytes || path.split('/').length > maxPathDepth + 1)
    throw new FileError('File name too long');
}
