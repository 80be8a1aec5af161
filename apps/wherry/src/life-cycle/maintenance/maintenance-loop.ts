import { runProgram, pause } from '@wherry/basics';
import { isHostLocked } from '../../host/files/host-lock.ts';
import { findCompleteHost } from '../../host/host.ts';
import type { ClusterPaths } from '../../host/paths.ts';
import { wherryCommandLine } from '../../host/processes/processes.ts';
import { findCurrentIdleRecord } from './idle-record.ts';
import { UrgentWork } from './urgent-work.ts';

const firstPauseMs = 5_000;
const maxPauseMs = 120_000;
/** All inputs are compared when the clock has changed by this time, which also happens at once after a suspension. */
const intervalMs = 120_000;
/** Images and the kubelet's link are checked every ten seconds. */
const roundsPerPartCheck = 2;
/** A backup of volumes and its copy to another machine can take hours. */
const runTimeoutMs = 12 * 3_600_000;

/**
 * Runs `wherry maintain` when its inputs have changed, like systemd's timer on other hosts, and at once for urgent work.
 * The command is another process, because it needs much more memory than these checks. Never rejects.
 */
export async function keepHostMaintained(
  paths: ClusterPaths,
  log: (line: string) => void,
  signal: AbortSignal,
  system = { pause, runProgram },
): Promise<void> {
  const [program = '', ...args] = wherryCommandLine(paths, 'maintain');
  // A command that starts the supervisor has just checked the host.
  let doneAtMs = isHostLocked(paths) ? Date.now() : Number.NEGATIVE_INFINITY;
  let attempts = 0;
  using urgentWork = new UrgentWork(paths);
  for (let round = 0; !signal.aborted; round++) {
    try {
      const host = findCompleteHost(paths);
      const now = new Date();
      if (host === undefined) doneAtMs = now.getTime();
      let isDue = false;
      if (host !== undefined && !isHostLocked(paths)) {
        if (Math.abs(now.getTime() - doneAtMs) >= intervalMs) {
          isDue = (await findCurrentIdleRecord(paths, now)) === undefined;
          doneAtMs = now.getTime();
        }
        isDue ||= await urgentWork.exists(host, now, attempts > 0 || round % roundsPerPartCheck === 0);
      }
      attempts = isDue ? attempts + 1 : 0;
      if (isDue) {
        const output = await system.runProgram(program, args, { timeoutMs: runTimeoutMs, signal });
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
    await system.pause(pauseMs, signal);
  }
}
