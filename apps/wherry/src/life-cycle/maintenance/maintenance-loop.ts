import { setTimeout as sleep } from 'node:timers/promises';
import { runProgram } from '@wherry/basics';
import { hasLostParts } from '../../checks/lost-parts.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { wherryCommandLine } from '../../host/processes/processes.ts';
import { findCompleteHost } from '../../host/single-host.ts';
import { isBackupDue } from '../../store/backups/schedule.ts';
import { hasLostSecondaryAddress, hasPendingWork, mustMove } from './pending-work.ts';

const firstPauseMs = 5_000;
const maxPauseMs = 120_000;
/** Certificates are read when the clock has changed by this time, which also happens at once after a suspension. */
const certificateCheckMs = 120_000;
/** The runtime is asked for its images every ten seconds. */
const roundsPerPartCheck = 2;
const runTimeoutMs = 30 * 60_000;

/**
 * Runs `wherry maintain` whenever it has work, until the signal is aborted. This replaces systemd's timer on other
 * hosts. The work runs in another process, because it needs much more memory than the checks. Never rejects.
 */
export async function keepHostMaintained(
  paths: ClusterPaths,
  log: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const [program = '', ...args] = wherryCommandLine(paths, 'maintain');
  let idleSinceMs = Number.NEGATIVE_INFINITY;
  let attempts = 0;
  for (let round = 0; !signal.aborted; round++) {
    try {
      const host = findCompleteHost(paths);
      const needsAddress = host !== undefined && (mustMove(host) || hasLostSecondaryAddress(host));
      let isDue = needsAddress || attempts > 0 || Math.abs(Date.now() - idleSinceMs) >= certificateCheckMs;
      if (host !== undefined && round % roundsPerPartCheck === 0) isDue ||= await hasLostParts(paths, host);
      const now = new Date();
      if (host !== undefined) isDue ||= await isBackupDue(paths, host, now);
      if (isDue && (await hasPendingWork(paths, now))) {
        attempts++;
        const output = await runProgram(program, args, { timeoutMs: runTimeoutMs, signal });
        for (const line of output.split('\n')) if (line.trim() !== '') log(line);
      } else if (isDue) [idleSinceMs, attempts] = [now.getTime(), 0];
    } catch (error) {
      attempts = Math.max(attempts, 1);
      if (!signal.aborted) log(`maintenance failed: ${(error as Error).message}`);
    }
    const pauseMs = Math.min(maxPauseMs, firstPauseMs * 2 ** Math.max(0, attempts - 1));
    // The sleep rejects when the signal aborts, which ends the loop.
    await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
  }
}
