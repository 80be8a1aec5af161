import { createHash } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { writeFileAtomically } from '@wherry/basics';
import { CliError } from '@wherry/command-line';

/** Length of the SHA-256 checksum at the end of a snapshot file. */
const hashBytes = 32;

/** Yields the chunks of a snapshot from the etcd v3 API. Throws CliError at the end if its checksum is wrong. */
export async function* verifiedSnapshot(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const hash = createHash('sha256');
  let tail: Buffer = Buffer.alloc(0);
  for await (const chunk of chunks) {
    yield chunk;
    const joined = Buffer.concat([tail, chunk]);
    const hashed = Math.max(0, joined.length - hashBytes);
    hash.update(joined.subarray(0, hashed));
    tail = joined.subarray(hashed);
  }
  if (!hash.digest().equals(tail))
    throw new CliError('the received snapshot is incomplete or damaged (checksum mismatch); run the command again');
}

/**
 * Replaces a file atomically by one that only its owner can read. Returns its size. If `chunks` throws, the earlier
 * file stays.
 */
export async function writePrivateFile(path: string, chunks: AsyncIterable<Uint8Array>): Promise<number> {
  await writeFileAtomically(path, chunks);
  return (await stat(path)).size;
}
