import { mkdir, rm } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import {
  localPath,
  volumeAnnotations,
  volumeRecordsFolder,
  type PersistentVolume,
  type VolumeRecord,
} from '@wherry/api';
import { writeFileAtomically } from '@wherry/basics';
import { readFileIfPresent } from '@wherry/pki/files';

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
    const record: VolumeRecord = { path: resolve(path), claim: `${namespace}/${name}` };
    const text = `${JSON.stringify(record)}\n`;
    const file = this.#file(metadata.name);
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
