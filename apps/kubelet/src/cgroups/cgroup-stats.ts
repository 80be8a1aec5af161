import { readFileSync } from 'node:fs';
import { cgroupPathsOf, type ContainerProcess, isProcessGone } from './cgroup-usage.ts';

/** The statistics of the kernel for the cgroup of a container. */
export interface CgroupStats {
  /** Path of the cgroup, relative to /sys/fs/cgroup. */
  readonly path: string;
  readonly cpu: CpuStats;
  readonly memory: MemoryStats;
  readonly processes: number;
  readonly threads: number;
  readonly oomKills: number;
  /** Disk reads and writes by device number, such as 8:0. */
  readonly io: ReadonlyMap<string, IoStats>;
  /**
   * Pressure stall information: the seconds for which some or all processes had to wait for a resource. Only available
   * with cgroup v2, and if the kernel collects it.
   */
  readonly pressure: readonly { readonly resource: string; readonly some: number; readonly full: number }[];
}

/** CPU usage of a cgroup. All times are in nanoseconds. */
export interface CpuStats {
  readonly total: number;
  readonly user: number;
  readonly system: number;
  readonly periods: number;
  readonly throttledPeriods: number;
  readonly throttled: number;
}

/** Memory usage of a cgroup. All sizes are in bytes. */
export interface MemoryStats {
  readonly usage: number;
  /** Usage without inactive page cache, which the kernel frees first. */
  readonly workingSet: number;
  readonly max: number;
  readonly cache: number;
  readonly rss: number;
  readonly swap: number;
  readonly mappedFile: number;
  readonly kernel: number;
  /** Number of times that the usage reached the memory limit. */
  readonly limitHits: number;
  readonly pageFaults: number;
  readonly majorPageFaults: number;
}

export interface IoStats {
  readonly readBytes: number;
  readonly writtenBytes: number;
  readonly reads: number;
  readonly writes: number;
}

/** Length of a clock tick in nanoseconds. It is the unit of the times in cpuacct.stat. */
const tickNs = 1e7;

/** The last statistics of each container. */
const latest = new WeakMap<ContainerProcess, CgroupStats>();

/**
 * Reads the statistics of a container. Returns undefined if the container has ended. The files are read synchronously,
 * because asynchronous reads need ten times as much CPU time.
 *
 * If the container has used no CPU time since the last call, its processes have done nothing. Then only the values that
 * the kernel can change by itself are read: it frees memory, swaps it out, and writes changed files to the disk.
 */
export function readCgroupStats(container: ContainerProcess, root = ''): CgroupStats | undefined {
  try {
    const paths = cgroupPathsOf(container, root);
    const unified = paths.get('');
    const last = latest.get(container);
    const groups = `${root}/sys/fs/cgroup`;
    const stats =
      paths.size === 1 && unified !== undefined ? readV2(unified, groups, last) : readV1(paths, groups, last);
    latest.set(container, stats);
    return stats;
  } catch (error) {
    if (isProcessGone(error)) return undefined;
    throw error;
  }
}

function readV2(path: string, groups: string, last: CgroupStats | undefined): CgroupStats {
  const read = (file: string): string => readOptional(`${groups}${path}/${file}`);
  const usage = Number(readFileSync(`${groups}${path}/memory.current`, 'utf8'));
  const cpu = numbersOf(read('cpu.stat'));
  const stat = numbersOf(read('memory.stat'));
  const total = cpu('usage_usec') * 1000;
  const io = parseIoV2(read('io.stat'));
  const memory = {
    usage,
    workingSet: Math.max(usage - stat('inactive_file'), 0),
    cache: stat('file'),
    rss: stat('anon'),
    swap: Number(read('memory.swap.current')),
    mappedFile: stat('file_mapped'),
    kernel: stat('kernel') || stat('slab') + stat('kernel_stack'),
    pageFaults: stat('pgfault'),
    majorPageFaults: stat('pgmajfault'),
  };
  if (last?.cpu.total === total) return { ...last, io, memory: { ...last.memory, ...memory } };
  const events = numbersOf(read('memory.events'));
  return {
    path,
    cpu: {
      total,
      user: cpu('user_usec') * 1000,
      system: cpu('system_usec') * 1000,
      periods: cpu('nr_periods'),
      throttledPeriods: cpu('nr_throttled'),
      throttled: cpu('throttled_usec') * 1000,
    },
    memory: { ...memory, max: Number(read('memory.peak')), limitHits: events('max') },
    processes: countLines(read('cgroup.procs')),
    threads: Number(read('pids.current')),
    oomKills: events('oom_kill'),
    io,
    pressure: ['cpu', 'memory', 'io'].flatMap((resource) => pressureOf(resource, read(`${resource}.pressure`))),
  };
}

function readV1(paths: ReadonlyMap<string, string>, groups: string, last: CgroupStats | undefined): CgroupStats {
  const read = (file: string): string => {
    const [controller = '', name] = file.split('/');
    return readOptional(`${groups}/${controller}${paths.get(controller) ?? ''}/${name}`);
  };
  const path = paths.get('memory') ?? '';
  const usage = Number(readFileSync(`${groups}/memory${path}/memory.usage_in_bytes`, 'utf8'));
  const total = Number(read('cpuacct/cpuacct.usage'));
  const stat = numbersOf(read('memory/memory.stat'));
  const memory = {
    usage,
    workingSet: Math.max(usage - stat('total_inactive_file'), 0),
    cache: stat('total_cache'),
    rss: stat('total_rss'),
    swap: stat('total_swap'),
    mappedFile: stat('total_mapped_file'),
    kernel: Number(read('memory/memory.kmem.usage_in_bytes')),
    pageFaults: stat('total_pgfault'),
    majorPageFaults: stat('total_pgmajfault'),
  };
  if (last?.cpu.total === total) return { ...last, memory: { ...last.memory, ...memory } };
  const times = numbersOf(read('cpuacct/cpuacct.stat'));
  const quota = numbersOf(read('cpu/cpu.stat'));
  return {
    path,
    cpu: {
      total,
      user: times('user') * tickNs,
      system: times('system') * tickNs,
      periods: quota('nr_periods'),
      throttledPeriods: quota('nr_throttled'),
      throttled: quota('throttled_time'),
    },
    memory: {
      ...memory,
      max: Number(read('memory/memory.max_usage_in_bytes')),
      limitHits: Number(read('memory/memory.failcnt')),
    },
    processes: countLines(read('memory/cgroup.procs')),
    threads: Number(read('pids/pids.current')),
    oomKills: numbersOf(read('memory/memory.oom_control'))('oom_kill'),
    io: parseIoV1(
      read('blkio/blkio.throttle.io_service_bytes_recursive'),
      read('blkio/blkio.throttle.io_serviced_recursive'),
    ),
    pressure: [],
  };
}

/** Reads a file of a cgroup. Returns '' if this kernel does not have the file. */
function readOptional(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch (error) {
    // EOPNOTSUPP: pressure stall information is disabled in the kernel.
    if (isProcessGone(error) || (error as NodeJS.ErrnoException).code === 'EOPNOTSUPP') return '';
    throw error;
  }
}

/**
 * Parses a file with one name and number on each line. The returned function returns the number for a name, or 0 if it
 * is missing.
 */
function numbersOf(text: string): (name: string) => number {
  const lines = `\n${text}`;
  return (name) => {
    const start = lines.indexOf(`\n${name} `);
    return start < 0 ? 0 : Number.parseInt(lines.slice(start + name.length + 2), 10);
  };
}

function countLines(text: string): number {
  return text === '' ? 0 : text.trimEnd().split('\n').length;
}

/** Parses io.stat of cgroup v2, with lines such as `8:0 rbytes=1 wbytes=2 rios=3 wios=4 dbytes=0 dios=0`. */
function parseIoV2(text: string): Map<string, IoStats> {
  const entries = text.split('\n').flatMap((line): [string, IoStats][] => {
    const [device = '', ...fields] = line.split(' ');
    if (fields.length === 0) return [];
    const value = numbersOf(fields.join('\n').replaceAll('=', ' '));
    const stats = {
      readBytes: value('rbytes'),
      writtenBytes: value('wbytes'),
      reads: value('rios'),
      writes: value('wios'),
    };
    return [[device, stats]];
  });
  return new Map(entries);
}

/**
 * Parses the I/O statistics of cgroup v1, with lines such as `8:0 Read 1`.
 * @param bytes content of the file with the number of transferred bytes
 * @param operations content of the file with the number of operations
 */
function parseIoV1(bytes: string, operations: string): Map<string, IoStats> {
  const [sizes, counts] = [bytes, operations].map((text) =>
    numbersOf(text.replaceAll(/^(\S+) (Read|Write) /gm, '$1/$2 ')),
  );
  const devices = new Set([...bytes.matchAll(/^(\d+:\d+) Read /gm)].map(([, device = '']) => device));
  const entries = [...devices].map((device): [string, IoStats] => [
    device,
    {
      readBytes: sizes?.(`${device}/Read`) ?? 0,
      writtenBytes: sizes?.(`${device}/Write`) ?? 0,
      reads: counts?.(`${device}/Read`) ?? 0,
      writes: counts?.(`${device}/Write`) ?? 0,
    },
  ]);
  return new Map(entries);
}

function pressureOf(resource: string, text: string): CgroupStats['pressure'] {
  if (text === '') return [];
  const seconds = (kind: string): number =>
    Number(new RegExp(`^${kind} .* total=(\\d+)$`, 'm').exec(text)?.[1] ?? 0) / 1e6;
  return [{ resource, some: seconds('some'), full: seconds('full') }];
}
