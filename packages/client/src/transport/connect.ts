import { connect as connectHttp2 } from 'node:http2';
import type { TlsIdentity } from '../client-config.ts';
import { handshake } from './handshake.ts';
import { Http2Transport, streamWindowBytes, type Http2Liveness } from './http2-transport.ts';
import type { Transport } from './transport.ts';

/** Time limits for a server that does not respond. */
export interface ConnectTiming {
  readonly connectTimeoutMs: number;
  readonly liveness: Http2Liveness;
}

/** Connects with HTTP/2 if the server supports it (ALPN), otherwise with HTTP/1.1. @throws {ConnectionError} */
export async function connect(server: URL, tls: TlsIdentity, timing: ConnectTiming, proxy?: URL): Promise<Transport> {
  if (server.protocol === 'http:') return connectHttp1(server, tls, proxy);
  const timeoutMs = timing.connectTimeoutMs;
  const tunnel = proxy && (await (await import('./proxy.ts')).openTunnel(proxy, server, tls, timeoutMs));
  const socket = await handshake(server, tls, { timeoutMs, protocols: ['h2', 'http/1.1'], tunnel });
  if (socket.alpnProtocol !== 'h2') {
    socket.destroy();
    return connectHttp1(server, tls, proxy);
  }
  const session = connectHttp2(server.origin, {
    createConnection: () => socket,
    settings: { initialWindowSize: streamWindowBytes, enablePush: false },
    // In megabytes. Node fails requests while more than this waits to be sent, and its default is 10.
    maxSessionMemory: 2_000,
  });
  return new Http2Transport(server.origin, session, timing.liveness);
}

async function connectHttp1(server: URL, tls: TlsIdentity, proxy: URL | undefined): Promise<Transport> {
  const { Http1Transport } = await import('./http1-transport.ts');
  return new Http1Transport(server, tls, proxy);
}
