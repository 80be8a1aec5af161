import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { warmCompileCache } from '../../../apps/wherry/src/daemons/compile-cache.ts';
import { Fabric, type Family } from '../network/fabric.ts';
import { installedBundle } from '../programs.ts';
import { Host } from './host.ts';
import { removeAllButLogs } from './leftovers.ts';

/** With a home folder below /tmp, the units would be less confined than those of users. */
const folderPrefix = '/srv/wherry-cluster-';
const outside = 200;
/** The number of the hosts that several files share. */
const sharedRun = 1;

export interface HostsOptions {
  /** Memory of the hosts that have less than this machine, by name. */
  readonly memoryBytes?: Readonly<Record<string, number>>;
  readonly families?: readonly Family[];
  /** Without systemd, Wherry's supervisor runs the daemons. The default is true. */
  readonly hasSystemd?: boolean;
}

/** Simulated hosts on one network, and a machine that is not part of the cluster. */
export class Hosts implements AsyncDisposable {
  readonly fabric: Fabric;
  readonly all: readonly Host[];
  /** A machine without a Docker engine, and without routes to pods or Services. */
  readonly outside: Host;
  readonly #folder: string;

  constructor(run: number, count: number, { memoryBytes = {}, families, hasSystemd = true }: HostsOptions = {}) {
    this.#folder = `${folderPrefix}${run}`;
    this.fabric = new Fabric(run, families);
    const folderOf = (number: number): string => join(this.#folder, String(number));
    this.all = Array.from({ length: count }, (_, index) => {
      const name = `host${index + 1}`;
      return new Host(this.fabric, index + 1, name, folderOf(index + 1), {
        hasSystemd,
        memoryBytes: memoryBytes[name],
      });
    });
    this.outside = new Host(this.fabric, outside, 'outside', folderOf(outside));
  }

  /** Folder for other files of the tests. */
  get folder(): string {
    return this.#folder;
  }

  async start(): Promise<void> {
    await this.fabric.create();
    // The units do not let the daemons write to the cache.
    if (installedBundle === undefined) await warmCompileCache();
    await this.outside.virtual.powerOn();
    await Promise.all(this.all.map((host) => host.start()));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const host of [...this.all, this.outside]) await host.powerOff();
    await this.fabric.destroy();
    await removeAllButLogs(this.#folder);
  }
}

/** Starts hosts on a network of their own. If that fails, the sandbox removes what is left. */
export async function startHosts(count: number, options?: HostsOptions): Promise<Hosts> {
  const hosts = reserveHosts(count, options);
  await hosts.start();
  return hosts;
}

/** Returns the hosts that the files of a suite share. The first call starts and prepares them. They end with the sandbox. */
export async function sharedHosts(count: number, prepare: (hosts: Hosts) => Promise<void>): Promise<Hosts> {
  const hosts = new Hosts(sharedRun, count);
  const made = join(hosts.folder, 'made');
  if (existsSync(made)) return hosts;
  if (existsSync(hosts.folder))
    throw new Error('the hosts could not be prepared or were removed: see the first test file that failed');
  mkdirSync(hosts.folder);
  await hosts.start();
  await prepare(hosts);
  writeFileSync(made, '');
  return hosts;
}

/** Returns hosts that are not started yet. */
export function reserveHosts(count: number, options?: HostsOptions): Hosts {
  let run = sharedRun + 1;
  while (existsSync(`${folderPrefix}${run}`)) run++;
  mkdirSync(`${folderPrefix}${run}`);
  return new Hosts(run, count, options);
}
