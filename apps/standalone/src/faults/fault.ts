import {
  conflict as conflictOn,
  internalError,
  optimisticLockMessage,
  statusError,
  tooManyRequests as tooManyRequestsOf,
  type StatusError,
} from '@wherry/apimachinery';
import type { FaultRequest } from '@wherry/apiserver';
import { toMilliseconds, type Duration } from '../time/duration.ts';

export const faultVerbs = ['get', 'list', 'watch', 'create', 'update', 'patch', 'delete', 'deletecollection'] as const;
export type FaultVerb = (typeof faultVerbs)[number];

/** The effect of a fault on a request or a watch. The functions below create them. */
export type Fault = {
  readonly name: string;
  /** Verbs of the requests to which the fault can apply. */
  readonly verbs: readonly FaultVerb[];
} & (
  | { readonly type: 'error'; readonly error: (request: FaultRequest) => StatusError }
  /** Delays a request or watch events. Without `delayMs` the delay lasts until the fault ends. */
  | { readonly type: 'delay' | 'delay-events'; readonly delayMs: number | undefined }
  | { readonly type: 'old-list'; readonly revision: (newest: number) => number }
  | { readonly type: 'reset' | 'reset-after' | 'timeout-after' | 'drop-events' | 'end-watch' | 'expire-watch' }
);

const writes: readonly FaultVerb[] = ['create', 'update', 'patch', 'delete', 'deletecollection'];

/** Responds with 409, as if another client had changed the object. */
export function conflict(): Fault {
  const error = ({ info: { group, resource, name } }: FaultRequest): StatusError =>
    conflictOn({ group, resource }, name, optimisticLockMessage);
  return { type: 'error', name: 'conflict', verbs: ['update', 'patch'], error };
}

/** Responds with 500, without processing the request. */
export function serverError(message = 'etcdserver: request timed out'): Fault {
  return { type: 'error', name: 'serverError', verbs: faultVerbs, error: () => internalError(message) };
}

/** Responds with 503 and Retry-After. */
export function unavailable({ retryAfterSeconds = 1 }: { readonly retryAfterSeconds?: number } = {}): Fault {
  const details = { retryAfterSeconds: seconds(retryAfterSeconds) };
  const error = (): StatusError => statusError(503, 'ServiceUnavailable', 'apiserver is shutting down', details);
  return { type: 'error', name: 'unavailable', verbs: faultVerbs, error };
}

/** Responds with 429 and Retry-After. */
export function tooManyRequests({ retryAfterSeconds = 1 }: { readonly retryAfterSeconds?: number } = {}): Fault {
  const retryAfter = seconds(retryAfterSeconds);
  const error = (): StatusError => tooManyRequestsOf('Too many requests, please try again later.', retryAfter);
  return { type: 'error', name: 'tooManyRequests', verbs: faultVerbs, error };
}

/**
 * Closes the connection without a response, so that the client cannot know the outcome of its write. `isWritten`
 * selects whether the write is applied.
 */
export function connectionReset({ isWritten = true }: { readonly isWritten?: boolean } = {}): Fault {
  return { type: isWritten ? 'reset-after' : 'reset', name: 'connectionReset', verbs: writes };
}

/** Responds with 504, although the write was done. */
export function timeoutAfterWrite(): Fault {
  return { type: 'timeout-after', name: 'timeoutAfterWrite', verbs: writes };
}

/**
 * Answers a list with `resourceVersion=0` from an earlier state, like an apiserver whose cache is behind. A watch with
 * `resourceVersion=0` starts with that state. Other requests are not affected, because they ask for a recent state.
 */
export function oldList(age: { readonly resourceVersion: string } | { readonly revisionsBehind: number }): Fault {
  const [field, value] =
    'resourceVersion' in age ? ['resourceVersion', age.resourceVersion] : ['revisionsBehind', age.revisionsBehind];
  const count = Number(value);
  if (!Number.isSafeInteger(count) || count < 1)
    throw new Error(`${field} must be a whole number above 0, not ${value}`);
  const revision = (newest: number): number => ('resourceVersion' in age ? count : Math.max(1, newest - count));
  return { type: 'old-list', name: 'oldList', verbs: ['list', 'watch'], revision };
}

/** Delays a request before it is processed. Without a duration the delay lasts until the fault ends. */
export function slow(delay?: Duration): Fault {
  return {
    type: 'delay',
    name: 'slow',
    verbs: faultVerbs,
    delayMs: delay === undefined ? undefined : toMilliseconds(delay),
  };
}

/** Delays the events of a watch and keeps their order. Without a duration the delay lasts until the fault ends. */
export function lateEvents(delay?: Duration): Fault {
  const delayMs = delay === undefined ? undefined : toMilliseconds(delay);
  return { type: 'delay-events', name: 'lateEvents', verbs: ['watch'], delayMs };
}

/** Drops the events of a watch. When the fault ends, the watch ends with 410, so that the client lists again. */
export function lostEvents(): Fault {
  return { type: 'drop-events', name: 'lostEvents', verbs: ['watch'] };
}

/** Ends a watch like its timeout. The client can resume from its last resourceVersion. */
export function endedWatch(): Fault {
  return { type: 'end-watch', name: 'endedWatch', verbs: ['watch'] };
}

/** Ends a watch with 410 Gone, so that the client must list again. */
export function expiredWatch(): Fault {
  return { type: 'expire-watch', name: 'expiredWatch', verbs: ['watch'] };
}

/** The point at which a fault applies: before a request, to the state that it reads, to a watch, or to one event. */
export type FaultStage = 'request' | 'list' | 'watch' | 'event';

export function stageOfFault({ type }: Fault): FaultStage {
  if (type === 'old-list') return 'list';
  if (type === 'delay-events' || type === 'drop-events') return 'event';
  return type === 'end-watch' || type === 'expire-watch' ? 'watch' : 'request';
}

function seconds(value: number): number {
  if (Number.isInteger(value) && value > 0) return value;
  throw new Error(`retryAfterSeconds must be a whole number above 0, not ${value}`);
}
