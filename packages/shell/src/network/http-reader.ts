import { splitOnce } from '../kernel/bytes.ts';
import type { Socket } from '../kernel/streams.ts';
import { header, type Headers, parseHeader } from './http-message.ts';

export const maxHeadBytes = 32 * 1024;

/** The message is malformed, too large or incomplete. */
export class InvalidMessage extends Error {}

/**
 * Reads one request or response. Each failure, also that of the socket, is an InvalidMessage.
 *
 *     message = FIRST-LINE { NAME ":" VALUE } EMPTY-LINE body
 *     body    = BYTES | { HEX-LENGTH BYTES } "0"
 *
 * The second kind of body belongs to `Transfer-Encoding: chunked`, and has a line break after each part.
 */
export class MessageReader {
  receivedBytes = 0;
  readonly #socket: Socket;
  readonly #signal: AbortSignal;
  readonly #maxBytes: number;
  #buffer = '';

  constructor(socket: Socket, signal: AbortSignal, maxBytes: number) {
    this.#socket = socket;
    this.#signal = signal;
    this.#maxBytes = maxBytes;
  }

  async head(): Promise<{ firstLine: string; headers: Headers }> {
    const firstLine = await this.#line();
    if (!firstLine.includes('HTTP/')) throw new InvalidMessage();
    const headers: [string, string][] = [];
    let headBytes = firstLine.length;
    for (;;) {
      const line = await this.#line();
      if (line === '') return { firstLine, headers };
      headBytes += line.length;
      if (headBytes > maxHeadBytes || !line.includes(':')) throw new InvalidMessage();
      headers.push(parseHeader(line));
    }
  }

  /** @param defaultLength applies if the headers give no length. Infinity reads until the connection ends. */
  async body(headers: Headers, defaultLength: number): Promise<string> {
    if (header({ headers }, 'transfer-encoding')?.toLowerCase() === 'chunked') return this.#chunkedBody();
    const length = header({ headers }, 'content-length');
    if (length === undefined) return this.#take(defaultLength);
    if (!/^\d{1,15}$/.test(length)) throw new InvalidMessage();
    return this.#take(Number(length));
  }

  async #chunkedBody(): Promise<string> {
    let body = '';
    for (;;) {
      const lengthLine = await this.#line();
      const [digits] = splitOnce(lengthLine, ';');
      if (!/^[\da-f]{1,8}$/i.test(digits)) throw new InvalidMessage();
      const chunk = await this.#take(parseInt(digits, 16));
      if (chunk === '') return body;
      const restOfLine = await this.#line();
      if (restOfLine !== '') throw new InvalidMessage();
      body += chunk;
    }
  }

  async #line(): Promise<string> {
    while (!this.#buffer.includes('\n')) {
      if (this.#buffer.length > maxHeadBytes) throw new InvalidMessage();
      const hasReceived = await this.#receive();
      if (!hasReceived) throw new InvalidMessage();
    }
    const line = await this.#take(this.#buffer.indexOf('\n') + 1);
    return line.replace(/\r?\n/, '');
  }

  async #take(length: number): Promise<string> {
    while (this.#buffer.length < length) {
      const hasReceived = await this.#receive();
      if (!hasReceived) break;
    }
    const bytes = this.#buffer.slice(0, length);
    if (bytes.length !== length && length !== Infinity) throw new InvalidMessage();
    this.#buffer = this.#buffer.slice(length);
    return bytes;
  }

  /** Returns false at the end of the input. */
  async #receive(): Promise<boolean> {
    const bytes = await this.#socket.read(this.#signal).catch((cause: unknown) => {
      throw new InvalidMessage('', { cause });
    });
    if (bytes === undefined) return false;
    this.receivedBytes += bytes.length;
    if (this.receivedBytes > this.#maxBytes) throw new InvalidMessage();
    this.#buffer += bytes;
    return true;
  }
}
