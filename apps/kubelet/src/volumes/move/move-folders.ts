import { existsSync } from 'node:fs';
import { mkdir, rename } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { parseVolumeFolderName, pathOnNode, staleNodesOf, type PersistentVolume, type VolumeRecord } from '@wherry/api';
import { flushFolder, runProgram } from '@wherry/basics';
import { isMounted, mountsBelow } from '../disk/mounts.ts';
import { applySizeLimit, removeSizeLimit } from '../disk/size-limit.ts';
import { VolumeRecords } from '../disk/volume-records.ts';
import type { MoverOptions } from './move-context.ts';

export const diskTimeoutMs = 3_600_000;

/**
 * The folders of a moving volume on this node. Data gets the volume's path only when it is complete, and loses it when
 * it is outdated. Each folder is recorded before it exists, and each method can be repeated after a crash.
 */
export class MoveFolders {
  /** The folder that pods mount. */
  readonly current: string;
  /** On the target, the private folder around `copy`. */
  readonly incoming: string;
  readonly copy: string;
  readonly #volume: PersistentVolume;
  readonly #options: MoverOptions;
  readonly #records: VolumeRecords;

  constructor(volume: PersistentVolume, options: MoverOptions) {
    const path = pathOnNode(volume) ?? '';
    if (basename(path) !== volume.metadata.name || resolve(path) !== path)
      throw new Error(`${path} is not the folder of a provisioned volume`);
    this.current = path;
    this.incoming = `${path}.incoming`;
    this.copy = join(this.incoming, 'data');
    this.#volume = volume;
    this.#options = options;
    this.#records = new VolumeRecords(options.rootDir);
  }

  async prepareCopy(): Promise<void> {
    // The folder may have the newest data after a restore of the store, or be on a disk that both nodes mount.
    if (existsSync(this.current))
      throw new Error(`${this.current} exists on this node already; look at its data, and rename it if it is outdated`);
    await this.#record(this.incoming);
    await mkdir(this.copy, { recursive: true, mode: 0o700 });
    await applySizeLimit(this.copy, this.#volume);
  }

  async discardCopy(): Promise<void> {
    await removeFolder(this.incoming, this.#records);
  }

  /** Turns the copy of a cancelled move into an old folder, and returns its path. */
  async keepCopy(): Promise<string | void> {
    if (existsSync(this.copy)) return this.#renameToOld(this.copy);
  }

  /** Gives the volume's path to the verified copy, or to the folder of the volume that has the name `existing`. */
  async activate(existing?: string): Promise<void> {
    if (existing !== undefined && parseVolumeFolderName(existing)?.volume !== this.#volume.metadata.name)
      throw new Error(`${existing} is not a folder of this volume`);
    const source = existing === undefined ? this.copy : join(dirname(this.current), existing);
    const hasSource = existsSync(source);
    if (!hasSource && !existsSync(this.current)) throw new Error(`the copy ${source} is gone`);
    await this.#record(this.current);
    if (hasSource) await rename(source, this.current);
    await flushFolder(dirname(this.current));
    if (existing !== undefined && source !== this.current) await this.#records.remove(existing);
    await this.discardCopy();
  }

  /** Removes the temporary files of a move, and sets outdated data aside. Returns the new path of that data. */
  async cleanUp(): Promise<string | void> {
    await this.discardCopy();
    if (staleNodesOf(this.#volume).includes(this.#options.nodeName)) return this.#setAside();
  }

  async #setAside(): Promise<string | void> {
    const parent = dirname(this.current);
    const { name } = this.#volume.metadata;
    if (!existsSync(parent) && (await this.#records.has(name))) throw new Error(`${parent} is missing; mount its disk`);
    const old = existsSync(this.current) ? await this.#renameToOld(this.current) : undefined;
    await this.#records.remove(name);
    return old;
  }

  async #renameToOld(path: string): Promise<string> {
    if (await isMounted(path)) throw new Error(`${path} is a mount point; unmount it`);
    const old = `${this.current}.old-${Date.now()}`;
    const isDiskFull = await this.#record(old).then(
      () => false,
      (error: NodeJS.ErrnoException) => {
        if (path !== this.current || !['ENOSPC', 'EDQUOT'].includes(error.code ?? '')) throw error;
        return true;
      },
    );
    await rename(path, old);
    // A full disk is a common reason for a move, and only the removal of this folder makes room.
    if (isDiskFull) await this.#records.reuse(basename(path), this.#recordOf(old));
    await flushFolder(dirname(old));
    this.#options.log.info({ path: old }, 'outdated volume folder set aside');
    return old;
  }

  #record(path: string): Promise<void> {
    return this.#records.writeFolder(this.#recordOf(path));
  }

  #recordOf(path: string): VolumeRecord {
    const { namespace = '', name = '' } = this.#volume.spec.claimRef ?? {};
    return { path, claim: `${namespace}/${name}` };
  }
}

/** Deletes an old or incoming folder with its record. Unlike Node, `rm` can delete paths of any length. */
export async function removeFolder(path: string, records: VolumeRecords): Promise<void> {
  if (existsSync(path)) {
    if ((await mountsBelow(path)).length > 0) throw new Error(`something is mounted below ${path}`);
    await removeSizeLimit(path.endsWith('.incoming') ? join(path, 'data') : path);
    await runProgram('rm', ['-rf', '--one-file-system', '--', path], { timeoutMs: diskTimeoutMs });
  }
  await records.remove(basename(path));
}
