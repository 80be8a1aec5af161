import {
  internalError,
  StatusError,
  serviceUnavailable,
  statusError,
  timeout,
  type Status,
} from '@wherry/apimachinery';
import { StorageError } from '@wherry/store';
import { fullStoreRemedy } from '../storage/capacity/capacity.ts';
import type { Answer } from './context.ts';

/** Converts any error to the Status for the response. */
export function errorToStatus(error: unknown): Status {
  if (error instanceof StatusError) return error.status;
  if (error instanceof StorageError) return ofStorage(error).status;
  const message = error instanceof Error ? error.message : String(error);
  return internalError(message).status;
}

function ofStorage(error: StorageError): StatusError {
  switch (error.code) {
    case 'compacted':
      return statusError(410, 'Expired', 'The provided resource version is too old: it has been compacted');
    case 'too-large':
      return statusError(413, 'RequestEntityTooLarge', `Request entity is too large: ${error.message}`);
    case 'unknown':
      // No Retry-After header, because clients would then repeat a write that may have succeeded.
      return timeout(error.message);
    case 'unavailable':
    case 'no-leader':
    case 'timeout':
    case 'closed':
      // Nothing was written, so clients may retry, also with another apiserver.
      return statusError(503, 'ServiceUnavailable', `the store is not available: ${error.message}`, {
        retryAfterSeconds: 1,
      });
    case 'no-space':
      return serviceUnavailable(`the store is full (${error.message}). ${fullStoreRemedy}`);
    case 'slow-consumer':
      return serviceUnavailable(`the store is not available: ${error.message}`);
    default:
      return internalError(error.message);
  }
}

/** Whether an error is a bug in the apiserver. In upstream, it would be a panic. */
export function isUnexpectedError(error: unknown): boolean {
  return !(error instanceof StatusError || error instanceof StorageError);
}

export function errorAnswer(error: unknown): Answer {
  const status = errorToStatus(error);
  const retry = status.details?.retryAfterSeconds;
  const headers = retry === undefined ? undefined : { 'retry-after': String(retry) };
  return { status: status.code ?? 500, contentType: 'application/json', body: `${JSON.stringify(status)}\n`, headers };
}
