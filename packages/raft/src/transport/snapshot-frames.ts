import { crc32 } from 'node:zlib';
import type { Message } from '../core/types.ts';
import { CodecError } from './byte-reader.ts';
import { decodeMessages, encodeMessages } from './message-codec.ts';

export type SnapshotMessage = Message & { type: 'snapshot' };

/**
 * The kinds of frames in a snapshot stream. The first byte of a frame is its kind. The last frame contains the total
 * size, so that a broken connection is not mistaken for the end.
 *
 *   0 the message (message-codec.ts)   1 a chunk of the contents   2 f64 size, u32 CRC of all chunks
 */
const frameKinds = { message: 0, chunk: 1, end: 2 };
const minChunkBytes = 64 << 10;
const maxChunkBytes = 1 << 20;

export async function* createSnapshotFrames(
  message: SnapshotMessage,
  chunks: AsyncIterable<Uint8Array>,
): AsyncIterable<Buffer> {
  yield frame(frameKinds.message, [encodeMessages([message])]);
  let bytes = 0;
  let crc = 0;
  for await (const chunk of groupChunks(chunks)) {
    for (const part of chunk) {
      bytes += part.length;
      crc = crc32(part, crc);
    }
    yield frame(frameKinds.chunk, chunk);
  }
  const end = Buffer.alloc(12);
  end.writeDoubleLE(bytes, 0);
  end.writeUInt32LE(crc, 8);
  yield frame(frameKinds.end, [end]);
}

/**
 * Reads the message, and returns the contents as a stream. Throws CodecError for invalid frames, and if the stream ends
 * before the last frame.
 */
export async function readSnapshotFrames(
  frames: AsyncIterator<Buffer>,
): Promise<{ message: SnapshotMessage; chunks: AsyncIterable<Uint8Array> }> {
  const first = await frames.next();
  if (first.done === true || first.value[0] !== frameKinds.message)
    throw new CodecError('there is no snapshot message');
  const [message, ...rest] = decodeMessages(first.value.subarray(1));
  if (message?.type !== 'snapshot' || rest.length > 0) throw new CodecError('there is no snapshot message');
  return { message, chunks: readContents(frames) };
}

async function* readContents(frames: AsyncIterator<Buffer>): AsyncIterable<Uint8Array> {
  let bytes = 0;
  let crc = 0;
  for (;;) {
    const { done, value } = await frames.next();
    if (done === true) throw new CodecError('the snapshot ends too early');
    const body = value.subarray(1);
    if (value[0] === frameKinds.chunk) {
      bytes += body.length;
      crc = crc32(body, crc);
      yield body;
    } else if (value[0] === frameKinds.end && body.length === 12) {
      if (body.readDoubleLE(0) !== bytes || body.readUInt32LE(8) !== crc)
        throw new CodecError('the size or checksum of the snapshot is wrong');
      return;
    } else {
      throw new CodecError(`unknown kind of snapshot frame: ${value[0]}`);
    }
  }
}

async function* groupChunks(chunks: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array[]> {
  let gathered: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length; at += maxChunkBytes) {
      const part = chunk.subarray(at, at + maxChunkBytes);
      if (bytes + part.length > maxChunkBytes) {
        yield gathered;
        gathered = [];
        bytes = 0;
      }
      gathered.push(part);
      bytes += part.length;
    }
    if (bytes >= minChunkBytes) {
      yield gathered;
      gathered = [];
      bytes = 0;
    }
  }
  if (bytes > 0) yield gathered;
}

function frame(kind: number, parts: readonly Uint8Array[]): Buffer {
  return Buffer.concat([Buffer.of(kind), ...parts]);
}
