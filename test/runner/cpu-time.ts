import { cpuSeconds } from '../harness/usage.ts';

let countedSeconds = 0;

/**
 * Returns the CPU time since the last call: that of this process, and of the children that have ended meanwhile. Only
 * Linux reports it. Daemons that have left their parent are missing, so scripts/sandbox measures its cgroup instead.
 */
export async function takeCpuSeconds(): Promise<number | undefined> {
  if (process.platform !== 'linux') return undefined;
  const totalSeconds = await cpuSeconds(process.pid);
  const seconds = totalSeconds - countedSeconds;
  countedSeconds = totalSeconds;
  return seconds;
}
