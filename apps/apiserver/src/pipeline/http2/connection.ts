import type { TLSSocket } from 'node:tls';
import { afterRequestBurst, isRequestTimeUsedUp } from '../../event-loop/time-slices.ts';
import { CompressionError, HeaderDecoder, type HeaderLimits } from './decode-headers.ts';
import { encodeHeaders } from './encode-headers.ts';
import { FrameReader } from './frame-reader.ts';
import {
  ConnectionError,
  errorCodes,
  checkPayloadSize,
  frameFlags,
  frameTypes,
  uint32Frame,
  settingIds,
  settingsFrame,
  removePadding,
} from './frames.ts';
import { HeaderAssembly, type HeaderBlock } from './header-assembly.ts';
import { parseRequestHead } from './request-head.ts';
import { Http2Request } from './request.ts';
import { StreamResetLimiter, type StreamResetLimits } from './reset-limit.ts';
import { Http2Response, type ResponseConnection } from './response.ts';
import { FrameSender } from './sender.ts';

export interface Http2Options extends StreamResetLimits {
  readonly maxStreams: number;
  /** Flow-control window of each stream, in bytes: how much of a body a client may send before it is read. */
  readonly streamWindow: number;
  /** Maximum total size of the bodies that have arrived on a connection and have not been read. */
  readonly maxUnreadBytes: number;
  readonly headers: HeaderLimits;
  /** Time within which a client must send the connection preface. */
  readonly openingMs: number;
  readonly onRequest: (request: Http2Request, response: Http2Response) => void;
}

/**
 * Flow-control window of the whole connection, in bytes. It is always refilled, because the window of each stream
 * already limits the unread data.
 */
const connectionWindow = 8 * 1024 * 1024;
/**
 * Maximum size of received data, in bytes, that is processed even while the apiserver is overloaded. Health checks and
 * renewals of Leases are smaller. Larger data may contain hundreds of requests, so it has to wait.
 */
const urgentBytes = 1_500;
/** How long a connection stays open after a protocol error, so that the client can read the GOAWAY frame. */
const lingerMs = 1_000;

/**
 * Serves one HTTP/2 connection (RFC 9113). Node's own implementation took almost half of the CPU time of a small
 * request.
 */
export class Http2Connection implements ResponseConnection {
  readonly sender: FrameSender;
  readonly #socket: TLSSocket;
  readonly #options: Http2Options;
  readonly #reader = new FrameReader((type, flag, stream, payload) => this.#onFrame(type, flag, stream, payload));
  readonly #headers: HeaderAssembly;
  readonly #decoder: HeaderDecoder;
  readonly #resets: StreamResetLimiter;
  readonly #streams = new Map<number, Http2Response>();
  #lastStream = 0;
  #received = 0;
  #unread = 0;
  #isClosing = false;

  constructor(socket: TLSSocket, options: Http2Options) {
    this.#socket = socket;
    this.#options = options;
    this.#decoder = new HeaderDecoder(options.headers);
    this.#headers = new HeaderAssembly(options.headers.maxBytes);
    this.#resets = new StreamResetLimiter(options);
    this.sender = new FrameSender(socket);
    this.sender.push(
      settingsFrame([
        [settingIds.maxConcurrentStreams, options.maxStreams],
        [settingIds.initialWindowSize, options.streamWindow],
        [settingIds.maxHeaderListSize, options.headers.maxBytes],
      ]),
    );
    this.sender.push(uint32Frame(frameTypes.windowUpdate, 0, connectionWindow));
    const opening = setTimeout(() => {
      if (!this.#reader.isOpen) socket.destroy();
    }, options.openingMs).unref();
    socket.on('data', (bytes: Buffer) => {
      if (bytes.length <= urgentBytes || !isRequestTimeUsedUp()) this.#read(bytes);
      else void this.#readLater(bytes);
    });
    socket.on('end', () => socket.destroy());
    // The listener for `close`, which follows every error, cleans up.
    socket.on('error', () => undefined);
    socket.once('close', () => {
      clearTimeout(opening);
      for (const response of this.#streams.values()) this.#cancel(response);
    });
  }

  /** Accepts no more requests, and closes the connection when the open ones are answered. */
  close(): void {
    if (this.#isClosing) return;
    this.#isClosing = true;
    this.sender.push(uint32Frame(frameTypes.goAway, 0, this.#lastStream, errorCodes.none));
    this.#closeIfIdle();
  }

  ended(response: Http2Response, isComplete: boolean): void {
    const { id, req } = response;
    if (!this.#streams.delete(id)) return;
    // RST_STREAM tells a client that is still sending its request to stop.
    if (!isComplete) this.#reset(id, errorCodes.internal);
    else if (!req.complete) this.#reset(id, errorCodes.none);
    if (!req.complete) req.abort();
    this.#closeIfIdle();
  }

  #closeIfIdle(): void {
    // The last frames are written in the next tick, so the socket must stay open until then.
    if (this.#isClosing && this.#streams.size === 0) setImmediate(() => this.#socket.destroySoon());
  }

  async #readLater(bytes: Buffer): Promise<void> {
    this.#socket.pause();
    await afterRequestBurst();
    this.#read(bytes);
    this.#socket.resume();
  }

  #read(bytes: Buffer): void {
    if (this.#socket.destroyed) return;
    try {
      this.#reader.read(bytes);
    } catch (error) {
      if (error instanceof ConnectionError) this.#fail(error.code);
      else if (error instanceof CompressionError) this.#fail(errorCodes.compression);
      else throw error;
    }
  }

  #fail(code: number): void {
    const { sender } = this;
    this.#socket.removeAllListeners('data').resume();
    sender.push(uint32Frame(frameTypes.goAway, 0, this.#lastStream, code));
    setImmediate(() => this.#socket.end());
    setTimeout(() => this.#socket.destroy(), lingerMs).unref();
  }

  #onFrame(type: number, flag: number, stream: number, payload: Buffer): void {
    if (this.#headers.stream !== 0 && (type !== frameTypes.continuation || stream !== this.#headers.stream))
      throw new ConnectionError(errorCodes.protocol, 'the headers are not complete');
    switch (type) {
      case frameTypes.data:
        return this.#onData(flag, stream, payload);
      case frameTypes.headers:
        return this.#onHeaders(flag, stream, payload);
      case frameTypes.continuation:
        return this.#onBlock(this.#headers.continue(flag, payload));
      case frameTypes.windowUpdate:
        return this.#onWindowUpdate(stream, payload);
      case frameTypes.resetStream:
        return this.#onReset(stream, payload);
      case frameTypes.settings:
        return this.#onSettings(flag, stream, payload);
      case frameTypes.ping:
        return this.#onPing(flag, stream, payload);
      case frameTypes.priority:
        return checkPayloadSize(payload, 5);
      case frameTypes.pushPromise:
        throw new ConnectionError(errorCodes.protocol, 'clients cannot push');
    }
    // Other frames are ignored: GOAWAY, because the client closes the connection itself, and extensions.
  }

  #onHeaders(flag: number, stream: number, payload: Buffer): void {
    if (stream % 2 === 0) throw new ConnectionError(errorCodes.protocol, 'the stream has an invalid number');
    this.#onBlock(this.#headers.begin(flag, stream, payload));
  }

  #onBlock(block: HeaderBlock | undefined): void {
    if (block === undefined) return;
    const { stream, isLast } = block;
    const fields = this.#decoder.decode(block.bytes);
    const open = this.#streams.get(stream);
    if (open !== undefined) {
      // These are trailers. They are ignored, because no request needs them.
      if (!isLast || open.req.complete) this.#refuse(open, errorCodes.protocol);
      else this.#finish(open);
      return;
    }
    // The stream was reset after the client had sent these headers.
    if (stream <= this.#lastStream) return;
    this.#lastStream = stream;
    if (this.#isClosing || this.#streams.size >= this.#options.maxStreams) {
      this.#reset(stream, errorCodes.refusedStream);
      return;
    }
    const head = fields && parseRequestHead(fields);
    if (head === undefined) {
      this.#resets.count();
      this.#reset(stream, fields === undefined ? errorCodes.enhanceYourCalm : errorCodes.protocol);
      return;
    }
    const onRead = (request: Http2Request, bytes: number): void => this.#onRead(stream, request, bytes);
    const request = new Http2Request(head, this.#socket, this.#options.streamWindow, onRead);
    request.hasBody = !isLast;
    const response = new Http2Response(stream, request, this);
    this.#streams.set(stream, response);
    if (isLast) this.#finish(response);
    else if (head.headers.expect === '100-continue') this.sender.sendHeaders(stream, encodeHeaders(100, {}), false);
    if (!response.isClosed) this.#options.onRequest(request, response);
  }

  #onData(flag: number, stream: number, payload: Buffer): void {
    this.#received += payload.length;
    if (this.#received >= connectionWindow / 2) {
      this.sender.push(uint32Frame(frameTypes.windowUpdate, 0, this.#received));
      this.#received = 0;
    }
    const data = removePadding(flag, payload);
    const response = this.#streams.get(stream);
    if (response === undefined) {
      if (stream === 0 || stream > this.#lastStream)
        throw new ConnectionError(errorCodes.protocol, 'data for a stream that is not open');
      return;
    }
    const { req: request } = response;
    request.window -= payload.length;
    if (request.complete || request.window < 0) {
      this.#refuse(response, request.complete ? errorCodes.streamClosed : errorCodes.flowControl);
      return;
    }
    this.#unread += data.length;
    if (this.#unread > this.#options.maxUnreadBytes)
      throw new ConnectionError(errorCodes.enhanceYourCalm, 'too much data waits to be read');
    request.receive(data);
    if (flag & frameFlags.endStream) this.#finish(response);
  }

  /** Called when a part of a body was read. Allows the client to send more of it. */
  #onRead(stream: number, request: Http2Request, bytes: number): void {
    this.#unread -= bytes;
    const { streamWindow } = this.#options;
    const consumed = streamWindow - request.window - request.unreadBytes;
    if (request.complete || request.destroyed || consumed < streamWindow / 2) return;
    request.window += consumed;
    this.sender.push(uint32Frame(frameTypes.windowUpdate, stream, consumed));
  }

  #finish(response: Http2Response): void {
    const { req: request } = response;
    if (request.hasExpectedLength) request.finish();
    else this.#refuse(response, errorCodes.protocol);
  }

  #onWindowUpdate(stream: number, payload: Buffer): void {
    checkPayloadSize(payload, 4);
    const bytes = payload.readUInt32BE() & 0x7fffffff;
    if (bytes === 0 && stream === 0) throw new ConnectionError(errorCodes.protocol, 'the window does not grow');
    if (stream === 0) {
      this.sender.grow(bytes);
      return;
    }
    const response = this.#streams.get(stream);
    if (response === undefined) this.#expectKnown(stream);
    else if (bytes === 0) this.#refuse(response, errorCodes.protocol);
    else if (!this.sender.growStream(response, bytes)) this.#refuse(response, errorCodes.flowControl);
  }

  #onReset(stream: number, payload: Buffer): void {
    checkPayloadSize(payload, 4);
    this.#expectKnown(stream);
    const response = this.#streams.get(stream);
    if (response === undefined) return;
    this.#resets.count();
    this.#cancel(response);
  }

  #onSettings(flag: number, stream: number, payload: Buffer): void {
    if (stream !== 0) throw new ConnectionError(errorCodes.protocol, 'settings are for the connection');
    if (flag & frameFlags.ack) return checkPayloadSize(payload, 0);
    if (payload.length % 6 !== 0) throw new ConnectionError(errorCodes.frameSize, 'the settings are incomplete');
    for (let at = 0; at < payload.length; at += 6) this.#set(payload.readUInt16BE(at), payload.readUInt32BE(at + 2));
    const answer = settingsFrame([]);
    answer[4] = frameFlags.ack;
    this.sender.push(answer);
  }

  #set(name: number, value: number): void {
    if (name === settingIds.headerTableSize) this.sender.clearTable();
    else if (name === settingIds.initialWindowSize) {
      if (value > 0x7fffffff) throw new ConnectionError(errorCodes.flowControl, 'the window is too large');
      this.sender.setStreamWindow(value, this.#streams.values());
    } else if (name === settingIds.maxFrameSize) {
      if (value < 16_384 || value > 0xffffff) throw new ConnectionError(errorCodes.protocol, 'invalid size of frames');
      this.sender.setFrameBytes(value);
    } else if (name === settingIds.enablePush && value > 1)
      throw new ConnectionError(errorCodes.protocol, 'invalid setting for pushes');
  }

  #onPing(flag: number, stream: number, payload: Buffer): void {
    checkPayloadSize(payload, 8);
    if (stream !== 0) throw new ConnectionError(errorCodes.protocol, 'pings are for the connection');
    if (flag & frameFlags.ack) return;
    const answer = uint32Frame(frameTypes.ping, 0, payload.readUInt32BE(0), payload.readUInt32BE(4));
    answer[4] = frameFlags.ack;
    this.sender.push(answer);
  }

  #expectKnown(stream: number): void {
    if (stream === 0 || stream > this.#lastStream)
      throw new ConnectionError(errorCodes.protocol, 'the stream has not been opened');
  }

  /** Resets a stream because the client has violated the protocol. */
  #refuse(response: Http2Response, code: number): void {
    this.#resets.count();
    this.#reset(response.id, code);
    this.#cancel(response);
  }

  /** Aborts the request and the response of a stream, without a message to the client. */
  #cancel(response: Http2Response): void {
    this.#streams.delete(response.id);
    response.isClosed = true;
    response.req.abort();
    response.destroy();
    this.#closeIfIdle();
  }

  #reset(stream: number, code: number): void {
    this.sender.push(uint32Frame(frameTypes.resetStream, stream, code));
  }
}
