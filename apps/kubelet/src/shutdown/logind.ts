import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { poll, runProgram, writeFileAtomically } from '@wherry/basics';

const service = 'org.freedesktop.login1';
const manager = [service, '/org/freedesktop/login1', `${service}.Manager`];
const systemd = ['org.freedesktop.systemd1', '/org/freedesktop/systemd1', 'org.freedesktop.systemd1.Manager'];
const reloadTimeoutMs = 10_000;
const lockTimeoutMs = 60_000;

/** A program that runs until its signal is aborted. */
export interface RunningProgram {
  /** Resolved with the reason when the program has ended. */
  readonly ended: Promise<Error>;
}

/** Talks to systemd-logind through systemd's own programs, because Node cannot receive a lock's file descriptor. */
export class Logind {
  readonly #runDir: string;
  readonly #dropIn: string;

  constructor(runDir = '/run/systemd') {
    this.#runDir = runDir;
    // The last file by name wins, and Ubuntu has one that begins with "unattended-upgrades".
    this.#dropIn = join(runDir, 'logind.conf.d', 'zz-wherry-kubelet.conf');
  }

  /** Whether this host was booted with systemd. */
  get exists(): boolean {
    return existsSync(join(this.#runDir, 'system'));
  }

  async isShuttingDown(): Promise<boolean> {
    return (await this.#property('PreparingForShutdown')) === 'true';
  }

  /** Raises the time for which locks can delay a shutdown, unless it is long enough. Returns the time that applies. */
  async allowDelay(delayMs: number): Promise<number> {
    let allowedMs = 0;
    const isEnough = async (): Promise<boolean> => {
      allowedMs = Number(await this.#property('InhibitDelayMaxUSec')) / 1000;
      return allowedMs >= delayMs;
    };
    if (await isEnough()) return allowedMs;
    const text = `# Written by Wherry's kubelet, for the graceful shutdown of pods.\n[Login]\nInhibitDelayMaxSec=${Math.ceil(delayMs / 1000)}\n`;
    await mkdir(dirname(this.#dropIn), { recursive: true });
    await writeFileAtomically(this.#dropIn, text, { mode: 0o644 });
    await this.#reload();
    await poll(isEnough, { timeoutMs: reloadTimeoutMs, intervalMs: 500 });
    return allowedMs;
  }

  /** Undoes `allowDelay`. */
  async restoreDelay(): Promise<void> {
    if (!existsSync(this.#dropIn)) return;
    await rm(this.#dropIn);
    await this.#reload();
  }

  /** Calls `changed` when a shutdown begins or is cancelled. */
  watch(changed: () => void, signal: AbortSignal): RunningProgram {
    const match = `type='signal',sender='${service}',interface='${service}.Manager',member='PrepareForShutdown'`;
    return start('busctl', ['--system', '--json=short', `--match=${match}`, 'monitor'], changed, signal);
  }

  /** Takes a lock that delays a shutdown, until the signal is aborted or this process ends. */
  async delayShutdown(signal: AbortSignal): Promise<RunningProgram> {
    const taken = Promise.withResolvers<undefined>();
    const args = ['--what=shutdown', '--mode=delay', '--who=kubelet', '--why=Pods need time to stop', 'cat'];
    // cat starts when the lock is taken, and echoes its input. It ends when this process closes the input.
    const lock = start('systemd-inhibit', args, () => taken.resolve(undefined), signal);
    const timer = setTimeout(() => taken.reject(new Error('systemd-inhibit got no lock in time')), lockTimeoutMs);
    const failure = await Promise.race([taken.promise, lock.ended]).finally(() => clearTimeout(timer));
    if (failure !== undefined) throw failure;
    return lock;
  }

  async #property(name: string): Promise<string> {
    // The output has the type and the value, such as "b false".
    const output = await runProgram('busctl', ['--system', 'get-property', ...manager, name]);
    return output.trim().slice(2);
  }

  async #reload(): Promise<void> {
    const hangUp = ['KillUnit', 'ssi', 'systemd-logind.service', 'main', '1'];
    await runProgram('busctl', ['--system', 'call', ...systemd, ...hangUp], { timeoutMs: reloadTimeoutMs });
  }
}

function start(program: string, args: readonly string[], onOutput: () => void, signal: AbortSignal): RunningProgram {
  const ended = Promise.withResolvers<Error>();
  const child = spawn(program, args, { signal });
  let errors = '';
  child.stdout.on('data', onOutput);
  child.stderr.on('data', (chunk: Buffer) => (errors = `${errors}${chunk.toString()}`.slice(-1_000)));
  // If the program does not read its input, the reason for its end is reported below.
  child.stdin.on('error', () => undefined).write('\n');
  child.on('error', ended.resolve);
  child.on('close', (code, name) => ended.resolve(new Error(`${program} ended (${code ?? name}): ${errors.trim()}`)));
  return { ended: ended.promise };
}
