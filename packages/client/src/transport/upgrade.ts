import type { Agent, IncomingHttpHeaders } from 'node:http';
import { request as httpsRequest } from 'node:https';
import type { Duplex } from 'node:stream';
import type { TlsIdentity } from '../client-config.ts';
import { readErrorBody, responseError } from './response-error.ts';
import { toConnectionError, failedAfterConnect } from './transport.ts';

// A static import of node:http also loads Node's WebSocket client, which takes 13 MB and 28 ms.
const { request: httpRequest } = process.getBuiltinModule('node:http');

const handshakeTimeoutMs = 30_000;

/** A connection after its upgrade to another protocol. The socket is paused until the caller reads from it. */
export interface Upgraded {
  readonly socket: Duplex;
  readonly headers: IncomingHttpHeaders;
}

/**
 * Opens a separate HTTP/1.1 connection, because HTTP/2 has no upgrades, and upgrades it to `protocol`.
 * @throws {StatusError} if the server rejects the upgrade; {ConnectionError}
 */
export function openUpgrade(
  url: URL,
  protocol: string,
  options: {
    tls?: TlsIdentity;
    agent?: Agent | undefined;
    method?: string | undefined;
    headers: Readonly<Record<string, string | string[]>>;
    signal?: AbortSignal | undefined;
  },
): Promise<Upgraded> {
  const { signal } = options;
  const start = url.protocol === 'https:' ? httpsRequest : httpRequest;
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(signal.reason);
    const request = start(url, {
      ...(url.protocol === 'https:' ? options.tls : {}),
      // The global agent would reuse the socket for other requests.
      agent: options.agent ?? false,
      method: options.method ?? 'POST',
      headers: { ...options.headers, connection: 'Upgrade', upgrade: protocol, 'content-length': 0 },
    });
    const timer = setTimeout(() => request.destroy(new Error('no answer to the upgrade')), handshakeTimeoutMs);
    const abort = (): void => void request.destroy();
    signal?.addEventListener('abort', abort, { once: true });
    const cleanUp = (): void => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', abort);
    };
    request.once('upgrade', (response, socket, head) => {
      cleanUp();
      if (head.length > 0) socket.unshift(head);
      resolve({ socket, headers: response.headers });
    });
    request.once('response', (response) => {
      void readErrorBody(response).then((body) => {
        cleanUp();
        const code = response.statusCode ?? 0;
        if (code >= 400) return reject(responseError(code, body));
        reject(new Error(`unable to upgrade connection: the server answered ${code}`));
      });
    });
    request.on('error', (error) => {
      cleanUp();
      reject(signal?.aborted ? signal.reason : toConnectionError(url.origin, error, failedAfterConnect(error)));
    });
    request.end();
  });
}
