import { spawn, type ChildProcess } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';

export interface RestartableProgram {
  name: string;
  command: readonly string[];
  environment?: NodeJS.ProcessEnv;
}

const firstPauseMs = 1_000;
const maxPauseMs = 60_000;
/** Run time after which the restart delay is reset. */
const stableAfterMs = 120_000;

/**
 * Runs a program until `signal` is aborted, and restarts it when it exits. The delay is one second at first, and
 * doubles with each restart. After the abort, the program has `graceMs` to exit before it is killed.
 */
export async function runWithRestarts(
  program: RestartableProgram,
  signal: AbortSignal,
  graceMs: number,
): Promise<void> {
  let pauseMs = firstPauseMs;
  while (!signal.aborted) {
    const startedAt = performance.now();
    const exitText = await runOnce(program, signal, graceMs);
    if (signal.aborted) return;
    if (performance.now() - startedAt > stableAfterMs) pauseMs = firstPauseMs;
    process.stderr.write(`${program.name} exited (${exitText}); restarting in ${pauseMs / 1000} s\n`);
    // The sleep rejects when the signal aborts, which ends the loop.
    await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
    pauseMs = Math.min(pauseMs * 2, maxPauseMs);
  }
}

async function runOnce(
  { command, environment }: RestartableProgram,
  signal: AbortSignal,
  graceMs: number,
): Promise<string> {
  const [file, ...args] = command as [string, ...string[]];
  const child = spawn(file, args, { stdio: ['ignore', 'inherit', 'inherit'], env: { ...process.env, ...environment } });
  const ended = waitForExit(child);
  let killTimer: NodeJS.Timeout | undefined;
  const stop = (): void => {
    child.kill('SIGTERM');
    killTimer = setTimeout(() => child.kill('SIGKILL'), graceMs);
  };
  signal.addEventListener('abort', stop, { once: true });
  if (signal.aborted) stop();
  const exitText = await ended;
  signal.removeEventListener('abort', stop);
  clearTimeout(killTimer);
  return exitText;
}

function waitForExit(child: ChildProcess): Promise<string> {
  return new Promise((resolve) => {
    child.once('error', (error) => resolve(error.message));
    child.once('exit', (code, signal) => resolve(signal === null ? `exit code ${code}` : `signal ${signal}`));
  });
}
