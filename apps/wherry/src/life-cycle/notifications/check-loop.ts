import { pause, runProgram } from '@wherry/basics';
import { checkEnvironment, checkIntervalMs, hasNotifications } from '../../host/files/notification-files.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { wherryCommandLine } from '../../host/processes/processes.ts';

/** New settings apply after this time. It is also the shortest interval. */
const pauseMs = 10_000;
const runTimeoutMs = 300_000;

/** Runs `wherry notifications check` regularly, like systemd's timer on other hosts. Never rejects. */
export async function keepNotifying(
  paths: ClusterPaths,
  log: (line: string) => void,
  signal: AbortSignal,
  system = { pause, runProgram },
): Promise<void> {
  const [program = '', ...args] = wherryCommandLine(paths, 'notifications', 'check');
  const env = checkEnvironment(paths);
  let checkedAtMs = Number.NEGATIVE_INFINITY;
  for (;;) {
    await system.pause(pauseMs, signal);
    if (signal.aborted) return;
    try {
      if (!hasNotifications(paths) || Math.abs(Date.now() - checkedAtMs) < checkIntervalMs(paths)) continue;
      const output = await system.runProgram(program, args, { timeoutMs: runTimeoutMs, signal, env });
      for (const line of output.split('\n').filter(Boolean)) log(line);
    } catch (error) {
      if (!signal.aborted) log(`the check for notifications failed: ${(error as Error).message}`);
    }
    checkedAtMs = Date.now();
  }
}
