import { Duplex } from 'node:stream';
import { resetStatus } from './frames.ts';
import type { SpdyHeaders } from './header-block.ts';
import { SpdySession, type SpdyEvent } from './session.ts';

const streamBufferBytes = 256 * 1024;
/**
 * Maximum size of a data frame that is sent. Frames are kept small, because the peer may buffer a whole frame in
 * memory.
 */
const maxFrameBytes = 32 * 1024;
const windowUpdateBytes = 32 * 1024;
const replyTimeoutMs = 30_000;
const closeTimeoutMs = 5_000;
/**
 * Time for a client to read the rest of the output, after the server has written it. Go's clients send pings, and a
 * ping to a closed socket makes the kernel drop the data that is not sent. The client takes that for a success.
 */
export const lingerMs = 600_000;

/** A SPDY connection over an upgraded HTTP connection (the transport). If one of them closes, the other closes too. */
export class SpdyConnection {
  readonly #isClient: boolean;
  readonly #session: SpdySession;
  readonly #transport: Duplex;
  readonly #streams = new Map<number, SpdyStream>();
  readonly #fullStreams = new Set<SpdyStream>();
  readonly #onStream: (stream: SpdyStream) => void;

  /** @param onStream called for each stream that the peer opens, after the SYN_REPLY */
  constructor(role: 'client' | 'server', transport: Duplex, onStream: (stream: SpdyStream) => void = () => undefined) {
    this.#isClient = role === 'client';
    this.#session = new SpdySession(role);
    this.#transport = transport;
    this.#onStream = onStream;
    transport.on('data', (chunk: Buffer) => this.#receive(chunk));
    transport.once('error', () => transport.destroy());
    transport.once('end', () => transport.destroy());
    transport.once('close', () => {
      for (const stream of this.#streams.values()) stream.connectionLost();
    });
  }

  get streamCount(): number {
    return this.#streams.size;
  }

  get closed(): boolean {
    return this.#transport.destroyed;
  }

  /** Opens a stream and waits for the SYN_REPLY. Rejects if the peer resets the stream or does not reply in time. */
  open(headers: SpdyHeaders): Promise<SpdyStream> {
    const { id, bytes } = this.#session.open(headers);
    const stream = this.#add(id, headers);
    this.#transport.write(bytes);
    return stream.waitForReply(replyTimeoutMs);
  }

  /** Sends GOAWAY, and closes the transport after all pending data is written. */
  close(): void {
    if (this.closed) return;
    this.#transport.end(this.#session.goAway());
    // The end of the connection comes after the client's unread input, which is dropped from now on.
    if (!this.#isClient) this.#transport.resume();
    const closeTimer = setTimeout(() => this.#transport.destroy(), this.#isClient ? closeTimeoutMs : lingerMs);
    closeTimer.unref();
    this.#transport.once('close', () => clearTimeout(closeTimer));
  }

  destroy(): void {
    this.#transport.destroy();
  }

  #add(id: number, headers: SpdyHeaders): SpdyStream {
    const stream = new SpdyStream(headers, {
      send: (data, onSent) => this.#send(id, data, onSent),
      end: (onSent) => this.#write(this.#session.data(id, 0, true), onSent),
      drained: (of) => this.#resumeIfDrained(of),
      // The servers of Kubernetes ignore window updates, and close their socket as soon as they have written all data.
      // An update that arrives after that makes their kernel reset the connection and drop the data that is not sent.
      consumed: (bytes) => this.#isClient || this.#write(this.#session.consumed(id, bytes)),
      destroyed: (of) => {
        this.#streams.delete(id);
        this.#resumeIfDrained(of);
        this.#write(this.#session.reset(id, resetStatus.cancel));
      },
    });
    this.#streams.set(id, stream);
    return stream;
  }

  #receive(chunk: Buffer): void {
    if (!this.#isClient && this.#transport.writableEnded) return;
    try {
      for (const event of this.#session.receive(chunk)) this.#handleEvent(event);
    } catch (error) {
      this.#transport.destroy(error as Error);
    }
  }

  #handleEvent(event: SpdyEvent): void {
    switch (event.type) {
      case 'send':
        this.#write(event.bytes);
        return;
      case 'open': {
        const stream = this.#add(event.id, event.headers);
        this.#write(this.#session.reply(event.id));
        stream.accepted();
        this.#onStream(stream);
        return;
      }
      case 'reply':
        this.#streams.get(event.id)?.accepted();
        return;
      case 'data': {
        const stream = this.#streams.get(event.id);
        if (stream === undefined || stream.receive(event.data)) return;
        this.#fullStreams.add(stream);
        this.#transport.pause();
        return;
      }
      case 'end':
        this.#streams.get(event.id)?.receiveEnd();
        return;
      case 'reset':
        // A server in Go also resets the streams of a session that has succeeded.
        if (this.#isClient) this.#streams.get(event.id)?.closeAfterReading();
        else this.#streams.get(event.id)?.destroy();
        return;
      case 'goAway':
        if (this.#streams.size === 0) this.#transport.end();
        return;
    }
  }

  #resumeIfDrained(stream: SpdyStream): void {
    if (this.#fullStreams.delete(stream) && this.#fullStreams.size === 0) this.#transport.resume();
  }

  #send(id: number, data: Buffer, onSent: () => void): void {
    for (let at = 0; at < data.length; at += maxFrameBytes) {
      const piece = data.subarray(at, at + maxFrameBytes);
      const head = this.#session.data(id, piece.length, false);
      const isLast = at + maxFrameBytes >= data.length;
      this.#write(head && Buffer.concat([head, piece]), isLast ? onSent : undefined);
    }
    if (data.length === 0) onSent();
  }

  /** Writes to the transport. If it is closed, the data is dropped, because its streams close too. */
  #write(bytes: Buffer | undefined, onSent?: () => void): void {
    if (bytes === undefined || this.#transport.destroyed || this.#transport.writableEnded) onSent?.();
    else this.#transport.write(bytes, onSent && (() => onSent()));
  }
}

interface StreamCallbacks {
  send(data: Buffer, onSent: () => void): void;
  end(onSent: () => void): void;
  drained(stream: SpdyStream): void;
  consumed(bytes: number): void;
  destroyed(stream: SpdyStream): void;
}

/**
 * A SPDY stream. Each direction can end before the other. `destroy` resets the stream. If the peer resets the stream or
 * the connection is lost, the stream closes without an error, and `readableEnded` stays false.
 */
export class SpdyStream extends Duplex {
  readonly headers: SpdyHeaders;
  readonly #callbacks: StreamCallbacks;
  readonly #accepted = Promise.withResolvers<void>();
  /**
   * A write that waits until the peer has sent the SYN_REPLY. Peers that use Go's library spdystream drop all data that
   * arrives before that.
   */
  #pendingWrite: (() => void) | undefined;
  #isAccepted = false;
  #unreportedBytes = 0;
  #allReceived = false;
  #closesAfterReading = false;

  constructor(headers: SpdyHeaders, callbacks: StreamCallbacks) {
    super({ allowHalfOpen: true, readableHighWaterMark: streamBufferBytes, emitClose: true });
    this.headers = headers;
    this.#callbacks = callbacks;
    // Only open() waits for this promise. Streams that the peer opened need no reply.
    this.#accepted.promise.catch(() => undefined);
  }

  /** @internal Called when the peer has accepted the stream. */
  accepted(): void {
    this.#isAccepted = true;
    this.#accepted.resolve();
    this.#pendingWrite?.();
    this.#pendingWrite = undefined;
  }

  /** @internal Waits until the peer has accepted the stream. */
  async waitForReply(timeoutMs: number): Promise<this> {
    const timer = setTimeout(
      () => this.#accepted.reject(new Error('timed out waiting for the peer to accept the stream')),
      timeoutMs,
    );
    try {
      await this.#accepted.promise;
      return this;
    } catch (error) {
      this.destroy();
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  /**
   * @internal Called when data has arrived.
   * @returns false if the read buffer is full
   */
  receive(data: Buffer): boolean {
    if (this.destroyed) return true;
    this.#unreportedBytes += data.length;
    if (this.#unreportedBytes >= windowUpdateBytes) {
      this.#callbacks.consumed(this.#unreportedBytes);
      this.#unreportedBytes = 0;
    }
    return this.push(data);
  }

  /** @internal Called when the peer has sent all its data. */
  receiveEnd(): void {
    this.#allReceived = true;
    // Node.js does not call _read after the end, so a full buffer would pause the connection for ever.
    this.once('end', () => this.#callbacks.drained(this));
    if (!this.destroyed) this.push(null);
  }

  /**
   * @internal Called after the connection is lost. If the peer has sent all its data, the stream closes only after
   * that data is read.
   */
  connectionLost(): void {
    if (this.#allReceived && !this.readableEnded) this.once('end', () => this.destroy());
    else this.destroy();
  }

  /** @internal Closes the stream as soon as the data that has arrived is read. */
  closeAfterReading(): void {
    if (this.readableLength === 0) this.destroy();
    else this.#closesAfterReading = true;
  }

  override read(size?: number): Buffer | null {
    const chunk = super.read(size) as Buffer | null;
    if (this.#closesAfterReading && this.readableLength === 0) process.nextTick(() => this.destroy());
    return chunk;
  }

  override _read(): void {
    this.#callbacks.drained(this);
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: (error?: Error | null) => void): void {
    this.#afterAccept(() => this.#callbacks.send(chunk, () => done()));
  }

  override _final(done: (error?: Error | null) => void): void {
    this.#afterAccept(() => this.#callbacks.end(() => done()));
  }

  /**
   * Runs a write after the SYN_REPLY. At most one write has to wait, because a Duplex starts a write only after the
   * previous one has finished.
   */
  #afterAccept(act: () => void): void {
    if (this.#isAccepted) act();
    else this.#pendingWrite = act;
  }

  override _destroy(error: Error | null, done: (error?: Error | null) => void): void {
    this.#accepted.reject(new Error('the stream was reset'));
    this.#callbacks.destroyed(this);
    done(error);
  }
}
