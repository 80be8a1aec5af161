import { mkdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { ok } from '../../harness/run.ts';

const sectorBytes = 512;
/** The position of the written sectors in /sys/block/NAME/stat. */
const writtenSectorsField = 6;

/**
 * Mounts a new loop device with ext4, which lasts as long as the sandbox. Returns a function that flushes the file
 * system, and returns the bytes that have reached the device so far.
 */
export async function mountCountingDisk(folder: string): Promise<() => Promise<number>> {
  const image = `${folder}.ext4`;
  mkdirSync(folder, { recursive: true });
  // By default, the kernel would fill the tables of inodes during the measurement.
  await ok('mkfs.ext4', ['-q', '-E', 'lazy_itable_init=0', image, '16G']);
  await ok('mount', ['-o', 'loop', image, folder]);
  const device = (await ok('findmnt', ['--noheadings', '--output=SOURCE', folder])).trim();
  return async () => {
    await ok('sync', ['--file-system', folder]);
    const fields = readFileSync(`/sys/block/${basename(device)}/stat`, 'utf8')
      .trim()
      .split(/\s+/);
    return Number(fields[writtenSectorsField]) * sectorBytes;
  };
}
