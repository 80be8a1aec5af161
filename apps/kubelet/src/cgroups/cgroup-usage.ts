import { existsSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { cgroupFolder, isCgroupV2 } from './cgroupfs.ts';

export interface CgroupUsage {
  readonly cpuNanoseconds: number;
  readonly memoryBytes: number;
  /** Memory usage without inactive page cache, which the kernel frees first. */
  readonly workingSetBytes: number;
  /** Anonymous memory, which has no file behind it. */
  readonly rssBytes: number;
}

/** The first process of a container. The kubelet creates a new object when the container has been started again. */
export interface ContainerProcess {
  readonly pid: number;
}

/** Names of the values in the file memory.stat. */
const v1Keys = { inactive: 'total_inactive_file', rss: 'total_rss' };
const v2Keys = { inactive: 'inactive_file', rss: 'anon' };

/** The cgroups of the measured containers. They do not change while a container runs. */
const knownPaths = new WeakMap<ContainerProcess, ReadonlyMap<string, string>>();

/** Returns the path of the cgroup of a container for each controller, as parseCgroupPaths() does. */
export function cgroupPathsOf(container: ContainerProcess, root: string): ReadonlyMap<string, string> {
  const known = knownPaths.get(container);
  if (known !== undefined) return known;
  const paths = parseCgroupPaths(readFileSync(`${root}/proc/${container.pid}/cgroup`, 'utf8'));
  knownPaths.set(container, paths);
  return paths;
}

/** Reports whether a file in /proc or a cgroup could not be read because the process or cgroup no longer exists. */
export function isProcessGone(error: unknown): boolean {
  return ['ENOENT', 'ENODEV', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '');
}

/**
 * Reads the CPU and memory usage of a container. Returns undefined if the container has ended. The files are read
 * synchronously, because asynchronous reads need ten times as much CPU time.
 */
export function readCgroupUsage(container: ContainerProcess, root = ''): CgroupUsage | undefined {
  try {
    const paths = cgroupPathsOf(container, root);
    const unified = paths.get('');
    if (paths.size === 1 && unified !== undefined) return usageV2(`${root}/sys/fs/cgroup${unified}`);
    return usageV1(`${root}/sys/fs/cgroup`, paths.get('cpuacct') ?? '', paths.get('memory') ?? '');
  } catch (error) {
    if (isProcessGone(error)) return undefined;
    throw error;
  }
}

/** Returns the working set of a cgroup with those below it, or undefined if it does not exist. */
export function readWorkingSet(path: string, root: string): number | undefined {
  const [usage, keys] = isCgroupV2(root) ? ['memory.current', v2Keys] : ['memory.usage_in_bytes', v1Keys];
  const read = (file: string): string => readFileSync(`${cgroupFolder(path, 'memory', root)}/${file}`, 'utf8');
  try {
    return memoryOf(read(usage), read('memory.stat'), keys).workingSetBytes;
  } catch (error) {
    if (isProcessGone(error)) return undefined;
    throw error;
  }
}

/**
 * Reads the memory limit and usage of the root cgroup that this process sees. If the kubelet runs in a container, this
 * is the cgroup of that container. On a machine, the root cgroup has no limit, and the result is undefined.
 */
export function readRootMemory(
  root = '',
): (Omit<CgroupUsage, 'cpuNanoseconds'> & { readonly limitBytes: number }) | undefined {
  const layouts = [
    { limit: 'memory.max', usage: 'memory.current', stat: 'memory.stat', keys: v2Keys },
    {
      limit: 'memory/memory.limit_in_bytes',
      usage: 'memory/memory.usage_in_bytes',
      stat: 'memory/memory.stat',
      keys: v1Keys,
    },
  ];
  const layout = layouts.find(({ limit }) => existsSync(`${root}/sys/fs/cgroup/${limit}`));
  if (layout === undefined) return undefined;
  const read = (file: string): string => readFileSync(`${root}/sys/fs/cgroup/${file}`, 'utf8');
  const limitBytes = Number(read(layout.limit));
  // Without a limit, the value is "max" in cgroup v2, and a number larger than any memory in v1.
  if (!Number.isSafeInteger(limitBytes)) return undefined;
  return { limitBytes, ...memoryOf(read(layout.usage), read(layout.stat), layout.keys) };
}

/** Returns the CPU time of the container in which the kubelet runs. On a machine or with cgroup v1, it is undefined. */
export function readRootCpuSeconds(root = ''): number | undefined {
  // Every cgroup has this file, except the root cgroup of the machine.
  if (!existsSync(`${root}/sys/fs/cgroup/cgroup.type`)) return undefined;
  return numberAfter('usage_usec', readFileSync(`${root}/sys/fs/cgroup/cpu.stat`, 'utf8')) / 1e6;
}

/** Returns the number of processes and threads in the cgroup of a process, or 0 if the process has ended. */
export async function countProcesses(pid: number, root = ''): Promise<number> {
  try {
    const paths = parseCgroupPaths(await readFile(`${root}/proc/${pid}/cgroup`, 'utf8'));
    const group = paths.size === 1 ? (paths.get('') ?? '') : `/pids${paths.get('pids') ?? ''}`;
    return Number(await readFile(`${root}/sys/fs/cgroup${group}/pids.current`, 'utf8'));
  } catch (error) {
    if (isProcessGone(error)) return 0;
    throw error;
  }
}

/**
 * Parses /proc/PID/cgroup. Returns the path of the cgroup for each controller. In cgroup v2, there is only one path,
 * with an empty name.
 */
export function parseCgroupPaths(text: string): Map<string, string> {
  const paths = new Map<string, string>();
  for (const line of text.trim().split('\n')) {
    const [, controllers = '', ...path] = line.split(':');
    for (const controller of controllers.split(',')) paths.set(controller, path.join(':'));
  }
  return paths;
}

function usageV2(dir: string): CgroupUsage {
  const [cpu, memory, stat] = ['cpu.stat', 'memory.current', 'memory.stat'].map((file) =>
    readFileSync(`${dir}/${file}`, 'utf8'),
  );
  const cpuNanoseconds = numberAfter('usage_usec', cpu) * 1000;
  return { cpuNanoseconds, ...memoryOf(memory, stat, v2Keys) };
}

function usageV1(groups: string, cpuPath: string, memoryPath: string): CgroupUsage {
  const dir = `${groups}/memory${memoryPath}`;
  const files = [`${groups}/cpuacct${cpuPath}/cpuacct.usage`, `${dir}/memory.usage_in_bytes`, `${dir}/memory.stat`];
  const [cpu, memory, stat] = files.map((file) => readFileSync(file, 'utf8'));
  return { cpuNanoseconds: Number(cpu), ...memoryOf(memory, stat, v1Keys) };
}

function memoryOf(
  usage: string | undefined,
  stat: string | undefined,
  keys: typeof v1Keys,
): Omit<CgroupUsage, 'cpuNanoseconds'> {
  const memoryBytes = Number(usage);
  const workingSetBytes = Math.max(0, memoryBytes - numberAfter(keys.inactive, stat));
  return { memoryBytes, workingSetBytes, rssBytes: numberAfter(keys.rss, stat) };
}

/** Returns the number after a name in a file with one name and number on each line. */
export function numberAfter(name: string, text: string | undefined): number {
  return Number(new RegExp(`^${name} (\\d+)$`, 'm').exec(text ?? '')?.[1] ?? 0);
}
