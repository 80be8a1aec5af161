import type { Status } from '@wherry/apimachinery';
import { joinHostPort } from '@wherry/basics/ip';
import { CliError, MultipleErrors, SilentExit, statusOf, UnprefixedError, UsageError } from './errors.ts';
import { describeSystemErrors } from './system-errors.ts';

/**
 * Whether an error is one that JavaScript throws for a mistake in the program. Wherry's own errors have other classes,
 * and `fetch` gives a cause to its TypeError.
 */
export function isBug(error: unknown): boolean {
  if (!(error instanceof Error)) return true;
  const isOfLanguage = error instanceof TypeError || error instanceof ReferenceError || error instanceof SyntaxError;
  // The decoders of stored data report damage with a RangeError.
  const isOfNode = error instanceof RangeError && ('code' in error || error.message.includes('call stack'));
  return (isOfLanguage || isOfNode) && error.cause === undefined;
}

/**
 * Returns kubectl's message for an error, and the exit code.
 * @param flags the values of the command's flags, so that a remedy can name the one to change
 */
export function explainError(
  error: unknown,
  usageOf: string,
  flags: Readonly<Record<string, unknown>> = {},
): { text: string; exitCode: number } {
  if (error instanceof SilentExit) return { text: '', exitCode: error.exitCode };
  if (error instanceof MultipleErrors) {
    return { text: error.errors.map((e) => explainListedError(e, usageOf)).join(''), exitCode: 1 };
  }
  if (error instanceof UsageError) {
    return { text: `error: ${error.message}\nSee '${usageOf} --help' for usage.\n`, exitCode: error.exitCode };
  }
  if (error instanceof UnprefixedError) return { text: `${error.message}\n`, exitCode: 1 };
  if (error instanceof CliError)
    return { text: `error: ${describeSystemErrors(error.message, flags)}\n`, exitCode: error.exitCode };
  const status = statusOf(error);
  if (status) return { text: `${explainStatus(status)}\n`, exitCode: 1 };
  if (isBug(error)) return { text: explainBug(error), exitCode: 1 };
  return { text: `${describeSystemErrors(explainFailure(error), flags)}\n`, exitCode: 1 };
}

/**
 * Returns the message for the error of a program that a command has started. Unlike kubectl's, it is the message of the
 * error itself, and not that of its cause.
 */
export function explainOwnError(error: unknown, flags: Readonly<Record<string, unknown>> = {}): string {
  return isBug(error) ? explainBug(error) : `error: ${describeSystemErrors((error as Error).message, flags)}\n`;
}

const maxFrames = 5;

/** Returns the message for an exception that no code has expected. */
export function explainBug(error: unknown): string {
  const stack = error instanceof Error ? (error.stack ?? '') : '';
  const frames = stack.split('\n').filter((line) => /^\s+at /.test(line));
  const details = [`  ${String(error)}`, ...frames.slice(0, maxFrames)].join('\n');
  return `error: this is a bug of Wherry. Please report it with your command, the version, and these lines:\n${details}\n`;
}

/**
 * Returns the message for one of several errors. As in kubectl, "Invalid" errors are then not split into their fields.
 */
function explainListedError(error: unknown, usageOf: string): string {
  const status = statusOf(error);
  if (error instanceof CliError && !(error instanceof UsageError)) return `${describeSystemErrors(error.message)}\n`;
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
