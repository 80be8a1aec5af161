import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Duplex, Readable, Writable } from 'node:stream';

const packages = { rsync: 'rsync', find: 'findutils', sync: 'coreutils' };
const notFoundCode = 127;
const maxRecordLength = 64 * 1024;

// The kernel closes the other end of descriptor 4 even if this process is killed. A parent-death signal would not reach
// the processes that rsync forks.
const withWatchdog = '{ read -r _ <&4; kill -KILL 0; } > /dev/null 2>&1 3>&- & exec "$@"';

export interface Pipes {
  readonly input: Writable;
  readonly output: Readable;
  /** Descriptor 3 of the program. */
  readonly extra: Duplex;
}

export interface GroupOptions {
  readonly signal: AbortSignal;
  readonly env?: Readonly<Record<string, string>>;
  /** Reads the output to its end. If the function fails, the program is killed. */
  readonly use?: (pipes: Pipes) => Promise<void>;
  readonly tolerate?: Tolerance | undefined;
}

/** Exit codes that count as success if all lines of the error output are harmless. */
export interface Tolerance {
  readonly codes: readonly number[];
  isHarmless(line: string): boolean;
}

/** Runs a program in a process group that ends with this process. Settles when all its processes have ended. */
export async function runGroup(
  program: keyof typeof packages,
  args: readonly string[],
  { signal, env, use, tolerate }: GroupOptions,
): Promise<void> {
  signal.throwIfAborted();
  const child = spawn('/bin/sh', ['-c', withWatchdog, 'sh', program, ...args], {
    detached: true,
    cwd: '/',
    env: { PATH: process.env['PATH'], LC_ALL: 'C', ...env },
    stdio: ['pipe', 'pipe', 'pipe', 'pipe', 'pipe'],
  });
  await once(child, 'spawn');
  const [input, output, errors, extra, lifeline] = child.stdio as [Duplex, Duplex, Duplex, Duplex, Duplex];
  // A program may end without reading all its input. Its exit code then shows whether it failed.
  for (const pipe of [input, extra, lifeline]) pipe.on('error', () => undefined);
  const kill = (): void => {
    lifeline.end();
    for (const pipe of [output, extra]) pipe.destroy();
  };
  lifeline.resume();
  child.once('exit', () => lifeline.end());
  signal.addEventListener('abort', kill);
  if (signal.aborted) kill();

  const closed = once(child, 'close');
  const messages = firstMessages(errors, tolerate?.isHarmless);
  try {
    await Promise.all([use?.({ input, output, extra }), messages, closed]);
  } catch (error) {
    kill();
    await closed;
    if (!signal.aborted) throw error;
  } finally {
    signal.removeEventListener('abort', kill);
  }
  signal.throwIfAborted();

  const code = child.exitCode;
  const { first, serious } = await messages;
  if (code === 0) return;
  if (code === null) throw new Error(`${program} was killed by ${child.signalCode}`);
  if (code === notFoundCode) throw new Error(`${program} is not installed: install the package ${packages[program]}`);
  if (serious === undefined && tolerate?.codes.includes(code)) return;
  throw new Error(shorten(serious ?? first ?? `${program} ended with exit code ${code}`));
}

/** Flushes the file system of a folder to its disk. */
export function flushFileSystem(path: string, signal: AbortSignal): Promise<void> {
  return runGroup('sync', ['--file-system', path], { signal });
}

/** Splits an output into batches of records. Each character is one byte, because file names need not be UTF-8. */
export async function* readRecords(output: Readable, separator: string): AsyncGenerator<string[]> {
  let rest = '';
  for await (const chunk of output.setEncoding('latin1')) {
    const records = `${rest}${chunk}`.split(separator);
    rest = (records.pop() ?? '').slice(0, maxRecordLength);
    yield records;
  }
}

async function firstMessages(
  errors: Readable,
  isHarmless?: (line: string) => boolean,
): Promise<{ first: string | undefined; serious: string | undefined }> {
  let first: string | undefined;
  let serious: string | undefined;
  for await (const lines of readRecords(errors, '\n')) {
    first ??= lines.find((line) => line !== '');
    serious ??= lines.find((line) => line !== '' && !isHarmless?.(line));
  }
  return { first, serious };
}

/** Keeps both ends of a message, because the cause follows the path. */
function shorten(message: string): string {
  return message.length > 400 ? `${message.slice(0, 200)}...${message.slice(-200)}` : message;
}
