import type { Status } from '@wherry/apimachinery';
import { joinHostPort } from '@wherry/basics/ip';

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

/** Returns kubectl's message for an error, and the exit code. */
export function explainError(error: unknown, usageOf: string): { text: string; exitCode: number } {
  if (error instanceof SilentExit) return { text: '', exitCode: error.exitCode };
  if (error instanceof MultipleErrors) {
    return { text: error.errors.map((e) => explainListedError(e, usageOf)).join(''), exitCode: 1 };
  }
  if (error instanceof UsageError) {
    return { text: `error: ${error.message}\nSee '${usageOf} --help' for usage.\n`, exitCode: error.exitCode };
  }
  if (error instanceof UnprefixedError) return { text: `${error.message}\n`, exitCode: 1 };
  if (error instanceof CliError) return { text: `error: ${error.message}\n`, exitCode: error.exitCode };
  const status = statusOf(error);
  if (status) return { text: `${explainStatus(status)}\n`, exitCode: 1 };
  return { text: `${explainFailure(error)}\n`, exitCode: 1 };
}

/**
 * Returns the message for one of several errors. As in kubectl, "Invalid" errors are then not split into their fields.
 */
function explainListedError(error: unknown, usageOf: string): string {
  const status = statusOf(error);
  if (error instanceof CliError && !(error instanceof UsageError)) return `${error.message}\n`;
  if (status?.reason !== 'Invalid') return explainError(error, usageOf).text;
  return `Error from server (Invalid): ${status.message ?? ''}\n`;
}

export function explainStatus(status: Status): string {
  const message = status.message ?? '';
  if (status.reason === 'Invalid') return explainInvalid(status);
  if (status.reason === 'Unauthorized') return `error: You must be logged in to the server (${message})`;
  return status.reason ? `Error from server (${status.reason}): ${message}` : `Error from server: ${message}`;
}

function explainInvalid(status: Status): string {
  const {
    kind,
    name,
    causes = [],
  } = (status.details ?? {}) as {
    kind?: string;
    name?: string;
    causes?: { field?: string; message?: string }[];
  };
  const subject =
    !kind && !name ? 'The request is invalid' : `The ${kind ?? ''} ${JSON.stringify(name ?? '')} is invalid`;
  const lines = [...new Set(causes.map((c) => (c.field ? `${c.field}: ${c.message}` : `${c.message}`)))];
  if (lines.length === 0) return !kind && !name && status.message ? `${subject}: ${status.message}` : subject;
  return lines.length === 1 ? `${subject}: ${lines[0]}` : `${subject}: \n${lines.map((l) => `* ${l}`).join('\n')}`;
}

function explainFailure(error: unknown): string {
  const root = rootCause(error);
  const code = 'code' in root && typeof root.code === 'string' ? root.code : '';
  if (code === 'ECONNREFUSED') {
    const { address, port } = root as { address?: string; port?: number };
    const server = address === undefined || port === undefined ? 'server' : joinHostPort(address, port);
    return `The connection to the server ${server} was refused - did you specify the right host or port?`;
  }
  const unreachable = ['ENOTFOUND', 'EHOSTUNREACH', 'ENETUNREACH', 'ETIMEDOUT', 'ECONNRESET', 'EAI_AGAIN'];
  if (unreachable.includes(code) || /CERT|SSL|TLS|SELF_SIGNED/.test(code) || code.startsWith('UND_ERR')) {
    return `Unable to connect to the server: ${root.message}`;
  }
  return `error: ${root.message}`;
}

function rootCause(error: unknown): Error {
  let at = error;
  for (let depth = 0; depth < 8; depth++) {
    if (at instanceof AggregateError && at.errors.length > 0) at = at.errors[0];
    else if (at instanceof Error && at.cause instanceof Error) at = at.cause;
    else break;
  }
  return at instanceof Error ? at : new Error(String(at));
}
