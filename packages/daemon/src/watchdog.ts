import { runProgram } from '@wherry/basics';
import type { Logger } from './logger.ts';

const notifyTimeoutMs = 10_000;
/** Limit for a daemon that loads its data or is being debugged, because both can block the event loop for long. */
const longLimitMs = 30 * 60_000;

export interface Watchdog {
  /** Ends the long limit that applies while the daemon loads its data. */
  readonly loaded: () => void;
}

/**
 * Returns a third of the unit's `WatchdogSec`, or undefined if the unit has none. A daemon that hangs is killed after two
 * of these intervals, which leaves the third for the delay before its restart.
 */
export function watchdogIntervalMs(env: NodeJS.ProcessEnv, pid: number): number | undefined {
  const { NOTIFY_SOCKET: socket, WATCHDOG_USEC: timeoutUs, WATCHDOG_PID: owner } = env;
  if (socket === undefined || !/^[1-9]\d*$/.test(timeoutUs ?? '')) return undefined;
  // The variables may be inherited from a parent process that systemd has started.
  if (owner !== undefined && owner !== String(pid)) return undefined;
  return Math.max(1, Math.floor(Number(timeoutUs) / 1_000 / 3));
}

/**
 * Notifies systemd's watchdog while the event loop runs, so that systemd restarts a daemon that hangs. Node cannot send
 * datagrams to Unix sockets, so the program systemd-notify sends them.
 */
export function startWatchdog(log: Logger, loadsData: boolean): Watchdog {
  const intervalMs = watchdogIntervalMs(process.env, process.pid);
  if (intervalMs === undefined) return { loaded: () => undefined };
  let isLoading = loadsData;
  const notify = (): void => {
    const isDebugged = process.getBuiltinModule('node:inspector').url() !== undefined;
    const limitMs = isLoading || isDebugged ? longLimitMs : 2 * intervalMs;
    const messages = ['WATCHDOG=1', `WATCHDOG_USEC=${limitMs * 1_000}`];
    runProgram('systemd-notify', messages, { timeoutMs: notifyTimeoutMs }).catch((error: unknown) => {
      log.warn({ err: error }, 'cannot notify the watchdog of systemd');
    });
  };
  notify();
  // Two notifications may be lost or late.
  setInterval(notify, intervalMs / 2).unref();
  return {
    loaded() {
      isLoading = false;
      notify();
    },
  };
}
