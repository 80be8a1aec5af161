import { connect as connectHttp2 } from 'node:http2';
import { isIP } from 'node:net';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import type { TlsIdentity } from '../client-config.ts';
import { Http2Transport, streamWindowBytes, type Http2Liveness } from './http2-transport.ts';
import { ConnectionError, toConnectionError, type Transport } from './transport.ts';

/** Time limits for a server that does not respond. */
export interface ConnectTiming {
  readonly connectTimeoutMs: number;
  readonly liveness: Http2Liveness;
}

/** Connects with HTTP/2 if the server supports it (ALPN), otherwise with HTTP/1.1. @throws {ConnectionError} */
export async function connect(server: URL, tls: TlsIdentity, timing: ConnectTiming): Promise<Transport> {
  if (server.protocol === 'http:') return connectHttp1(server, tls);
  const socket = await handshake(server, tls, timing.connectTimeoutMs);
  if (socket.alpnProtocol !== 'h2') {
    socket.destroy();
    return connectHttp1(server, tls);
  }
  const session = connectHttp2(server.origin, {
    createConnection: () => socket,
    settings: { initialWindowSize: streamWindowBytes, enablePush: false },
    // In megabytes. Node fails requests while more than this waits to be sent, and its default is 10.
    maxSessionMemory: 2_000,
  });
  return new Http2Transport(server.origin, session, timing.liveness);
}

async function connectHttp1(server: URL, tls: TlsIdentity): Promise<Transport> {
  const { Http1Transport } = await import('./http1-transport.ts');
  return new Http1Transport(server, tls);
}

function handshake(server: URL, tls: TlsIdentity, timeoutMs: number): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const host = server.hostname.replace(/^\[(.*)\]$/, '$1');
    const servername = tls.servername ?? (isIP(host) === 0 ? host : undefined);
    const socket = (tls.connectTls ?? connectTls)({
      host,
      port: server.port === '' ? 443 : Number(server.port),
      ...tls,
      ALPNProtocols: ['h2', 'http/1.1'],
      ...(servername === undefined ? {} : { servername }),
    });
    const timer = setTimeout(() => {
      const text = `${server.origin}: no TLS handshake within ${timeoutMs} ms`;
      socket.destroy(new ConnectionError(server.origin, text, { code: 'ETIMEDOUT', sent: false }));
    }, timeoutMs);
    const fail = (error: Error): void => {
      clearTimeout(timer);
      reject(toConnectionError(server.origin, error, false));
    };
    socket.once('error', fail);
    socket.once('secureConnect', () => {
      if (socket.destroyed) return;
      clearTimeout(timer);
      socket.removeListener('error', fail);
      socket.setNoDelay(true);
      socket.setKeepAlive(true, 30_000);
      resolve(socket);
    });
  });
}
