import { crc32 } from 'node:zlib';
import { compressedPart, gzipEnd, gzipHeader, uncompressedPart } from '../encoding/gzip.ts';
import { writeBody } from '../request/body-size.ts';
import { isResponseClosed } from '../request/connection.ts';
import type { Response } from '../request/context.ts';

/**
 * Writes the events of a watch, optionally as one gzip stream. Only the initial state is compressed. An open watch
 * therefore keeps no compressor, and an event is not compressed again for each of its watches.
 */
export class WatchBody {
  readonly response: Response;
  readonly #isGzip: boolean;
  #crc = 0;
  #length = 0;

  /** Sends the headers. */
  constructor(response: Response, headers: object, isGzip: boolean) {
    this.response = response;
    this.#isGzip = isGzip;
    response.writeHead(200, { ...headers, ...(isGzip && { 'content-encoding': 'gzip', vary: 'Accept-Encoding' }) });
    response.flushHeaders();
    if (isGzip) this.#send(gzipHeader);
  }

  /** Writes a part of the initial state. Returns false if the caller should wait for `drain`. */
  async writeInitial(events: Buffer): Promise<boolean> {
    if (!this.#isGzip) return this.#send(events);
    this.#addToTrailer(events);
    return this.#send(await compressedPart(events));
  }

  /** Returns false if the caller should wait for `drain`. */
  write(events: Buffer): boolean {
    if (!this.#isGzip) return this.#send(events);
    this.#addToTrailer(events);
    return this.#send(uncompressedPart(events));
  }

  end(): void {
    if (isResponseClosed(this.response)) return;
    if (this.#isGzip) this.#send(gzipEnd(this.#crc, this.#length));
    this.response.end();
  }

  #addToTrailer(events: Buffer): void {
    this.#crc = crc32(events, this.#crc);
    this.#length += events.length;
  }

  #send(bytes: Buffer): boolean {
    return !isResponseClosed(this.response) && writeBody(this.response, bytes);
  }
}
