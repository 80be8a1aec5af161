import { poll } from '@wherry/basics';
import { dockerdFlags, isEngineRunning } from '../../runtimes/docker-engine.ts';
import { lastLinesOf, startInBackground } from './commands.ts';

const readyTimeoutMs = 120_000;

export interface EngineOptions {
  /** The prefix for commands on the host of the engine. */
  readonly enter: readonly string[];
  /** URL of the engine's socket, with the path at which this process finds it. */
  readonly endpoint: string;
  readonly logFile: string;
  readonly flags?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
}

/** Starts the Docker engine of a host unless it runs, and waits until it answers. */
export async function startEngine({ enter, endpoint, logFile, flags = [], env }: EngineOptions): Promise<void> {
  if (await isEngineRunning(endpoint)) return;
  const hasEnded = startInBackground([...enter, 'dockerd', ...dockerdFlags, ...flags], logFile, env);
  await poll(async () => hasEnded() || (await isEngineRunning(endpoint)), {
    timeoutMs: readyTimeoutMs,
    intervalMs: 50,
  });
  if (!(await isEngineRunning(endpoint)))
    throw new Error(`the Docker engine did not start; last lines of ${logFile}:\n${lastLinesOf(logFile)}`);
}
