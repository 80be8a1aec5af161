import { spawn, type ChildProcess } from 'node:child_process';
import { VolumeError } from '../disk/volume-error.ts';

export interface NfsProgramOptions {
  readonly timeoutMs: number;
  readonly input?: string;
}

export interface NfsProgramResult {
  /** Null if the program was killed. */
  readonly exitCode: number | null;
  readonly output: string;
  readonly errors: string;
}

/** Long enough for a server whose disks must spin up. */
export const answerTimeoutMs = 20_000;
const maxOutputLength = 16_384;
/** The commands whose process has not ended, although it was killed. */
const stuck = new Set<string>();

/**
 * Runs a program that accesses an NFS server. The kubelet must never do that itself: while the server is away, each
 * call would keep one of Node's four threads for files. This differs from runProgram() in three ways:
 *
 * - It returns at the timeout, even if the kernel does not let the process end.
 * - It does not start a command again while such a process exists.
 * - It also kills the children of the program, such as mount.nfs.
 */
export function runOnNfs(
  program: string,
  args: readonly string[],
  { timeoutMs, input }: NfsProgramOptions,
): Promise<NfsProgramResult> {
  const command = JSON.stringify([program, ...args]);
  const timedOut = { exitCode: null, output: '', errors: `the NFS server did not respond within ${timeoutMs / 1000}s` };
  if (stuck.has(command)) return Promise.resolve(timedOut);
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { detached: true, env: { ...process.env, LC_ALL: 'C' } });
    child.once('error', reject);
    let output = '';
    let errors = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => (output = (output + text).slice(0, maxOutputLength)));
    child.stderr.setEncoding('utf8').on('data', (text: string) => (errors = (errors + text).slice(0, maxOutputLength)));
    // A program may end without reading its input. Its exit code then shows whether it failed.
    child.stdin.on('error', () => undefined).end(input);
    const timer = setTimeout(() => {
      stuck.add(command);
      child.once('close', () => stuck.delete(command));
      killGroup(child);
      resolve(timedOut);
    }, timeoutMs);
    child.once('close', (exitCode) => {
      clearTimeout(timer);
      resolve({ exitCode, output, errors: errors.trim() });
    });
  });
}

/** Asks the server of a mount for the size of its file system, which the kernel never takes from a cache. */
export function askServer(dir: string): Promise<NfsProgramResult> {
  return runOnNfs('stat', ['-f', '--', dir], { timeoutMs: answerTimeoutMs });
}

/**
 * Returns the output of a program that has succeeded.
 * @throws {VolumeError} with the first line of its errors
 */
export function outputOf({ exitCode, output, errors }: NfsProgramResult, failure: string): string {
  if (exitCode === 0) return output;
  throw new VolumeError(`${failure}: ${errors.split('\n', 1)[0] || 'the program was killed'}`);
}

function killGroup({ pid }: ChildProcess): void {
  try {
    if (pid !== undefined) process.kill(-pid, 'SIGKILL');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}
