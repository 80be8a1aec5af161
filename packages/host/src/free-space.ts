import { statfsSync } from 'node:fs';

const mebibyte = 2 ** 20;

export class DiskTooFullError extends Error {}

/** Returns the space that a copy leaves free on a disk: 256 MiB, or 5 % of a small disk. */
export function minFreeBytes(capacityBytes: number): number {
  return Math.min(256 * mebibyte, capacityBytes / 20);
}

/**
 * Passes on chunks that the caller writes to the disk of a folder, and throws before they fill it. `minFreeBytes`
 * stay free, in addition to `reservedBytes`. Each chunk is checked, because other programs write too.
 */
export async function* leavingFreeSpace(
  folder: string,
  chunks: AsyncIterable<Uint8Array>,
  reservedBytes = 0,
): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    const { bsize, blocks, bavail } = statfsSync(folder);
    const minBytes = reservedBytes + minFreeBytes(blocks * bsize);
    // Some network file systems report no size.
    if (blocks > 0 && bavail * bsize - chunk.length < minBytes)
      throw new DiskTooFullError(
        `the disk of ${folder} is too full: ${Math.ceil(minBytes / mebibyte)} MiB must stay free. Make room, or use another disk`,
      );
    yield chunk;
  }
}
