import { ConnectionError, errorCodes, defaultMaxFrameBytes, frameHeaderBytes } from './frames.ts';

/** The connection preface, which every client sends first. */
const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';

export type FrameHandler = (type: number, flags: number, stream: number, payload: Buffer) => void;

/** Splits the received bytes of a connection into frames. */
export class FrameReader {
  readonly #onFrame: FrameHandler;
  #isOpen = false;
  /** The beginning of an incomplete frame. */
  #rest: Buffer | undefined;

  constructor(onFrame: FrameHandler) {
    this.#onFrame = onFrame;
  }

  /** Whether the client has sent the connection preface. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /**
   * Reads received bytes, and calls the handler for each complete frame.
   * @throws {ConnectionError} if the bytes are not valid frames
   */
  read(received: Buffer): void {
    const bytes = this.#rest === undefined ? received : Buffer.concat([this.#rest, received]);
    this.#rest = undefined;
    let at = 0;
    if (!this.#isOpen) {
      this.#isOpen = hasPreface(bytes);
      if (this.#isOpen) at = preface.length;
      else {
        this.#rest = bytes;
        return;
      }
    }
    while (bytes.length - at >= frameHeaderBytes) {
      const length = (bytes[at]! << 16) | (bytes[at + 1]! << 8) | bytes[at + 2]!;
      if (length > defaultMaxFrameBytes) throw new ConnectionError(errorCodes.frameSize, 'the frame is too large');
      const from = at + frameHeaderBytes;
      if (bytes.length < from + length) break;
      const type = bytes[at + 3]!;
      const flags = bytes[at + 4]!;
      const stream = bytes.readUInt32BE(at + 5) & 0x7fffffff;
      at = from + length;
      this.#onFrame(type, flags, stream, bytes.subarray(from, at));
    }
    if (at < bytes.length) this.#rest = at === 0 ? bytes : bytes.subarray(at);
  }
}

/**
 * Returns whether the connection preface is complete.
 * @throws {ConnectionError} if the client has sent something else
 */
function hasPreface(bytes: Buffer): boolean {
  const begun = bytes.toString('latin1', 0, preface.length);
  if (!preface.startsWith(begun)) throw new ConnectionError(errorCodes.protocol, 'the client does not speak HTTP/2');
  return begun.length === preface.length;
}
