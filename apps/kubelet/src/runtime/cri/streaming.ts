import { Duplex, type Readable, Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { openUpgrade } from '@wherry/client';
import {
  forwardedPortHeader,
  portForwardProtocol,
  protocolVersionHeader,
  requestIdHeader,
  SpdyConnection,
  streamTypeHeader,
} from '@wherry/streaming';
import type { ClientStreams } from '../container-runtime.ts';
import { RuntimeError } from '../runtime-error.ts';
import { writeToClient } from '../write-to-client.ts';

const maxErrorLength = 64 * 1024;

interface SessionStatus {
  readonly status?: string;
  readonly message?: string;
  readonly details?: { readonly causes?: readonly { readonly reason: string; readonly message: string }[] };
}

/** Connects a client to an exec or attach session on the streaming server of the runtime. Returns the exit code. */
export async function runSession(
  url: string,
  wanted: { readonly stdin: boolean; readonly stdout: boolean; readonly stderr: boolean; readonly tty: boolean },
  client: ClientStreams,
): Promise<number> {
  const connection = await connect(url, 'v4.channel.k8s.io');
  const disconnect = (): void => connection.destroy();
  client.disconnected.addEventListener('abort', disconnect, { once: true });
  try {
    client.disconnected.throwIfAborted();
    const open = (type: string, isWanted = true) =>
      isWanted ? openStream(connection, { [streamTypeHeader]: type }) : undefined;
    const [error, stdin, stdout, stderr, resize] = await Promise.all([
      open('error'),
      open('stdin', wanted.stdin),
      open('stdout', wanted.stdout),
      open('stderr', wanted.stderr),
      open('resize', wanted.tty),
    ]);
    if (stdin) client.stdin?.pipe(stdin).resume();
    if (resize)
      client.onResize(({ width, height }) => void resize.write(JSON.stringify({ Width: width, Height: height })));
    const [status] = await Promise.all([readText(error), copy(stdout, client.stdout), copy(stderr, client.stderr)]);
    return exitCodeOf(status);
  } finally {
    client.disconnected.removeEventListener('abort', disconnect);
    connection.close();
  }
}

/** Opens a connection to a port of a sandbox. The stream fails with a RuntimeError if the runtime cannot connect. */
export async function forwardPort(url: string, port: number): Promise<Duplex> {
  const connection = await connect(url, portForwardProtocol);
  const open = (type: string) =>
    openStream(connection, { [streamTypeHeader]: type, [forwardedPortHeader]: String(port), [requestIdHeader]: '0' });
  const [error, data] = await Promise.all([open('error'), open('data')]).catch((failure: unknown) => {
    connection.destroy();
    throw failure;
  });
  const reason = readText(error);
  async function* received(): AsyncGenerator<Buffer> {
    yield* chunksOf(data);
    // The runtime also reports a connection that the pod has reset, which is no failure of the forwarding.
    const message = (await reason).replace(/^error forwarding port \d+ to pod \w+, uid [^:]*: /, '');
    if (message.includes('failed to connect')) throw new RuntimeError(message);
  }
  // The runtime may reset the data stream before the reason is read, so that reset must not close the result at once.
  const sent = new Writable({
    write: (chunk: Buffer, _encoding, done) => void data.write(chunk, () => done()),
    final: (done) => void data.end(() => done()),
  });
  const socket = Duplex.from({ readable: received(), writable: sent });
  socket.once('end', () => (data.destroyed ? socket.destroy() : data.once('close', () => socket.destroy())));
  return socket.once('close', () => connection.close());
}

async function connect(url: string, protocol: string): Promise<SpdyConnection> {
  const { socket } = await openUpgrade(new URL(url), 'SPDY/3.1', {
    headers: { [protocolVersionHeader]: protocol },
  });
  const connection = new SpdyConnection('client', socket);
  socket.resume();
  return connection;
}

async function openStream(connection: SpdyConnection, headers: Record<string, string>): Promise<Duplex> {
  // A stream fails only together with its connection. The session then ends without a status.
  return (await connection.open(headers)).on('error', () => undefined);
}

/** Yields the data of a stream until it ends, or until its connection is lost. */
async function* chunksOf(stream: Readable): AsyncGenerator<Buffer> {
  try {
    yield* stream.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_STREAM_PREMATURE_CLOSE') throw error;
  }
}

async function copy(from: Readable | undefined, to: Writable | undefined): Promise<void> {
  if (from !== undefined) for await (const chunk of chunksOf(from)) await writeToClient(to, chunk);
}

async function readText(stream: Duplex | undefined): Promise<string> {
  if (stream === undefined) return '';
  let text = '';
  stream.end().on('data', (chunk: Buffer) => {
    text = (text + chunk.toString()).slice(0, maxErrorLength);
  });
  // If the connection is lost, the text is incomplete, which the callers notice.
  await finished(stream, { writable: false }).catch(() => undefined);
  return text;
}

function exitCodeOf(text: string): number {
  if (text === '') throw new Error('the container runtime has closed the connection');
  const { status, message, details } = JSON.parse(text) as SessionStatus;
  if (status === 'Success') return 0;
  const exitCode = details?.causes?.find(({ reason }) => reason === 'ExitCode')?.message;
  if (exitCode !== undefined) return Number(exitCode);
  throw new RuntimeError(message?.replace(/^Internal error occurred: (error executing command in container: )?/, ''));
}
