import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Docker from 'dockerode';
import { startEngine } from '../../../apps/wherry/src/life-cycle/virtual-hosts/virtual-host.ts';
import { eventually } from '../wait.ts';

/** The Docker engine of a host. It creates no network, and its containers survive its death. */
export class Engine {
  readonly socket: string;
  readonly docker: Docker;
  /** The cgroup of this engine's containers, except those of pods. It distinguishes them from those of others. */
  readonly cgroup: string;
  /** Folder for its data and sockets. */
  readonly folder: string;
  readonly #enter: readonly string[];

  /** @param enter prefix for commands, which makes them run on the host of the engine */
  constructor(folder: string, cgroup: string, enter: readonly string[]) {
    this.folder = folder;
    this.#enter = enter;
    this.cgroup = cgroup;
    this.socket = join(folder, 'docker.sock');
    this.docker = new Docker({ socketPath: this.socket });
  }

  get endpoint(): string {
    return `unix://${this.socket}`;
  }

  get pid(): number {
    return Number(readFileSync(this.#pidFile, 'utf8'));
  }

  /** Starts the engine. Resolves when it answers. */
  async start(): Promise<void> {
    mkdirSync(this.folder, { recursive: true });
    const place = (name: string): string => join(this.folder, name);
    const config = place('empty.json');
    writeFileSync(config, '{}');
    const flags = [
      `--data-root=${place('data')}`,
      `--exec-root=${place('exec')}`,
      `--pidfile=${this.#pidFile}`,
      `--host=${this.endpoint}`,
      `--config-file=${config}`,
      `--cgroup-parent=${this.cgroup}`,
    ];
    await startEngine({ enter: this.#enter, endpoint: this.endpoint, logFile: place('dockerd.log'), flags });
  }

  /**
   * Kills the engine like kill -9, and does not start it again. Its containerd ends too, which must happen before the
   * next start.
   */
  async kill(): Promise<void> {
    const pids = [this.pid, Number(readFileSync(join(this.folder, 'exec/containerd/containerd.pid'), 'utf8'))];
    process.kill(pids[0] as number, 'SIGKILL');
    await eventually('dockerd is gone', async () => pids.every((pid) => !existsSync(`/proc/${pid}`)));
  }

  /**
   * Removes the files that a reboot would remove, because they are in memory on a real host. The engine must not be
   * running.
   */
  forgetRun(): void {
    for (const name of ['exec', 'docker.pid', 'docker.sock'])
      rmSync(join(this.folder, name), { recursive: true, force: true });
  }

  get #pidFile(): string {
    return join(this.folder, 'docker.pid');
  }
}
