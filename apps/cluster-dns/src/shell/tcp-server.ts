import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { withLengthPrefix } from '../core/encode.ts';
import type { Resolver } from './resolver.ts';
import type { DnsServer, ListenOptions } from './udp-server.ts';

export interface TcpLimits {
  readonly maxConnections: number;
  /** Time without data after which a connection is closed. */
  readonly idleMs: number;
  /**
   * Maximum number of pending questions for each connection. Further questions are only read after a response was sent.
   */
  readonly maxPendingQuestions: number;
}

const defaults: TcpLimits = { maxConnections: 1_000, idleMs: 10_000, maxPendingQuestions: 64 };

/** Serves DNS over TCP. Responses may be sent in a different order than the questions of a connection (RFC 7766). */
export async function listenTcp(
  resolver: Pick<Resolver, 'answer'>,
  options: ListenOptions,
  limits: TcpLimits = defaults,
): Promise<DnsServer> {
  const connections = new Set<Socket>();
  const server = createServer({ noDelay: true, allowHalfOpen: true }, (socket) => {
    connections.add(socket);
    socket.once('close', () => connections.delete(socket));
    serve(socket, resolver, limits, options.onError);
  });
  server.maxConnections = limits.maxConnections;
  await once(server.listen(options.port, options.host), 'listening');
  server.on('error', options.onError);
  return {
    port: (server.address() as AddressInfo).port,
    [Symbol.asyncDispose]: () =>
      new Promise((resolve) => {
        server.close(() => resolve());
        for (const socket of connections) socket.destroy();
      }),
  };
}

function serve(
  socket: Socket,
  resolver: Pick<Resolver, 'answer'>,
  limits: TcpLimits,
  onError: (error: Error) => void,
): void {
  let received = Buffer.alloc(0);
  let pendingQuestions = 0;
  let inputEnded = false;
  socket.setTimeout(limits.idleMs, () => socket.destroy());
  // Errors are ignored, because a client that still needs an answer repeats its question.
  socket.on('error', () => socket.destroy());

  const sendResponse = (response: Buffer | undefined): void => {
    pendingQuestions--;
    // The message was no query, so the rest of the data is probably invalid too.
    if (response === undefined) return void socket.destroy();
    if (!socket.writable) return;
    socket.write(withLengthPrefix(response));
  };
  /** Whether the server must stop reading, because the client has too many pending questions or unread responses. */
  const mustPause = (): boolean =>
    socket.destroyed || pendingQuestions >= limits.maxPendingQuestions || socket.writableNeedDrain;
  const read = (): void => {
    while (!mustPause() && received.length >= 2) {
      const length = received.readUInt16BE(0);
      if (received.length < length + 2) break;
      const message = received.subarray(2, length + 2);
      received = received.subarray(length + 2);
      pendingQuestions++;
      resolver.answer(message, 'tcp').then(sendResponse).then(read).catch(closeAfterError);
    }
    if (mustPause()) socket.pause();
    else socket.resume();
    if (inputEnded && pendingQuestions === 0 && !mustPause()) socket.end();
  };
  const closeAfterError = (error: Error): void => {
    onError(error);
    socket.destroy();
  };
  socket.on('drain', read);
  socket.on('end', () => {
    inputEnded = true;
    read();
  });
  socket.on('data', (chunk) => {
    received = Buffer.concat([received, chunk]);
    read();
  });
}
