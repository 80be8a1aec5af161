import { existsSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { pathOnNode, type PersistentVolume, type VolumeTaskProgress } from '@wherry/api';
import { flushFolder, runProgram } from '@wherry/basics';
import { CliError } from '@wherry/command-line';
import { checkFreeSpace, copyOnThisHost, type Inspection } from '@wherry/folder-copy';
import { minFreeBytes } from '@wherry/host';
import { isClaimDirectory, recordFolder, volumeRecordPath } from '../../host/files/local-volumes.ts';
import { isWithin, mountPoints, realPathOf } from '../../host/files/mounts.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { bytesReservedForPods } from '../backups/choose-volumes.ts';
import { claimKeyOf } from '../volume-moves/cluster-objects.ts';

const removalTimeoutMs = 3_600_000;

/**
 * The folders of an imported volume, with the names and records that a move uses. The data gets the volume's path only
 * when it is complete. Each method can be repeated after a crash.
 */
export class ImportFolders {
  /** The folder that pods mount. */
  readonly current: string;
  readonly incoming: string;
  readonly #copy: string;
  readonly #paths: ClusterPaths;
  readonly #claim: string;

  constructor(paths: ClusterPaths, volume: PersistentVolume) {
    this.current = pathOnNode(volume) ?? '';
    if (!isClaimDirectory(this.current) || basename(this.current) !== volume.metadata.name)
      throw new CliError(`${this.current} is not the folder of a provisioned volume`);
    this.incoming = `${this.current}.incoming`;
    this.#copy = join(this.incoming, 'data');
    this.#paths = paths;
    this.#claim = claimKeyOf(volume);
  }

  hasData(): boolean {
    return existsSync(this.current) && readdirSync(this.current).length > 0;
  }

  async checkRoomFor({ diskBytes, inodes }: Inspection): Promise<void> {
    mkdirSync(dirname(this.current), { recursive: true, mode: 0o700 });
    checkFreeSpace(this.current, await this.#reserveBytes(), { bytes: diskBytes, inodes });
  }

  /** Makes or continues the copy. It is verified and on the disk afterwards. */
  async copy(source: string, signal: AbortSignal, onProgress: (progress: VolumeTaskProgress) => void): Promise<void> {
    this.#record(this.incoming);
    mkdirSync(this.#copy, { recursive: true, mode: 0o700 });
    const reserveBytes = await this.#reserveBytes();
    await copyOnThisHost(source, { path: this.#copy, workDir: this.incoming, reserveBytes, signal, onProgress });
  }

  /** Whether an interrupted run has given the volume's path to its copy. */
  isActive(): boolean {
    return this.hasData() && !existsSync(this.#copy);
  }

  /** Gives the volume's path to the copy. The kernel refuses to replace a folder that has files. */
  async activate(): Promise<void> {
    this.#record(this.current);
    if (!this.isActive()) renameSync(this.#copy, this.current);
    await flushFolder(dirname(this.current));
    await this.discardCopy();
  }

  /** Unlike Node, `rm` can delete paths of any length. */
  async discardCopy(): Promise<void> {
    const real = realPathOf(this.incoming);
    if (real !== undefined && mountPoints().some((point) => isWithin(point, real)))
      throw new CliError(`something is mounted below ${this.incoming}`);
    await runProgram('rm', ['-rf', '--one-file-system', '--', this.incoming], { timeoutMs: removalTimeoutMs });
    this.#forget(this.incoming);
  }

  /** Turns a complete copy into an old folder, because its source may be gone. Returns the new path. */
  async setAside(): Promise<string | undefined> {
    const old = existsSync(this.current) ? `${this.current}.old-${Date.now()}` : undefined;
    if (old !== undefined) {
      this.#record(old);
      renameSync(this.current, old);
      await flushFolder(dirname(old));
    }
    this.#forget(this.current);
    return old;
  }

  async #reserveBytes(): Promise<number> {
    const parent = dirname(this.current);
    const { blocks, bsize } = await statfs(parent);
    return bytesReservedForPods(this.#paths, parent) + minFreeBytes(blocks * bsize);
  }

  #record(path: string): void {
    recordFolder(this.#paths, { path, claim: this.#claim });
  }

  #forget(path: string): void {
    rmSync(volumeRecordPath(this.#paths, { path, claim: this.#claim }), { force: true });
  }
}
