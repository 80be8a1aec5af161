import type { TLSSocket } from 'node:tls';
import { zeroTableSize } from './encode-headers.ts';
import {
  ConnectionError,
  errorCodes,
  frameFlags,
  defaultMaxFrameBytes,
  frameHeaderBytes,
  frameTypes,
  defaultWindow,
  maxWindow,
  writeFrameHeader,
} from './frames.ts';

/** A response with data to send. */
export interface SendableResponse {
  readonly id: number;
  /** Number of bytes that the client still accepts on this stream. */
  window: number;
  rest: Buffer;
  /** Whether the response ends after `rest`. */
  isLast: boolean;
  /** Called when `rest` has been sent. This function may send more data. */
  sent(): void;
}

/** Limit for the unsent data of a connection, in bytes. Above it, responses wait. */
const maxUnsent = 256 * 1024;
/**
 * Maximum size of the unsent data of a connection, in bytes. If a control frame exceeds it, the client is disconnected.
 * Otherwise, a client could send pings without ever reading the responses.
 */
const maxUnreadControl = 4 * 1024 * 1024;
const nothing = Buffer.alloc(0);

/** Sends the frames of one connection, within the flow-control windows of the client. */
export class FrameSender {
  readonly #socket: TLSSocket;
  #frames: Buffer[] = [];
  #unsent = 0;
  #window = defaultWindow;
  #streamWindow = defaultWindow;
  #frameBytes = defaultMaxFrameBytes;
  #prefix = '';
  /** Responses that wait until the client accepts more data. The first one is the next to send. */
  readonly #waiting = new Set<SendableResponse>();

  constructor(socket: TLSSocket) {
    this.#socket = socket;
    socket.on('drain', () => this.#resume());
  }

  /** Flow-control window of new streams, in bytes. */
  get streamWindow(): number {
    return this.#streamWindow;
  }

  /** Sends a control frame, regardless of flow control. */
  push(frame: Buffer): void {
    this.#write(frame);
    if (this.#socket.writableLength + this.#unsent > maxUnreadControl) this.#socket.destroy();
  }

  /** Sends a header block. It is a latin1 string, with one character for each byte. */
  sendHeaders(stream: number, block: string, isLast: boolean): void {
    const whole = this.#take(block);
    let at = 0;
    do {
      const part = whole.slice(at, at + defaultMaxFrameBytes);
      const isEnd = at + part.length === whole.length;
      const flag = (isEnd ? frameFlags.endHeaders : 0) | (isLast && at === 0 ? frameFlags.endStream : 0);
      const frame = Buffer.allocUnsafe(frameHeaderBytes + part.length);
      const type = at === 0 ? frameTypes.headers : frameTypes.continuation;
      frame.write(part, writeFrameHeader(frame, 0, part.length, type, flag, stream), 'latin1');
      this.#write(frame);
      at += part.length;
    } while (at < whole.length);
  }

  /**
   * Sends a whole response in one buffer. Most responses are small enough for that. Returns false if this one must be
   * sent in parts.
   */
  sendWhole({ id, window }: SendableResponse, block: string, body: Buffer | string): boolean {
    const length = typeof body === 'string' ? Buffer.byteLength(body) : body.length;
    const room = Math.min(window, this.#window, defaultMaxFrameBytes);
    if (length > room || block.length >= defaultMaxFrameBytes || this.#isFull) return false;
    const headers = this.#take(block);
    const bytes = Buffer.allocUnsafe(2 * frameHeaderBytes + headers.length + length);
    let at = writeFrameHeader(bytes, 0, headers.length, frameTypes.headers, frameFlags.endHeaders, id);
    at += bytes.write(headers, at, 'latin1');
    at = writeFrameHeader(bytes, at, length, frameTypes.data, frameFlags.endStream, id);
    if (typeof body === 'string') bytes.write(body, at);
    else body.copy(bytes, at);
    this.#window -= length;
    this.#write(bytes);
    return true;
  }

  /** Sends as much as the client accepts now, and the rest later. */
  send(outgoing: SendableResponse): void {
    this.#waiting.delete(outgoing);
    const { rest, id } = outgoing;
    const size = Math.max(0, Math.min(rest.length, outgoing.window, this.#window));
    const isWhole = size === rest.length;
    if (this.#isFull || (size === 0 && !isWhole)) {
      this.#waiting.add(outgoing);
      return;
    }
    this.#write(this.#dataFrames(id, rest, size, isWhole && outgoing.isLast));
    this.#window -= size;
    outgoing.window -= size;
    outgoing.rest = isWhole ? nothing : rest.subarray(size);
    if (isWhole) outgoing.sent();
    else this.#waiting.add(outgoing);
  }

  /** Removes a response from the waiting ones, because its stream was reset. */
  drop(outgoing: SendableResponse): void {
    this.#waiting.delete(outgoing);
  }

  /** Called when the client accepts more data on the whole connection. */
  grow(bytes: number): void {
    this.#window = grown(this.#window, bytes);
    this.#resume();
  }

  /**
   * Called when the client accepts more data on one stream. Returns false if its window becomes larger than the
   * protocol allows.
   */
  growStream(outgoing: SendableResponse, bytes: number): boolean {
    if (outgoing.window + bytes > maxWindow) return false;
    outgoing.window += bytes;
    if (this.#waiting.has(outgoing)) this.send(outgoing);
    return true;
  }

  /** Changes the flow-control window of new streams, and those of the open streams by the same difference. */
  setStreamWindow(bytes: number, open: Iterable<SendableResponse>): void {
    const more = bytes - this.#streamWindow;
    this.#streamWindow = bytes;
    for (const outgoing of open) outgoing.window = grown(outgoing.window, more);
    this.#resume();
  }

  setFrameBytes(bytes: number): void {
    this.#frameBytes = bytes;
  }

  /** Called when the client has changed the size of its header table. */
  clearTable(): void {
    this.#prefix = zeroTableSize;
  }

  get #isFull(): boolean {
    return this.#socket.writableLength + this.#unsent > maxUnsent;
  }

  #resume(): void {
    // Each response sends one part, and then goes to the end of the queue.
    const waiting = Array.from(this.#waiting);
    for (const outgoing of waiting) {
      if (this.#isFull) return;
      this.send(outgoing);
    }
  }

  #take(block: string): string {
    const whole = this.#prefix + block;
    this.#prefix = '';
    return whole;
  }

  #dataFrames(stream: number, data: Buffer, size: number, isLast: boolean): Buffer {
    const count = Math.max(1, Math.ceil(size / this.#frameBytes));
    const bytes = Buffer.allocUnsafe(size + count * frameHeaderBytes);
    for (let n = 0, at = 0; n < count; n++) {
      const from = n * this.#frameBytes;
      const to = Math.min(size, from + this.#frameBytes);
      const flag = isLast && n === count - 1 ? frameFlags.endStream : 0;
      at = writeFrameHeader(bytes, at, to - from, frameTypes.data, flag, stream);
      at += data.copy(bytes, at, from, to);
    }
    return bytes;
  }

  #write(frame: Buffer): void {
    this.#unsent += frame.length;
    if (this.#frames.push(frame) === 1) process.nextTick(this.#flush);
  }

  /** Sends the frames of one turn of the event loop together, which saves TLS records and system calls. */
  readonly #flush = (): void => {
    const pending = this.#frames;
    this.#frames = [];
    this.#unsent = 0;
    if (this.#socket.writable) this.#socket.write(pending.length === 1 ? pending[0]! : Buffer.concat(pending));
  };
}

function grown(window: number, bytes: number): number {
  if (window + bytes > maxWindow) throw new ConnectionError(errorCodes.flowControl, 'the window is too large');
  return window + bytes;
}
