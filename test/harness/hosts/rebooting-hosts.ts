import { setTimeout as sleep } from 'node:timers/promises';
import type { Host } from './host.ts';
import { type Hosts, startHosts } from './hosts.ts';
import { buildTarball, Owner, startSshd } from './ssh-hosts.ts';

const watchEveryMs = 100;

/**
 * Hosts that run the tarball under systemd, have sshd, and return from `systemctl reboot`. A host boots again whenever
 * its systemd has ended, also after `host.powerOff()`, unless `keepOff` was called.
 *
 * @example
 * await using lab = await startRebootingHosts();
 * await lab.owner.reboot('host2');
 */
export class RebootingHosts implements AsyncDisposable {
  readonly hosts: Hosts;
  readonly owner: Owner;
  readonly tarball: string;
  /** The names of the hosts that have booted again, in order. */
  readonly boots: string[] = [];
  readonly #keptOff = new Set<Host>();
  readonly #stop = new AbortController();
  readonly #watches: Promise<PromiseSettledResult<void>[]>;

  constructor(hosts: Hosts, owner: Owner, tarball: string) {
    this.hosts = hosts;
    this.owner = owner;
    this.tarball = tarball;
    this.#watches = Promise.allSettled(hosts.all.map((host) => this.#watch(host)));
  }

  /** Lets a host stay off after its next shutdown, until `letBoot`. */
  keepOff(host: Host): void {
    this.#keptOff.add(host);
  }

  /** Ends `keepOff`. The boot follows in the background. */
  letBoot(host: Host): void {
    this.#keptOff.delete(host);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    const results = await this.#watches;
    await this.hosts[Symbol.asyncDispose]();
    for (const result of results) if (result.status === 'rejected') throw result.reason;
  }

  async #watch(host: Host): Promise<void> {
    while (!this.#stop.signal.aborted) {
      await sleep(watchEveryMs);
      if (!host.systemd!.hasEnded) continue;
      // The network of a virtual host outlives its systemd, and would still answer.
      if (host.virtual.isOn) await host.powerOff();
      if (this.#keptOff.has(host)) continue;
      this.boots.push(host.name);
      await host.reboot(async () => {
        await startSshd(host);
        await host.startServices();
      });
    }
  }
}

/**
 * Creates a cluster with `wherry hosts apply`. The first three hosts are control planes, and keep their taint.
 * @param cluster fields of the ClusterConfiguration
 */
export async function startRebootingHosts(count = 3, cluster: object = {}): Promise<RebootingHosts> {
  const [hosts, tarball] = await Promise.all([startHosts(count, { hasSystemd: true }), buildTarball()]);
  const owner = new Owner(hosts);
  await owner.setUp();
  owner.describe(tarball, { cluster });
  await owner.applyOk();
  return new RebootingHosts(hosts, owner, tarball);
}
