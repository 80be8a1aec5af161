import { isIP, type Socket } from 'node:net';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import type { TlsIdentity } from '../client-config.ts';
import { ConnectionError, toConnectionError } from './transport.ts';

interface HandshakeOptions {
  readonly timeoutMs: number;
  /** The protocols to offer with ALPN. */
  readonly protocols: string[];
  /** A connection through a proxy, to use instead of a new one. */
  readonly tunnel?: Socket | undefined;
}

const defaultPorts: Readonly<Record<string, number>> = { 'http:': 80, 'https:': 443, 'socks5:': 1080 };

/** Opens a TLS connection and verifies the server. @throws {ConnectionError} */
export function handshake(
  server: URL,
  tls: TlsIdentity,
  { timeoutMs, protocols, tunnel }: HandshakeOptions,
): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const { host, port } = endpointOf(server);
    const servername = tls.servername ?? (isIP(host) === 0 ? host : undefined);
    const socket = (tls.connectTls ?? connectTls)({
      host,
      port,
      ...(tunnel && { socket: tunnel }),
      ...tls,
      ALPNProtocols: protocols,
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

export function endpointOf({ protocol, hostname, port }: URL): { host: string; port: number } {
  return { host: hostname.replace(/^\[(.*)\]$/, '$1'), port: Number(port || defaultPorts[protocol]) };
}
