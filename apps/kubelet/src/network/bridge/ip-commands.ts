import { spawn } from 'node:child_process';

const defaultTimeoutMs = 10_000;

/** Thrown if a program fails or exceeds its time limit. */
export class ProgramError extends Error {
  /** Exit code; null if the program was killed by a signal. */
  readonly exitCode: number | null;
  readonly errorOutput: string;

  constructor(command: string, exitCode: number | null, errorOutput: string) {
    super(`${command}: ${errorOutput || (exitCode === null ? 'killed' : `exit code ${exitCode}`)}`);
    this.exitCode = exitCode;
    this.errorOutput = errorOutput;
  }
}

/**
 * Runs several `ip` commands in one process. Stops at the first error.
 * @param pid a process in whose network namespace the commands run; by default, the one of the kubelet
 */
export async function runIpBatch(lines: readonly string[], pid?: number): Promise<void> {
  const input = `${lines.join('\n')}\n`;
  if (pid === undefined) await runProgram('ip', ['-batch', '-'], input);
  else await runProgram('nsenter', ['-t', String(pid), '-n', 'ip', '-batch', '-'], input);
}

/**
 * Runs several `ip` or `bridge` commands in one process. All of them run, even if some fail.
 * @throws {ProgramError} with the messages of all failed commands
 */
export async function runNetworkBatch(program: 'ip' | 'bridge', lines: readonly string[]): Promise<void> {
  if (lines.length > 0) await runProgram(program, ['-force', '-batch', '-'], `${lines.join('\n')}\n`);
}

/**
 * Runs a program. Returns its standard output.
 * @throws {ProgramError} if the program fails or exceeds the time limit
 */
export async function runProgram(
  program: string,
  args: readonly string[],
  input = '',
  timeoutMs = defaultTimeoutMs,
): Promise<string> {
  const child = spawn(program, args, { stdio: ['pipe', 'pipe', 'pipe'], timeout: timeoutMs, killSignal: 'SIGKILL' });
  let output = '';
  let errors = '';
  child.stdout.on('data', (chunk: Buffer) => {
    output += chunk.toString();
  });
  child.stderr.on('data', (chunk: Buffer) => {
    errors += chunk.toString();
  });
  // A program may end without reading all its input. Its exit code then shows whether it failed.
  child.stdin.on('error', () => undefined);
  child.stdin.end(input);
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', resolve);
  });
  if (code === 0) return output;
  throw new ProgramError(`${program} ${args.join(' ')}`, code, errors.trim());
}
