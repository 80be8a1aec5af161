import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { kvService, maintenanceService } from '@wherry/store/etcd-proto';
import { daemonCommandLine, daemonEnvironment } from '../../../apps/wherry/src/daemons/processes.ts';
import { freePort } from '../processes/apiserver-process.ts';
import { GrpcConnection } from './grpc-connection.ts';

const server = fileURLToPath(new URL('./store-server.ts', import.meta.url));
const readyMs = 60_000;
/** The environment of an apiserver, because the embedded store runs in its process. */
const environment = daemonEnvironment(
  daemonCommandLine({ name: 'apiserver', args: [], health: { url: '', path: '' } }),
);

export interface LoadResult {
  requests: number;
  seconds: number;
  latenciesMs: number[];
}

/**
 * A cluster with one or three members, each in its own process. They are real etcds if their program is given, and
 * otherwise embedded stores.
 */
export class EtcdMembers implements AsyncDisposable {
  readonly #folder: string;
  readonly #commands: string[][];
  readonly addresses: string[];
  #children: ChildProcess[] = [];

  private constructor(folder: string, commands: string[][], addresses: string[]) {
    this.#folder = folder;
    this.#commands = commands;
    this.addresses = addresses;
  }

  static async start(size: number, etcd: string | undefined): Promise<EtcdMembers> {
    // On the same disk as the apiserver's data in the other benchmarks, because /tmp may be in memory.
    const folder = await mkdtemp('/var/tmp/wherry-bench-');
    const ports: [client: number, peer: number][] = [];
    for (let n = 0; n < size; n++) ports.push([await freePort(), await freePort()]);
    const cluster = ports.map(([, peer], n) => `m${n}=http://127.0.0.1:${peer}`).join(',');
    const commands = ports.map(([client, peer], n) => {
      const shared = [`--name=m${n}`, `--data-dir=${join(folder, `m${n}`)}`, `--initial-cluster=${cluster}`];
      if (etcd === undefined)
        return [process.execPath, server, ...shared, `--client-port=${client}`, `--peer-port=${peer}`];
      return [
        etcd,
        ...shared,
        `--listen-client-urls=http://127.0.0.1:${client}`,
        `--advertise-client-urls=http://127.0.0.1:${client}`,
        `--listen-peer-urls=http://127.0.0.1:${peer}`,
        `--initial-advertise-peer-urls=http://127.0.0.1:${peer}`,
        '--logger=zap',
        '--log-level=error',
      ];
    });
    const addresses = ports.map(([client]) => `127.0.0.1:${client}`);
    const members = new EtcdMembers(folder, commands, addresses);
    await members.run();
    if (etcd === undefined) {
      // Start again with the filled compile cache, as with `wherry up`. The memory of the compiler is not counted then.
      await members.stop();
      await members.run();
    }
    return members;
  }

  /** Starts all members. Returns the time until the first one answers a linearizable read, in ms. */
  async run(): Promise<number> {
    const started = performance.now();
    this.#children = this.#commands.map(([program, ...args]) =>
      spawn(program!, args, {
        stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
        env: { NODE_COMPILE_CACHE: join(this.#folder, 'compiled'), ...process.env, ...environment },
      }),
    );
    for (const deadline = started + readyMs; ; ) {
      try {
        using connection = new GrpcConnection(this.addresses[0]!);
        await connection.call(kvService.range, { key: 'ready' });
        return performance.now() - started;
      } catch (error) {
        const dead = this.#children.find((child) => child.exitCode !== null);
        if (dead !== undefined || performance.now() > deadline) throw error;
        await sleep(5);
      }
    }
  }

  async stop(): Promise<void> {
    const ended = ({ exitCode, signalCode }: ChildProcess): boolean => exitCode !== null || signalCode !== null;
    const running = this.#children.filter((child) => !ended(child));
    const exits = running.map((child) => new Promise((resolve) => child.once('exit', resolve)));
    for (const child of running) child.kill('SIGTERM');
    await Promise.all(exits);
  }

  /** Returns the index of the leader. */
  async leader(): Promise<number> {
    for (const [index, address] of this.addresses.entries()) {
      using connection = new GrpcConnection(address);
      const { leader, header } = await connection.call(maintenanceService.status, {});
      if (String(leader) === String(header?.memberId)) return index;
    }
    throw new Error('no member leads');
  }

  /** Measures writes of the member to itself. Only for the embedded store. */
  async writeInProcess(member: number, clients: number, seconds: number): Promise<LoadResult> {
    const child = this.#children[member]!;
    const answer = new Promise<LoadResult>((resolve) => child.once('message', (value) => resolve(value as LoadResult)));
    child.send({ clients, seconds });
    return answer;
  }

  get pids(): number[] {
    return this.#children.map((child) => child.pid!);
  }

  /** Returns the resident memory of the first member, and the part of it that is mapped files, in bytes. */
  async resident(): Promise<{ all: number; files: number }> {
    const status = await readFile(`/proc/${this.#children[0]!.pid}/status`, 'utf8');
    const bytesOf = (name: string): number => Number(new RegExp(`${name}:\\s+(\\d+) kB`).exec(status)?.[1]) * 1024;
    return { all: bytesOf('VmRSS'), files: bytesOf('RssFile') };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    await rm(this.#folder, { recursive: true, force: true });
  }
}
