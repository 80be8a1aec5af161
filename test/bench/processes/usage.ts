import { readFile } from 'node:fs/promises';

/** Returns the CPU time of a process and of its children that have ended. Linux counts it in hundredths of a second. */
export async function cpuSeconds(pid: number): Promise<number> {
  const stat = await readFile(`/proc/${pid}/stat`, 'utf8');
  // The name of the program may contain spaces.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  return fields.slice(11, 15).reduce((sum, field) => sum + Number(field), 0) / 100;
}

export const residentBytes = (pid: number): Promise<number> => statusBytes(pid, 'VmRSS');

/** Returns the largest resident memory of a process since its start. */
export const peakBytes = (pid: number): Promise<number> => statusBytes(pid, 'VmHWM');

async function statusBytes(pid: number, field: string): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8');
  return Number(new RegExp(`${field}:\\s+(\\d+) kB`).exec(status)?.[1]) * 1024;
}
