import { setTimeout as sleep } from 'node:timers/promises';
import type { Logger } from '@wherry/daemon';
import { StorageError, type StorageErrorCode } from '@wherry/store';

/** Runs a task periodically until the signal is aborted, and never twice at the same time. Failures are logged. */
export function runPeriodically(
  intervalMs: number,
  name: string,
  log: Logger,
  signal: AbortSignal,
  task: () => Promise<void>,
): void {
  let busy = false;
  const timer = setInterval(() => {
    if (busy) return;
    busy = true;
    task()
      .catch((error: unknown) => {
        if (!signal.aborted) log.warn({ err: error, task: name }, 'task failed');
      })
      .finally(() => {
        busy = false;
      });
  }, intervalMs);
  timer.unref();
  signal.addEventListener('abort', () => clearInterval(timer), { once: true });
}

const soonMs = 1_000;
const atRestMs = 15_000;

/**
 * Runs a task within a second after each write to the store, and again if it fails. Otherwise the task
 * runs only rarely, for changes that make no revision, such as a compaction. It never runs twice at the same time.
 * @returns a function that requests a run, as a write does
 */
export function runAfterWrites(
  writes: { observe(observer: { filled(): void; wrote(): void }): void },
  name: string,
  log: Logger,
  signal: AbortSignal,
  task: () => Promise<void>,
): () => void {
  let busy = false;
  let timer: NodeJS.Timeout | undefined;
  let isDueSoon = false;
  const schedule = (delayMs: number): void => {
    clearTimeout(timer);
    if (!signal.aborted) timer = setTimeout(() => void run(), delayMs).unref();
  };
  const runSoon = (): void => {
    if (!isDueSoon) schedule(soonMs);
    isDueSoon = true;
  };
  const run = async (): Promise<void> => {
    isDueSoon = false;
    if (busy) return runSoon();
    schedule(atRestMs);
    busy = true;
    try {
      await task();
    } catch (error) {
      if (!signal.aborted) log.warn({ err: error, task: name }, 'task failed');
      runSoon();
    }
    busy = false;
  };
  writes.observe({ filled: runSoon, wrote: runSoon });
  signal.addEventListener('abort', () => clearTimeout(timer), { once: true });
  runSoon();
  return runSoon;
}

const passing = new Set<StorageErrorCode>(['unavailable', 'unknown', 'no-leader', 'timeout']);
const retryMs = 200;

/**
 * Runs an idempotent task, and repeats it while the store is unavailable. Throws all other errors of the task, and the
 * reason of the signal when it is aborted.
 */
export async function retryWhileUnavailable<R>(
  name: string,
  log: Logger,
  signal: AbortSignal,
  task: () => Promise<R>,
): Promise<R> {
  for (;;) {
    try {
      return await task();
    } catch (error) {
      if (!(error instanceof StorageError) || !passing.has(error.code)) throw error;
      log.warn({ err: error, task: name }, 'store not available, trying again');
    }
    await sleep(retryMs, undefined, { signal });
  }
}

/**
 * Like retryWhileUnavailable, for a task that writes at the start and is repeated periodically afterwards. A full store
 * does not fail the start, because its owner needs the apiserver to make room.
 */
export async function runAtStart(
  name: string,
  log: Logger,
  signal: AbortSignal,
  task: () => Promise<void>,
): Promise<void> {
  try {
    await retryWhileUnavailable(name, log, signal, task);
  } catch (error) {
    if (!(error instanceof StorageError) || error.code !== 'no-space') throw error;
    log.warn({ err: error, task: name }, 'task is postponed because the store is full');
  }
}
