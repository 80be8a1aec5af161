import { spawn, type ChildProcess } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, join } from 'node:path';
import { freePort } from '@wherry/harness/free-port';

/** Finds the binary of a real etcd, in $WHERRY_CLIENTS or else in PATH. For tests. */
export function findEtcd(): string | undefined {
  const { WHERRY_CLIENTS: clients, PATH = '' } = process.env;
  const candidates = PATH.split(delimiter).map((folder) => join(folder, 'etcd'));
  if (clients !== undefined) candidates.unshift(join(clients, 'etcd-3.4'));
  return candidates.find((file) => existsSync(file));
}

/** One real etcd as a cluster with a single member, with free ports and a data directory of its own. */
export class EtcdProcess implements AsyncDisposable {
  readonly url: string;
  readonly #program: string;
  readonly #args: string[];
  readonly #folder: string;
  #child: ChildProcess | undefined;

  constructor(program: string, folder: string, url: string, args: string[]) {
    this.#program = program;
    this.#folder = folder;
    this.url = url;
    this.#args = args;
  }

  /** `more` are additional flags. With `scheme` https they must include the TLS flags. */
  static async start(program: string, more: string[] = [], scheme: 'http' | 'https' = 'http'): Promise<EtcdProcess> {
    const folder = mkdtempSync(join(tmpdir(), 'wherry-etcd-'));
    const client = await freePort();
    const peer = await freePort();
    const url = `${scheme}://127.0.0.1:${client}`;
    const etcd = new EtcdProcess(program, folder, url, [
      `--data-dir=${join(folder, 'data')}`,
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      `--listen-peer-urls=http://127.0.0.1:${peer}`,
      `--initial-advertise-peer-urls=http://127.0.0.1:${peer}`,
      `--initial-cluster=default=http://127.0.0.1:${peer}`,
      '--log-level=error',
      '--logger=zap',
      ...more,
    ]);
    etcd.run();
    return etcd;
  }

  /** Starts etcd again on its existing data. It may not be ready yet. */
  run(): void {
    this.#child = spawn(this.#program, this.#args, { stdio: 'ignore' });
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /** Resolves when the process has ended. */
  kill(signal: 'SIGKILL' | 'SIGTERM' = 'SIGKILL'): Promise<void> {
    const child = this.#child;
    this.#child = undefined;
    if (child === undefined || child.exitCode !== null || child.signalCode !== null) return Promise.resolve();
    return new Promise((resolve) => {
      child.once('exit', () => resolve());
      child.kill(signal);
    });
  }

  /** Pauses or resumes the process (SIGSTOP, SIGCONT). */
  signal(signal: 'SIGSTOP' | 'SIGCONT'): void {
    this.#child?.kill(signal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
