import { mkdir, readdir, rename, rm, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join, resolve } from 'node:path';
import {
  localPath,
  volumeAnnotations,
  volumeRecordsFolder,
  type PersistentVolume,
  type VolumeFolder,
  type VolumeRecord,
} from '@wherry/api';
import { ignoreMissing, isTemporaryName, writeFileAtomically } from '@wherry/basics';
import { readFileIfPresent } from '@wherry/pki/files';
import type { Logger } from '../../logger.ts';

export type RecordedFolder = VolumeRecord & Pick<VolumeFolder, 'arrivalTime'>;

/**
 * Records in a file which claim each PersistentVolume on this host belongs to. `wherry reset` reads these files before
 * it deletes data, because the apiserver may no longer exist then.
 */
export class VolumeRecords {
  readonly #rootDir: string;

  constructor(rootDir: string) {
    this.#rootDir = rootDir;
  }

  /** Writes the path and the claim of a volume, unless the file already has this content. */
  async write({ metadata, spec }: PersistentVolume, path: string): Promise<void> {
    const isProvisioned = metadata.annotations?.[volumeAnnotations.provisionedBy] === localPath.provisioner;
    // Besides provisioned volumes, only directories next to the kubelet's root directory are recorded, because `wherry`
    // commands could delete these. All other directories belong to the user.
    if (!isProvisioned && !resolve(path).startsWith(`${dirname(resolve(this.#rootDir))}/`)) return;
    const { namespace = '', name = '' } = spec.claimRef ?? {};
    await this.#write(metadata.name, { path: resolve(path), claim: `${namespace}/${name}` });
  }

  /** Records a folder under its own name, which has() and remove() then accept. */
  writeFolder({ path, claim }: VolumeRecord): Promise<void> {
    return this.#write(basename(path), { path: resolve(path), claim });
  }

  /** Gives a record to the new path of its folder. This is not atomic, but works on a full disk. */
  async reuse(name: string, record: VolumeRecord): Promise<void> {
    await writeFile(this.#file(name), `${JSON.stringify(record)}\n`, { flag: 'r+', flush: true });
    await rename(this.#file(name), this.#file(basename(record.path)));
  }

  /** Returns the records in the order of their names. A damaged record is left out until write() replaces it. */
  async list(log?: Logger): Promise<RecordedFolder[]> {
    const names = (await readdir(join(this.#rootDir, volumeRecordsFolder)).catch(ignoreMissing)) ?? [];
    const records: RecordedFolder[] = [];
    for (const name of names.filter((candidate) => !isTemporaryName(candidate)).sort()) {
      const text = await readFileIfPresent(this.#file(name));
      if (text === undefined) continue;
      const arrivalTime = (await stat(this.#file(name)).catch(ignoreMissing))?.mtime.toISOString();
      try {
        records.push({ ...parseRecord(text), arrivalTime });
      } catch (err) {
        log?.warn({ path: this.#file(name), err }, 'damaged volume record ignored');
      }
    }
    return records;
  }

  async #write(name: string, record: VolumeRecord): Promise<void> {
    const text = `${JSON.stringify(record)}\n`;
    const file = this.#file(name);
    if ((await readFileIfPresent(file)) === text) return;
    await mkdir(dirname(file), { recursive: true, mode: 0o700 });
    await writeFileAtomically(file, text);
  }

  async has(volume: string): Promise<boolean> {
    return (await readFileIfPresent(this.#file(volume))) !== undefined;
  }

  async remove(volume: string): Promise<void> {
    await rm(this.#file(volume), { force: true });
  }

  #file(volume: string): string {
    return join(this.#rootDir, volumeRecordsFolder, volume);
  }
}

function parseRecord(text: string): VolumeRecord {
  const { path, claim } = JSON.parse(text) as Record<string, unknown>;
  if (typeof path === 'string' && isAbsolute(path) && typeof claim === 'string') return { path, claim };
  throw new Error('the record needs an absolute path and a claim');
}
