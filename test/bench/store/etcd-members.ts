import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { retry } from '@wherry/basics';
import { kvService, maintenanceService } from '@wherry/store/etcd-proto';
import { daemonCommandLine, daemonEnvironment } from '../../../apps/wherry/src/host/processes/processes.ts';
import { stopServer } from '../../harness/control-plane/apiserver-process.ts';
import { GrpcConnection } from './grpc-connection.ts';
import { freePort } from '../../harness/free-port.ts';

const server = fileURLToPath(new URL('./store-server.ts', import.meta.url));
const readyMs = 60_000;
/** The environment of an apiserver, because the embedded store runs in its process. */
const environment = daemonEnvironment(
  daemonCommandLine({ name: 'apiserver', args: [], health: { url: '', path: '' } }),
);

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
    const read = async (): Promise<void> => {
      using connection = new GrpcConnection(this.addresses[0]!);
      await connection.call(kvService.range, { key: 'ready' });
    };
    const allRun = (): boolean => this.#children.every((child) => child.exitCode === null);
    await retry(read, { timeoutMs: readyMs, intervalMs: 5, isTemporary: allRun });
    return performance.now() - started;
  }

  async stop(): Promise<void> {
    await Promise.all(this.#children.map(stopServer));
  }

  /** Returns the index of the leader. */
  async leader(): Promise<number> {
    for (const [index, address] of this.addresses.entries()) {
      using connection = new GrpcConnection(address);
      const { leader, header } = await connection.call(maintenanceService.status, {});
      if (String(leader) === String(header?.memberId)) return index;
    }
    throw new Error('the store has no leader');
  }

  /** Returns the rate of the writes that the leader makes itself. Only for the embedded store. */
  async writeInProcess(clients: number, seconds: number): Promise<number> {
    const child = this.#children[await this.leader()]!;
    child.send({ clients, seconds });
    const [rate] = (await once(child, 'message')) as [number];
    return rate;
  }

  get pids(): number[] {
    return this.#children.map((child) => child.pid!);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    await rm(this.#folder, { recursive: true, force: true });
  }
}
