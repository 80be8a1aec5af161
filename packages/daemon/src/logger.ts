import { fstatSync } from 'node:fs';
import { destination, pino, stdSerializers, stdTimeFunctions, type Logger } from 'pino';

export type { Logger } from 'pino';

export interface LoggerOptions {
  /** Verbosity, like upstream's --v: from 4 on debug messages, from 6 on trace messages. */
  readonly v?: number | undefined;
  /** File to append to. Default: standard error. */
  readonly file?: string | undefined;
}

/** Syslog priorities by the first digit of pino's level. */
const priorities: Readonly<Record<string, number>> = { 1: 7, 2: 7, 3: 6, 4: 4, 5: 3, 6: 2 };
const levelOffset = '{"level":'.length;
/** Errors that indicate a bug. Others, such as a refused connection, are explained by their message. */
const bugs = new Set(['TypeError', 'RangeError', 'ReferenceError', 'AssertionError']);
/** For each logger, a function that repeats a failed write, and returns the error if it fails again. */
const retries = new WeakMap<Logger, () => Error | undefined>();

/**
 * Creates a logger that writes JSON lines. Writes are synchronous, so that the last messages before a crash are not
 * lost. While the log cannot be written, as on a full disk, further lines are dropped and `checkLog` fails.
 */
export function createLogger(name: string, options: LoggerOptions = {}): Logger {
  const v = options.v ?? 0;
  const level = levelOf(v);
  const to = destination({ dest: options.file ?? 2, append: true, mkdir: true, sync: true });
  let failure: Error | undefined;
  to.on('error', (error: NodeJS.ErrnoException) => {
    // A reader that has closed its pipe wants no log.
    if (error.code !== 'EPIPE') failure = error;
  });
  const retry = (): Error | undefined => {
    if (failure === undefined) return undefined;
    failure = undefined;
    // The stream has kept the rest of the failed line.
    to.write('');
    return failure;
  };
  const hasPriorities = options.file === undefined && isJournal();
  const write = (line: string): void => {
    if (retry() === undefined) to.write(hasPriorities ? `<${priorities[line.charAt(levelOffset)] ?? 6}>${line}` : line);
  };
  const serializers = { err: (error: unknown) => serializeError(error, v >= 4) };
  const log: Logger = pino(
    { name, level, serializers, timestamp: stdTimeFunctions.isoTime, base: { name, pid: process.pid } },
    { write },
  );
  retries.set(log, retry);
  return log;
}

/** The health check `log`, for a logger of `createLogger`. */
export function checkLog(log: Logger): true | string {
  const failure = retries.get(log)?.();
  return failure === undefined || `the log cannot be written: ${failure.message}`;
}

/** Returns whether standard error is systemd's journal, which reads a priority from the start of each line. */
function isJournal(): boolean {
  const stream = process.env['JOURNAL_STREAM'];
  if (stream === undefined) return false;
  // The variable may be inherited from a parent process that has redirected the output.
  const { dev, ino } = fstatSync(2, { bigint: true });
  return stream === `${dev}:${ino}`;
}

function serializeError(error: unknown, isVerbose: boolean): unknown {
  if (!(error instanceof Error)) return error;
  const serialized = stdSerializers.err(error);
  if (isVerbose || bugs.has(error.name)) return serialized;
  const aggregateErrors =
    error instanceof AggregateError ? error.errors.map((one) => serializeError(one, false)) : undefined;
  return { ...serialized, stack: undefined, aggregateErrors };
}

function levelOf(verbosity: number): 'trace' | 'debug' | 'info' {
  if (verbosity >= 6) return 'trace';
  if (verbosity >= 4) return 'debug';
  return 'info';
}
