import { readdirSync, readlinkSync } from 'node:fs';
import { basename } from 'node:path';
import { unlessFailing } from '../../../apps/wherry/src/host/expected-errors.ts';
import { readFileIfExists } from '../../../apps/wherry/src/host/processes/proc.ts';
import type { Host } from '../../harness/hosts/host.ts';
import { cpuSeconds, proportionalBytes, total, writtenBytes } from '../../harness/usage.ts';

/** systemd counts as a part of Wherry, because it runs the maintenance and stores the logs. */
const programs = {
  node: /^node$/,
  wherry: /^(node|systemd|systemd-journald|dbus-daemon)$/,
  docker: /^(dockerd|containerd)/,
};

/** Sums since the start of the processes. CPU time and writes include the programs that they have run. */
export interface Counters {
  readonly cpuSeconds: number;
  readonly dockerCpuSeconds: number;
  readonly wakeUps: number;
  readonly writtenBytes: number;
}

export async function readCounters(hosts: readonly Host[]): Promise<Counters> {
  const own = processesOf(hosts, programs.wherry);
  return {
    cpuSeconds: await sum(own, cpuSeconds),
    dockerCpuSeconds: await sum(processesOf(hosts, programs.docker), cpuSeconds),
    wakeUps: await sum(own, wakeUpsOf),
    writtenBytes: await sum(own, writtenBytes),
  };
}

export interface Memory {
  /** The PSS of the daemons, their supervisor and the add-ons. */
  readonly memoryBytes: number;
  /** The same without the pages of files, which the kernel can take back. */
  readonly anonymousBytes: number;
}

export async function readMemory(hosts: readonly Host[]): Promise<Memory> {
  const pids = processesOf(hosts, programs.node);
  return {
    memoryBytes: await sum(pids, proportionalBytes),
    anonymousBytes: await sum(pids, async (pid) => 1024 * readField(`/proc/${pid}/smaps_rollup`, 'Pss_Anon')),
  };
}

function processesOf(hosts: readonly Host[], program: RegExp): number[] {
  const programOf = (pid: number): string => unlessFailing(['ENOENT'], () => readlinkSync(`/proc/${pid}/exe`)) ?? '';
  return hosts
    .flatMap((host) => host.virtual.cgroup.processes())
    .filter((pid) => program.test(basename(programOf(pid))));
}

/** A process that has just ended counts as 0. */
function sum(pids: readonly number[], measure: (pid: number) => Promise<number>): Promise<number> {
  return total(pids, (pid) =>
    measure(pid).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT' || error.code === 'ESRCH') return 0;
      throw error;
    }),
  );
}

async function wakeUpsOf(pid: number): Promise<number> {
  const files = readdirSync(`/proc/${pid}/task`).map((thread) => `/proc/${pid}/task/${thread}/status`);
  return files.reduce((all, file) => all + readField(file, 'voluntary_ctxt_switches'), 0);
}

function readField(file: string, name: string): number {
  return Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(readFileIfExists(file) ?? '')?.[1] ?? 0);
}
