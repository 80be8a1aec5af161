import { Readable, Writable } from 'node:stream';
import type { CommandEntry, Io } from '@wherry/command-line';
import { runProgram } from '@wherry/command-line/program';

export interface CommandResult {
  code: number;
  out: string;
  err: string;
}

export interface CommandHost {
  folder: string;
  env?: Record<string, string>;
  now?: () => Date;
  lookUpHost?: Io['lookUpHost'];
  /** Interrupts the command. */
  signal?: AbortSignal;
}

/** Runs a command line in this process, without input. The default environment has only a home folder. */
export async function runInProcess(
  commands: readonly CommandEntry[],
  argv: readonly string[],
  { folder, env, now, signal, lookUpHost }: CommandHost,
): Promise<CommandResult> {
  const texts = { out: '', err: '' };
  const to = (name: 'out' | 'err') =>
    new Writable({
      write(chunk: Buffer, _, done) {
        texts[name] += chunk.toString();
        done();
      },
    });
  const code = await runProgram([...argv], commands, {
    stdin: Readable.from([]),
    stdout: to('out'),
    stderr: to('err'),
    env: { PATH: '', HOME: folder, ...env },
    cwd: folder,
    lookUpHost,
    signal: signal ?? new AbortController().signal,
    now: now ?? (() => new Date()),
  });
  return { code, ...texts };
}
