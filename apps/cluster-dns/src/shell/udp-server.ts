import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { isIPv6 } from 'node:net';
import type { Resolver } from './resolver.ts';

export interface DnsServer extends AsyncDisposable {
  readonly port: number;
}

export interface ListenOptions {
  readonly host: string;
  /** Port to listen on. 0 selects a free port. */
  readonly port: number;
  readonly onError: (error: Error) => void;
}

/**
 * Size of the kernel's receive buffer, for bursts of questions. Questions that do not fit are lost, and clients repeat
 * them.
 */
const receiveBufferBytes = 4 * 1_024 * 1_024;

/** Serves DNS over UDP. @throws {Error} if the port is in use */
export async function listenUdp(resolver: Pick<Resolver, 'answer'>, options: ListenOptions): Promise<DnsServer> {
  const socket = createSocket(isIPv6(options.host) ? 'udp6' : 'udp4');
  socket.bind(options.port, options.host);
  await once(socket, 'listening');
  socket.setRecvBufferSize(receiveBufferBytes);
  socket.on('error', options.onError);
  let isOpen = true;
  // Errors after the server was closed are expected and not reported.
  const sent = (error: Error | null): void => {
    if (error !== null && isOpen) options.onError(error);
  };
  socket.on('message', (message, from) => {
    // A forged message may have the source port 0, to which no response can be sent.
    if (from.port === 0) return;
    const send = (response: Buffer | undefined): void => {
      if (response !== undefined && isOpen) socket.send(response, from.port, from.address, sent);
    };
    resolver.answer(message, 'udp').then(send).catch(options.onError);
  });
  return {
    port: socket.address().port,
    [Symbol.asyncDispose]: () =>
      new Promise((resolve) => {
        isOpen = false;
        socket.close(() => resolve());
      }),
  };
}
