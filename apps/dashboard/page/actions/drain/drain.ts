import type { Pod } from '@wherry/api';

export type EvictionState = 'waiting' | 'blocked' | 'leaving' | 'gone' | 'failed';

export interface EvictionProgress {
  readonly pod: Pod;
  readonly state: EvictionState;
  /** The reason why the eviction was blocked or has failed. */
  readonly message: string;
}

/** The server's answer to an eviction. `blocked` means that a PodDisruptionBudget forbids it for now. */
export type EvictionAnswer =
  | { readonly result: 'accepted' }
  | { readonly result: 'blocked' | 'failed'; readonly message: string };

export interface DrainOptions {
  readonly pods: readonly Pod[];
  readonly evict: (pod: Pod) => Promise<EvictionAnswer>;
  /** Returns the uids of all pods that are still on the node. */
  readonly listUids: () => Promise<ReadonlySet<string>>;
  readonly onProgress: (progress: readonly EvictionProgress[]) => void;
  readonly pause: () => Promise<void>;
  readonly signal: AbortSignal;
  /** Number of rounds after which the drain gives up. Each round tries to evict the remaining pods. */
  readonly maxRounds: number;
}

const concurrentEvictions = 10;

/**
 * Evicts pods and waits until they are gone. If a PodDisruptionBudget blocks an eviction, the next round tries it
 * again.
 */
export async function drain(options: DrainOptions): Promise<void> {
  const { pods, listUids, onProgress, pause, signal, maxRounds } = options;
  let progress: EvictionProgress[] = pods.map((pod) => ({ pod, state: 'waiting', message: '' }));
  for (let round = 0; !signal.aborted; round += 1) {
    const present = await listUids();
    progress = progress.map((entry) => (present.has(entry.pod.metadata.uid ?? '') ? entry : withState(entry, 'gone')));
    onProgress(progress);
    if (progress.every(isDone)) return;
    if (round >= maxRounds) return onProgress(progress.map((entry) => (isDone(entry) ? entry : giveUp(entry))));
    await evictNext(options, progress);
    onProgress(progress);
    await pause();
  }
}

/** Tries to evict all pods that are waiting or blocked, a few at a time, and updates their entries in `progress`. */
async function evictNext({ evict, signal }: DrainOptions, progress: EvictionProgress[]): Promise<void> {
  const due = progress.flatMap(({ state }, index) => (state === 'waiting' || state === 'blocked' ? [index] : []));
  for (let start = 0; start < due.length && !signal.aborted; start += concurrentEvictions) {
    await Promise.all(
      due.slice(start, start + concurrentEvictions).map(async (index) => {
        const entry = progress[index];
        if (entry === undefined) return;
        const answer = await evict(entry.pod);
        progress[index] =
          answer.result === 'accepted' ? withState(entry, 'leaving') : withState(entry, answer.result, answer.message);
      }),
    );
  }
}

function withState({ pod }: EvictionProgress, state: EvictionState, message = ''): EvictionProgress {
  return { pod, state, message };
}

function isDone({ state }: EvictionProgress): boolean {
  return state === 'gone' || state === 'failed';
}

function giveUp(entry: EvictionProgress): EvictionProgress {
  return withState(entry, 'failed', entry.message || 'The pod is still there.');
}
