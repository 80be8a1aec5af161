import type { Socket } from 'node:net';
import { unescape } from 'node:querystring';
import { SocksClient } from 'socks';
import { endpointOf } from './handshake.ts';

/** Opens a connection to a server through a SOCKS5 proxy. */
export async function openSocksTunnel(proxy: URL, server: URL, timeoutMs: number): Promise<Socket> {
  const { socket } = await SocksClient.createConnection({
    command: 'connect',
    proxy: { ...endpointOf(proxy), type: 5, userId: unescape(proxy.username), password: unescape(proxy.password) },
    destination: endpointOf(server),
    timeout: timeoutMs,
  });
  return socket.setNoDelay(true);
}
