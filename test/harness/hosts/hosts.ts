import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { Fabric, type Family } from '../network/fabric.ts';
import { Host } from './host.ts';
import { removeAllButLogs } from './leftovers.ts';

const folderPrefix = '/tmp/wherry-cluster-';
const outside = 200;
/** The number of the hosts that several files share. */
export const sharedRun = 1;

/** Simulated hosts on one network, and a machine that is not part of the cluster. */
export class Hosts implements AsyncDisposable {
  readonly fabric: Fabric;
  readonly all: readonly Host[];
  /** A machine without a Docker engine, and without routes to pods or Services. */
  readonly outside: Host;
  readonly #folder: string;

  /** @param memoryBytes memory of the hosts that have less than this machine, by name */
  constructor(
    run: number,
    count: number,
    memoryBytes: Readonly<Record<string, number>> = {},
    families?: readonly Family[],
  ) {
    this.#folder = `${folderPrefix}${run}`;
    this.fabric = new Fabric(run, families);
    const host = (number: number, name: string): Host =>
      new Host(this.fabric, number, name, join(this.#folder, String(number)), memoryBytes[name]);
    this.all = Array.from({ length: count }, (_, index) => host(index + 1, `host${index + 1}`));
    this.outside = host(outside, 'outside');
  }

  /** Folder for other files of the tests. */
  get folder(): string {
    return this.#folder;
  }

  async start(): Promise<void> {
    await this.fabric.create();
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
export async function startHosts(
  count: number,
  memoryBytes: Readonly<Record<string, number>> = {},
  families?: readonly Family[],
): Promise<Hosts> {
  let run = sharedRun + 1;
  while (existsSync(`${folderPrefix}${run}`)) run++;
  mkdirSync(`${folderPrefix}${run}`);
  const hosts = new Hosts(run, count, memoryBytes, families);
  await hosts.start();
  return hosts;
}
