import type { Readable, Writable } from 'node:stream';
import {
  sendsStatusObject,
  channelNumbers,
  streamTypeHeader,
  TerminalSizeReader,
  type ChannelProtocol,
  type ChannelSocket,
  type SpdyConnection,
  type SpdyStream,
  type TerminalSize,
} from '@wherry/streaming';
import type { ClientStreams, StreamOptions } from '../runtime/container-runtime.ts';
import { HttpError } from './http-error.ts';

/**
 * The streams between a client and a command in a container. They are independent of the protocol (WebSocket or SPDY).
 */
export interface RemoteSession extends ClientStreams {
  /** Sends the final status and closes the connection. */
  finish(status: SessionStatus): Promise<void>;
}

/** A metav1.Status, which is sent to the client at the end of a session. */
export interface SessionStatus {
  readonly status: 'Success' | 'Failure';
  readonly message?: string;
  readonly [field: string]: unknown;
}

const creationTimeoutMs = 30_000;

/**
 * Parses the query parameters input, output, error and tty of the kubelet's API.
 * @throws {HttpError} with the status code 400 if no stream is requested
 */
export function parseStreamOptions(query: URLSearchParams): StreamOptions {
  const isSet = (name: string): boolean => ['1', 'true'].includes(query.get(name) ?? '');
  const tty = isSet('tty');
  // A terminal has only one output stream, which includes standard error.
  const options = { input: isSet('input'), output: isSet('output'), error: isSet('error') && !tty, tty };
  if (!options.input && !options.output && !options.error)
    throw new HttpError(400, 'you must specify at least 1 of stdin, stdout, stderr');
  return options;
}

/** Creates a session over the channels of a WebSocket. */
export function createChannelSession(
  socket: ChannelSocket,
  protocol: ChannelProtocol,
  options: StreamOptions,
): RemoteSession {
  const disconnected = new AbortController();
  socket.onClose(() => disconnected.abort());
  const sizes = socket.reader(channelNumbers.resize);
  const error = socket.writer(channelNumbers.error);
  // As in upstream, an empty message tells the client that the session is open.
  socket.send(firstOutputChannel(options), Buffer.alloc(0));
  return {
    stdin: options.input ? ignoreErrors(socket.reader(channelNumbers.stdin)) : undefined,
    stdout: options.output ? socket.writer(channelNumbers.stdout) : undefined,
    stderr: options.error ? socket.writer(channelNumbers.stderr) : undefined,
    disconnected: disconnected.signal,
    onResize: (listener) => readSizes(sizes, listener),
    async finish(outcome) {
      await sendOutcome(error, outcome, protocol.status);
      socket.close();
    },
  };
}

/** Collects the SPDY streams that the client opens for exec or attach. */
export class SpdyStreams {
  readonly #streams = new Map<string, SpdyStream>();
  readonly #changed: (() => void)[] = [];

  readonly addStream = (stream: SpdyStream): void => {
    const type = stream.headers[streamTypeHeader] ?? '';
    if (!['error', 'stdin', 'stdout', 'stderr', 'resize'].includes(type) || this.#streams.has(type)) {
      stream.destroy();
      return;
    }
    this.#streams.set(type, ignoreErrors(stream));
    for (const changed of this.#changed) changed();
  };

  /** Waits until the client has opened all streams that `options` requires. Rejects after a time limit. */
  async session(connection: SpdyConnection, version: string, options: StreamOptions): Promise<RemoteSession> {
    const hasResizeStream = options.tty && !['channel.k8s.io', 'v2.channel.k8s.io'].includes(version);
    const wanted = [
      'error',
      ...(options.input ? ['stdin'] : []),
      ...(options.output ? ['stdout'] : []),
      ...(options.error ? ['stderr'] : []),
      ...(hasResizeStream ? ['resize'] : []),
    ];
    await new Promise<void>((resolve, reject) => {
      const check = (): void => {
        if (!wanted.every((type) => this.#streams.has(type))) return;
        clearTimeout(timer);
        resolve();
      };
      const timer = setTimeout(
        () => reject(new Error('timed out waiting for client to create streams')),
        creationTimeoutMs,
      );
      this.#changed.push(check);
      check();
    });
    const disconnected = new AbortController();
    const error = this.#streams.get('error')!;
    error.once('close', () => disconnected.abort());
    // The client sends no data on these streams. If it did, unread data would block the connection, so it is discarded.
    for (const type of ['error', 'stdout', 'stderr']) this.#streams.get(type)?.resume();
    const [stdin, stdout, stderr, sizes] = ['stdin', 'stdout', 'stderr', 'resize'].map((type) =>
      this.#streams.get(type),
    );
    return {
      stdin: options.input ? stdin : undefined,
      stdout: options.output ? stdout : undefined,
      stderr: options.error ? stderr : undefined,
      disconnected: disconnected.signal,
      onResize: (listener) => {
        if (sizes !== undefined) readSizes(sizes, listener);
      },
      async finish(outcome) {
        await Promise.all([
          stdout && endStream(stdout),
          stderr && endStream(stderr),
          sendOutcome(error, outcome, sendsStatusObject(version)),
        ]);
        connection.close();
      },
    };
  }
}

function readSizes(from: Readable, listener: (size: TerminalSize) => void): void {
  const reader = new TerminalSizeReader();
  ignoreErrors(from).on('data', (chunk: Buffer) => {
    for (const size of reader.read(chunk)) listener(size);
  });
}

/**
 * Sends the final status as a metav1.Status. Older protocol versions, for which `asStatus` is false, send only the
 * error message, or nothing after a success.
 */
async function sendOutcome(error: Writable, outcome: SessionStatus, asStatus: boolean): Promise<void> {
  const text = outcome.status === 'Success' ? '' : (outcome.message ?? 'failed');
  const message = asStatus ? JSON.stringify(outcome) : text;
  if (message !== '' && !error.destroyed) error.write(message);
  await endStream(error);
}

function endStream(stream: Writable): Promise<void> {
  return new Promise((resolve) => {
    if (stream.destroyed) return resolve();
    stream.once('close', resolve).once('error', () => resolve());
    stream.end(resolve);
  });
}

/** Ignores errors of a stream, because `disconnected` already reports that the client is gone. */
function ignoreErrors<T extends Readable>(stream: T): T {
  return stream.on('error', () => undefined);
}

function firstOutputChannel(requested: { readonly output: boolean; readonly error: boolean }): number {
  if (requested.output) return channelNumbers.stdout;
  if (requested.error) return channelNumbers.stderr;
  return channelNumbers.error;
}
