import { statfsSync } from 'node:fs';
import { dirname } from 'node:path';

const mebibyte = 2 ** 20;
/** rsync continues to write between two checks. A small disk has a margin of 5 %. */
const marginBytes = 64 * mebibyte;
const marginInodes = 10_000;

/** Throws unless the disk of a folder has room for more data, in addition to the reserve. */
export function checkFreeSpace(path: string, reserveBytes: number, more = { bytes: 0, inodes: 0 }): void {
  // A folder with a project quota reports the quota instead of the disk.
  const { bsize, blocks, bavail, files, ffree } = statfsSync(dirname(path));
  const keptBytes = reserveBytes + Math.min(marginBytes, (blocks * bsize) / 20);
  const freeBytes = bavail * bsize;
  // Some file systems report no size, or no number of inodes.
  if (blocks > 0 && freeBytes - more.bytes < keptBytes) {
    const need = more.bytes > 0 ? `${Math.ceil(more.bytes / mebibyte)} MiB more` : 'more space';
    const state = `${Math.floor(freeBytes / mebibyte)} MiB are free, and ${Math.ceil(keptBytes / mebibyte)} MiB must stay free`;
    throw new Error(`the disk of the target node is too full: the volume needs ${need}, ${state}`);
  }
  if (files > 0 && ffree - more.inodes < Math.min(marginInodes, files / 20))
    throw new Error(`the disk of the target node has too few inodes for the volume: ${ffree} are free`);
}

/** Returns the number of bytes that certainly fit both on the disk of a folder and in its quota. */
export function roomIn(path: string, reserveBytes: number): number {
  const disk = statfsSync(dirname(path));
  const quota = statfsSync(path);
  return Math.min(disk.bavail * disk.bsize - reserveBytes - marginBytes, quota.bavail * quota.bsize);
}
