import type { Duplex, Readable, Writable } from 'node:stream';
import {
  ChannelSocket,
  channelNumbers,
  SpdyConnection,
  streamTypeHeader,
  type ChannelProtocol,
} from '@wherry/streaming';
import type { WebSocket } from 'ws';

export interface CommandStreams {
  stdin: boolean;
  stdout: boolean;
  stderr: boolean;
  tty: boolean;
}

/**
 * Forwards data between the WebSocket channels of a client and the SPDY streams of a kubelet. So kubelets do not have
 * to support the newest WebSocket protocol. Resolves when the command has ended, or when the client or the kubelet has
 * disconnected.
 */
export async function bridgeWebSocketToSpdy(
  client: WebSocket,
  protocol: ChannelProtocol,
  backend: Duplex,
  streams: CommandStreams,
  stopping: AbortSignal,
): Promise<void> {
  const channels = new ChannelSocket(client, protocol);
  // Created before the first await, because a client may send input together with the handshake.
  const input = streams.stdin ? ignoreErrors(channels.reader(channelNumbers.stdin)) : undefined;
  const sizes = streams.tty ? ignoreErrors(channels.reader(channelNumbers.resize)) : undefined;
  const spdy = new SpdyConnection('client', backend);
  const cut = () => client.terminate();
  stopping.addEventListener('abort', cut, { once: true });
  channels.onClose(() => {
    stopping.removeEventListener('abort', cut);
    spdy.destroy();
  });
  try {
    const open = async (type: string) => ignoreErrors(await spdy.open({ [streamTypeHeader]: type }));
    const error = await open('error');
    const stdin = input && (await open('stdin'));
    const stdout = streams.stdout ? await open('stdout') : undefined;
    const stderr = streams.stderr && !streams.tty ? await open('stderr') : undefined;
    const resize = sizes && (await open('resize'));
    // An empty message on the first output channel signals that the streams are open.
    const empty = Buffer.alloc(0);
    if (stdout) channels.send(channelNumbers.stdout, empty);
    else if (stderr) channels.send(channelNumbers.stderr, empty);
    else channels.send(channelNumbers.error, empty);
    if (input && stdin) input.pipe(stdin).resume();
    if (sizes && resize) sizes.pipe(resize).resume();
    const outputs: [Duplex, number][] = [[error, channelNumbers.error]];
    if (stdout) outputs.push([stdout, channelNumbers.stdout]);
    if (stderr) outputs.push([stderr, channelNumbers.stderr]);
    await Promise.all(outputs.map(([from, to]) => copyToEnd(from, channels.writer(to))));
    // kubectl takes a session that ends without a status for a success.
    if (!error.readableDidRead) throw new Error('the connection to the kubelet ended before the command');
    channels.close();
  } catch (error) {
    const status = {
      kind: 'Status',
      apiVersion: 'v1',
      metadata: {},
      status: 'Failure',
      reason: 'InternalError',
      code: 500,
    };
    const message = `Internal error occurred: ${(error as Error).message}`;
    channels.send(channelNumbers.error, Buffer.from(JSON.stringify({ ...status, message })));
    channels.close();
  } finally {
    spdy.close();
  }
}

/** Copies a stream. Resolves when everything is sent or one of the streams is closed. */
function copyToEnd(from: Duplex, to: Writable): Promise<void> {
  return new Promise((resolve) => {
    to.once('finish', resolve)
      .once('close', resolve)
      .once('error', () => resolve());
    from.once('close', resolve);
    from.once('end', () => from.off('close', resolve));
    // The apiserver only reads from the output streams.
    from.end();
    from.pipe(to);
  });
}

/**
 * Ignores errors of a stream. They occur if the client or the kubelet disconnects, and then the stream is also closed.
 */
function ignoreErrors<T extends Readable>(stream: T): T {
  return stream.on('error', () => undefined);
}
