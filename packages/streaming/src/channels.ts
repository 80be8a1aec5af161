import { Readable, Writable } from 'node:stream';
import type { WebSocket } from 'ws';
import { splitIntoMessages } from './message-size.ts';
import { lingerMs } from './spdy/connection.ts';

/** Options for servers of channels. By default, ws gives a slow client only 30 seconds for the rest of the output. */
export const webSocketOptions = { noServer: true, perMessageDeflate: false, closeTimeout: lingerMs };

/** Channel numbers of the streams of exec and attach. */
export const channelNumbers = { stdin: 0, stdout: 1, stderr: 2, error: 3, resize: 4 } as const;

/** First byte of a message that closes a channel, in protocol v5. The second byte is the number of the channel. */
const closeMessage = 255;
const maxChannels = 255;
const channelBufferBytes = 256 * 1024;

export interface ChannelProtocol {
  /** Name of the WebSocket subprotocol; empty for clients that request none. */
  readonly name: string;
  readonly base64: boolean;
  /**
   * Whether the error channel carries a metav1.Status. In older protocols, it carries an error message, or nothing
   * after a success.
   */
  readonly status: boolean;
  /** Whether the client can close a single channel, such as standard input. */
  readonly close: boolean;
}

const channelProtocol = (name: string, base64: boolean, status: boolean, close = false): ChannelProtocol => ({
  name,
  base64,
  status,
  close,
});

/** Protocols of exec and attach, newest first. Clients that request no protocol get the last one. */
export const remoteCommandProtocols: readonly ChannelProtocol[] = [
  channelProtocol('v5.channel.k8s.io', false, true, true),
  channelProtocol('v4.channel.k8s.io', false, true),
  channelProtocol('v4.base64.channel.k8s.io', true, true),
  channelProtocol('channel.k8s.io', false, false),
  channelProtocol('base64.channel.k8s.io', true, false),
  channelProtocol('', false, false),
];

export const portForwardProtocols: readonly ChannelProtocol[] = [
  channelProtocol('v4.channel.k8s.io', false, true),
  channelProtocol('v4.base64.channel.k8s.io', true, true),
  channelProtocol('', false, true),
];

/** Parses a Sec-WebSocket-Protocol header. */
export function parseOfferedProtocols(header: string | undefined): string[] {
  return (header ?? '')
    .split(',')
    .map((name) => name.trim())
    .filter((name) => name !== '');
}

/**
 * Selects the first protocol in the client's list that the server supports, as upstream. Returns undefined if there is
 * none.
 */
export function selectChannelProtocol(
  offered: readonly string[],
  served: readonly ChannelProtocol[],
): ChannelProtocol | undefined {
  if (offered.length === 0) return served.find(({ name }) => name === '');
  for (const name of offered) {
    const found = served.find((protocol) => protocol.name === name);
    if (found) return found;
  }
  return undefined;
}

/** Carries several streams over one WebSocket. The first byte of each message is the channel number. */
export class ChannelSocket {
  readonly #socket: WebSocket;
  readonly #protocol: ChannelProtocol;
  readonly #readers = new Map<number, Readable>();
  readonly #fullReaders = new Set<Readable>();
  #isClosing = false;

  constructor(socket: WebSocket, protocol: ChannelProtocol) {
    this.#socket = socket;
    this.#protocol = protocol;
    socket.on('message', (data) => this.#receive(Buffer.isBuffer(data) ? data : Buffer.from(data as ArrayBuffer)));
    socket.on('error', () => socket.terminate());
    socket.once('close', () => {
      for (const reader of this.#readers.values()) reader.destroy();
    });
  }

  get closed(): boolean {
    return this.#socket.readyState !== this.#socket.OPEN;
  }

  onClose(listener: () => void): void {
    if (this.closed) listener();
    else this.#socket.once('close', listener);
  }

  /**
   * Returns a stream with the data received on a channel. It ends when the peer closes the channel, and is destroyed
   * when the WebSocket closes. Call this directly after the constructor, because data for a channel without a reader is
   * dropped.
   */
  reader(channelNumber: number): Readable {
    const reader = new Readable({
      highWaterMark: channelBufferBytes,
      read: () => this.#resumeIfDrained(reader),
      destroy: (error, done) => {
        this.#readers.delete(channelNumber);
        this.#resumeIfDrained(reader);
        done(error);
      },
    });
    this.#readers.set(channelNumber, reader);
    return reader;
  }

  writer(channelNumber: number): Writable {
    return new Writable({
      write: (chunk: Buffer, _encoding, done) => {
        const pieces = splitIntoMessages(chunk);
        for (const piece of pieces) this.send(channelNumber, piece, piece === pieces.at(-1) ? done : undefined);
      },
    });
  }

  /** Closes one channel. This has no effect in protocols before v5, which cannot close a single channel. */
  end(channelNumber: number): void {
    if (this.#protocol.close) this.#transmit(Buffer.from([closeMessage, channelNumber]), () => undefined);
  }

  send(channelNumber: number, data: Buffer, onSent: () => void = () => undefined): void {
    const { base64 } = this.#protocol;
    if (base64) this.#transmit(`${String.fromCharCode(48 + channelNumber)}${data.toString('base64')}`, onSent);
    else this.#transmit(Buffer.concat([Buffer.from([channelNumber]), data]), onSent);
  }

  close(code = 1000): void {
    this.#socket.close(code);
    // The answer of the peer comes after its unread input, which is dropped from now on.
    this.#isClosing = true;
    this.#socket.resume();
  }

  #transmit(message: Buffer | string, onSent: () => void): void {
    if (this.closed) return onSent();
    // The error is ignored, because the WebSocket closes after a failed write.
    this.#socket.send(message, { binary: typeof message !== 'string' }, () => onSent());
  }

  #receive(message: Buffer): void {
    if (message.length === 0 || this.#isClosing) return;
    const { base64, close } = this.#protocol;
    const first = message[0]!;
    if (close && first === closeMessage) {
      const ended = message.length > 1 ? this.#readers.get(message[1]!) : undefined;
      // The reader is removed, so that later messages of a faulty peer on this channel are dropped.
      this.#readers.delete(message[1] ?? closeMessage);
      ended?.push(null);
      return;
    }
    const from = base64 ? first - 48 : first;
    if (from < 0 || from >= maxChannels) return;
    const reader = this.#readers.get(from);
    if (reader === undefined || message.length === 1) return;
    const data = base64 ? Buffer.from(message.toString('latin1', 1), 'base64') : message.subarray(1);
    if (reader.push(data)) return;
    this.#fullReaders.add(reader);
    this.#socket.pause();
  }

  #resumeIfDrained(reader: Readable): void {
    if (this.#fullReaders.delete(reader) && this.#fullReaders.size === 0) this.#socket.resume();
  }
}
