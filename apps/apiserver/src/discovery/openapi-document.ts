import { createHash } from 'node:crypto';
import { isTimeSliceOver, nextTimeSlice } from '../event-loop/time-slices.ts';
import { compressText, joinAsGzip, decompressText, type CompressedText } from './compressed-text.ts';

/** An OpenAPI document with a hash of its content, for ETags and URLs. */
export interface OpenApiDocument {
  body: Buffer;
  hash: string;
}

export function createOpenApiDocument(body: Buffer): OpenApiDocument {
  return { body, hash: createHash('sha512').update(body).digest('hex').toUpperCase() };
}

/** An OpenAPI document that consists of compressed parts. */
export interface CompressedOpenApiDocument {
  readonly body: Iterable<Buffer>;
  readonly length: number;
  /** The body in gzip encoding. */
  readonly gzip: readonly Buffer[];
  /** A hash of the content, for ETags and URLs. */
  readonly hash: string;
}

export async function createCompressedDocument(texts: readonly CompressedText[]): Promise<CompressedOpenApiDocument> {
  const hash = createHash('sha512');
  let length = 0;
  for (const text of texts) {
    hash.update(text.hash);
    length += text.length;
    if (isTimeSliceOver()) await nextTimeSlice();
  }
  const body = {
    *[Symbol.iterator]() {
      for (const text of texts) if (text.length > 0) yield decompressText(text);
    },
  };
  return { body, length, gzip: joinAsGzip(texts), hash: hash.digest('hex').toUpperCase() };
}

let comma: Promise<CompressedText> | undefined;

/** Returns the texts with commas between them. Empty texts are omitted. */
export async function joinWithCommas(texts: readonly CompressedText[]): Promise<CompressedText[]> {
  const between = await (comma ??= compressText(','));
  const said = texts.filter(({ length }) => length > 0);
  return said.flatMap((text, i) => (i === 0 ? [text] : [between, text]));
}
