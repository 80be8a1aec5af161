import Docker from 'dockerode';

/** The counters from which `docker stats` computes its percentages, at one point in time. */
export interface ContainerSample {
  readonly timeMs: number;
  readonly cpuSeconds: number;
  /** The column MEM USAGE: without inactive files. */
  readonly memoryBytes: number;
}

const docker = new Docker();

export async function sampleContainer(id: string): Promise<ContainerSample> {
  const {
    read,
    cpu_stats: cpu,
    memory_stats: memory,
  } = await docker.getContainer(id).stats({ stream: false, 'one-shot': true });
  // The names of cgroup versions 1 and 2.
  const inactiveBytes = memory.stats.total_inactive_file ?? memory.stats.inactive_file;
  return {
    timeMs: Date.parse(read),
    cpuSeconds: cpu.cpu_usage.total_usage / 1e9,
    memoryBytes: memory.usage - inactiveBytes,
  };
}

/** Returns the CPU time at a point in time between two samples. */
export function cpuSecondsAt(samples: readonly ContainerSample[], timeMs: number): number {
  const next = samples.findIndex((sample) => sample.timeMs >= timeMs);
  const before = samples[next - 1];
  const after = samples[next];
  if (before === undefined || after === undefined)
    throw new Error(`no samples around ${new Date(timeMs).toISOString()}`);
  const share = (timeMs - before.timeMs) / (after.timeMs - before.timeMs);
  return before.cpuSeconds + share * (after.cpuSeconds - before.cpuSeconds);
}
