import type { OutgoingHttpHeaders } from 'node:http';
import {
  Http2ServerRequest,
  Http2ServerResponse,
  type Http2Session,
  type SecureServerOptions,
  type ServerHttp2Session,
  type ServerHttp2Stream,
} from 'node:http2';
import type { TLSSocket } from 'node:tls';

/** Maximum size of the URL and the headers of a request, as in upstream. Selectors make long URLs. */
export const maxHeaderBytes = 1024 * 1024;
/** Maximum number of headers, as in upstream. An impersonated user has one for each group. */
export const maxHeaders = 16_384;
/** Time within which a client must start HTTP/2, or send the headers of an HTTP/1.1 request. */
export const headersTimeoutMs = 10_000;
/** Node refills the window of a connection when data arrives, so it only limits the data in transit. */
const connectionWindowBytes = 8 * 1024 * 1024;

const sockets = new WeakMap<Http2Session, TLSSocket>();

/** Prepares a new HTTP/2 connection. */
export function openSession(session: ServerHttp2Session): void {
  const timer = setTimeout(() => session.destroy(), headersTimeoutMs).unref();
  session.once('remoteSettings', () => clearTimeout(timer));
  session.once('connect', (_session, socket) => {
    sockets.set(session, socket as TLSSocket);
    if (!session.destroyed) session.setLocalWindowSize(connectionWindowBytes);
  });
}

/** Removes the differences between Node's requests over HTTP/2 and HTTP/1.1 that concern the handlers. */
class Request extends Http2ServerRequest {
  /**
   * The socket of the connection, for which the client's certificate is parsed once. Node would return a new proxy for
   * each request, which also loses the client's address when the request is cancelled.
   */
  override readonly socket: TLSSocket;

  constructor(...given: ConstructorParameters<typeof Http2ServerRequest>) {
    super(...given);
    this.socket = sockets.get(this.stream.session!)!;
    const authority = this.headers[':authority'];
    if (authority !== undefined) this.headers.host = authority;
    // Node would end the body of a cancelled request as if it were complete.
    this.on('aborted', () => this.destroy());
  }
}

/** Does the same for responses. */
class Response extends Http2ServerResponse<Request> {
  constructor(stream: ServerHttp2Stream) {
    super(stream);
    // Node does not close the response to a HEAD request that the client cancels.
    if (this.req.method === 'HEAD') stream.once('close', () => this.writableEnded || this.emit('close'));
    if (!stream.endAfterHeaders) stream.once('finish', () => this.#refuseRestOfBody());
  }

  /** Node would announce trailers, which delay the end of every response by an iteration of the event loop. */
  override writeHead(status: number, headers?: unknown): this {
    this.statusCode = status;
    if (!this.destroyed) this.stream.respond({ ...(headers as OutgoingHttpHeaders), ':status': status });
    return this;
  }

  /** Without an error, Node would reset the stream with NO_ERROR, and clients would take the response for complete. */
  override destroy(error?: Error): this {
    super.destroy(error ?? new Error('the response was aborted'));
    return this;
  }

  /** Stops a client that still sends its body after the response. Its handler would otherwise wait forever. */
  #refuseRestOfBody(): void {
    const { req: request, stream } = this;
    if (request.readableEnded || !this.writableEnded) return;
    request.destroy();
    setImmediate(() => {
      stream.removeAllListeners('data').resume();
      stream.close();
    });
  }
}

// Node's types declare this property, but its responses over HTTP/2 do not have it.
Object.defineProperty(Response.prototype, 'destroyed', {
  get(this: Response) {
    return this.stream.closed || this.stream.destroyed;
  },
});

/** The limits of an HTTP/2 connection. nghttp2 itself limits floods of CONTINUATION, PING and invalid frames. */
export const http2Options = {
  settings: {
    maxConcurrentStreams: 1_000,
    // A client may send this much of a body before it is read, as in upstream: 250 MiB on all streams together.
    initialWindowSize: 256 * 1024,
    maxHeaderListSize: maxHeaderBytes,
  },
  maxHeaderListPairs: maxHeaders,
  // A client that cancels more streams at once, and after that in each second, is disconnected (CVE-2023-44487).
  streamResetBurst: 1_000,
  streamResetRate: 33,
  // In megabytes. Node refuses new streams while more than this waits to be sent, and its default is 10. Each stream may
  // hold the largest object.
  maxSessionMemory: 2_000,
  Http2ServerRequest: Request,
  Http2ServerResponse: Response,
} satisfies SecureServerOptions<never, never, typeof Request, typeof Response>;
