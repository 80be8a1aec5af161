import { once } from 'node:events';
import { rm } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import {
  Server,
  ServerCredentials,
  type sendUnaryData,
  type ServerUnaryCall,
  type ServerWritableStream,
} from '@grpc/grpc-js';
import { decode, encode } from './codec.ts';
import { toServiceError } from './error.ts';
import type { Decoded, Input, Method, Methods, Service } from './schema.ts';

type Unary<Q, R> = (request: Q) => R | Promise<R>;
/**
 * The stream ends when the promise resolves. The signal is aborted when the client has gone. `drained` waits for a
 * client that reads slowly.
 */
type Streaming<Q, R> = (
  request: Q,
  send: (response: R) => void,
  signal: AbortSignal,
  drained: () => Promise<void>,
) => Promise<void>;

/** A call without a handler fails with the status Unimplemented. */
export type Handlers<M extends Methods> = {
  readonly [K in keyof M]?: M[K] extends { readonly isStream: boolean }
    ? Streaming<Decoded<M[K]['request']>, Input<M[K]['response']>>
    : Unary<Decoded<M[K]['request']>, Input<M[K]['response']>>;
};

/**
 * Serves services on a Unix socket. A handler throws a GrpcError to choose the status; other errors are Internal.
 *
 * @example
 * using server = new GrpcServer().add(identityService, { Probe: () => ({ ready: { value: true } }) });
 * await server.listen('/csi/csi.sock');
 */
export class GrpcServer implements Disposable {
  readonly #server = new Server({ 'grpc.enable_channelz': 0 });
  readonly #injector = this.#server.createConnectionInjector(ServerCredentials.createInsecure());
  readonly #sockets = new Set<Socket>();
  readonly #listener = createServer((socket) => this.accept(socket));

  add<M extends Methods>(service: Service<M>, handlers: Handlers<M>): this {
    for (const [name, handler] of Object.entries(handlers)) {
      const { request, response, isStream } = service.methods[name] as Method;
      this.#server.register(
        `/${service.name}/${name}`,
        isStream
          ? streamHandler(handler as Streaming<unknown, unknown>)
          : unaryHandler(handler as Unary<unknown, unknown>),
        (value) => encode(response, value),
        (data) => decode(request, data),
        isStream ? 'serverStream' : 'unary',
      );
    }
    return this;
  }

  /** Listens on a path, and replaces the socket that an earlier process has left there. */
  async listen(path: string): Promise<void> {
    await rm(path, { force: true });
    await once(this.#listener.listen(path), 'listening');
  }

  /** Serves a connection that the caller has accepted. */
  accept(socket: Socket): void {
    this.#sockets.add(socket.once('close', () => this.#sockets.delete(socket)));
    this.#injector.injectConnection(socket);
  }

  /** Ends all calls and removes the socket. */
  [Symbol.dispose](): void {
    if (this.#listener.listening) this.#listener.close();
    this.#server.forceShutdown();
    for (const socket of this.#sockets) socket.destroy();
  }
}

function unaryHandler(handler: Unary<unknown, unknown>) {
  return ({ request }: ServerUnaryCall<unknown, unknown>, reply: sendUnaryData<unknown>): void => {
    Promise.try(handler, request).then(
      (response) => reply(null, response),
      (error: unknown) => reply(toServiceError(error)),
    );
  };
}

function streamHandler(handler: Streaming<unknown, unknown>) {
  return (stream: ServerWritableStream<unknown, unknown>): void => {
    const gone = new AbortController();
    stream.once('cancelled', () => gone.abort());
    const drained = async (): Promise<void> => {
      if (stream.writableNeedDrain) await once(stream, 'drain', { signal: gone.signal });
    };
    Promise.try(handler, stream.request, (response: unknown) => void stream.write(response), gone.signal, drained).then(
      () => stream.end(),
      (error: unknown) => stream.emit('error', toServiceError(error)),
    );
  };
}
