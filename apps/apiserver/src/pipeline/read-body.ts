import type { IncomingMessage } from 'node:http';
import { finished } from 'node:stream/promises';
import { requestTooLarge, statusError } from '@wherry/apimachinery';

/** Upstream's limit for request bodies. */
const maxBodyBytes = 3 * 1024 * 1024;

/**
 * Bodies up to this size are read and discarded before the error is sent. A client that still writes when the server
 * closes the connection would not see the response.
 */
const maxDiscardedBytes = 4 * maxBodyBytes;

/**
 * Reads the whole body.
 * @throws {StatusError} 413 if the body is too large, and 400 if the client disconnects
 */
export function readBody(request: IncomingMessage): Promise<Buffer | undefined> {
  // The client can leave while the request waits. Its body is then gone, and no event would end the reading.
  if (request.destroyed) return Promise.reject(disconnected());
  const announced = Number(request.headers['content-length'] ?? 0);
  if (announced > maxBodyBytes) return refuse(request, announced);
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let size = 0;
    request.on('data', (chunk: Buffer) => {
      size += chunk.length;
      if (size <= maxBodyBytes) return void chunks.push(chunk);
      request.pause();
      reject(tooLarge());
    });
    request.on('end', () => resolve(size === 0 ? undefined : Buffer.concat(chunks, size)));
    request.on('error', (error) =>
      reject(statusError(400, 'BadRequest', `error reading the request body: ${error.message}`)),
    );
    request.on('close', () => request.readableEnded || reject(disconnected()));
  });
}

async function refuse(request: IncomingMessage, announced: number): Promise<never> {
  if (announced <= maxDiscardedBytes) {
    request.resume();
    // It does not matter whether the client disconnected.
    await finished(request, { writable: false }).catch(() => undefined);
  }
  throw tooLarge();
}

function disconnected() {
  return statusError(400, 'BadRequest', 'the client closed the connection');
}

function tooLarge() {
  return requestTooLarge(`limit is ${maxBodyBytes}`);
}
