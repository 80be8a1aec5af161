import { FrameReader, type SpdyFrame } from './frame-reader.ts';
import { controlFrame, dataFrameHeader, flagFin, frameType, resetStatus, SpdyError } from './frames.ts';
import { HeaderReader, HeaderWriter, type SpdyHeaders } from './header-block.ts';

export type SpdyEvent =
  | { type: 'open'; id: number; headers: SpdyHeaders }
  | { type: 'reply'; id: number }
  | { type: 'data'; id: number; data: Buffer }
  /** The peer has sent all its data on this stream. */
  | { type: 'end'; id: number }
  | { type: 'reset'; id: number; status: number }
  | { type: 'goAway' }
  /** Bytes that the caller must send to the peer. */
  | { type: 'send'; bytes: Buffer };

interface StreamState {
  /** Whether the peer has accepted the stream. */
  replied: boolean;
  localEnded: boolean;
  remoteEnded: boolean;
}

/** Maximum number of concurrent streams. Port-forward uses two for each forwarded connection. */
const maxStreams = 2_000;

/**
 * The protocol state of one end of a SPDY/3.1 connection, without I/O. It converts received bytes to events, and calls
 * of its methods to bytes that the caller must send.
 */
export class SpdySession {
  readonly #reader = new FrameReader();
  readonly #headersIn = new HeaderReader();
  readonly #headersOut = new HeaderWriter();
  readonly #streams = new Map<number, StreamState>();
  readonly #idParity: 0 | 1;
  #nextId: number;
  #lastPeerStreamId = 0;
  #isClosing = false;

  /** @param role determines the stream ids: odd for clients, even for servers */
  constructor(role: 'client' | 'server') {
    this.#idParity = role === 'client' ? 1 : 0;
    this.#nextId = role === 'client' ? 1 : 2;
  }

  get streamCount(): number {
    return this.#streams.size;
  }

  /** @throws {SpdyError} after a protocol error. The connection must then be closed. */
  *receive(chunk: Buffer): Generator<SpdyEvent> {
    for (const frame of this.#reader.read(chunk)) {
      if (frame.kind === 'data') yield* this.#onData(frame);
      else yield* this.#onControl(frame);
    }
  }

  open(headers: SpdyHeaders): { id: number; bytes: Buffer } {
    if (this.#isClosing) throw new SpdyError('the peer accepts no more streams');
    if (this.#streams.size >= maxStreams) throw new SpdyError('too many streams');
    const id = this.#nextId;
    this.#nextId += 2;
    this.#streams.set(id, { replied: false, localEnded: false, remoteEnded: false });
    const block = this.#headersOut.write(headers);
    return { id, bytes: controlFrame(frameType.synStream, 0, id, 0, Buffer.alloc(2), block) };
  }

  /** Accepts a stream that the peer has opened. @returns the bytes to send */
  reply(id: number): Buffer {
    return controlFrame(frameType.synReply, 0, id, this.#headersOut.write({}));
  }

  /** @returns the frame header to send before the data, or undefined if the stream has ended */
  data(id: number, length: number, end: boolean): Buffer | undefined {
    const stream = this.#streams.get(id);
    if (stream === undefined || stream.localEnded) return undefined;
    if (end) {
      stream.localEnded = true;
      this.#removeIfEnded(id, stream);
    }
    return dataFrameHeader(id, length, end);
  }

  /** @returns the bytes to send, or undefined if the stream has already ended */
  reset(id: number, status: number): Buffer | undefined {
    return this.#streams.delete(id) ? resetFrame(id, status) : undefined;
  }

  /**
   * Returns window updates after the caller has read data, so that the peer can send more on the stream and the
   * connection.
   */
  consumed(id: number, bytes: number): Buffer {
    const connectionUpdate = controlFrame(frameType.windowUpdate, 0, 0, bytes);
    if (!this.#streams.has(id)) return connectionUpdate;
    return Buffer.concat([controlFrame(frameType.windowUpdate, 0, id, bytes), connectionUpdate]);
  }

  ping(id: number): Buffer {
    return controlFrame(frameType.ping, 0, id * 2 + this.#idParity);
  }

  goAway(): Buffer {
    this.#isClosing = true;
    return controlFrame(frameType.goAway, 0, this.#lastPeerStreamId, 0);
  }

  *#onData({ streamId: id, flags, data, last }: Extract<SpdyFrame, { kind: 'data' }>): Generator<SpdyEvent> {
    const stream = this.#streams.get(id);
    // Data for an unknown stream is ignored, because the peer may have sent it before it received a reset.
    if (stream === undefined || stream.remoteEnded) return;
    if (data.length > 0) yield { type: 'data', id, data };
    if (last && (flags & flagFin) !== 0) yield* this.#onRemoteEnd(id, stream);
  }

  *#onControl({ type, flags, payload }: Extract<SpdyFrame, { kind: 'control' }>): Generator<SpdyEvent> {
    switch (type) {
      case frameType.synStream:
        return yield* this.#onOpen(flags, payload);
      case frameType.synReply:
      case frameType.headers: {
        const id = readStreamId(payload);
        // Each header block must be decompressed, even for an unknown stream, because the next block refers to its
        // content.
        this.#headersIn.read(payload.subarray(4));
        const stream = this.#streams.get(id);
        if (stream === undefined) return;
        if (type === frameType.synReply && !stream.replied) {
          stream.replied = true;
          yield { type: 'reply', id };
        }
        if ((flags & flagFin) !== 0) yield* this.#onRemoteEnd(id, stream);
        return;
      }
      case frameType.rstStream: {
        const id = readStreamId(payload);
        if (this.#streams.delete(id))
          yield { type: 'reset', id, status: payload.length < 8 ? 0 : payload.readUInt32BE(4) };
        return;
      }
      case frameType.ping: {
        const id = readUint32(payload);
        if ((id & 1) !== this.#idParity) yield { type: 'send', bytes: controlFrame(frameType.ping, 0, id) };
        return;
      }
      case frameType.goAway:
        this.#isClosing = true;
        yield { type: 'goAway' };
        return;
      default:
        // Other frames, such as SETTINGS and WINDOW_UPDATE, are ignored, as in spdystream.
        return;
    }
  }

  *#onOpen(flags: number, payload: Buffer): Generator<SpdyEvent> {
    const id = readStreamId(payload);
    if (payload.length < 10) throw new SpdyError('a SYN_STREAM frame is truncated');
    const headers = this.#headersIn.read(payload.subarray(10));
    if (id === 0 || (id & 1) === this.#idParity || id <= this.#lastPeerStreamId)
      return yield { type: 'send', bytes: resetFrame(id, resetStatus.protocolError) };
    this.#lastPeerStreamId = id;
    if (this.#isClosing || this.#streams.size >= maxStreams)
      return yield { type: 'send', bytes: resetFrame(id, resetStatus.refusedStream) };
    const stream = { replied: true, localEnded: false, remoteEnded: false };
    this.#streams.set(id, stream);
    yield { type: 'open', id, headers };
    if ((flags & flagFin) !== 0) yield* this.#onRemoteEnd(id, stream);
  }

  *#onRemoteEnd(id: number, stream: StreamState): Generator<SpdyEvent> {
    if (stream.remoteEnded) return;
    stream.remoteEnded = true;
    this.#removeIfEnded(id, stream);
    yield { type: 'end', id };
  }

  #removeIfEnded(id: number, stream: StreamState): void {
    if (stream.localEnded && stream.remoteEnded) this.#streams.delete(id);
  }
}

function resetFrame(id: number, status: number): Buffer {
  return controlFrame(frameType.rstStream, 0, id, status);
}

function readStreamId(payload: Buffer): number {
  return readUint32(payload) & 0x7fff_ffff;
}

function readUint32(payload: Buffer): number {
  if (payload.length < 4) throw new SpdyError('a control frame is truncated');
  return payload.readUInt32BE(0);
}
