/** Frame types (RFC 9113, section 6). */
export const frameTypes = {
  data: 0,
  headers: 1,
  priority: 2,
  resetStream: 3,
  settings: 4,
  pushPromise: 5,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;

export const frameFlags = { endStream: 1, ack: 1, endHeaders: 4, padded: 8, priority: 0x20 } as const;

export const settingIds = {
  headerTableSize: 1,
  enablePush: 2,
  maxConcurrentStreams: 3,
  initialWindowSize: 4,
  maxFrameSize: 5,
  maxHeaderListSize: 6,
} as const;

export const errorCodes = {
  none: 0,
  protocol: 1,
  internal: 2,
  flowControl: 3,
  streamClosed: 5,
  frameSize: 6,
  refusedStream: 7,
  cancel: 8,
  compression: 9,
  enhanceYourCalm: 11,
} as const;

export const frameHeaderBytes = 9;
/** Maximum payload of a frame, until a peer allows larger frames with SETTINGS_MAX_FRAME_SIZE. */
export const defaultMaxFrameBytes = 16_384;
export const maxWindow = 2 ** 31 - 1;
/** Flow-control window of connections and streams, in bytes, until a peer changes it. */
export const defaultWindow = 65_535;

/** A violation of the protocol, after which the connection is closed. */
export class ConnectionError extends Error {
  readonly code: number;
  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}

/** Writes the header of a frame. @returns the position after it */
export function writeFrameHeader(
  target: Buffer,
  at: number,
  length: number,
  type: number,
  flag: number,
  stream: number,
): number {
  target.writeUIntBE(length, at, 3);
  target[at + 3] = type;
  target[at + 4] = flag;
  return target.writeUInt32BE(stream, at + 5);
}

/** Returns a frame whose payload consists of 32-bit numbers. */
export function uint32Frame(type: number, stream: number, ...numbers: readonly number[]): Buffer {
  const frame = Buffer.allocUnsafe(frameHeaderBytes + 4 * numbers.length);
  let at = writeFrameHeader(frame, 0, 4 * numbers.length, type, 0, stream);
  for (const number of numbers) at = frame.writeUInt32BE(number, at);
  return frame;
}

export function settingsFrame(values: readonly (readonly [id: number, value: number])[]): Buffer {
  const frame = Buffer.allocUnsafe(frameHeaderBytes + 6 * values.length);
  let at = writeFrameHeader(frame, 0, 6 * values.length, frameTypes.settings, 0, 0);
  for (const [id, value] of values) at = frame.writeUInt32BE(value, frame.writeUInt16BE(id, at));
  return frame;
}

export function checkPayloadSize(payload: Buffer, size: number): void {
  if (payload.length !== size) throw new ConnectionError(errorCodes.frameSize, 'the frame has an invalid size');
}

/** Returns the data of a frame that may be padded. */
export function removePadding(flag: number, payload: Buffer): Buffer {
  if ((flag & frameFlags.padded) === 0) return payload;
  const padding = payload[0] ?? payload.length;
  if (padding >= payload.length) throw new ConnectionError(errorCodes.protocol, 'the padding is too long');
  return payload.subarray(1, payload.length - padding);
}
