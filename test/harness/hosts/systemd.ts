import { createHash } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '@wherry/basics';
import { readFileIfExists } from '../../../apps/wherry/src/host/processes/proc.ts';
import { lastLinesOf, run, startInBackground } from '../../../apps/wherry/src/life-cycle/virtual-hosts/commands.ts';
import type { VirtualHost } from '../../../apps/wherry/src/life-cycle/virtual-hosts/virtual-host.ts';
import { eventually } from '../wait.ts';

/** The machine's systemd as process 1 of a virtual host, with journald, D-Bus and logind. */
export class Systemd {
  readonly #virtual: VirtualHost;
  readonly #folder: string;
  readonly #pidFile: string;
  #hasEnded = (): boolean => false;

  /** @param folder the folder of the host, which gets a copy of the journal */
  constructor(virtual: VirtualHost, folder: string) {
    this.#virtual = virtual;
    this.#folder = folder;
    this.#pidFile = join(folder, 'systemd.pid');
  }

  /** The prefix for commands on the host. nsenter runs them as its child, which is killed when nsenter ends. */
  get enter(): string[] {
    const inside = `setpriv --pdeathsig=KILL sh -c 'cd "$0" 2> /dev/null; exec "$@"' "$PWD" "$@"`;
    const script = [
      `read pid < ${shellWord(this.#pidFile)}`,
      ...this.#virtual.cgroup.processFolders.map((folder) => `echo 0 > ${shellWord(folder)}/cgroup.procs`),
      `exec nsenter --target="$pid" --net --mount --uts --ipc --cgroup --pid ${inside}`,
    ];
    return ['sh', '-ec', script.join('\n'), 'sh'];
  }

  /** Whether process 1 of the last boot has ended, as it does after `systemctl reboot`. */
  get hasEnded(): boolean {
    return this.#hasEnded();
  }

  /** Boots the virtual host, which must be on, up to basic.target. */
  async boot(): Promise<void> {
    rmSync(this.#pidFile, { force: true });
    const machineId = createHash('md5').update(this.#folder).digest('hex');
    writeFileSync(this.#virtual.pathOf('/etc/machine-id'), `${machineId}\n`);
    const log = join(this.#folder, 'boot-systemd.log');
    const script = join(import.meta.dirname, 'boot-systemd');
    const hasEnded = startInBackground(
      [...this.#virtual.enter, 'unshare', '--pid', '--fork', script, this.#pidFile],
      log,
    );
    this.#hasEnded = hasEnded;
    await eventually('systemd has booted', async () => hasEnded() || this.systemctl('is-active', 'systemd-logind'));
    if (hasEnded()) throw new Error(`systemd has ended: ${lastLinesOf(log)}`);
    // The runner prints the end of this file after a failure.
    const output = `--property=StandardOutput=append:${join(this.#folder, 'journal.log')}`;
    await run([...this.enter, 'systemd-run', output, 'journalctl', '--follow', '--no-tail', '--no-hostname']);
  }

  systemctl(...args: string[]): Promise<string> {
    return run([...this.enter, 'systemctl', ...args]);
  }

  /** Returns the ID under which the tests see the main process of a unit. On the host, it has another one. */
  async pidOf(unit: string): Promise<number> {
    const onHost = (await this.systemctl('show', '--property=MainPID', '--value', unit)).trim();
    const pattern = new RegExp(`^NSpid:\\s+\\d+\\s+${onHost}$`, 'm');
    const pid = this.#virtual.cgroup
      .processes()
      .find((one) => pattern.test(readFileIfExists(`/proc/${one}/status`) ?? ''));
    if (pid === undefined) throw new Error(`${unit} does not run`);
    return pid;
  }

  /** Adds a unit until the next boot. */
  addUnit(name: string, lines: readonly string[]): void {
    writeFileSync(this.#virtual.pathOf(`/run/systemd/system/${name}`), `${lines.join('\n')}\n`);
  }
}
