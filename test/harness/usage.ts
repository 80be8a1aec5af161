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

/** Returns the resident memory of a process, in which a page that several processes use counts as a share (PSS). */
export async function proportionalBytes(pid: number): Promise<number> {
  return Number(/^Pss:\s+(\d+) kB/m.exec(await readFile(`/proc/${pid}/smaps_rollup`, 'utf8'))?.[1]) * 1024;
}

/** Returns the bytes that a process has sent to disks since its start, in whole pages. */
export async function writtenBytes(pid: number): Promise<number> {
  return Number(/^write_bytes: (\d+)/m.exec(await readFile(`/proc/${pid}/io`, 'utf8'))?.[1]);
}

/** Returns the sum of a measure for several processes. */
export async function total(pids: readonly number[], measure: (pid: number) => Promise<number>): Promise<number> {
  return (await Promise.all(pids.map(measure))).reduce((sum, one) => sum + one, 0);
}

async function statusBytes(pid: number, field: string): Promise<number> {
  const status = await readFile(`/proc/${pid}/status`, 'utf8');
  return Number(new RegExp(`${field}:\\s+(\\d+) kB`).exec(status)?.[1]) * 1024;
}
