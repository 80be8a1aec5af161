import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { joinHostPort, waitForAbort } from '@wherry/basics';
import type { RestClient } from '@wherry/client';
import {
  portForwardProtocol,
  forwardedPortHeader,
  protocolVersionHeader,
  requestIdHeader,
  SpdyConnection,
  streamTypeHeader,
} from '@wherry/streaming';
import { CliError } from '@wherry/command-line';
import type { ForwardedPort, ListenAddress } from './ports.ts';

export interface PortForwardRequest {
  /** Path of a pod's `portforward` subresource. */
  readonly path: string;
  readonly ports: readonly ForwardedPort[];
  readonly addresses: readonly ListenAddress[];
  readonly signal: AbortSignal;
  out(text: string): void;
  err(text: string): void;
}

/** Listens on local ports and forwards every connection to the pod, until the signal is aborted. */
export async function forwardPorts(client: RestClient, request: PortForwardRequest): Promise<void> {
  const { signal } = request;
  const { socket, headers } = await client
    .upgrade(request.path, 'SPDY/3.1', { headers: { [protocolVersionHeader]: portForwardProtocol }, signal })
    .catch((error: unknown) => {
      throw new CliError(`error upgrading connection: ${(error as Error).message}`);
    });
  const agreed = headers[protocolVersionHeader];
  if (agreed !== portForwardProtocol) {
    socket.destroy();
    throw new CliError(
      `unable to negotiate protocol: client supports "${portForwardProtocol}", server returned ${JSON.stringify(agreed ?? '')}`,
    );
  }
  const disconnected = new Promise<never>((_resolve, reject) => {
    socket.once('close', () => reject(new CliError('lost connection to pod')));
  });
  // The race below reports the error. Until then, it must not be an unhandled rejection.
  disconnected.catch(() => undefined);
  const connection = new SpdyConnection('client', socket);
  const servers: Server[] = [];
  try {
    await listenOnAll(connection, request, servers);
    await Promise.race([disconnected, waitForAbort(signal)]);
  } finally {
    for (const server of servers) server.close();
    connection.destroy();
  }
}

async function listenOnAll(connection: SpdyConnection, request: PortForwardRequest, servers: Server[]): Promise<void> {
  const { ports, addresses, out, err } = request;
  const requests = { count: 0 };
  let listening = 0;
  for (const port of ports) {
    const errors: string[] = [];
    const ok = { optional: false, all: true };
    let { local } = port;
    for (const { address, optional } of addresses) {
      try {
        const server = await listen(address, local);
        servers.push(server);
        // If the system chose the port, all addresses use the same one.
        local = (server.address() as AddressInfo).port;
        out(`Forwarding from ${joinHostPort(address, local)} -> ${port.remote}\n`);
        const at = { local, remote: port.remote };
        server.on('connection', (socket) => void handleConnection(connection, socket, at, requests, request));
        if (optional) ok.optional = true;
      } catch (error) {
        errors.push(
          `unable to create listener: Error listen ${address.includes(':') ? 'tcp6' : 'tcp4'} ${joinHostPort(address, local)}: ${listenErrorText(error)}`,
        );
        if (!optional) ok.all = false;
      }
    }
    const needsOptional = addresses.some(({ optional }) => optional);
    if (ok.all && (ok.optional || !needsOptional)) listening++;
    else
      err(
        `Unable to listen on port ${local}: Listeners failed to create with the following errors: [${errors.join(' ')}]\n`,
      );
  }
  if (listening === 0) {
    const list = ports.map(({ local, remote }) => `{${local} ${remote}}`).join(' ');
    throw new CliError(`unable to listen on any of the requested ports: [${list}]`);
  }
}

function listenErrorText(error: unknown): string {
  const { code = '', message } = error as NodeJS.ErrnoException;
  if (code === 'EADDRINUSE') return 'bind: address already in use';
  if (code === 'EACCES') return 'bind: permission denied';
  if (code === 'EADDRNOTAVAIL') return 'bind: cannot assign requested address';
  return message;
}

function listen(address: string, port: number): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer({ allowHalfOpen: true });
    server.once('error', reject);
    server.listen({ host: address, port, ipv6Only: address.includes(':') }, () => {
      server.off('error', reject);
      resolve(server);
    });
  });
}

async function handleConnection(
  connection: SpdyConnection,
  socket: Socket,
  port: ForwardedPort,
  requests: { count: number },
  { out, err }: PortForwardRequest,
): Promise<void> {
  out(`Handling connection for ${port.local}\n`);
  socket.on('error', () => socket.destroy());
  const headers = { [forwardedPortHeader]: String(port.remote), [requestIdHeader]: String(requests.count++) };
  try {
    const errors = await connection.open({ ...headers, [streamTypeHeader]: 'error' });
    errors.end();
    const errorText = text(errors);
    // `errorText` is awaited after the data, so an early error must not be an unhandled rejection.
    errorText.catch(() => undefined);
    const data = await connection.open({ ...headers, [streamTypeHeader]: 'data' });
    const upload = pipeline(socket, data, { end: true });
    // kubectl closes the connection as soon as the pod does, even if the client still sends data.
    upload.catch(() => undefined);
    // The local client may disconnect at any time. Errors of the pod arrive on the error stream.
    await pipeline(data, socket).catch(() => undefined);
    data.destroy();
    const message = await errorText.catch(() => '');
    if (message === '') return;
    err(`error: an error occurred forwarding ${port.local} -> ${port.remote}: ${message}\n`);
    connection.destroy();
  } catch (error) {
    if (!connection.closed)
      err(`error: error creating stream for port ${port.local} -> ${port.remote}: ${(error as Error).message}\n`);
  } finally {
    socket.destroy();
  }
}
