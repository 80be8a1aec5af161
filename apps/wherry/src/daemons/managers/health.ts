import { setTimeout as sleep } from 'node:timers/promises';
import type { Component } from '../../config/host.ts';
import { isBusy } from '../../host/processes/proc.ts';
import { readEndpoint } from '../endpoint.ts';
import type { DaemonManager } from './daemon-manager.ts';

const requestTimeoutMs = 4_000;
const minPauseMs = 100;
const maxPauseMs = 3_000;

export interface HealthLimits {
  /** Limit for the whole wait. */
  timeoutMs?: number;
  /** Limit for the part of the wait in which the daemon neither computes nor waits for a CPU or a disk. */
  idleTimeoutMs?: number;
  /** Number of restarts after a crash that end the wait. With Infinity, only the time limits end it. */
  maxRestarts?: number;
  /** Whether it is enough that the daemon still runs at the end of the wait. */
  mayStayUnhealthy?: boolean;
}

/** Waits until a daemon is healthy. Throws an error with the end of its log as soon as it stays stopped. */
export async function waitUntilHealthy(
  daemons: Pick<DaemonManager, 'list' | 'logTail' | 'logFile'>,
  { name, health }: Pick<Component, 'name' | 'health'>,
  limits: HealthLimits = {},
): Promise<void> {
  const failure = await waitForDaemon(daemons, name, () => healthProblem(health), limits);
  if (failure === undefined || (limits.mayStayUnhealthy === true && !failure.hasStopped)) return;
  const { hasStopped, seconds, problem } = failure;
  const reason = hasStopped ? 'stopped' : `is not healthy after ${seconds} s: ${problem}`;
  const log = daemons.logFile?.(name) ?? 'its log';
  throw new Error(`${name} ${reason}; last lines of ${log}:\n${await daemons.logTail(name)}`);
}

/**
 * Waits until `findProblem` returns nothing. A daemon that is busy gets more time, because a slow host needs minutes to
 * start one. Returns the last problem if the wait has failed.
 */
export async function waitForDaemon(
  daemons: Pick<DaemonManager, 'list'>,
  name: string,
  findProblem: () => Promise<string | undefined>,
  limits: HealthLimits = {},
): Promise<{ hasStopped: boolean; seconds: number; problem: string } | undefined> {
  const { timeoutMs = 900_000, idleTimeoutMs = limits.timeoutMs ?? 180_000, maxRestarts = 3 } = limits;
  const startMs = performance.now();
  let restartsBefore: number | undefined;
  let waitedMs = 0;
  let idleMs = 0;
  for (;;) {
    const problem = await findProblem();
    if (problem === undefined) return undefined;
    const [found] = await daemons.list([name]);
    restartsBefore ??= found?.restarts ?? 0;
    const hasEnded = found === undefined || found.state === 'stopped' || found.restarts - restartsBefore >= maxRestarts;
    const hasStopped = hasEnded && maxRestarts < Infinity;
    if (hasStopped || waitedMs >= timeoutMs || idleMs >= idleTimeoutMs)
      return { hasStopped, seconds: Math.round(waitedMs / 1000), problem };
    // The pause grows, because on a slow host the checks take the CPU that the daemon needs.
    await sleep(Math.min(maxPauseMs, Math.max(minPauseMs, waitedMs / 20)));
    const passedMs = performance.now() - startMs - waitedMs;
    waitedMs += passedMs;
    if (found?.pid === undefined || !isBusy(found.pid)) idleMs += passedMs;
  }
}

/** Returns the problem of a daemon's health endpoint, if it has one. */
export async function healthProblem({ url, path }: Component['health']): Promise<string | undefined> {
  const result = await readEndpoint(`${url}${path}`, requestTimeoutMs);
  if (result instanceof Error) return result.message;
  if (result.status === 200) return undefined;
  const problem = `${path} returned status ${result.status}`;
  const [, check] = /^\[-\]([\w/-]+) failed/m.exec(result.text) ?? [];
  if (check === undefined) return problem;
  // Only the response for a single check has the reason. The apiserver refuses that request without credentials.
  const single = await readEndpoint(`${url}${path}/${check}`, requestTimeoutMs);
  const reason = single instanceof Error ? undefined : /^internal server error: (.+)/.exec(single.text)?.[1];
  return `${problem}: ${reason ?? `the check ${check} failed`}`;
}
