import { runProgram, pause } from '@wherry/basics';
import { hasLostParts, hasLostSecondaryAddress, mustMove } from '../../checks/lost-parts.ts';
import type { Host } from '../../config/host.ts';
import { isHostLocked } from '../../host/files/host-lock.ts';
import { findCompleteHost } from '../../host/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { wherryCommandLine } from '../../host/processes/processes.ts';
import { isBackupDue } from '../../store/backups/schedule.ts';

const firstPauseMs = 5_000;
const maxPauseMs = 120_000;
/** The command runs when the clock has changed by this time, which also happens at once after a suspension. */
const intervalMs = 120_000;
/** The runtime is asked for its images every ten seconds. */
const roundsPerPartCheck = 2;
/** A backup of volumes and its copy to another machine can take hours. */
const runTimeoutMs = 12 * 3_600_000;

/**
 * Runs `wherry maintain` regularly, like systemd's timer on other hosts, and at once if a cheap check finds work. The
 * command is another process, because it needs much more memory than these checks. Never rejects.
 */
export async function keepHostMaintained(
  paths: ClusterPaths,
  log: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const [program = '', ...args] = wherryCommandLine(paths, 'maintain');
  // A command that starts the supervisor has just checked the host.
  let doneAtMs = isHostLocked(paths) ? Date.now() : Number.NEGATIVE_INFINITY;
  let attempts = 0;
  for (let round = 0; !signal.aborted; round++) {
    try {
      const host = findCompleteHost(paths);
      const now = new Date();
      if (host === undefined) doneAtMs = now.getTime();
      const sinceRunMs = Math.abs(now.getTime() - doneAtMs);
      const checksParts = attempts > 0 || round % roundsPerPartCheck === 0;
      const isDue = host !== undefined && (await isMaintenanceDue(paths, host, { now, sinceRunMs, checksParts }));
      attempts = isDue ? attempts + 1 : 0;
      if (isDue) {
        const output = await runProgram(program, args, { timeoutMs: runTimeoutMs, signal });
        const lines = output.split('\n').filter((line) => line.trim() !== '');
        for (const line of lines) log(line);
        doneAtMs = now.getTime();
      }
    } catch (error) {
      doneAtMs = Number.NEGATIVE_INFINITY;
      attempts = Math.max(attempts, 1);
      if (!signal.aborted) log(`maintenance failed: ${(error as Error).message}`);
    }
    const pauseMs = Math.min(maxPauseMs, firstPauseMs * 2 ** Math.max(0, attempts - 1));
    await pause(pauseMs, signal);
  }
}

async function isMaintenanceDue(
  paths: ClusterPaths,
  host: Host,
  { now, sinceRunMs, checksParts }: { now: Date; sinceRunMs: number; checksParts: boolean },
): Promise<boolean> {
  if (isHostLocked(paths)) return false;
  if (sinceRunMs >= intervalMs || mustMove(host) || hasLostSecondaryAddress(host)) return true;
  if (checksParts && (await hasLostParts(paths, host))) return true;
  return await isBackupDue(paths, host, now);
}
