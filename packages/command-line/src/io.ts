import { resolve } from 'node:path';
import type { Readable, Writable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { decodeText, readTextFile } from '@wherry/basics';
import { CliError, fileErrorReason } from './errors.ts';

/** Streams, environment and signals of the process that a command may use. Tests replace them. */
export interface Io {
  readonly stdin: Readable & { isTTY?: boolean; setRawMode?(raw: boolean): unknown };
  readonly stdout: Writable & { isTTY?: boolean; columns?: number; rows?: number };
  readonly stderr: Writable;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
  /** Signal that is aborted by SIGINT and SIGTERM. */
  readonly signal: AbortSignal;
  /** The name by which the apiserver knows the program. Defaults to `wherry`. */
  readonly program?: string;
  /** The name of the program in help texts and hints. Defaults to `wherry`. */
  readonly typedName?: string;
  /** Returns the path of the file that starts this program. Plugins receive it as KUBECTL_PATH. */
  readonly executablePath?: () => Promise<string>;
  /** Resolves a name as `dns.lookup` does. The playground and most tests have no resolver. */
  readonly lookUpHost?: ((name: string) => Promise<readonly { address: string }[]>) | undefined;
  /** Lets the command go on if the reader of its output ends, as `head` does. By default, the process then exits. */
  readonly outliveReader?: () => void;
  now(): Date;
}

/**
 * Reads a text file of the user, or standard input for the name `-`.
 * @throws {CliError} with the name, if the file is unreadable or not text
 */
export async function readInput(name: string, io: Pick<Io, 'stdin' | 'cwd'>): Promise<string> {
  try {
    return name === '-' ? decodeText(await buffer(io.stdin)) : await readTextFile(resolve(io.cwd, name));
  } catch (error) {
    throw new CliError(`error reading ${name === '-' ? 'STDIN' : name}: ${fileErrorReason(error)}`);
  }
}
