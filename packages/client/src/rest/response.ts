import { setTimeout as sleep } from 'node:timers/promises';
import { responseError } from '../transport/response-error.ts';
import { incompleteResponse, toConnectionError, type TransportResponse } from '../transport/transport.ts';

const maxRetriesAfterDelay = 5;
const maxRetryAfterSeconds = 30;

/** Reads a whole body. @throws {ConnectionError} if the connection ends before the body does */
export async function readBody(response: TransportResponse, signal: AbortSignal): Promise<Buffer> {
  const chunks: Buffer[] = [];
  try {
    // `for await` would fail for an HTTP/2 stream that the server has closed before its last bytes were read.
    await new Promise<void>((resolve, reject) => {
      if (response.body.destroyed) return reject(response.body.errored ?? new Error('closed before it was read'));
      response.body.on('data', (chunk: Buffer) => chunks.push(chunk));
      response.body.once('end', resolve);
      response.body.once('error', reject);
      response.body.once('close', () => reject(new Error('closed before its end')));
    });
  } catch (error) {
    if (signal.aborted) throw signal.reason;
    throw toConnectionError('connection lost while reading the answer', error, true);
  }
  if (signal.aborted) throw signal.reason;
  if (!response.complete()) throw incompleteResponse();
  return chunks.length === 1 ? (chunks[0] as Buffer) : Buffer.concat(chunks);
}

export function toResponseError(response: TransportResponse, body: Buffer): Error {
  const header = response.headers['retry-after'];
  const seconds = header === undefined ? Number.NaN : Number(header);
  return responseError(response.status, body, Number.isFinite(seconds) ? seconds : undefined);
}

/**
 * Retries after a 429 or 503 response with Retry-After. The server has not processed such a request, so a retry is
 * safe.
 */
export async function retryAfterDelay<R>(signal: AbortSignal, attempt: () => Promise<R>): Promise<R> {
  for (let tries = 0; ; tries++) {
    try {
      return await attempt();
    } catch (error) {
      const seconds = retryAfterSeconds(error, [429, 503]);
      if (seconds === undefined || tries >= maxRetriesAfterDelay || signal.aborted) throw error;
      await sleep(Math.min(seconds, maxRetryAfterSeconds) * 1000, undefined, { signal });
    }
  }
}

export function retryAfterSeconds(error: unknown, codes: readonly number[]): number | undefined {
  const status = (error as { status?: { code?: number; details?: { retryAfterSeconds?: number } } }).status;
  if (status?.code === undefined || !codes.includes(status.code)) return undefined;
  return status.details?.retryAfterSeconds;
}
