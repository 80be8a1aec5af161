import { readdir, readFile } from 'node:fs/promises';

/** CPU time of a process and of its children that have ended. Linux counts it in hundredths of a second. */
export async function cpuSeconds(pid: number): Promise<number> {
  const fields = await statFields(`/proc/${pid}/stat`);
  return fields.slice(11, 15).reduce((sum, field) => sum + Number(field), 0) / 100;
}

/** Starts a measurement. The returned function returns the CPU time that the busiest thread has used since. */
export async function busiestThreadSeconds(pid: number): Promise<() => Promise<number>> {
  const before = await threadSeconds(pid);
  return async () => {
    const now = await threadSeconds(pid);
    return Math.max(...[...now].map(([thread, seconds]) => seconds - (before.get(thread) ?? 0)));
  };
}

async function threadSeconds(pid: number): Promise<Map<string, number>> {
  const seconds = new Map<string, number>();
  for (const thread of await readdir(`/proc/${pid}/task`)) {
    const fields = await statFields(`/proc/${pid}/task/${thread}/stat`).catch(() => undefined);
    // A thread may end while the threads are listed.
    if (fields !== undefined) seconds.set(thread, (Number(fields[11]) + Number(fields[12])) / 100);
  }
  return seconds;
}

/** Returns the fields after the name of the program, which may contain spaces. */
async function statFields(path: string): Promise<string[]> {
  const stat = await readFile(path, 'utf8');
  return stat.slice(stat.lastIndexOf(')') + 2).split(' ');
}
