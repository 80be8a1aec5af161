import { CliError, string } from '@wherry/command-line';

export const dryRunFlag = {
  'dry-run': string(
    'Must be "none", "server", or "client". If client strategy, only print the object that would be sent, without sending it. If server strategy, submit server-side request without persisting the resource.',
    'none',
    { noOptDefault: 'unchanged' },
  ),
};

export type DryRun = 'none' | 'client' | 'server';

/** The end of a result line, as in `pod/web deleted (dry run)`. */
export const dryRunSuffixes: Readonly<Record<DryRun, string>> = {
  none: '',
  client: ' (dry run)',
  server: ' (server dry run)',
};

export function parseDryRun(text: string): DryRun {
  if (text === 'none' || text === 'client' || text === 'server') return text;
  if (text === 'unchanged') return 'client';
  throw new CliError(`Invalid dry-run value (${text}). Must be "none", "server", or "client".`);
}

export const validateFlag = {
  validate: string(
    'How to handle unknown and duplicate fields: strict (or true) rejects the request, warn prints a warning, ignore (or false) drops the fields.',
    'strict',
    { noOptDefault: 'strict' },
  ),
};

export function writeQuery(
  dryRun: DryRun,
  fieldManager: string,
  validate?: string,
): Record<string, string | undefined> {
  return {
    dryRun: dryRun === 'server' ? 'All' : undefined,
    fieldManager,
    fieldValidation: validate === undefined ? undefined : readValidate(validate),
  };
}

export function readValidate(text: string): string {
  switch (text.toLowerCase()) {
    case 'strict':
    case 'true':
      return 'Strict';
    case 'warn':
      return 'Warn';
    case 'ignore':
    case 'false':
      return 'Ignore';
    default:
      throw new CliError(
        `invalid - validate option ${JSON.stringify(text)}; must be one of: strict (or true), warn, ignore (or false)`,
      );
  }
}

const policies: Readonly<Record<string, string>> = {
  background: 'Background',
  foreground: 'Foreground',
  orphan: 'Orphan',
  // Older versions of kubectl had a boolean --cascade flag.
  true: 'Background',
  false: 'Orphan',
};

/** Returns the propagationPolicy of DeleteOptions for a value of --cascade. */
export function parseCascade(text: string): string {
  const policy = policies[text];
  if (!policy) {
    throw new CliError(`invalid cascade value (${text}). Must be "background", "foreground", or "orphan"`);
  }
  return policy;
}
