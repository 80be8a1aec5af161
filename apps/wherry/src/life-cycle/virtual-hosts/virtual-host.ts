import { existsSync, mkdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { poll, shellWord } from '@wherry/basics';
import { installationFolder } from '@wherry/bundle/program-path';
import { mountPoints } from '../../host/files/mounts.ts';
import { readFileIfExists } from '../../host/processes/proc.ts';
import { dockerdFlags, isEngineRunning } from '../../runtimes/docker-engine.ts';
import { bootScript, diskFolders, etcLayer } from './boot-script.ts';
import { lastLinesOf, startInBackground } from './commands.ts';
import type { Fabric } from './fabric.ts';
import { HostCgroup, listHierarchies } from './host-cgroup.ts';

const readyTimeoutMs = 120_000;

const bootTimeoutMs = 120_000;

export interface VirtualHostOptions {
  readonly hostname: string;
  readonly fabric: Fabric;
  /** The number of the host in the fabric. */
  readonly number: number;
  /** Name of the cgroup, which must be unique on this machine. */
  readonly cgroup: string;
  /** Folder for the files of the host. */
  readonly disk: string;
  /** A file that does not survive a reboot of the machine. */
  readonly pidFile: string;
}

/**
 * A host inside this machine, without a virtual machine or an image. It has its own network, mounts, host name and
 * cgroup root. /run, /var/lib, /var/log and its changes to /etc are its own too. All other files and the list of
 * processes are those of the machine, so a virtual host is no protection against the programs on it.
 *
 * @example
 * await host.powerOn();
 * await run([...host.enter, 'ip', 'address']);
 */
export class VirtualHost {
  readonly cgroup: HostCgroup;
  readonly #options: VirtualHostOptions;

  constructor(options: VirtualHostOptions) {
    this.#options = options;
    this.cgroup = new HostCgroup(options.cgroup);
  }

  /** The prefix for commands on this host. It stays valid across reboots, and keeps the working directory if it can. */
  get enter(): string[] {
    const script = [
      `read pid < ${shellWord(this.#options.pidFile)}`,
      joinCgroups(this.cgroup.processFolders),
      `exec nsenter --target="$pid" --net --mount --uts --ipc --cgroup sh -c 'cd "$0" 2> /dev/null; exec "$@"' "$PWD" "$@"`,
    ];
    return ['sh', '-ec', script.join('\n'), 'sh'];
  }

  get isOn(): boolean {
    // After the end of the first process, another process can have its ID.
    return this.cgroup.processes().includes(this.#pid);
  }

  /** Returns the path at which the machine finds a file of the running host. The path must have no absolute links. */
  pathOf(path: string): string {
    return `/proc/${this.#pid}/root${path}`;
  }

  /** Returns the path of a file in /etc, for changes before the host is turned on. */
  etcFile(name: string): string {
    const path = join(this.#options.disk, etcLayer.changes, name);
    mkdirSync(dirname(path), { recursive: true });
    return path;
  }

  /** Creates the namespaces. No program runs in them yet. */
  async powerOn(): Promise<void> {
    const { hostname, fabric, number, disk, pidFile } = this.#options;
    await this.powerOff();
    for (const folder of [...diskFolders, etcLayer.work]) mkdirSync(join(disk, folder), { recursive: true });
    mkdirSync(dirname(pidFile), { recursive: true });
    writeFileSync(this.etcFile('hostname'), `${hostname}\n`);
    const names = `${fabric.address(number)} ${hostname}\n${readFileIfExists('/etc/hosts') ?? ''}`;
    writeFileSync(this.etcFile('hosts'), names);
    await fabric.add(number);
    this.cgroup.create();
    const script = join(disk, 'boot.sh');
    const log = join(disk, 'boot.log');
    const machine = { sharedFolders: programFolders(), mountPoints: mountPoints(), hierarchies: listHierarchies() };
    writeFileSync(script, bootScript({ hostname, disk: realpathSync(disk), pidFile, ...machine }));
    writeFileSync(log, '');
    const unshare = ['unshare', '--mount', '--uts', '--ipc', '--cgroup', '--propagation=slave', 'sh', '-e', script];
    const inCgroup = ['sh', '-ec', `${joinCgroups(this.cgroup.folders)}\nexec "$@"`, 'sh'];
    const hasEnded = startInBackground([...inCgroup, ...fabric.enter(number), ...unshare], log);
    await poll(() => this.#pid !== 0 || hasEnded(), { timeoutMs: bootTimeoutMs });
    if (this.#pid === 0) throw new Error(`the namespaces of ${hostname} cannot be set up: ${lastLinesOf(log)}`);
  }

  /** Kills all processes at once, as a power failure does. The kernel then removes the mounts and the interfaces. */
  async powerOff(): Promise<void> {
    rmSync(this.#options.pidFile, { force: true });
    await this.cgroup.remove();
    await this.#options.fabric.remove(this.#options.number);
  }

  /** The ID of the process that keeps the namespaces, or 0. */
  get #pid(): number {
    return Number(readFileIfExists(this.#options.pidFile) ?? '');
  }
}

/** Returns the lines of a script that move its shell into cgroups. */
function joinCgroups(folders: readonly string[]): string {
  return folders.map((folder) => `echo 0 > ${shellWord(join(folder, 'cgroup.procs'))}`).join('\n');
}

/** Returns the folders that the daemons of Wherry need. */
function programFolders(): string[] {
  const folders = [installationFolder(), dirname(process.execPath), process.env['NODE_COMPILE_CACHE'] ?? ''];
  return folders.filter((folder) => existsSync(folder)).map((folder) => realpathSync(folder));
}

export interface EngineOptions {
  /** The prefix for commands on the host of the engine. */
  readonly enter: readonly string[];
  /** URL of the engine's socket, with the path at which this process finds it. */
  readonly endpoint: string;
  readonly logFile: string;
  readonly flags?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
}

/** Starts the Docker engine of a host unless it runs, and waits until it answers. */
export async function startEngine({ enter, endpoint, logFile, flags = [], env }: EngineOptions): Promise<void> {
  if (await isEngineRunning(endpoint)) return;
  const hasEnded = startInBackground([...enter, 'dockerd', ...dockerdFlags, ...flags], logFile, env);
  await poll(async () => hasEnded() || (await isEngineRunning(endpoint)), {
    timeoutMs: readyTimeoutMs,
    intervalMs: 50,
  });
  if (!(await isEngineRunning(endpoint)))
    throw new Error(`the Docker engine did not start; last lines of ${logFile}:\n${lastLinesOf(logFile)}`);
}
