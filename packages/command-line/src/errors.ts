import type { Status } from '@wherry/apimachinery';

/** Error that is printed as `error: <message>`. The process exits with `exitCode`. */
export class CliError extends Error {
  readonly exitCode: number;
  constructor(message: string, exitCode = 1) {
    super(message);
    this.exitCode = exitCode;
  }
}

/** Error for an invalid command line. The message is followed by a hint on how to get help. */
export class UsageError extends CliError {}

/** Error whose message is printed without the prefix `error:`. */
export class UnprefixedError extends Error {}

/** Ends the process with an exit code and without a message. */
export class SilentExit extends Error {
  readonly exitCode: number;
  constructor(exitCode: number) {
    super(`exit ${exitCode}`);
    this.exitCode = exitCode;
  }
}

/** Several errors of one command, each printed on its own line. */
export class MultipleErrors extends Error {
  readonly errors: readonly unknown[];
  constructor(errors: readonly unknown[]) {
    super(`${errors.length} errors`);
    this.errors = errors;
  }
}

/** Returns why a file or folder could not be read, such as `permission denied`, without its path. */
export function fileErrorReason(error: unknown): string {
  const { code, message } = error as NodeJS.ErrnoException;
  if (code === 'EISDIR') return 'is a directory';
  // Node's message is like "ENOENT: no such file or directory, open 'a'".
  return /^E[A-Z]+: (.+?), [a-z]+\b/.exec(message)?.[1] ?? message;
}

/** Throws the errors of a command that continued after failures. Does nothing if there are none. */
export function throwCollected(errors: readonly unknown[]): void {
  if (errors.length === 1) throw errors[0];
  if (errors.length > 1) throw new MultipleErrors(errors);
}

/**
 * Returns the Status object of an error from the apiserver. It does not check the class of the error, so that the
 * client need not be loaded.
 */
export function statusOf(error: unknown): Status | undefined {
  if (!(error instanceof Error) || !('status' in error)) return undefined;
  const status = error.status;
  return typeof status === 'object' && status !== null && 'kind' in status && status.kind === 'Status'
    ? (status as Status)
    : undefined;
}

/** Adds the operation, such as "creating", and the manifest's file name to an error from the apiserver. */
export function addSourceToError(error: unknown, verb: string, source: string): unknown {
  const status = statusOf(error);
  if (!status) return error;
  const message = `error when ${verb} ${JSON.stringify(source)}: ${status.message ?? ''}`;
  return Object.assign(new Error(message), { status: { ...status, message } });
}

export function isStatusReason(error: unknown, reason: string): boolean {
  return statusOf(error)?.reason === reason;
}
