import type { Agent } from 'node:http';
import { WebSocket } from 'ws';
import type { TlsIdentity } from '../client-config.ts';
import { readErrorBody, responseError } from './response-error.ts';
import { toConnectionError, failedAfterConnect } from './transport.ts';

const handshakeTimeoutMs = 30_000;

/**
 * Opens a WebSocket on a separate connection. @throws {StatusError} if the server rejects the upgrade;
 * {ConnectionError}
 */
export function openWebSocket(
  url: URL,
  protocols: readonly string[],
  options: {
    tls: TlsIdentity;
    agent?: Agent | undefined;
    headers: Readonly<Record<string, string | string[]>>;
    signal?: AbortSignal | undefined;
  },
): Promise<WebSocket> {
  const { signal } = options;
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(signal.reason);
    const socket = new WebSocket(url, [...protocols], {
      // ws passes checkServerIdentity to Node, but declares another type for it.
      ...(options.tls as Omit<TlsIdentity, 'checkServerIdentity'>),
      agent: options.agent,
      headers: options.headers,
      handshakeTimeout: handshakeTimeoutMs,
      perMessageDeflate: false,
    });
    const abort = (): void => socket.terminate();
    signal?.addEventListener('abort', abort, { once: true });
    socket.once('close', () => signal?.removeEventListener('abort', abort));
    socket.on('error', (error) =>
      reject(signal?.aborted ? signal.reason : toConnectionError(url.origin, error, failedAfterConnect(error))),
    );
    socket.once('open', () => {
      // The first message may have arrived with the upgrade response. It is held back until the caller can add a
      // listener.
      socket.pause();
      resolve(socket);
      setImmediate(() => socket.resume());
    });
    socket.once('unexpected-response', (_request, response) => {
      void readErrorBody(response).then((body) => {
        reject(responseError(response.statusCode ?? 0, body));
        socket.terminate();
      });
    });
  });
}
