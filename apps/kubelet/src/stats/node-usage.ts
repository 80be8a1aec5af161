import { readFileSync } from 'node:fs';
import { cpus } from 'node:os';
import { numberAfter, readRootCpuSeconds, readRootMemory } from '../cgroups/cgroup-usage.ts';

export interface NodeMemory {
  readonly totalBytes: number;
  readonly usageBytes: number;
  /** Memory usage without inactive page cache, which the kernel frees first. */
  readonly workingSetBytes: number;
  readonly availableBytes: number;
  /** Anonymous memory, which has no file behind it. */
  readonly rssBytes: number;
}

/**
 * Parses /proc/meminfo. As in upstream, the usage is anonymous memory and page cache. The kernel's own memory does not
 * count, because it can consist mostly of caches that are freed on demand.
 *
 * Unlike in upstream, no more is available than the kernel estimates. The kernel's own memory and its reserve of free
 * pages exceed the default eviction threshold, so a host would thrash without ever reaching it.
 */
export function parseMeminfo(text: string): NodeMemory {
  const bytes = (name: string): number =>
    Number(new RegExp(`^${name}:\\s+(\\d+) kB$`, 'm').exec(text)?.[1] ?? 0) * 1024;
  const totalBytes = bytes('MemTotal');
  const usageBytes = bytes('AnonPages') + bytes('Cached') + bytes('Buffers') + bytes('SwapCached');
  const workingSetBytes = Math.max(usageBytes - bytes('Inactive\\(file\\)'), 0);
  const estimateBytes = text.includes('MemAvailable:') ? bytes('MemAvailable') : Infinity;
  return {
    totalBytes,
    usageBytes,
    workingSetBytes,
    availableBytes: Math.min(totalBytes - workingSetBytes, estimateBytes),
    rssBytes: bytes('AnonPages'),
  };
}

/**
 * Reads the memory usage of this node. If the node is a container, as with Docker Compose, the container's memory limit
 * is its total memory.
 */
export function readNodeMemory(root = ''): NodeMemory {
  const machine = parseMeminfo(readFileSync(`${root}/proc/meminfo`, 'utf8'));
  const container = readRootMemory(root);
  if (container === undefined || container.limitBytes >= machine.totalBytes) return machine;
  const { limitBytes, memoryBytes, workingSetBytes, rssBytes } = container;
  return {
    totalBytes: limitBytes,
    usageBytes: memoryBytes,
    workingSetBytes,
    rssBytes,
    availableBytes: Math.max(Math.min(limitBytes - workingSetBytes, machine.availableBytes), 0),
  };
}

/** Returns the number of page faults on this host since its start. */
export function readPageFaults(): { readonly pageFaults: number; readonly majorPageFaults: number } {
  const text = readFileSync('/proc/vmstat', 'utf8');
  return { pageFaults: numberAfter('pgfault', text), majorPageFaults: numberAfter('pgmajfault', text) };
}

/** Returns the number of processes and threads on this host, and the maximum. */
export function readProcessCount(): { readonly running: number; readonly max: number } {
  const read = (file: string): string => readFileSync(`/proc/${file}`, 'utf8');
  const load = read('loadavg');
  const limits = ['sys/kernel/pid_max', 'sys/kernel/threads-max'].map(read);
  return { running: Number(/\/(\d+) /.exec(load)?.[1] ?? 0), max: Math.min(...limits.map(Number)) };
}

/** Returns the CPU time that this host has used since its start, as the sum over all cores. */
export function readCpuSeconds(): number {
  // In a container, /proc/stat includes the work of the outer host on the same cores, even with lxcfs.
  const containerSeconds = readRootCpuSeconds();
  if (containerSeconds !== undefined) return containerSeconds;
  const busyMs = cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0);
  return busyMs / 1000;
}
