import type { Readable } from 'node:stream';
import { RuntimeError } from '../../runtime-error.ts';

/** An error response of Docker. */
class EngineError extends RuntimeError {
  readonly statusCode: number;

  constructor(message: string, statusCode: number) {
    super(message);
    this.statusCode = statusCode;
  }
}

/** Converts an error response, and removes the text that dockerode adds to it. Other errors are returned unchanged. */
export function toEngineError(error: Error & { statusCode?: number; json?: { message?: string } | null }): Error {
  if (error.statusCode === undefined) return error;
  const message = error.json?.message ?? error.message.replace(/^\(HTTP code \d+\) [^-]* - /, '').trim();
  return new EngineError(message, error.statusCode);
}

/** Returns the HTTP status code of an error response from Docker, or undefined if there was no response. */
export function engineStatusCode(error: unknown): number | undefined {
  return (error as Partial<EngineError> | null | undefined)?.statusCode;
}

/** Handles the rejection of a call. Returns undefined if the container, image or file does not exist. */
export function ignoreNotFound(error: unknown): undefined {
  if (engineStatusCode(error) !== 404) throw error;
}

/**
 * Waits for a call that stops or removes a container. Ignores the error if the container is already stopped, removed or
 * being removed.
 */
export async function ignoreIfGone(call: Promise<unknown>): Promise<void> {
  try {
    await call;
  } catch (error) {
    const status = engineStatusCode(error);
    if (status !== 304 && status !== 404 && status !== 409) throw error;
  }
}

/** Time without progress after which a pull, load or import is aborted. */
const maxIdleMs = 300_000;

/**
 * Reads the progress of a pull, load or import to its end.
 * @throws {Error} if the progress reports a failure. Docker has already sent the status 200 by then.
 */
export async function waitForSuccess(progress: Readable, operation: string): Promise<void> {
  const timer = setTimeout(() => progress.destroy(new Error(`${operation} made no progress`)), maxIdleMs);
  let tail = '';
  try {
    for await (const chunk of progress) {
      timer.refresh();
      tail = (tail + String(chunk)).slice(-8192);
    }
  } finally {
    clearTimeout(timer);
  }
  const failure = /"error":\s*("(?:[^"\\]|\\.)*")/.exec(tail)?.[1];
  if (failure !== undefined) throw new Error(JSON.parse(failure) as string);
}
