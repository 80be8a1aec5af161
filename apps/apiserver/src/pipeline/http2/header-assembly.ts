import { ConnectionError, errorCodes, frameFlags, removePadding } from './frames.ts';

const maxFrames = 1_000;
const priorityBytes = 5;

/** The complete header block of a request, still encoded. */
export interface HeaderBlock {
  readonly stream: number;
  /** Whether the request has no body. */
  readonly isLast: boolean;
  readonly bytes: Buffer;
}

/** Joins the HEADERS frame of a request and its CONTINUATION frames. No other frame may come between them. */
export class HeaderAssembly {
  readonly #maxBytes: number;
  #stream = 0;
  #isLast = false;
  #parts: Buffer[] = [];
  #bytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  /** The stream whose header block is incomplete; 0 if there is none. */
  get stream(): number {
    return this.#stream;
  }

  /** Adds a HEADERS frame. Returns the header block, or undefined if CONTINUATION frames follow. */
  begin(flag: number, stream: number, payload: Buffer): HeaderBlock | undefined {
    let part = removePadding(flag, payload);
    if (flag & frameFlags.priority) {
      if (part.length < priorityBytes) throw new ConnectionError(errorCodes.frameSize, 'the priority is incomplete');
      part = part.subarray(priorityBytes);
    }
    const isLast = (flag & frameFlags.endStream) !== 0;
    if (flag & frameFlags.endHeaders) return { stream, isLast, bytes: part };
    this.#stream = stream;
    this.#isLast = isLast;
    this.#parts = [part];
    this.#bytes = part.length;
    return undefined;
  }

  /**
   * Adds a CONTINUATION frame. Returns the header block, or undefined if more frames follow. Size and number of the
   * frames are limited, because a client could send them without end (CVE-2024-27316).
   */
  continue(flag: number, payload: Buffer): HeaderBlock | undefined {
    if (this.#stream === 0) throw new ConnectionError(errorCodes.protocol, 'there are no headers to continue');
    this.#bytes += payload.length;
    if (this.#parts.push(payload) > maxFrames || this.#bytes > this.#maxBytes)
      throw new ConnectionError(errorCodes.enhanceYourCalm, 'the headers are too large');
    if ((flag & frameFlags.endHeaders) === 0) return undefined;
    const block = { stream: this.#stream, isLast: this.#isLast, bytes: Buffer.concat(this.#parts) };
    this.#stream = 0;
    this.#parts = [];
    return block;
  }
}
