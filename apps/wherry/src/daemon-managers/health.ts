import { poll } from '@wherry/basics';
import type { Component } from '../daemons/components.ts';
import type { DaemonManager } from './daemon-manager.ts';
import { requestEndpoint } from './endpoint.ts';

const requestTimeoutMs = 4_000;

export interface HealthLimits {
  /** Time limit. The default is enough for a start on a slow host. */
  timeoutMs?: number;
  /** Number of restarts after a crash that end the wait. With Infinity, only the time limit ends it. */
  maxRestarts?: number;
}

/** Waits until a daemon is healthy. Throws an error with the end of its log as soon as it stays stopped. */
export async function waitUntilHealthy(
  daemons: DaemonManager,
  { name, health }: Pick<Component, 'name' | 'health'>,
  { timeoutMs = 180_000, maxRestarts = 3 }: HealthLimits = {},
): Promise<void> {
  let restartsBefore: number | undefined;
  const hasFailed = async (): Promise<boolean> => {
    const [found] = await daemons.list([name]);
    if (found === undefined || found.state === 'stopped') return true;
    restartsBefore ??= found.restarts;
    return found.restarts - restartsBefore >= maxRestarts;
  };
  let problem: string | undefined;
  const outcome = await poll(
    async () => {
      problem = await healthProblem(health);
      if (problem === undefined) return 'healthy';
      return maxRestarts < Infinity && (await hasFailed()) && 'stopped';
    },
    { timeoutMs },
  );
  if (outcome === 'healthy') return;
  const failure = outcome ?? `is not healthy after ${timeoutMs / 1000} s: ${problem}`;
  const log = daemons.logFile?.(name) ?? 'its log';
  throw new Error(`${name} ${failure}; last lines of ${log}:\n${await daemons.logTail(name)}`);
}

/** Returns the problem of a daemon's health endpoint, if it has one. */
export async function healthProblem({ url, path }: Component['health']): Promise<string | undefined> {
  const result = await requestEndpoint(`${url}${path}`, requestTimeoutMs);
  if (result === 200) return undefined;
  return typeof result === 'number' ? `${path} returned status ${result}` : result.message;
}
