import { type ChildProcess, execFile, type ExecFileException } from 'node:child_process';

export interface ProgramOptions {
  /** The standard input, which is empty by default. A function can answer the program's output, and must end the input. */
  readonly input?: string | Uint8Array | ((child: ChildProcess) => void);
  /** The program is killed after this time. The default is 30 seconds. */
  readonly timeoutMs?: number;
  /** The program is killed if it prints more to one of its outputs. The default is 64 MiB. */
  readonly maxOutputBytes?: number;
  /** Variables in addition to those of this process. */
  readonly env?: Readonly<Record<string, string | undefined>>;
  readonly cwd?: string;
  readonly signal?: AbortSignal | undefined;
}

/**
 * - `missing`: there is no such program.
 * - `not-started`: the program could not be started for another reason, such as its permissions.
 * - `killed`: it exceeded a limit, was aborted, or received a signal.
 * - `failed`: it ended with an exit code other than 0.
 */
export type ProgramFailure = 'missing' | 'not-started' | 'killed' | 'failed';

export class ProgramError extends Error {
  readonly reason: ProgramFailure;
  /** The exit code if the reason is `failed`, otherwise null. */
  readonly exitCode: number | null;
  /** The message without the command. */
  readonly detail: string;
  readonly output: string;
  readonly errorOutput: string;

  constructor(command: string, facts: Omit<ProgramError, keyof Error>) {
    super(`${command}: ${facts.detail}`);
    this.reason = facts.reason;
    this.exitCode = facts.exitCode;
    this.detail = facts.detail;
    this.output = facts.output;
    this.errorOutput = facts.errorOutput;
  }
}

/**
 * Runs a program without a shell, and returns its standard output.
 *
 * @throws {ProgramError} unless the program ends with exit code 0
 * @example
 * await runProgram('ip', ['-batch', '-'], { input: 'link set lo up\n' });
 */
export function runProgram(program: string, args: readonly string[], options: ProgramOptions = {}): Promise<string> {
  const { input, timeoutMs = 30_000, maxOutputBytes = 64 * 2 ** 20, cwd, signal } = options;
  const env = { ...process.env, ...options.env };
  const settings = { timeout: timeoutMs, maxBuffer: maxOutputBytes, killSignal: 'SIGKILL', env, cwd, signal } as const;
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const child = execFile(program, args, settings, (error, output, errors) => {
      if (error === null) return resolve(output);
      const errorOutput = errors.trim();
      const [reason, detail] = explain(error, errorOutput, timeoutMs);
      const exitCode = typeof error.code === 'number' ? error.code : null;
      reject(new ProgramError([program, ...args].join(' '), { reason, exitCode, detail, output, errorOutput }));
    });
    // A program may end without reading all its input. Its exit code then shows whether it failed.
    child.stdin?.on('error', () => undefined);
    if (typeof input === 'function') input(child);
    else child.stdin?.end(input);
  });
}

function explain(error: ExecFileException, errorOutput: string, timeoutMs: number): [ProgramFailure, string] {
  if (typeof error.code === 'number') return ['failed', errorOutput || `exit code ${error.code}`];
  if (error.code === 'ENOENT') return ['missing', 'the program was not found (ENOENT)'];
  if (error.code === 'ABORT_ERR') return ['killed', 'was aborted'];
  if (error.code === 'ERR_CHILD_PROCESS_STDIO_MAXBUFFER') return ['killed', 'printed too much'];
  if (error.killed === true) return ['killed', `took longer than ${timeoutMs} ms`];
  return error.signal ? ['killed', `was killed by ${error.signal}`] : ['not-started', error.message];
}
