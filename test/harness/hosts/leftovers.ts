import { existsSync, readdirSync, readFileSync, readlinkSync, rmdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { ok } from '../run.ts';
import { eventually } from '../wait.ts';

const cgroups = '/sys/fs/cgroup';

/** Returns the processes in a network namespace and their descendants, such as those in containers. */
function processesOf(netns: string): number[] {
  const path = `/run/netns/${netns}`;
  if (!existsSync(path)) return [];
  const wanted = `net:[${statSync(path).ino}]`;
  const parents = new Map<number, number>();
  const found = new Set<number>();
  for (const entry of readdirSync('/proc')) {
    const pid = Number(entry);
    if (!Number.isInteger(pid)) continue;
    try {
      // The name of the program in brackets may contain any text. The parent is the second field after it.
      const stat = readFileSync(`/proc/${pid}/stat`, 'utf8');
      parents.set(pid, Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[1]));
      if (readlinkSync(`/proc/${pid}/ns/net`) === wanted) found.add(pid);
    } catch (error) {
      if (!hasEnded(error) && !isHidden(error)) throw error;
    }
  }
  for (let grew = true; grew; ) {
    const before = found.size;
    for (const [pid, parent] of parents) if (found.has(parent)) found.add(pid);
    grew = found.size > before;
  }
  return [...found];
}

/** Kills all processes, including those that they start in the meantime. */
export async function killProcesses(netns: string, ...groups: string[]): Promise<void> {
  await eventually(`no process in ${netns}`, async () => {
    const pids = new Set([...processesOf(netns), ...groups.flatMap(processesIn)]);
    for (const pid of pids) {
      try {
        process.kill(pid, 'SIGKILL');
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
      }
    }
    return [...pids].every(isZombie);
  });
}

/** Unmounts everything below a folder, the deepest mounts first. */
export async function unmountBelow(folder: string): Promise<void> {
  for (const path of mountsBelow(folder)) await ok('umount', ['--lazy', path]);
}

/** Frees the disk space of a folder. Logs stay, so that they can be printed after a failure. */
export async function removeAllButLogs(folder: string): Promise<void> {
  await unmountBelow(folder);
  await ok('find', [folder, '-type', 'f', '!', '-name', '[a-z]*.log', '-delete']);
}

export function mountsBelow(folder: string): string[] {
  const unescape = (path: string): string =>
    path.replace(/\\(\d{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));
  return readFileSync('/proc/self/mounts', 'utf8')
    .split('\n')
    .map((line) => unescape(line.split(' ')[1] ?? ''))
    .filter((path) => path.startsWith(`${folder}/`))
    .sort((a, b) => b.length - a.length);
}

/**
 * Removes the cgroups with this name in all hierarchies, including those below. On a real machine, a reboot does this.
 */
export async function removeCgroups(cgroup: string): Promise<void> {
  // A killed process stays in its cgroup until its parent has read its exit code.
  await eventually(`the cgroups of ${cgroup} can be removed`, async () => {
    for (const folder of cgroupFolders(cgroup)) rmdirSync(folder);
    return true;
  });
}

function processesIn(cgroup: string): number[] {
  const files = cgroupFolders(cgroup).map((folder) => join(folder, 'cgroup.procs'));
  return files.flatMap((file) => readFileSync(file, 'utf8').trim().split('\n').filter(Boolean).map(Number));
}

/** Returns the folders of a cgroup, the deepest first. */
function cgroupFolders(cgroup: string): string[] {
  const roots = [cgroups, ...readdirSync(cgroups).map((controller) => join(cgroups, controller))];
  const tops = new Set(roots.map((root) => join(root, cgroup)).filter((folder) => existsSync(folder)));
  const within = (folder: string): string[] => {
    const entries = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isDirectory());
    return [...entries.flatMap(({ name }) => within(join(folder, name))), folder];
  };
  return [...tops].flatMap(within);
}

function isZombie(pid: number): boolean {
  try {
    return /\) [ZX] /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch (error) {
    if (hasEnded(error)) return true;
    throw error;
  }
}

function hasEnded(error: unknown): boolean {
  return ['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '');
}

/** The files of some processes cannot be read even by root. None of these processes belongs to a test. */
function isHidden(error: unknown): boolean {
  return ['EACCES', 'EPERM'].includes((error as NodeJS.ErrnoException).code ?? '');
}
