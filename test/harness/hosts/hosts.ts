import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { readFileIfExists } from '../../../apps/wherry/src/host/processes/proc.ts';
import { Fabric, type Family } from '../network/fabric.ts';
import { Host } from './host.ts';
import { unmountBelow } from './leftovers.ts';

const folderPrefix = '/tmp/wherry-cluster-';
const maxRuns = 250;
const maxHosts = 100;
const outside = 200;
/** A folder without an owner file is abandoned if it is older than this. */
const claimMs = 10_000;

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
    if (process.env['WHERRY_KEEP'] === undefined) await sweep(this.fabric.run);
  }
}

/**
 * Starts hosts. Several test runs may use the same machine. Hosts of earlier runs that were killed are removed first.
 */
export async function startHosts(
  count: number,
  memoryBytes: Readonly<Record<string, number>> = {},
  families?: readonly Family[],
): Promise<Hosts> {
  if (process.getuid?.() !== 0) throw new Error('creating network namespaces as hosts requires root');
  if (count < 1 || count > maxHosts) throw new Error(`${count} hosts?`);
  const hosts = new Hosts(await claimRun(), count, memoryBytes, families);
  try {
    await hosts.start();
  } catch (error) {
    await hosts[Symbol.asyncDispose]();
    throw error;
  }
  return hosts;
}

/** Reserves a number for the hosts of this process, by creating their folder. */
export async function claimRun(): Promise<number> {
  await sweepAbandoned();
  for (let run = 1; run <= maxRuns; run++) {
    try {
      mkdirSync(`${folderPrefix}${run}`);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'EEXIST') continue;
      throw error;
    }
    own(run);
    return run;
  }
  throw new Error(`there are already ${maxRuns} runs: remove ${folderPrefix}*`);
}

/** Makes this process the owner of the hosts. With $WHERRY_KEEP they are not removed when it has ended. */
export function own(run: number): void {
  writeFileSync(join(`${folderPrefix}${run}`, 'owner'), `${process.pid} ${startTimeOf(process.pid)} ${pidNamespace()}`);
  const kept = join(`${folderPrefix}${run}`, 'kept');
  if (process.env['WHERRY_KEEP'] === undefined) rmSync(kept, { force: true });
  else writeFileSync(kept, '');
}

async function sweepAbandoned(): Promise<void> {
  const runs = readdirSync('/tmp').flatMap((name) => /^wherry-cluster-(\d+)$/.exec(name)?.[1] ?? []);
  for (const run of runs) if (isAbandoned(`${folderPrefix}${run}`)) await sweep(Number(run));
}

function isAbandoned(folder: string): boolean {
  const file = join(folder, 'owner');
  if (existsSync(join(folder, 'kept'))) return false;
  if (!existsSync(file)) return Date.now() - statSync(folder).mtimeMs > claimMs;
  const [pid, start, namespace] = readFileSync(file, 'utf8').split(' ');
  // The processes of another PID namespace cannot be seen from here.
  if (namespace !== pidNamespace()) return false;
  return startTimeOf(Number(pid)) !== start;
}

function pidNamespace(): string {
  return readlinkSync('/proc/self/ns/pid');
}

/**
 * Returns the start time of a process, which distinguishes it from others with the same id, or undefined if it does not
 * exist.
 */
function startTimeOf(pid: number): string | undefined {
  const stat = readFileIfExists(`/proc/${pid}/stat`);
  return stat?.slice(stat.lastIndexOf(')') + 2).split(' ')[19];
}

/** Removes everything of a run. It is found by name, because the process that created it may be dead. */
export async function sweep(run: number): Promise<void> {
  const [fabric, folder] = [new Fabric(run), `${folderPrefix}${run}`];
  for (const number of existsSync(folder) ? readdirSync(folder).filter((name) => /^\d+$/.test(name)) : [])
    await new Host(fabric, Number(number), 'host', join(folder, number)).powerOff();
  await unmountBelow(folder);
  await fabric.destroy();
  rmSync(folder, { recursive: true, force: true });
}
