import { setTimeout as sleep } from 'node:timers/promises';

/** Waits for a time, or until the signal is aborted. */
export async function pause(delayMs: number, signal: AbortSignal): Promise<void> {
  // sleep() rejects only if the signal is aborted.
  await sleep(delayMs, undefined, { signal }).catch(() => undefined);
}

/** Resolves when the signal is aborted, or at once if it already is. */
export function waitForAbort(signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => signal.addEventListener('abort', () => resolve(), { once: true }));
}
