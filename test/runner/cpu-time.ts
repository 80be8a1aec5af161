import { existsSync, readFileSync } from 'node:fs';

const statFile = '/proc/self/stat';
const ticksPerSecond = 100;
let countedTicks = 0;

/**
 * Returns the CPU time of the children that have ended since the last call, with all descendants that they waited for.
 * Only Linux reports it. Daemons that have left their parent are missing, so scripts/sandbox measures its cgroup instead.
 */
export function takeCpuSecondsOfChildren(): number | undefined {
  if (!existsSync(statFile)) return undefined;
  // The list begins with field 3 of proc_pid_stat(5). Fields 16 and 17 are cutime and cstime.
  const fields = readFileSync(statFile, 'utf8')
    .replace(/^.*\) /s, '')
    .split(' ');
  const ticks = Number(fields[13]) + Number(fields[14]);
  const seconds = (ticks - countedTicks) / ticksPerSecond;
  countedTicks = ticks;
  return seconds;
}
