import type { ClientRequest } from 'node:http';
import type { Socket } from 'node:net';
import { connect } from 'node:tls';
import { type BackendEndpoint, hostAndPort } from '../streaming/connector.ts';

/**
 * Time limit for the TCP handshake. Linux sends three SYN packets in this time, so a single lost packet causes no
 * error.
 */
const connectTimeoutMs = 4_000;
/** Time limit for the TLS handshake of a request, as in upstream. */
const defaultHandshakeTimeoutMs = 10_000;
/**
 * Time limit for the TLS handshake of a check. It is longer than the limit for requests, so that a busy server does not
 * count as gone.
 */
const checkHandshakeTimeoutMs = 30_000;
/** Time without a response after which the server of a request is checked. Most responses arrive much earlier. */
const firstCheckMs = 1_000;
const nextChecksMs = 15_000;

type Place = Pick<BackendEndpoint, 'address' | 'port'>;

/**
 * Ends requests whose server is gone. A host or pod that disappears closes no connections, so requests on them would
 * wait for their whole time limit. Upstream checks its connections with HTTP/2 pings. HTTP/1.1 has none, so this class
 * opens a new connection to the server instead. Requests to the same server share one check.
 */
export class ConnectionCheck {
  readonly #running = new Map<string, Promise<Error | undefined>>();

  /** Limits the time to connect, and checks the server regularly until the response is complete. */
  guard(sent: ClientRequest, place: Place): ClientRequest {
    let timer: NodeJS.Timeout | undefined;
    let isOver = false;
    const checkIn = (delayMs: number): void => {
      timer = setTimeout(() => {
        void this.#check(place).then((problem) => {
          if (isOver) return;
          if (problem === undefined) checkIn(nextChecksMs);
          else sent.destroy(problem);
        });
      }, delayMs);
    };
    sent.once('socket', (socket) => {
      if (socket.connecting) limitConnect(socket, place, defaultHandshakeTimeoutMs);
      checkIn(firstCheckMs);
    });
    return sent.once('close', () => {
      isOver = true;
      clearTimeout(timer);
    });
  }

  /** Resolves with an error if the server does not answer. */
  #check(place: Place): Promise<Error | undefined> {
    const key = hostAndPort({ host: place.address, port: place.port });
    const running = this.#running.get(key) ?? checkServer(place).finally(() => this.#running.delete(key));
    this.#running.set(key, running);
    return running;
  }
}

function checkServer(place: Place): Promise<Error | undefined> {
  const { promise, resolve } = Promise.withResolvers<Error | undefined>();
  const socket = connect({ host: place.address, port: place.port, rejectUnauthorized: false });
  limitConnect(socket, place, checkHandshakeTimeoutMs);
  socket.once('secureConnect', () => resolve(undefined));
  // A server that refuses connections may still complete its last requests. If it is gone, its host resets their
  // connections.
  socket.once('error', (error) => resolve(isUnreachableError(error) ? error : undefined));
  return promise.finally(() => socket.destroy());
}

/** Destroys a connection that is not established in time. The error messages are those of Go. */
function limitConnect(socket: Socket, { address, port }: Place, handshakeTimeoutMs: number): void {
  const fail = (message: string) => () => socket.destroy(Object.assign(new Error(message), { code: 'ETIMEDOUT' }));
  const connectMessage = `dial tcp ${hostAndPort({ host: address, port })}: i/o timeout`;
  let timer = setTimeout(fail(connectMessage), connectTimeoutMs);
  const done = (): void => clearTimeout(timer);
  socket.once('connect', () => {
    done();
    timer = setTimeout(fail('net/http: TLS handshake timeout'), handshakeTimeoutMs);
  });
  socket.once('secureConnect', done).once('close', done);
}

/** Whether an error means that the host does not respond at all. A host that refuses connections still exists. */
export function isUnreachableError({ code = '' }: NodeJS.ErrnoException): boolean {
  return ['ETIMEDOUT', 'EHOSTUNREACH', 'ENETUNREACH', 'EHOSTDOWN'].includes(code);
}
