import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises';

export interface ClusterIdleWaiterOptions {
  /** @returns a description of the running work, or undefined if there is none */
  isBusy(): string | undefined;
  /** The current revision of the store. */
  revision(): Promise<number>;
  /** Waits until all components have received all watch events so far. */
  receiveEvents(): Promise<unknown>;
  /** Ends each wait, in place of the time limit. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Number of event loop turns without work after which the cluster is idle. Messages between components need fewer
 * turns.
 */
const requiredIdleTurns = 8;
const maxFastTurns = 200;
const timeoutMs = 30_000;

/**
 * Creates a function that waits until the cluster is idle: no work is running, and all components have received the
 * latest objects. It throws after 30 seconds of real time.
 */
export function createClusterIdleWaiter({
  isBusy,
  revision,
  receiveEvents,
  signal,
}: ClusterIdleWaiterOptions): () => Promise<void> {
  let lastRevision = -1;
  return async () => {
    const endMs = performance.now() + timeoutMs;
    const checkLimit = (why: string): void => {
      signal?.throwIfAborted();
      if (signal === undefined && performance.now() > endMs)
        throw new Error(`the cluster is not idle after ${timeoutMs / 1000} s: ${why}`);
    };
    for (;;) {
      await waitWithoutWork(isBusy, checkLimit);
      const current = await revision();
      if (current === lastRevision) return;
      checkLimit('objects are still being written');
      await receiveEvents();
      lastRevision = current;
    }
  };
}

async function waitWithoutWork(
  isBusy: ClusterIdleWaiterOptions['isBusy'],
  checkLimit: (why: string) => void,
): Promise<void> {
  for (let turns = 0, idleTurns = 0; idleTurns < requiredIdleTurns; turns++) {
    // The work happens in this process, so waiting for an event loop turn is enough at first and faster than a timer.
    if (turns < maxFastTurns || idleTurns > 0) await nextTurn();
    else await sleep(1);
    const busy = isBusy();
    idleTurns = busy === undefined ? idleTurns + 1 : 0;
    if (busy !== undefined) checkLimit(busy);
  }
}
