import { StatusError } from '@wherry/apimachinery';
import { ConnectionError } from '../transport/transport.ts';

/** Whether a write that failed with this error may have been committed, or may still be committed. */
export function isUnknownOutcome(error: unknown): boolean {
  if (error instanceof ConnectionError) return error.sent;
  if (error instanceof DOMException) return error.name === 'AbortError';
  return error instanceof StatusError && error.code >= 500;
}
