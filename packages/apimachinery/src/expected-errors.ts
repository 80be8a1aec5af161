import { isConflict, isNotFound, StatusError } from './status.ts';

/** Whether a creation failed because the namespace is being deleted. */
export function isNamespaceTerminating(error: unknown): boolean {
  if (!(error instanceof StatusError)) return false;
  return error.status.details?.causes?.some((cause) => cause.reason === 'NamespaceTerminating') === true;
}

/** Returns the resource of the object that a 404 reports as missing, such as `pods`. An unknown path has none. */
export function missingResourceOf(error: unknown): string | undefined {
  return isNotFound(error) ? (error as StatusError).status.details?.kind : undefined;
}

/**
 * Returns the level at which a daemon logs a failed write. Its cache is always a little behind, so it is no warning
 * that somebody has changed or deleted the object, or has deleted its namespace.
 */
export function logLevelOf(error: unknown): 'debug' | 'warn' {
  const isExpected = isConflict(error) || missingResourceOf(error) !== undefined || isNamespaceTerminating(error);
  return isExpected ? 'debug' : 'warn';
}
