import { constants, type ClientHttp2Session, type ClientHttp2Stream } from 'node:http2';
import {
  ConnectionError,
  toConnectionError,
  type Transport,
  type TransportRequest,
  type TransportResponse,
} from './transport.ts';

const { HTTP2_HEADER_METHOD, HTTP2_HEADER_PATH, NGHTTP2_CANCEL, NGHTTP2_NO_ERROR, NGHTTP2_REFUSED_STREAM } = constants;

/**
 * Detection of dead connections: a ping is sent after `idleMs` without data and must be answered within
 * `pingTimeoutMs`.
 */
export interface Http2Liveness {
  readonly idleMs: number;
  readonly pingTimeoutMs: number;
}
/** Finds a dead apiserver behind a load balancer or a Service within 20 seconds, before a node counts as lost. */
export const defaultLiveness: Http2Liveness = { idleMs: 5_000, pingTimeoutMs: 10_000 };

/** Flow control window of a stream. Node's default costs one round trip for each 64 KiB of a long list. */
export const streamWindowBytes: number = 1 << 20;
const sessionWindowBytes = 1 << 24;

/** Sends all requests and watches of a client over one HTTP/2 session. */
export class Http2Transport implements Transport {
  readonly #server: string;
  readonly #session: ClientHttp2Session;
  #open = true;
  #retired = false;
  #streams = 0;

  constructor(server: string, session: ClientHttp2Session, liveness: Http2Liveness = defaultLiveness) {
    this.#server = server;
    this.#session = session;
    if (!session.connecting) session.setLocalWindowSize(sessionWindowBytes);
    else session.once('connect', () => session.setLocalWindowSize(sessionWindowBytes));
    // Callers get the failure from their streams. Without this listener an 'error' event would end the process.
    session.on('error', () => {
      this.#open = false;
    });
    session.on('goaway', () => {
      this.#open = false;
    });
    const stopPinging = startPings(session, liveness);
    session.on('close', () => {
      this.#open = false;
      stopPinging();
    });
  }

  get usable(): boolean {
    return this.#open && !this.#session.closed && !this.#session.destroyed;
  }

  get ended(): boolean {
    return this.#session.destroyed;
  }

  request(request: TransportRequest): Promise<TransportResponse> {
    return new Promise((resolve, reject) => {
      const { signal } = request;
      if (signal?.aborted) return reject(signal.reason);
      if (!this.#open) return reject(this.#notAcceptingError());
      let stream: ClientHttp2Stream;
      try {
        stream = this.#session.request(
          { [HTTP2_HEADER_METHOD]: request.method, [HTTP2_HEADER_PATH]: request.path, ...request.headers },
          { endStream: request.body === undefined },
        );
      } catch (error) {
        return reject(toConnectionError(this.#server, error, false));
      }
      this.#streams++;
      const abort = (): void => stream.close(NGHTTP2_CANCEL);
      signal?.addEventListener('abort', abort, { once: true });
      let failure: Error | undefined;
      let hasResponse = false;
      // The listener stays for the life of the stream. After the response, readers get the error from the stream
      // itself.
      stream.on('error', (error) => {
        failure = error;
      });
      stream.once('response', (headers) => {
        const status = headers[':status'] ?? 0;
        hasResponse = true;
        resolve({ status, headers, body: stream, complete: () => stream.rstCode === NGHTTP2_NO_ERROR });
      });
      stream.once('close', () => {
        this.#streams--;
        this.#closeIfUnused();
        signal?.removeEventListener('abort', abort);
        // Creating an Error with its stack trace is expensive, so it happens only if the caller still waits.
        if (!hasResponse) reject(signal?.aborted ? signal.reason : this.#streamError(stream, failure));
      });
      if (request.body !== undefined) stream.end(request.body);
    });
  }

  #closeIfUnused(): void {
    if (this.#retired && this.#streams === 0) this.#session.close();
  }

  #notAcceptingError(): ConnectionError {
    return new ConnectionError(this.#server, `${this.#server}: the connection accepts no more requests`, {
      sent: false,
    });
  }

  #streamError(stream: ClientHttp2Stream, failure: Error | undefined): ConnectionError {
    const isRefused = stream.rstCode === NGHTTP2_REFUSED_STREAM || stream.id === undefined;
    return toConnectionError(
      this.#server,
      failure ?? new Error('the server closed the stream without an answer'),
      !isRefused,
    );
  }

  /**
   * Rejects new requests, and closes the session after its last stream. Closing it earlier would stop the pings that
   * detect a dead watch.
   */
  retire(): void {
    this.#open = false;
    this.#retired = true;
    this.#closeIfUnused();
  }

  close(): void {
    this.#open = false;
    this.#session.destroy();
  }
}

/** Destroys a session whose peer sends no data and does not answer pings. @returns a function that stops the pings */
function startPings(session: ClientHttp2Session, liveness: Http2Liveness): () => void {
  let bytesRead = -1;
  let pingTimer: NodeJS.Timeout | undefined;
  const hasResponse = (): void => {
    clearTimeout(pingTimer);
    pingTimer = undefined;
  };
  const timer = setInterval(() => {
    if (session.destroyed) return clearInterval(timer);
    const read = session.socket?.bytesRead ?? 0;
    const isSilent = read === bytesRead;
    bytesRead = read;
    if (!isSilent || pingTimer !== undefined) return;
    pingTimer = setTimeout(() => {
      pingTimer = undefined;
      // Other data also proves that the peer is alive. The ping response may be queued behind a long list.
      if (session.destroyed || (session.socket?.bytesRead ?? 0) !== read) return;
      session.destroy(new Error(`no answer to an HTTP/2 ping within ${liveness.pingTimeoutMs} ms`));
    }, liveness.pingTimeoutMs);
    pingTimer.unref();
    if (!session.ping(hasResponse)) hasResponse();
  }, liveness.idleMs);
  timer.unref();
  return () => {
    clearInterval(timer);
    clearTimeout(pingTimer);
  };
}
