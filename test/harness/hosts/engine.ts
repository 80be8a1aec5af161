import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import Docker from 'dockerode';
import { run } from '../../../apps/wherry/src/life-cycle/virtual-hosts/commands.ts';
import { startEngine } from '../../../apps/wherry/src/life-cycle/virtual-hosts/virtual-host.ts';
import { dockerdFlags } from '../../../apps/wherry/src/runtimes/docker-engine.ts';
import { eventually } from '../wait.ts';
import type { Systemd } from './systemd.ts';

/** The Docker engine of a host. It creates no network, and its containers survive its death. */
export class Engine {
  readonly socket: string;
  readonly docker: Docker;
  /** Folder for its data and sockets. */
  readonly folder: string;
  readonly #enter: readonly string[];
  readonly #systemd: Systemd | undefined;

  /** @param enter prefix for commands, which makes them run on the host of the engine */
  constructor(folder: string, enter: readonly string[], systemd?: Systemd) {
    this.folder = folder;
    this.#enter = enter;
    this.#systemd = systemd;
    this.socket = join(folder, 'docker.sock');
    this.docker = new Docker({ socketPath: this.socket });
  }

  get endpoint(): string {
    return `unix://${this.socket}`;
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
    ];
    const logFile = place('dockerd.log');
    if (this.#systemd === undefined)
      return startEngine({ enter: this.#enter, endpoint: this.endpoint, logFile, flags });
    this.#systemd.addUnit('docker.service', [
      '[Service]',
      'Type=notify',
      `ExecStart=dockerd ${[...dockerdFlags, ...flags].join(' ')}`,
      `StandardOutput=append:${logFile}`,
      'Delegate=yes',
      'KillMode=process',
      'TasksMax=infinity',
    ]);
    await this.#systemd.systemctl('start', 'docker');
  }

  /**
   * Kills the engine like kill -9, and does not start it again. Its containerd ends too, which must happen before the
   * next start.
   */
  async kill(): Promise<void> {
    const pidFiles = [this.#pidFile, join(this.folder, 'exec/containerd/containerd.pid')];
    const pids = pidFiles.map((file) => readFileSync(file, 'utf8').trim());
    await run([...this.#enter, 'sh', '-c', `kill -KILL ${pids[0]}`]);
    for (const pid of pids)
      await eventually('dockerd is gone', () => run([...this.#enter, 'test', '!', '-e', `/proc/${pid}`]));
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
