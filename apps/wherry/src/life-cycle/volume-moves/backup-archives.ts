import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import type { PersistentVolume } from '@wherry/api';
import { CliError } from '@wherry/command-line';
import { readEntries, verifyBackup, volumeEntry } from '../../store/backups/archive.ts';
import { claimKeyOf } from './cluster-objects.ts';
import type { VolumeArchive } from './kubelet-task.ts';

/**
 * Verifies a backup, and returns the archives of some volumes by their names. The name of a volume has the uid of its
 * claim, so the data of another cluster or of an earlier claim never matches.
 */
export async function openArchives(
  file: string,
  volumes: readonly PersistentVolume[],
): Promise<{ createdAt: string; archives: Map<string, VolumeArchive> }> {
  if (!existsSync(file)) throw new CliError(`there is no file ${file}`);
  const manifest = await verifyBackup(file);
  const archives = new Map<string, VolumeArchive>();
  for (const volume of volumes) {
    const { name } = volume.metadata;
    const saved = manifest.volumes?.find(({ path }) => basename(path) === name);
    if (saved === undefined)
      throw new CliError(
        `${file}, a backup of ${manifest.nodeName}, does not contain the volume ${name} of the claim ${claimKeyOf(volume)}`,
      );
    archives.set(name, await measure(() => readEntry(file, volumeEntry(saved))));
  }
  return { createdAt: manifest.createdAt, archives };
}

async function measure(read: VolumeArchive['read']): Promise<VolumeArchive> {
  const checksum = createHash('sha256');
  let size = 0;
  for await (const chunk of read()) {
    checksum.update(chunk);
    size += chunk.length;
  }
  return { size, sha256: checksum.digest('hex'), read };
}

async function* readEntry(file: string, wanted: string): AsyncGenerator<Uint8Array> {
  for await (const { name, content } of readEntries(file)) {
    if (name !== wanted) continue;
    yield* content;
    return;
  }
  throw new CliError(`${file} lacks ${wanted}`);
}
