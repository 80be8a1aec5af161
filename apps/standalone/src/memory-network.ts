import type { ClientRequest } from 'node:http';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { ApiserverOptions, BackendRequest } from '@wherry/apiserver';
import type { ClientConfig, TransportRequest } from '@wherry/client';
import { MemoryServer } from '@wherry/client/memory-server';

/** Connects the clients, the apiserver and the node server of one cluster without sockets. */
export class MemoryNetwork {
  /** Nothing listens on the port of the node server. It only tells this server from other backends. */
  static readonly nodePort = 10_250;
  readonly nodeServer: MemoryServer = new MemoryServer();
  readonly #apiserver = new MemoryServer();

  /** The name in the URL is reserved (RFC 2606), so a client that ignores `connect` reaches no other server. */
  readonly clientConfig = {
    servers: ['https://cluster.invalid'],
    connect: () => this.#apiserver.connect(),
  } satisfies ClientConfig;

  readonly apiserverOptions: Pick<ApiserverOptions, 'listen' | 'openBackend'> = {
    listen: (handler) => {
      this.#apiserver.listen(handler);
      return { port: 443, close: async () => this.#apiserver.close() };
    },
    openBackend: ({ address, port }, request) =>
      address === '127.0.0.1' && port === MemoryNetwork.nodePort ? openRequest(this.nodeServer, request) : undefined,
  };
}

/**
 * Returns the part of Node's ClientRequest that the apiserver uses: a stream for the body, and the event `response`.
 */
export function openRequest(
  server: Pick<MemoryServer, 'connect'>,
  { method, path, headers, signal }: Partial<BackendRequest>,
): ClientRequest {
  const sent = new PassThrough({ autoDestroy: false });
  const send = async (): Promise<void> => {
    const request = { method, path, headers, signal, body: await buffer(sent) } as TransportRequest;
    const connection = await server.connect();
    sent.once('close', () => connection.close());
    const { status: statusCode, headers: received, body } = await connection.request(request);
    body.once('close', () => sent.destroy());
    sent.emit('response', Object.assign(body, { statusCode, headers: received }));
  };
  send().catch((error: Error) => sent.destroy(error));
  return sent as unknown as ClientRequest;
}
