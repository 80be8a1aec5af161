import { pause } from '@wherry/basics';
import type { Logger } from '../logger.ts';
import type { Logind } from './logind.ts';

export interface ShutdownHandler {
  /** The longest time that `stop` takes. */
  readonly limitMs: number;
  /** Called when a shutdown begins. The host waits until the promise is resolved. */
  stop(signal: AbortSignal): Promise<void>;
  /** Called if the host keeps running after all. */
  resume(): void;
}

const firstRetryMs = 1_000;
const maxRetryMs = 60_000;

/**
 * Delays each shutdown of the host until the handler has stopped the pods, and runs until the signal is aborted. Only
 * logind starts the handler, so a kubelet that stops or restarts leaves its pods running.
 */
export async function followShutdown(
  logind: Logind,
  handler: ShutdownHandler,
  log: Logger,
  signal: AbortSignal,
): Promise<void> {
  if (!logind.exists) return log.info({}, 'graceful node shutdown is off, because the host has no systemd');
  let retryMs = firstRetryMs;
  while (!signal.aborted) {
    try {
      await delayOneShutdown(logind, handler, log, signal);
    } catch (error) {
      // systemd stops the kubelet's child processes together with the kubelet, which is no failure.
      await pause(firstRetryMs, signal);
      if (!signal.aborted) log.warn({ err: error }, 'graceful node shutdown does not work without systemd-logind');
      await pause(retryMs, signal);
      retryMs = Math.min(retryMs * 2, maxRetryMs);
      continue;
    }
    if (!(await isCancelled(logind, log, signal))) return;
    log.info({}, 'node shutdown was cancelled');
    handler.resume();
  }
  await logind.restoreDelay().catch((error: unknown) => log.warn({ err: error }, 'settings of logind not restored'));
}

/** Holds a lock until a shutdown has begun and the handler has ended. Throws if the lock is lost or the signal aborts. */
async function delayOneShutdown(
  logind: Logind,
  handler: ShutdownHandler,
  log: Logger,
  signal: AbortSignal,
): Promise<void> {
  const release = new AbortController();
  const held = AbortSignal.any([signal, release.signal]);
  try {
    let wake = (): void => undefined;
    const programs = [logind.watch(() => wake(), held)];
    // logind grants no lock during a shutdown.
    if (!(await logind.isShuttingDown())) {
      const { limitMs } = handler;
      const allowedMs = await logind.allowDelay(limitMs);
      if (allowedMs < limitMs) log.warn({ allowedMs, limitMs }, 'InhibitDelayMaxSec of logind is too short for pods');
      programs.push(await logind.delayShutdown(held));
      log.info({ limitMs }, 'graceful node shutdown is on');
    }
    const lost = Promise.race(programs.map(({ ended }) => ended));
    for (;;) {
      const changed = new Promise<undefined>((resolve) => (wake = () => resolve(undefined)));
      if (await logind.isShuttingDown()) break;
      const failure = await Promise.race([changed, lost]);
      if (failure !== undefined) throw failure;
    }
    await handler.stop(signal);
  } finally {
    release.abort();
  }
}

/** Waits until logind reports that the shutdown is over. Returns false if the signal is aborted first. */
async function isCancelled(logind: Logind, log: Logger, signal: AbortSignal): Promise<boolean> {
  for (;;) {
    await pause(firstRetryMs, signal);
    if (signal.aborted) return false;
    try {
      if (!(await logind.isShuttingDown())) return true;
    } catch (error) {
      log.debug({ err: error }, 'logind has stopped');
    }
  }
}
