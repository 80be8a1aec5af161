import { setTimeout as sleep } from 'node:timers/promises';

export interface PollOptions {
  readonly timeoutMs: number;
  /** The pause between two attempts. The default is 20. */
  readonly intervalMs?: number;
  /** Ends the wait. The promise is then rejected. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Calls `check` until it returns something other than `undefined` and `false`, and returns that value. Returns
 * `undefined` after the timeout, so that the caller can report what it waited for. An error of `check` ends the wait.
 *
 * @example
 * if (!(await poll(isEngineRunning, { timeoutMs: 30_000 }))) throw new Error('no Docker engine answers');
 */
export async function poll<T>(
  check: () => T | undefined | false | Promise<T | undefined | false>,
  { timeoutMs, intervalMs = 20, signal }: PollOptions,
): Promise<T | undefined> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    // An attempt begins after the deadline, because the state may have changed during a slow attempt.
    const isLast = performance.now() >= deadline;
    const value = await check();
    if (value !== undefined && value !== false) return value;
    if (isLast) return undefined;
    await sleep(intervalMs, undefined, { signal });
  }
}

/**
 * Calls `attempt` until it succeeds, and returns its result. Throws the last error after the timeout, and at once if
 * `isTemporary` rejects the error.
 */
export async function retry<T>(
  attempt: () => T | Promise<T>,
  options: PollOptions & { readonly isTemporary?: (error: unknown) => boolean },
): Promise<T> {
  let lastError: unknown;
  const success = await poll(async () => {
    try {
      return { result: await attempt() };
    } catch (error) {
      if (options.isTemporary?.(error) === false) throw error;
      lastError = error;
      return undefined;
    }
  }, options);
  if (success === undefined) throw lastError;
  return success.result;
}
