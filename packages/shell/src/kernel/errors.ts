/** The exit codes of a command that could not run. */
export const exitCodes = { notExecutable: 126, notFound: 127, notSimulated: 127 };

/** Ends a command with a message and an exit code. */
export class CommandError extends Error {
  readonly code: number;

  constructor(message: string, code = 1) {
    super(message);
    this.code = code;
  }
}

/** A failed operation on a file. The message is that of the C library, such as "Permission denied". */
export class FileError extends CommandError {}

/** An error that also ends the script, such as a syntax error or a lack of memory. */
export class FatalError extends CommandError {
  constructor(message: string) {
    super(message, 2);
  }
}

/** The message names the missing feature: "the option -x of ls". */
export class NotSimulated extends Error {}

/** A write whose reader is gone. The process ends without a message, as it does after SIGPIPE. */
export class BrokenPipe extends Error {}

/** Adds the failed operation to the message of a FileError. */
export function withErrorPrefix<T>(prefix: string, operation: () => T): T {
  try {
    return operation();
  } catch (error) {
    if (error instanceof FileError) throw new FileError(`${prefix}: ${error.message}`);
    throw error;
  }
}

/** The most common prefix in the messages of busybox. */
export function cannotOpen(name: string): string {
  return `can't open '${name}'`;
}
