import { statfsSync } from 'node:fs';

const mebibyte = 2 ** 20;

export class DiskTooFullError extends Error {}

/**
 * Passes on chunks that the caller writes to the disk of a folder, and throws before they fill it. 256 MiB stay free,
 * or 5 % of a small disk, in addition to `reservedBytes`. Each chunk is checked, because other programs write too.
 */
export async function* leavingFreeSpace(
  folder: string,
  chunks: AsyncIterable<Uint8Array>,
  reservedBytes = 0,
): AsyncGenerator<Uint8Array> {
  for await (const chunk of chunks) {
    const { bsize, blocks, bavail } = statfsSync(folder);
    const minBytes = reservedBytes + Math.min(256 * mebibyte, (blocks * bsize) / 20);
    // Some network file systems report no size.
    if (blocks > 0 && bavail * bsize - chunk.length < minBytes)
      throw new DiskTooFullError(
        `the disk of ${folder} is too full: ${Math.ceil(minBytes / mebibyte)} MiB must stay free. Make room, or use another disk`,
      );
    yield chunk;
  }
}
