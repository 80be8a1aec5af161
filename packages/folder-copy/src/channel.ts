import type { Duplex, Writable } from 'node:stream';
import { freeRelayedChunks } from '@wherry/daemon/free-memory';

const frameTypes = { data: 1, heartbeat: 2, end: 3, failure: 4 };
const headerBytes = 5;
const maxFailureBytes = 2000;
const heartbeatSeconds = 5;
const maxSilenceSeconds = 60;

/**
 * Adds an end, an error message and heartbeats to a connection between two nodes. rsync's own timeout cannot detect a
 * lost node soon, because rsync is silent while it computes the checksum of a large file.
 *
 * A frame has one byte for its type, four for its length, and the content. The owner must call `close()`.
 */
export class Channel {
  readonly #stream: Duplex;
  readonly #peer: string;
  readonly #signal: AbortSignal;
  readonly #timer: NodeJS.Timeout;
  #silentSeconds = 0;
  #wake: (() => void) | undefined;

  constructor(stream: Duplex, peer: 'source' | 'target', signal: AbortSignal) {
    this.#stream = stream;
    this.#peer = `the ${peer} node`;
    this.#signal = signal;
    this.#timer = setInterval(() => this.#beat(), heartbeatSeconds * 1000);
    for (const event of ['readable', 'end', 'error', 'close']) stream.on(event, () => this.#wake?.());
    signal.addEventListener('abort', this.close);
    if (signal.aborted) this.close();
  }

  readonly close = (): void => {
    clearInterval(this.#timer);
    this.#signal.removeEventListener('abort', this.close);
    this.#stream.destroy();
  };

  /** Sends data. Only `receive()` reports a lost connection. */
  send(chunk: Buffer): Promise<void> {
    freeRelayedChunks(chunk);
    return this.#sendFrame(frameTypes.data, chunk);
  }

  /** Ends the peer's `receive()`, with an error if there is a message. */
  finish(failure?: string): Promise<void> {
    if (failure === undefined) return this.#sendFrame(frameTypes.end);
    return this.#sendFrame(frameTypes.failure, Buffer.from(failure).subarray(0, maxFailureBytes));
  }

  /** Yields the peer's data until the peer finishes. */
  async *receive(): AsyncGenerator<Buffer> {
    for (;;) {
      const header = await this.#readWhole(headerBytes);
      const type = header.readUInt8(0);
      const length = header.readUInt32BE(1);
      if (type === frameTypes.end) return;
      if (type === frameTypes.failure && length <= maxFailureBytes) {
        const message = (await this.#readWhole(length)).toString().replaceAll(/\p{Cc}/gu, ' ');
        throw new Error(`on ${this.#peer}, ${message}`);
      }
      if (type === frameTypes.data) yield* this.#read(length);
      else if (type !== frameTypes.heartbeat) throw new Error(`${this.#peer} sent invalid data`);
    }
  }

  async #readWhole(length: number): Promise<Buffer> {
    return Buffer.concat(await Array.fromAsync(this.#read(length)));
  }

  async *#read(length: number): AsyncGenerator<Buffer> {
    let left = length;
    while (left > 0) {
      const chunk: Buffer | null = this.#stream.read(Math.min(left, this.#stream.readableLength));
      if (chunk === null) {
        await this.#waitForData();
        continue;
      }
      this.#silentSeconds = 0;
      left -= chunk.length;
      freeRelayedChunks(chunk);
      yield chunk;
    }
  }

  async #waitForData(): Promise<void> {
    this.#signal.throwIfAborted();
    if (this.#silentSeconds >= maxSilenceSeconds)
      throw new Error(`${this.#peer} has not responded for ${maxSilenceSeconds} seconds`);
    if (!this.#stream.readable)
      throw new Error(`the connection to ${this.#peer} was lost`, { cause: this.#stream.errored });
    await new Promise<void>((resolve) => {
      this.#wake = resolve;
    });
    this.#wake = undefined;
  }

  #sendFrame(type: number, content: Buffer = Buffer.alloc(0)): Promise<void> {
    const header = Buffer.alloc(headerBytes, type);
    header.writeUInt32BE(content.length, 1);
    return writeIfOpen(this.#stream, Buffer.concat([header, content]));
  }

  #beat(): void {
    // The time does not count while this node is too busy to read.
    if (this.#wake !== undefined) this.#silentSeconds += heartbeatSeconds;
    if (this.#silentSeconds >= maxSilenceSeconds) this.close();
    else if (this.#stream.writableLength === 0) void this.#sendFrame(frameTypes.heartbeat);
  }
}

/** Writes a chunk, and waits until the stream has room for more or is closed. */
export async function writeIfOpen(stream: Writable, chunk: Buffer): Promise<void> {
  if (!stream.writable || stream.write(chunk)) return;
  await new Promise<void>((resolve) => {
    const done = (): void => {
      stream.off('drain', done).off('close', done);
      resolve();
    };
    stream.on('drain', done).on('close', done);
  });
}
