import type { IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { joinBodyPieces, type BodyPiece } from '../cache/body-piece.ts';
import { isTimeSliceOver, nextTimeSlice } from '../event-loop/time-slices.ts';
import { encodeAnswer, type EncodableAnswer } from '../encoding/encode-answer.ts';
import { acceptsGzip, gzipBytes, gzipLevel } from '../encoding/gzip.ts';
import { countBodyBytes, writeBody } from '../request/body-size.ts';
import { chunkBytes, waitForDrain, isResponseClosed } from '../request/connection.ts';
import type { Answer, Response } from '../request/context.ts';

/** Number of pieces of a body after which other requests may get a turn on the event loop. */
const stepPieces = 16;

export type ResponseHeaders = Record<string, string | number | string[]>;

/** Sends the answer to a request. May add to `headers`. */
export async function sendAnswer(
  response: Response,
  answer: Answer,
  headers: ResponseHeaders,
  warnings: readonly string[],
): Promise<void> {
  if (isResponseClosed(response)) return;
  if ('stream' in answer) {
    await answer.stream(response, warnings.length > 0 ? { warning: warningHeaders(warnings) } : undefined);
    return;
  }
  const request = response.req;
  const encoded = await encodeAnswer(answer, request.headers, request.url ?? '');
  // The request may have timed out meanwhile.
  if (isResponseClosed(response)) return;
  headers['cache-control'] = 'no-cache, private';
  headers['content-type'] = encoded.contentType;
  if (encoded.headers !== undefined) Object.assign(headers, encoded.headers);
  if (warnings.length > 0) headers['warning'] = warningHeaders(warnings);
  await write(response, encoded, headers, request);
}

async function write(
  response: Response,
  answer: EncodableAnswer,
  headers: ResponseHeaders,
  request: IncomingMessage,
): Promise<void> {
  const { body, status, length } = answer;
  if (typeof body === 'string' || Buffer.isBuffer(body)) {
    const size = Buffer.byteLength(body);
    if (size > gzipBytes && acceptsGzip(request)) {
      await writeGzip(response, status, headers, [Buffer.from(body)]);
      return;
    }
    if (status !== 204 && status !== 304) headers['content-length'] = size;
    response.writeHead(status, headers);
    countBodyBytes(response, size);
    // If the body were a string, Node would encode the headers as UTF-8, although warnings are already encoded.
    response.end(headers['warning'] === undefined ? body : Buffer.from(body));
    return;
  }
  if (answer.gzip && acceptsGzip(request)) {
    announceGzip(headers);
    headers['content-length'] = answer.gzip.reduce((sum, part) => sum + part.length, 0);
    response.writeHead(status, headers);
    await writeAll(response, chunksOf(answer.gzip));
    return;
  }
  const chunks = chunksOf(body);
  const first = await chunks.next();
  if ((length ?? first.value?.length ?? 0) > gzipBytes && acceptsGzip(request)) {
    await writeGzip(response, status, headers, resume(first, chunks));
    return;
  }
  if (length !== undefined) headers['content-length'] = length;
  response.writeHead(status, headers);
  await writeAll(response, resume(first, chunks));
}

async function writeAll(response: Response, chunks: AsyncIterable<Buffer>): Promise<void> {
  for await (const chunk of chunks) {
    if (isResponseClosed(response)) return;
    if (!writeBody(response, chunk)) await waitForDrain(response);
  }
  response.end();
}

function announceGzip(headers: ResponseHeaders): void {
  headers['content-encoding'] = 'gzip';
  headers['vary'] = headers['vary'] === undefined ? 'Accept-Encoding' : `${String(headers['vary'])}, Accept-Encoding`;
}

/** Sends a compressed response. zlib compresses in libuv's threads, and no faster than the client reads. */
async function writeGzip(
  response: Response,
  status: number,
  headers: ResponseHeaders,
  chunks: Iterable<Buffer> | AsyncIterable<Buffer>,
): Promise<void> {
  announceGzip(headers);
  response.writeHead(status, headers);
  const gzip = createGzip({ level: gzipLevel, chunkSize: gzipBytes });
  gzip.on('data', (chunk: Buffer) => countBodyBytes(response, chunk.length));
  try {
    await pipeline(Readable.from(chunks), gzip, response);
  } catch (error) {
    // A client that disconnects is no error.
    if (!isResponseClosed(response)) throw error;
  }
}

/**
 * Joins the pieces of a body to larger chunks. Lets the event loop run in between, because other requests would have to
 * wait if the connection accepts all chunks at once.
 */
async function* chunksOf(pieces: Iterable<BodyPiece>): AsyncGenerator<Buffer, undefined> {
  let pending: BodyPiece[] = [];
  let size = 0;
  let count = 0;
  for (const piece of pieces) {
    pending.push(piece);
    size += piece.byteLength;
    if (size >= chunkBytes) {
      yield joinBodyPieces(pending);
      pending = [];
      size = 0;
    }
    if ((++count % stepPieces === 0 || size === 0) && isTimeSliceOver()) await nextTimeSlice();
  }
  if (size > 0) yield joinBodyPieces(pending);
  return undefined;
}

async function* resume(
  first: IteratorResult<Buffer, undefined>,
  rest: AsyncGenerator<Buffer, undefined>,
): AsyncGenerator<Buffer, undefined> {
  if (first.done) return undefined;
  yield first.value;
  return yield* rest;
}

/**
 * Maximum total length of all warnings in a response, as in upstream. If they are longer, each warning is truncated to
 * maxLettersEach characters.
 */
const maxLetters = 4 * 1024;
const maxLettersEach = 256;
/** Later warnings would not fit into maxLetters. */
const maxWarnings = 1_000;

/**
 * Returns the Warning headers of a response, without duplicates and within the limits of clients. Like upstream, omits
 * warnings with control characters, which a header cannot contain. They come from the names of unknown fields.
 */
export function warningHeaders(warnings: readonly string[]): string[] {
  let texts = [...new Set(warnings.slice(0, maxWarnings))].filter((text) => text !== '' && !/\p{Cc}/u.test(text));
  if (lettersIn(texts) > maxLetters) {
    // A character has at most two UTF-16 units.
    texts = texts.map((text) =>
      Array.from(text.slice(0, 2 * maxLettersEach))
        .slice(0, maxLettersEach)
        .join(''),
    );
    while (lettersIn(texts) > maxLetters) texts.pop();
  }
  // Node writes one byte for each character of a header, and rejects larger characters.
  return texts.map((text) => Buffer.from(`299 - ${JSON.stringify(text)}`).toString('latin1'));
}

function lettersIn(texts: readonly string[]): number {
  return texts.reduce((sum, text) => sum + text.length, 0);
}
