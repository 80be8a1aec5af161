import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { poll } from '@wherry/basics';
import { removeCgroup } from '@wherry/host';
import { signalProcess } from '../../host/processes/proc.ts';

export const cgroupMount = '/sys/fs/cgroup';
/** In cgroup v2, a group that passes controllers on cannot have processes. Those of the host are in this subgroup. */
export const processGroup = 'init';
const killTimeoutMs = 120_000;

/** A mounted hierarchy of cgroups. Version 2 has one, and version 1 has one for each controller. */
export interface Hierarchy {
  readonly path: string;
  readonly type: string;
  readonly options: string;
}

/** @param mounts the content of /proc/self/mounts */
export function listHierarchies(mounts: string = readFileSync('/proc/self/mounts', 'utf8')): Hierarchy[] {
  const found = [...mounts.matchAll(/^\S+ (\/sys\/fs\/cgroup(?:\/[^/ ]+)?) (cgroup2?) (\S+)/gm)].map(
    // Only the machine may name a release agent.
    ([, path = '', type = '', options = '']) => ({ path, type, options: options.replace(/,release_agent=[^,]*/, '') }),
  );
  return [...new Map(found.map((hierarchy) => [hierarchy.path, hierarchy])).values()];
}

/** The cgroup that contains all processes of a virtual host, in every hierarchy. The host sees it as the root. */
export class HostCgroup {
  readonly name: string;

  constructor(name: string) {
    this.name = name;
  }

  get folders(): string[] {
    return listHierarchies().map(({ path }) => join(path, this.name));
  }

  /** The folders for new processes, once the host has started. */
  get processFolders(): string[] {
    return isVersion2() ? [join(cgroupMount, this.name, processGroup)] : this.folders;
  }

  create(): void {
    if (isVersion2()) {
      const controllers = readFileSync(join(cgroupMount, 'cgroup.controllers'), 'utf8').trim();
      writeFileSync(join(cgroupMount, 'cgroup.subtree_control'), controllers.replaceAll(/\S+/g, '+$&'));
    }
    for (const { path, type } of listHierarchies()) {
      mkdirSync(join(path, this.name));
      // In version 1, a new cpuset has no CPUs and no memory.
      for (const file of type === 'cgroup' ? ['cpuset.cpus', 'cpuset.mems'] : [])
        if (existsSync(join(path, file))) writeFileSync(join(path, this.name, file), readFileSync(join(path, file)));
    }
  }

  /** Returns the processes of the host, including those of its containers. */
  processes(): number[] {
    return [...new Set(this.folders.flatMap(processesBelow))];
  }

  /** Kills all processes, including those that they start in the meantime, and removes the cgroup. */
  async remove(): Promise<void> {
    const killAndRemove = async (): Promise<boolean> => {
      for (const pid of this.processes()) signalProcess(pid, 'SIGKILL');
      return removeCgroup(this.name);
    };
    if (!(await poll(killAndRemove, { timeoutMs: killTimeoutMs, intervalMs: 50 })))
      throw new Error(`these processes of ${this.name} do not end: ${this.processes().join(', ')}`);
  }
}

function isVersion2(): boolean {
  return existsSync(join(cgroupMount, 'cgroup.controllers'));
}

function processesBelow(folder: string): number[] {
  try {
    // A process of another PID namespace has the ID 0, which would stand for the caller's process group in kill(2).
    const own = readFileSync(join(folder, 'cgroup.procs'), 'utf8').split('\n').map(Number).filter(Boolean);
    const children = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isDirectory());
    return [...own, ...children.flatMap(({ name }) => processesBelow(join(folder, name)))];
  } catch (error) {
    // The cgroup of a container can be removed at any time.
    if (['ENOENT', 'ENODEV'].includes((error as NodeJS.ErrnoException).code ?? '')) return [];
    throw error;
  }
}
