import { type IncomingMessage, STATUS_CODES } from 'node:http';
import type { Duplex } from 'node:stream';
import { StatusError } from '@wherry/apimachinery';
import type { RestClient } from '@wherry/client';
import { type Credentials, keyProtocol, readProtocols } from '../credential-headers.ts';
import { pick } from './forward-request.ts';
import { relayStream, streamProtocols } from './relay-stream.ts';

const webSocketHeaders = ['sec-websocket-key', 'sec-websocket-version', 'sec-websocket-extensions'] as const;

export interface UpgradeTarget {
  readonly path: string;
  readonly credentials: Credentials;
  readonly socket: Duplex;
  /** Data of the connection that arrived together with the request. */
  readonly head: Buffer;
}

/**
 * Connects a WebSocket of the page with the apiserver, for exec, attach and port-forward. Sockets with one of
 * streamProtocols get the response of an ordinary request instead.
 */
export async function forwardUpgrade(
  client: RestClient,
  request: IncomingMessage,
  target: UpgradeTarget,
): Promise<void> {
  const { path, credentials, socket, head } = target;
  // The key must not reach the apiserver, which can forward the protocols to a pod.
  const protocols = readProtocols(request.headers).filter((name) => !name.startsWith(keyProtocol));
  const offered = protocols.length === 0 ? {} : { 'sec-websocket-protocol': protocols.join(', ') };
  const protocol = protocols.find((name) => Object.hasOwn(streamProtocols, name));
  if (protocol !== undefined) return relayStream(client, request, { ...target, protocol });
  try {
    const upstream = await client.upgrade(path, 'websocket', {
      method: 'GET',
      headers: { ...pick(request.headers, webSocketHeaders), ...offered, ...credentials },
    });
    upstream.socket.on('error', () => socket.destroy());
    upstream.socket.once('close', () => socket.destroy());
    socket.once('close', () => upstream.socket.destroy());
    const headers = pick(upstream.headers, [
      'connection',
      'upgrade',
      'sec-websocket-accept',
      'sec-websocket-protocol',
      ...webSocketHeaders,
    ]);
    const lines = Object.entries(headers).map(([name, value]) => `${name}: ${String(value)}\r\n`);
    socket.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join('')}\r\n`);
    if (head.length > 0) upstream.socket.write(head);
    socket.pipe(upstream.socket).pipe(socket);
  } catch (error) {
    rejectUpgrade(socket, error instanceof StatusError ? error.code : 502, (error as Error).message);
  }
}

/** Answers a request for an upgrade with an error. */
export function rejectUpgrade(socket: Duplex, code: number, message: string): void {
  const body = `${message}\n`;
  const headers = [
    `HTTP/1.1 ${code} ${STATUS_CODES[code] ?? ''}`,
    'content-type: text/plain; charset=utf-8',
    `content-length: ${Buffer.byteLength(body)}`,
    'connection: close',
  ];
  socket.end(`${headers.join('\r\n')}\r\n\r\n${body}`);
}
