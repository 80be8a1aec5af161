import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import {
  acceptedVersionsHeader,
  ChannelSocket,
  selectChannelProtocol,
  selectProtocolVersion,
  parseOfferedProtocols,
  parseOfferedVersions,
  protocolVersionHeader,
  SpdyConnection,
  type ChannelProtocol,
  type SpdyStream,
  webSocketOptions,
} from '@wherry/streaming';
import { WebSocketServer } from 'ws';
import { HttpError } from './http-error.ts';

/** Maximum size of a WebSocket message, as in upstream. */
const maxMessageBytes = 32 << 20;

export type UpgradeKind = 'websocket' | 'spdy';

/**
 * Returns the protocol that the client requests in the header Upgrade.
 * @throws {HttpError} with the status code 400 if it is not supported
 */
export function upgradeKind(request: IncomingMessage): UpgradeKind {
  const wanted = (request.headers.upgrade ?? '').toLowerCase();
  if (wanted === 'websocket') return 'websocket';
  if (wanted === 'spdy/3.1') return 'spdy';
  throw new HttpError(
    400,
    `unable to upgrade: missing upgrade headers in request: Upgrade is ${JSON.stringify(request.headers.upgrade ?? '')}`,
  );
}

/** Upgrades HTTP connections to WebSocket or SPDY. */
export class Upgrader {
  readonly #webSockets = new WebSocketServer({
    ...webSocketOptions,
    maxPayload: maxMessageBytes,
    handleProtocols: (_offered, request) => this.#chosenProtocols.get(request) || false,
  });
  readonly #chosenProtocols = new WeakMap<IncomingMessage, string>();

  /**
   * Upgrades a connection to WebSocket.
   * @throws {HttpError} with the status code 400 if the client offers no supported protocol
   */
  webSocket(
    request: IncomingMessage,
    socket: Duplex,
    head: Buffer,
    served: readonly ChannelProtocol[],
    use: (channels: ChannelSocket, protocol: ChannelProtocol) => void,
  ): void {
    const offered = parseOfferedProtocols(request.headers['sec-websocket-protocol']);
    const protocol = selectChannelProtocol(offered, served);
    if (protocol === undefined) {
      const names = served.map(({ name }) => name).filter((name) => name !== '');
      throw new HttpError(
        400,
        `unable to upgrade: unable to negotiate protocol: client supports [${offered.join(' ')}], server accepts [${names.join(' ')}]`,
      );
    }
    this.#chosenProtocols.set(request, protocol.name);
    this.#webSockets.handleUpgrade(request, socket, head, (client) =>
      use(new ChannelSocket(client, protocol), protocol),
    );
  }

  /**
   * Upgrades a connection to SPDY.
   * @param defaultVersion protocol version for clients that offer none; if undefined, they are rejected
   * @throws {HttpError} with the status code 403 if the client offers no supported version
   */
  spdy(
    request: IncomingMessage,
    socket: Duplex,
    head: Buffer,
    served: readonly string[],
    defaultVersion: string | undefined,
    onStream: (stream: SpdyStream) => void,
  ): { connection: SpdyConnection; version: string } {
    const offered = parseOfferedVersions(request.headers[protocolVersionHeader]);
    const version = offered.length === 0 ? defaultVersion : selectProtocolVersion(offered, served);
    if (version === undefined) {
      const message = `unable to upgrade: unable to negotiate protocol: client supports [${offered.join(' ')}], server accepts [${served.join(' ')}]`;
      throw Object.assign(new HttpError(403, message), { headers: { [acceptedVersionsHeader]: served.join(', ') } });
    }
    const lines = ['HTTP/1.1 101 Switching Protocols', 'Connection: Upgrade', 'Upgrade: SPDY/3.1'];
    if (offered.length > 0) lines.push(`X-Stream-Protocol-Version: ${version}`);
    socket.write(`${lines.join('\r\n')}\r\n\r\n`);
    if (head.length > 0) socket.unshift(head);
    return { connection: new SpdyConnection('server', socket, onStream), version };
  }

  close(): void {
    for (const socket of this.#webSockets.clients) socket.terminate();
  }
}
