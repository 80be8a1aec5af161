import { once } from 'node:events';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { internalError, StatusError } from '@wherry/apimachinery';
import type { Clock } from '@wherry/client';
import type { MetricsApi } from '@wherry/metrics-server/api';
import type { ClusterCredentials } from '../credentials.ts';
import { MemoryNetwork } from '../memory-network.ts';
import type { SimulationState } from '../nodes/simulated-nodes.ts';
import type { Programs } from '../programs/programs.ts';
import { sendLog } from './simulated-logs.ts';
import { createMetricsApi } from './simulated-metrics.ts';

/**
 * Serves the logs, the streams and the metrics API of all simulated nodes on 127.0.0.1. It accepts only the apiserver, which has
 * authorized each request.
 */
export class NodeServer implements AsyncDisposable {
  readonly #resources = new AsyncDisposableStack();
  readonly #clock: Clock;
  readonly #source = Promise.withResolvers<{ readonly state: SimulationState; readonly metrics: MetricsApi }>();
  /** Serves exec, attach, port-forward and the proxies. */
  programs: Programs | undefined;
  port = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  readonly #handle = (request: IncomingMessage, response: ServerResponse): void => {
    this.#answer(request, response).catch((error: unknown) => sendError(request, response, error));
  };

  async listen({ serving, frontProxy }: ClusterCredentials): Promise<void> {
    const tls = { ...serving, ca: frontProxy.ca, requestCert: true, rejectUnauthorized: true };
    // The command of exec is in the URL.
    const server = createServer({ ...tls, maxHeaderSize: 1 << 20 }, this.#handle);
    const upgraded = new Set<Duplex>();
    server.on('upgrade', (request, socket, head) => {
      upgraded.add(socket);
      socket.on('error', () => socket.destroy()).once('close', () => upgraded.delete(socket));
      if (this.programs === undefined) socket.destroy();
      this.programs?.serveStream(request, socket, head).catch((error: Error) => socket.destroy(error));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    this.port = (server.address() as AddressInfo).port;
    this.#resources.defer(async () => {
      const closed = once(server.close(), 'close');
      server.closeAllConnections();
      for (const socket of upgraded) socket.destroy();
      await closed;
    });
  }

  listenInMemory({ nodeServer }: MemoryNetwork): void {
    nodeServer.listen(this.#handle);
    this.port = MemoryNetwork.nodePort;
    this.#resources.defer(() => nodeServer.close());
  }

  /** Begins to answer. The apiserver needs the port before the nodes exist. */
  serve(state: SimulationState): void {
    this.#source.resolve({ state, metrics: createMetricsApi(state, this.#clock) });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#resources.disposeAsync();
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    // An apiserver with stored data checks the metrics API at once. A refusal would delay the start until its next check.
    const { state, metrics } = await this.#source.promise;
    const url = new URL(request.url ?? '/', 'https://node');
    if (isForLog(request)) return sendLog(state, url, response, this.#clock.epochMs());
    const body = metrics.answer(request.method ?? 'GET', url, request.headers.accept);
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  }
}

function isForLog({ url = '' }: IncomingMessage): boolean {
  return url.startsWith('/containerLogs/');
}

function sendError(request: IncomingMessage, response: ServerResponse, error: unknown): void {
  if (response.headersSent) return void response.destroy();
  const { status } = error instanceof StatusError ? error : internalError((error as Error).message);
  // A kubelet answers with plain text.
  const [type, body] = isForLog(request)
    ? ['text/plain', status.message]
    : ['application/json', JSON.stringify(status)];
  response.writeHead(status.code ?? 500, { 'content-type': type }).end(body);
}
