import { StatusError } from '@wherry/apimachinery';
import { ConnectionError } from '@wherry/client';

/**
 * Whether a retry may help: after a lost connection, a temporary error of the server, an unknown outcome, or a conflict
 * with an own earlier attempt.
 */
export function isPassing(error: unknown): boolean {
  if (error instanceof ConnectionError) return true;
  return error instanceof StatusError && [409, 429, 500, 503, 504].includes(error.code) && !isInternal(error);
}

function isInternal(error: StatusError): boolean {
  return error.code === 500 && error.status.reason !== 'ServerTimeout';
}

/**
 * Whether a request with this error may have had an effect, or may still have one. This is so if there was no response,
 * or if the response says that the outcome is unknown.
 */
export function mayHaveHappened(error: unknown): boolean {
  if (error instanceof ConnectionError) return error.sent;
  // Responses 429 and 503 mean that the request had no effect. The client repeats it automatically.
  return !(error instanceof StatusError) || error.code === 500 || error.code === 504;
}
