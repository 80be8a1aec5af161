/**
 * State machine of an informer: list once, then watch from the resourceVersion of the list. A lost watch resumes from
 * the resourceVersion of the last event or bookmark. Only a version that the server does not have causes a new list:
 * one that is too old, or one from a store that has been replaced.
 */
export type InformerState =
  | { readonly name: 'listing'; readonly resourceVersion: string; readonly failures: number }
  | {
      readonly name: 'watching';
      readonly resourceVersion: string;
      readonly sinceMs: number;
      readonly active: boolean;
      readonly failures: number;
    }
  | {
      readonly name: 'waiting';
      readonly next: 'list' | 'watch';
      readonly resourceVersion: string;
      readonly delayMs: number;
      readonly failures: number;
    };

export type InformerInput =
  | { readonly type: 'listed'; readonly resourceVersion: string }
  | { readonly type: 'listFailed'; readonly failure: InformerFailure }
  | { readonly type: 'progress'; readonly resourceVersion: string }
  /** End of a watch. Without a failure the server's timeout has passed, or the client closed a silent watch. */
  | { readonly type: 'watchEnded'; readonly failure?: InformerFailure | undefined }
  | { readonly type: 'waited' };

/**
 * `expired` is a version that the server does not have, `rejected` another 4xx response, `refused` a closed port, and
 * `unavailable` any other failure.
 */
export type InformerFailure = 'expired' | 'rejected' | 'refused' | 'unavailable';

export interface InformerTiming {
  readonly firstDelayMs: number;
  readonly maxDelayMs: number;
  /** Shortest normal life of a watch. A watch that ends sooner and without events counts as a failure. */
  readonly shortWatchMs: number;
}
export const informerTiming: InformerTiming = { firstDelayMs: 100, maxDelayMs: 30_000, shortWatchMs: 1_000 };

/** Attempts on a closed port cost a server nothing, so their delay stops growing early. It would prolong each restart. */
const maxRefusals = 5;

/**
 * The first list uses resourceVersion 0, which the server answers from its cache. A list with an empty resourceVersion
 * returns the newest data.
 */
export const initialInformerState: InformerState = { name: 'listing', resourceVersion: '0', failures: 0 };

/**
 * Returns the state of an informer after an input. @param jitter in [0, 1): spreads the retries of many clients after a
 * server restart
 */
export function stepInformer(
  state: InformerState,
  input: InformerInput,
  nowMs: number,
  jitter: number,
  timing: InformerTiming = informerTiming,
): InformerState {
  switch (input.type) {
    case 'listed':
      // Failures are kept until a watch works. Otherwise, a server that refuses all watches is listed without pause.
      return watching(input.resourceVersion, nowMs, state.failures);
    case 'listFailed': {
      const resourceVersion = input.failure === 'expired' ? '' : state.resourceVersion;
      // No delay the first time: the next list asks for the newest data, which cannot have expired.
      if (input.failure === 'expired' && state.resourceVersion !== '') {
        return { name: 'listing', resourceVersion, failures: state.failures };
      }
      return waiting('list', resourceVersion, counted(state.failures, input.failure), jitter, timing);
    }
    case 'progress':
      if (state.name !== 'watching' || input.resourceVersion === state.resourceVersion) return state;
      return { ...state, resourceVersion: input.resourceVersion, active: true, failures: 0 };
    case 'watchEnded':
      return afterWatch(state, input.failure, nowMs, jitter, timing);
    case 'waited':
      if (state.name !== 'waiting') return state;
      if (state.next === 'watch') return watching(state.resourceVersion, nowMs, state.failures);
      return { name: 'listing', resourceVersion: state.resourceVersion, failures: state.failures };
  }
}

function afterWatch(
  state: InformerState,
  failure: InformerFailure | undefined,
  nowMs: number,
  jitter: number,
  timing: InformerTiming,
): InformerState {
  const { resourceVersion } = state;
  const wasHealthy = state.name === 'watching' && (state.active || nowMs - state.sinceMs >= timing.shortWatchMs);
  const failures = wasHealthy ? 0 : state.failures;
  if (failure === 'expired') {
    return failures === 0
      ? { name: 'listing', resourceVersion: '', failures: 1 }
      : waiting('list', '', failures, jitter, timing);
  }
  if (failure === 'rejected') return waiting('list', resourceVersion, failures, jitter, timing);
  if (failure === undefined && wasHealthy) return watching(resourceVersion, nowMs, 0);
  return waiting('watch', resourceVersion, counted(failures, failure), jitter, timing);
}

function counted(failures: number, failure: InformerFailure | undefined): number {
  return failure === 'refused' ? Math.min(failures, maxRefusals) : failures;
}

function watching(resourceVersion: string, nowMs: number, failures: number): InformerState {
  return { name: 'watching', resourceVersion, sinceMs: nowMs, active: false, failures };
}

function waiting(
  next: 'list' | 'watch',
  resourceVersion: string,
  failures: number,
  jitter: number,
  timing: InformerTiming,
): InformerState {
  const delayMs = Math.min(timing.maxDelayMs, timing.firstDelayMs * 2 ** Math.min(failures, 20)) * (1 + jitter);
  return { name: 'waiting', next, resourceVersion, delayMs: Math.round(delayMs), failures: failures + 1 };
}
