import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { webSocketOptions } from '@wherry/streaming';
import { WebSocketServer, type WebSocket } from 'ws';

/** Maximum size of a message. It is larger than a SPDY frame, and than the input that kubectl sends at once. */
const maxMessageBytes = 4 * 1024 * 1024;

const chosen = new WeakMap<IncomingMessage, string>();
const server = new WebSocketServer({
  ...webSocketOptions,
  clientTracking: false,
  maxPayload: maxMessageBytes,
});
server.on('headers', (headers, request) => {
  const protocol = chosen.get(request);
  if (protocol !== undefined) headers.push(`Sec-WebSocket-Protocol: ${protocol}`);
});

/**
 * Accepts a WebSocket handshake with one of the protocols that the client offers. Rejects if the handshake is
 * malformed.
 */
export function acceptWebSocket(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  protocol: string,
): Promise<WebSocket> {
  if (protocol !== '') chosen.set(request, protocol);
  // The protocol is already chosen. ws would reject that of port-forward, because its name contains a slash.
  delete request.headers['sec-websocket-protocol'];
  return new Promise((resolve, reject) => {
    const onClose = () => reject(new Error('the client has disconnected'));
    socket.once('close', onClose);
    // If the handshake is malformed, ws sends an error and closes the connection.
    server.handleUpgrade(request, socket, head, (client) => {
      socket.off('close', onClose);
      client.on('error', () => client.terminate());
      resolve(client);
    });
  });
}
