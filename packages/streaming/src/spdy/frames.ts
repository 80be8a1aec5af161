/** Types of control frames (SPDY draft 3, section 2.6). */
export const frameType = {
  synStream: 1,
  synReply: 2,
  rstStream: 3,
  settings: 4,
  ping: 6,
  goAway: 7,
  headers: 8,
  windowUpdate: 9,
} as const;

/** Status codes of RST_STREAM frames (SPDY draft 3, section 2.6.3). */
export const resetStatus = {
  protocolError: 1,
  invalidStream: 2,
  refusedStream: 3,
  unsupportedVersion: 4,
  cancel: 5,
  internalError: 6,
  flowControlError: 7,
  streamInUse: 8,
  streamAlreadyClosed: 9,
} as const;

export const flagFin = 1;
export const spdyVersion = 3;
export const frameHeaderBytes = 8;
const maxDataBytes = 0xffffff;

export function controlFrame(type: number, flags: number, ...payload: (number | Buffer)[]): Buffer {
  const parts = payload.map((part) => (typeof part === 'number' ? uint32(part) : part));
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  const head = Buffer.alloc(frameHeaderBytes);
  head.writeUInt16BE(0x8000 | spdyVersion, 0);
  head.writeUInt16BE(type, 2);
  head.writeUInt32BE(((flags << 24) | length) >>> 0, 4);
  return Buffer.concat([head, ...parts]);
}

/** Creates the header of a data frame. `fin` marks the last frame of this direction of the stream. */
export function dataFrameHeader(streamId: number, length: number, fin: boolean): Buffer {
  if (length > maxDataBytes) throw new RangeError('a data frame must be smaller than 16 MiB');
  const head = Buffer.alloc(frameHeaderBytes);
  head.writeUInt32BE(streamId, 0);
  head.writeUInt32BE((((fin ? flagFin : 0) << 24) | length) >>> 0, 4);
  return head;
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value >>> 0);
  return bytes;
}

/** Thrown after a protocol error of the peer. The connection must then be closed. */
export class SpdyError extends Error {
  override readonly name = 'SpdyError';
}
