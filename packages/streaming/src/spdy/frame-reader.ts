import { frameHeaderBytes, spdyVersion, SpdyError } from './frames.ts';

export type SpdyFrame =
  | { kind: 'control'; type: number; flags: number; payload: Buffer }
  /**
   * Part of a data frame. Long frames are returned in parts, so that they need no buffer. `last` marks the last part.
   */
  | { kind: 'data'; streamId: number; flags: number; data: Buffer; last: boolean };

const maxControlBytes = 64 * 1024;

/** Splits received data into SPDY frames. It buffers at most one control frame. */
export class FrameReader {
  #partialFrame: Buffer = Buffer.alloc(0);
  #dataFrame: { streamId: number; flags: number; remaining: number } | undefined;

  /** @throws {SpdyError} for an invalid frame */
  *read(chunk: Buffer): Generator<SpdyFrame> {
    let bytes = this.#partialFrame.length === 0 ? chunk : Buffer.concat([this.#partialFrame, chunk]);
    this.#partialFrame = Buffer.alloc(0);
    for (;;) {
      if (this.#dataFrame !== undefined) {
        const { streamId, flags, remaining } = this.#dataFrame;
        const data = bytes.subarray(0, remaining);
        bytes = bytes.subarray(data.length);
        const last = data.length === remaining;
        this.#dataFrame = last ? undefined : { streamId, flags, remaining: remaining - data.length };
        if (last || data.length > 0) yield { kind: 'data', streamId, flags, data, last };
        if (!last) return;
      }
      if (bytes.length < frameHeaderBytes) break;
      const firstWord = bytes.readUInt32BE(0);
      const flags = bytes[4]!;
      const length = bytes.readUIntBE(5, 3);
      if (firstWord < 0x8000_0000) {
        this.#dataFrame = { streamId: firstWord, flags, remaining: length };
        bytes = bytes.subarray(frameHeaderBytes);
        continue;
      }
      const version = (firstWord >>> 16) & 0x7fff;
      if (version !== spdyVersion) throw new SpdyError(`SPDY version ${version} is not supported`);
      if (length > maxControlBytes) throw new SpdyError(`a control frame of ${length} bytes is too long`);
      if (bytes.length < frameHeaderBytes + length) break;
      const payload = bytes.subarray(frameHeaderBytes, frameHeaderBytes + length);
      bytes = bytes.subarray(frameHeaderBytes + length);
      yield { kind: 'control', type: firstWord & 0xffff, flags, payload };
    }
    // The rest is copied, because a subarray would keep the whole chunk in memory.
    this.#partialFrame = Buffer.from(bytes);
  }
}
