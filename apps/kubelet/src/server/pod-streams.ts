import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import {
  portForwardProtocol,
  portForwardProtocols,
  remoteCommandProtocols,
  spdyRemoteCommandProtocols,
} from '@wherry/streaming';
import type { ClientStreams, StreamOptions } from '../runtime/container-runtime.ts';
import { HttpError } from './http-error.ts';
import { forwardChannels, parseForwardedPorts, PortForwardPairs, type ForwardedPod } from './port-forward.ts';
import { createChannelSession, parseStreamOptions, SpdyStreams, type RemoteSession } from './remote-session.ts';
import { serveSession } from './session-status.ts';
import { upgradeKind, type Upgrader } from './upgrade.ts';

/** A request that asks for an upgrade of its connection. */
export interface StreamRequest {
  readonly upgrader: Upgrader;
  readonly request: IncomingMessage;
  readonly socket: Duplex;
  readonly head: Buffer;
  readonly query: URLSearchParams;
  /** Called if the session fails after the upgrade. */
  onError(error: unknown): void;
}

/** Serves exec or attach over WebSocket or SPDY. @param run can return the exit code of a command */
export function serveCommand(
  { upgrader, request, socket, head, query, onError }: StreamRequest,
  run: (options: StreamOptions, streams: ClientStreams) => Promise<number | void>,
): void {
  const options = parseStreamOptions(query);
  const serve = (session: RemoteSession): Promise<void> => serveSession(session, () => run(options, session));
  if (upgradeKind(request) === 'websocket') {
    upgrader.webSocket(request, socket, head, remoteCommandProtocols, (channels, protocol) => {
      serve(createChannelSession(channels, protocol, options)).catch(onError);
    });
    return;
  }
  const streams = new SpdyStreams();
  const versions = spdyRemoteCommandProtocols;
  const { connection, version } = upgrader.spdy(request, socket, head, versions, 'channel.k8s.io', streams.addStream);
  streams.session(connection, version, options).then(serve).catch(onError);
}

/** Serves port-forward over WebSocket or SPDY. */
export function servePortForward(
  { upgrader, request, socket, head, query, onError }: StreamRequest,
  pod: ForwardedPod,
): void {
  if (upgradeKind(request) === 'websocket') {
    const ports = parseForwardedPorts(query);
    upgrader.webSocket(request, socket, head, portForwardProtocols, (channels) => {
      forwardChannels(pod, ports, channels).catch(onError);
    });
    return;
  }
  upgrader.spdy(request, socket, head, [portForwardProtocol], undefined, new PortForwardPairs(pod).addStream);
}

/** Responds with an error instead of upgrading the connection. */
export function refuseUpgrade(socket: Duplex, error: unknown): void {
  const refusal: { code: number; headers?: object } = error instanceof HttpError ? error : { code: 500 };
  const { code, headers = {} } = refusal;
  const body = (error as Error).message;
  const lines = [
    `HTTP/1.1 ${code} Refused`,
    'content-type: text/plain; charset=utf-8',
    `content-length: ${Buffer.byteLength(body)}`,
    'connection: close',
    ...Object.entries(headers).map(([name, value]) => `${name}: ${String(value)}`),
  ];
  if (!socket.destroyed) socket.end(`${lines.join('\r\n')}\r\n\r\n${body}`);
}
