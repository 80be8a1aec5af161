import type { Duplex, Readable, Writable } from 'node:stream';
import {
  forwardedPortHeader,
  requestIdHeader,
  streamTypeHeader,
  type ChannelSocket,
  type SpdyStream,
} from '@wherry/streaming';
import { HttpError } from './http-error.ts';
import { RuntimeError } from '../runtime/runtime-error.ts';

/** Connects to a port on localhost of the pod. */
export type DialPod = (port: number) => Promise<Duplex>;

export interface ForwardedPod {
  readonly name: string;
  readonly uid: string;
  readonly dial: DialPod;
}

const pairTimeoutMs = 30_000;
const maxPorts = 100;

/**
 * Serves port-forward over SPDY. The client opens two streams for each connection, one for data and one for errors.
 * Both have the same request id.
 */
export class PortForwardPairs {
  readonly #pod: ForwardedPod;
  readonly #unpairedStreams = new Map<string, { stream: SpdyStream; timer: NodeJS.Timeout }>();

  constructor(pod: ForwardedPod) {
    this.#pod = pod;
  }

  readonly addStream = (stream: SpdyStream): void => {
    // The stream closes after an error, which ends the connection.
    stream.on('error', () => undefined);
    const {
      [streamTypeHeader]: type = '',
      [requestIdHeader]: id = '',
      [forwardedPortHeader]: text = '',
    } = stream.headers;
    const port = portOf(text);
    if ((type !== 'data' && type !== 'error') || port === undefined) {
      stream.destroy();
      return;
    }
    const other = this.#unpairedStreams.get(id);
    if (other === undefined) {
      const timer = setTimeout(() => {
        this.#unpairedStreams.delete(id);
        stream.destroy();
      }, pairTimeoutMs);
      this.#unpairedStreams.set(id, { stream, timer });
      stream.once('close', () => {
        if (this.#unpairedStreams.get(id)?.stream !== stream) return;
        clearTimeout(timer);
        this.#unpairedStreams.delete(id);
      });
      return;
    }
    clearTimeout(other.timer);
    this.#unpairedStreams.delete(id);
    const [data, error] = type === 'data' ? [stream, other.stream] : [other.stream, stream];
    if (data.headers[streamTypeHeader] === error.headers[streamTypeHeader]) {
      data.destroy();
      error.destroy();
      return;
    }
    error.resume();
    void forwardPort(this.#pod, port, data, data, error).finally(() => data.destroy());
  };
}

/**
 * Parses the ports in the query of a port-forward request over WebSocket.
 * @throws {HttpError} with the status code 400 if a port is invalid
 */
export function parseForwardedPorts(query: URLSearchParams): number[] {
  const texts = query.getAll('port');
  if (texts.length === 0) throw new HttpError(400, 'query parameter "port" is required');
  const ports: number[] = [];
  for (const text of texts.flatMap((list) => list.split(','))) {
    if (text === '') throw new HttpError(400, 'query parameter "port" cannot be empty');
    const port = portOf(text);
    if (port === undefined) throw new HttpError(400, `unable to parse ${JSON.stringify(text)} as a port`);
    ports.push(port);
  }
  if (ports.length > maxPorts) throw new HttpError(400, 'too many ports');
  return ports;
}

/**
 * Serves port-forward over WebSocket. Each port has one connection and two channels, one for data and one for errors.
 * The first message on each channel is the port number.
 */
export async function forwardChannels(
  pod: ForwardedPod,
  ports: readonly number[],
  socket: ChannelSocket,
): Promise<void> {
  await Promise.all(
    ports.map(async (port, i) => {
      const data = i * 2;
      const error = i * 2 + 1;
      const input = socket.reader(data);
      const head = Buffer.alloc(2);
      head.writeUInt16LE(port);
      for (const to of [data, error]) socket.send(to, head);
      await forwardPort(pod, port, input, socket.writer(data), socket.writer(error));
    }),
  );
  socket.close();
}

/**
 * Forwards one connection until both directions have ended. If the connection fails, the reason is written to `error`.
 */
async function forwardPort(
  pod: ForwardedPod,
  port: number,
  input: Readable,
  output: Writable | Duplex,
  error: Writable,
): Promise<void> {
  // The client may have closed this stream, and then cannot receive an error message.
  error.on('error', () => undefined);
  try {
    const socket = await pod.dial(port);
    await connectStreams(socket, input, output);
  } catch (failure) {
    const reason = (failure as Error).message;
    if (!error.destroyed) error.write(`error forwarding port ${port} to pod ${pod.name}, uid ${pod.uid}: ${reason}`);
  }
  await new Promise<void>((resolve) => {
    if (error.destroyed) return resolve();
    error.once('close', resolve);
    error.end(resolve);
  });
}

/**
 * Connects the client's streams to the socket. If the pod resets the connection, the streams end without an error,
 * because kubectl would close all other connections too after an error.
 */
function connectStreams(socket: Duplex, input: Readable, output: Writable): Promise<void> {
  return new Promise((resolve, reject) => {
    // The connection to the pod ends when the client disconnects.
    for (const stream of new Set<Readable | Writable>([input, output])) {
      stream.on('error', () => socket.destroy());
      stream.once('close', () => {
        if (!input.readableEnded || !output.writableFinished) socket.destroy();
      });
    }
    // The socket closes after an error.
    socket.on('error', (error) => error instanceof RuntimeError && reject(error));
    socket.once('close', () => resolve());
    if (input.destroyed) socket.destroy();
    input.pipe(socket);
    socket.pipe(output);
  });
}

function portOf(text: string): number | undefined {
  const port = /^\d{1,5}$/.test(text) ? Number(text) : 0;
  return port >= 1 && port <= 65_535 ? port : undefined;
}
