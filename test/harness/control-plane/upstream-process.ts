import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { EtcdProcess, findEtcd } from '@wherry/store/etcd-process';
import { Daemon } from '../daemon.ts';
import { type ApiserverProcess, type Identity, startServer } from './apiserver-process.ts';
import { freePort } from '../free-port.ts';

/**
 * Upstream's apiserver with its own etcd. It has the certificates and flags of an apiserver of Wherry, so that both can
 * serve the same clients.
 */
export class UpstreamProcess implements AsyncDisposable {
  readonly identity: Identity;
  readonly #etcd: EtcdProcess;
  readonly #daemon: Daemon;

  private constructor(identity: Identity, etcd: EtcdProcess, daemon: Daemon) {
    this.identity = identity;
    this.#etcd = etcd;
    this.#daemon = daemon;
  }

  /**
   * Starts it if the variable WHERRY_UPSTREAM names a folder with kube-apiserver and etcd. An etcd in WHERRY_CLIENTS or
   * PATH is used too.
   */
  static async startIfNamed(ours: ApiserverProcess, flags: string[] = []): Promise<UpstreamProcess | undefined> {
    const folder = process.env['WHERRY_UPSTREAM'];
    if (folder === undefined) return undefined;
    const apiserver = join(folder, 'kube-apiserver');
    const beside = join(folder, 'etcd');
    const program = existsSync(beside) ? beside : findEtcd();
    if (!existsSync(apiserver)) throw new Error(`WHERRY_UPSTREAM: there is no kube-apiserver in ${folder}`);
    if (program === undefined)
      throw new Error(`WHERRY_UPSTREAM: there is no etcd in ${folder}, WHERRY_CLIENTS or PATH`);
    const etcd = await EtcdProcess.start(program, [`--data-dir=${join(ours.folder, 'etcd')}`]);
    const identity = { ...ours.identity, port: await freePort() };
    const args = [
      `--etcd-servers=${etcd.url}`,
      '--allow-privileged=true',
      ...ours.sharedFlags(identity.port),
      ...flags,
    ];
    const upstream = new UpstreamProcess(
      identity,
      etcd,
      new Daemon(join(ours.folder, 'kube-apiserver.log'), [apiserver, ...args]),
    );
    await upstream.#run();
    return upstream;
  }

  /** The apiserver and its etcd. */
  get pids(): number[] {
    return [this.#daemon.pid, this.#etcd.pid!];
  }

  /** Starts both again with their data. @returns the time until the apiserver is ready, in ms */
  async restart(): Promise<number> {
    await this.#daemon.kill('SIGTERM');
    await this.#etcd.kill('SIGTERM');
    const started = performance.now();
    this.#etcd.run();
    await this.#run();
    return performance.now() - started;
  }

  async #run(): Promise<void> {
    try {
      await startServer(this.#daemon, this.identity);
    } catch (error) {
      await this.#etcd[Symbol.asyncDispose]();
      throw error;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#daemon.kill('SIGTERM');
    await this.#etcd[Symbol.asyncDispose]();
  }
}
