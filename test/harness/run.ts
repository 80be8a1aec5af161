import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { checkoutRoot } from './programs.ts';

/** A program that takes longer is killed, which is a failure with its output. */
const commandTimeoutMs = 120_000;

export interface Result {
  code: number;
  stdout: string;
  stderr: string;
}

/** Runs a program until it ends, and returns the result with any exit code. */
export function run(
  program: string,
  args: string[],
  options: { input?: string; env?: NodeJS.ProcessEnv; timeoutMs?: number; cwd?: string } = {},
): Promise<Result> {
  return new Promise((resolve, reject) => {
    const child = execFile(
      program,
      args,
      {
        timeout: options.timeoutMs ?? commandTimeoutMs,
        maxBuffer: 1 << 28,
        cwd: options.cwd ?? checkoutRoot,
        env: { ...process.env, ...options.env },
      },
      (error, stdout, stderr) => {
        if (error && typeof error.code !== 'number')
          reject(new Error(`${program} ${args.join(' ')}: ${error.message}\n${stdout}${stderr}`, { cause: error }));
        else resolve({ code: error ? Number(error.code) : 0, stdout, stderr });
      },
    );
    // A program may end without reading its input. Its exit code shows whether that is an error.
    child.stdin?.on('error', () => undefined).end(options.input ?? '');
  });
}

/** Runs a program that must succeed, and returns its output. */
export async function ok(program: string, args: string[], options: Parameters<typeof run>[2] = {}): Promise<string> {
  const result = await run(program, args, options);
  if (result.code !== 0)
    throw new Error(`${program} ${args.join(' ')}: exit code ${result.code}\n${result.stdout}${result.stderr}`);
  return result.stdout;
}

/** Starts a program that keeps running. `output()` returns its output so far. */
export function start(
  program: string,
  args: string[],
  env: NodeJS.ProcessEnv = {},
): { child: ChildProcess; output(): string; exited: Promise<number> } {
  const child = spawn(program, args, {
    cwd: checkoutRoot,
    env: { ...process.env, ...env },
    stdio: ['pipe', 'pipe', 'pipe'],
  });
  let text = '';
  child.stdout.on('data', (data: Buffer) => (text += data.toString()));
  child.stderr.on('data', (data: Buffer) => (text += data.toString()));
  const exited = new Promise<number>((resolve) => child.once('exit', (code) => resolve(code ?? -1)));
  return { child, output: () => text, exited };
}
