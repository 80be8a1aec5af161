/** Returns the HTTP status code of an error response from Docker, or undefined if there was no response. */
export function engineStatusCode(error: unknown): number | undefined {
  const status = (error as { statusCode?: unknown } | undefined)?.statusCode;
  return typeof status === 'number' ? status : undefined;
}

/** Reports whether the error means that there was no connection to Docker, for example because it is restarting. */
export function isConnectionError(error: unknown): boolean {
  const { code, syscall } = (error ?? {}) as NodeJS.ErrnoException;
  return code === 'ECONNRESET' || syscall === 'connect';
}

/** Returns the error message of Docker, without the text that the client library adds. */
export function engineMessage(error: unknown): string {
  const json = (error as { json?: { message?: unknown } } | undefined)?.json;
  if (typeof json?.message === 'string') return json.message;
  const text = error instanceof Error ? error.message : String(error);
  return text.replace(/^\(HTTP code \d+\) [^-]* - /, '').trim();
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

/**
 * Finds the error message in the output of an image pull or load. Docker reports the error there, because the HTTP
 * status is 200 even if the operation fails later. Returns undefined after a success.
 */
export function findStreamError(output: string): string | undefined {
  for (const line of output.split('\n')) {
    const failure = /"error":\s*("(?:[^"\\]|\\.)*")/.exec(line)?.[1];
    if (failure !== undefined) return JSON.parse(failure) as string;
  }
  return undefined;
}
