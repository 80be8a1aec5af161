import { Client, credentials, type ServiceError } from '@grpc/grpc-js';
import { decode, encode } from './codec.ts';
import { GrpcError } from './error.ts';
import type { Decoded, Input, Method, Methods, Service } from './schema.ts';

/** Called after each call that is no stream. */
export type CallObserver = (method: string, seconds: number, error: GrpcError | undefined) => void;

const channelOptions = {
  'grpc.initial_reconnect_backoff_ms': 100,
  'grpc.max_reconnect_backoff_ms': 1_000,
  // Otherwise, a new client would share the failed connection of an earlier one, and wait for its next attempt.
  'grpc.use_local_subchannel_pool': 1,
  'grpc.enable_http_proxy': 0,
  'grpc.enable_retries': 0,
  'grpc.enable_channelz': 0,
};

/**
 * Calls one service on a Unix socket, or at `dns:HOST:PORT` without TLS. It connects when needed, also after the server has restarted.
 *
 * @example
 * using runtime = new GrpcClient('unix:///run/containerd/containerd.sock', runtimeService, 10_000);
 * const { runtimeName } = await runtime.call('Version', {});
 */
export class GrpcClient<M extends Methods> implements Disposable {
  readonly #client: Client;
  readonly #service: Service<M>;
  readonly #timeoutMs: number;
  readonly #observe: CallObserver | undefined;

  /** @param timeoutMs the default deadline of calls */
  constructor(endpoint: string, service: Service<M>, timeoutMs: number, observe?: CallObserver) {
    this.#client = new Client(endpoint, credentials.createInsecure(), {
      ...channelOptions,
      // The path of a socket is not a valid authority.
      ...(endpoint.startsWith('dns:') ? {} : { 'grpc.default_authority': 'localhost' }),
      'grpc.max_receive_message_length': service.maxResponseBytes ?? 4 << 20,
    });
    this.#service = service;
    this.#timeoutMs = timeoutMs;
    this.#observe = observe;
  }

  /** @throws {GrpcError} */
  call<K extends keyof M & string>(
    name: K,
    request: Input<M[K]['request']>,
    timeoutMs: number = this.#timeoutMs,
    signal?: AbortSignal,
  ): Promise<Decoded<M[K]['response']>> {
    const beganMs = performance.now();
    const options = { deadline: Date.now() + timeoutMs };
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const cancel = (): void => call.cancel();
      const call = this.#client.makeUnaryRequest(...this.#describe(name), request, options, (failure, response) => {
        signal?.removeEventListener('abort', cancel);
        const error = failure ? GrpcError.from(failure) : undefined;
        this.#observe?.(name, (performance.now() - beganMs) / 1000, error);
        if (error === undefined) resolve(response);
        else reject(error);
      });
      signal?.addEventListener('abort', cancel);
    });
  }

  /**
   * Opens a stream of responses. Resolves when the server ends it, or when the signal is aborted.
   * @throws {GrpcError}
   */
  follow<K extends keyof M & string>(
    name: K,
    request: Input<M[K]['request']>,
    received: (response: Decoded<M[K]['response']>) => void,
    signal: AbortSignal,
  ): Promise<void> {
    if (signal.aborted) return Promise.resolve();
    const stream = this.#client.makeServerStreamRequest(...this.#describe(name), request);
    const cancel = (): void => stream.cancel();
    signal.addEventListener('abort', cancel, { once: true });
    return new Promise<void>((resolve, reject) => {
      stream.on('data', received).once('end', resolve);
      stream.once('error', (error: ServiceError) => (signal.aborted ? resolve() : reject(GrpcError.from(error))));
    }).finally(() => signal.removeEventListener('abort', cancel));
  }

  [Symbol.dispose](): void {
    this.#client.close();
  }

  #describe(name: string): [path: string, encode: (value: unknown) => Buffer, decode: (data: Buffer) => unknown] {
    const { request, response } = this.#service.methods[name] as Method;
    return [`/${this.#service.name}/${name}`, (value) => encode(request, value), (data) => decode(response, data)];
  }
}
