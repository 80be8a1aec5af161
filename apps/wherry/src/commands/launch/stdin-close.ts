import { addAbortSignal, finished, type Readable } from 'node:stream';
import { bool } from '@wherry/command-line';

/** A pipe also works through npx and shell scripts, where the test is not the parent of this process. */
export const exitOnStdinCloseFlag: ReturnType<typeof bool> = bool(
  'Stop when standard input is closed. If that is a pipe from a test, the command ends even when the test is killed.',
);

/** Aborts `stop` at the end of the input. An earlier abort releases the input, so that the process can exit. */
export function abortOnClose(stdin: Readable, stop: AbortController): void {
  finished(addAbortSignal(stop.signal, stdin).resume(), () => stop.abort());
}
