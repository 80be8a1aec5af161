import { pause, runProgram } from '@wherry/basics';
import { checkIntervalMs, hasNotifications } from '../../host/files/notification-files.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { wherryCommandLine } from '../../host/processes/processes.ts';

/** The pause before the first check, and while notifications are off. */
const idlePauseMs = 30_000;
const runTimeoutMs = 300_000;

/** Runs `wherry notifications check` regularly, like systemd's timer on other hosts. Never rejects. */
export async function keepNotifying(
  paths: ClusterPaths,
  log: (line: string) => void,
  signal: AbortSignal,
  system = { pause, runProgram },
): Promise<void> {
  const [program = '', ...args] = wherryCommandLine(paths, 'notifications', 'check');
  await system.pause(idlePauseMs, signal);
  while (!signal.aborted) {
    let pauseMs = idlePauseMs;
    try {
      if (hasNotifications(paths)) {
        pauseMs = checkIntervalMs(paths);
        const output = await system.runProgram(program, args, { timeoutMs: runTimeoutMs, signal });
        for (const line of output.split('\n').filter(Boolean)) log(line);
      }
    } catch (error) {
      if (!signal.aborted) log(`the check for notifications failed: ${(error as Error).message}`);
    }
    await system.pause(pauseMs, signal);
  }
}
