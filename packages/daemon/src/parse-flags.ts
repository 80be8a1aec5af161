import { readTextFileSync } from '@wherry/basics';
import type { TracingConfiguration } from '@wherry/tracing/configuration';
import { Command, InvalidArgumentError, Option } from 'commander';
import { Registry } from 'prom-client';
import { checkPemFiles } from './check-pem-files.ts';
import { flagName, parseFlagValue, stringFlag, integerFlag, type FlagTable, type FlagValues } from './flags.ts';
import { createLogger } from './logger.ts';
import { type CheckContext, checkFlag, checkWritableFile } from './start-checks.ts';
import { readTracing } from './tracing.ts';

/** Flags that every daemon has. */
export const commonFlags: {
  config: ReturnType<typeof stringFlag>;
  v: ReturnType<typeof integerFlag>;
  logFile: ReturnType<typeof stringFlag>;
} = {
  config: stringFlag(
    'YAML file with values for these flags, with their names in camelCase; flags on the command line take precedence',
  ),
  v: integerFlag(
    'Number for the log level verbosity; 4 and higher include debug messages, 6 and higher trace messages',
    0,
    {
      short: 'v',
      max: 10,
    },
  ),
  logFile: stringFlag('If non-empty, append the log to this file instead of writing it to standard error'),
};

export type CommonFlagValues = FlagValues<typeof commonFlags>;

/** The description of a daemon for parsing its command line. */
export interface ProgramSpec<F = FlagTable> {
  readonly name: string;
  readonly description: string;
  readonly version: string;
  readonly readConfiguration?: ReadConfiguration<F> | undefined;
  /** Checks flags whose valid values depend on other flags. @throws {Error} for an invalid combination */
  checkFlags?(flags: FlagValues<F>): void;
  /** See `DaemonSpec`. */
  checkStart?(context: CheckContext<F>): Promise<void>;
}

/**
 * Reads a configuration file that has a `kind`, such as upstream's KubeSchedulerConfiguration, instead of values for
 * the flags. Returns the flags that the file sets, its field `tracing`, and everything else in `configuration`.
 * @throws {Error} for an invalid file
 */
export type ReadConfiguration<F> = (
  document: unknown,
  path: string,
) => { readonly flags: Partial<FlagValues<F>>; readonly configuration: unknown; readonly tracing?: unknown };

/** The error for an invalid configuration file, or for flags that contradict each other. Users see the message. */
export class FlagError extends Error {
  override readonly name = 'FlagError';
}

/**
 * Name of the flag for validating the other flags without starting the daemon. `wherry` uses it before it restarts a
 * daemon.
 */
const checkFlags = '--check-flags';

/**
 * Reads the values of all flags from the command line, the file given by --config, --default and the built-in defaults,
 * in this order of precedence. Exits for --help, --version, --check-flags and invalid flags.
 * @throws {FlagError} for an invalid file
 */
export async function parseFlags<F extends FlagTable>(
  program: ProgramSpec<F>,
  table: F,
  argv: readonly string[],
  readFile: (path: string) => string = readTextFileSync,
): Promise<
  FlagValues<F> & CommonFlagValues & { readonly configuration?: unknown; readonly tracing?: TracingConfiguration }
> {
  const allFlags: FlagTable = { ...table, ...commonFlags };
  const { values: commandLineValues, givenDefaults, checkOnly } = parseCommandLine(program, allFlags, argv);
  const path = commandLineValues['config'];
  const { tracing: tracingField, ...file }: Record<string, unknown> =
    typeof path === 'string' ? await parseConfigFile(path, readFile, allFlags, program.readConfiguration) : {};
  const defaults = Object.fromEntries(Object.entries(allFlags).map(([key, spec]) => [key, spec.default]));
  const values = { ...defaults, ...givenDefaults, ...file, ...commandLineValues } as FlagValues<F> & CommonFlagValues;
  let tracing: TracingConfiguration | undefined;
  try {
    program.checkFlags?.(values);
    tracing = await readTracing(values['tracingConfigFile'], tracingField);
    if (checkOnly) {
      await checkPemFiles(table, values);
      await checkFlag('--log-file', values.logFile, checkWritableFile);
      const given = new Set(Object.keys({ ...file, ...commandLineValues }));
      const log = createLogger(program.name).child({}, { level: 'warn' });
      await program.checkStart?.({
        flags: values,
        configuration: file['configuration'],
        given,
        log,
        metrics: new Registry(),
      });
    }
  } catch (error) {
    throw new FlagError((error as Error).message, { cause: error });
  }
  if (checkOnly) process.exit(0);
  return tracing === undefined ? values : { ...values, tracing };
}

function parseCommandLine(
  program: Omit<ProgramSpec, 'readConfiguration'>,
  table: FlagTable,
  argv: readonly string[],
): { values: Record<string, unknown>; givenDefaults: Record<string, unknown>; checkOnly: boolean } {
  const command = new Command(program.name)
    .description(program.description)
    .version(`Kubernetes ${program.version}`, '--version')
    .helpOption('-h, --help')
    .allowExcessArguments(false)
    .configureHelp({ helpWidth: 120, optionDescription: (option) => option.description });
  const commandLineValues: Record<string, unknown> = {};
  for (const [key, spec] of Object.entries(table)) {
    command.addOption(createOption(key, spec, commandLineValues));
  }
  const givenDefaults: Record<string, unknown> = {};
  command.option('--default <flag=value>', 'A value that applies unless the flag or --config sets another', (text) =>
    Object.assign(givenDefaults, parseDefault(table, text)),
  );
  command.option(checkFlags, 'Validate the flags and the files that they name, and exit');
  command.parse(argv, { from: 'user' });
  return { values: commandLineValues, givenDefaults, checkOnly: command.opts()['checkFlags'] === true };
}

function parseDefault(table: FlagTable, text: string): Record<string, unknown> {
  const entry = Object.entries(table).find(
    ([key, spec]) => key !== 'config' && text.startsWith(`${flagName(key, spec)}=`),
  );
  if (entry === undefined) throw new InvalidArgumentError('expected the name of a flag, "=" and a value');
  try {
    return { [entry[0]]: parseFlagValue(entry[1], text.slice(text.indexOf('=') + 1)) };
  } catch (error) {
    throw new InvalidArgumentError((error as Error).message);
  }
}

function createOption(key: string, spec: FlagTable[string], commandLineValues: Record<string, unknown>): Option {
  const name = flagName(key, spec);
  const value = spec.type === 'boolean' ? ' [boolean]' : ` <${spec.type}>`;
  const option = new Option(
    `${spec.short === undefined ? '' : `-${spec.short}, `}--${name}${value}`,
    descriptionOf(spec),
  );
  return option
    .argParser((text: string) => {
      try {
        commandLineValues[key] = mergeRepeated(commandLineValues[key], parseFlagValue(spec, text));
      } catch (error) {
        throw new InvalidArgumentError((error as Error).message);
      }
      return commandLineValues[key];
    })
    .preset('true');
}

/** Combines the values of a repeated flag: lists and maps are merged, otherwise the last value applies. */
function mergeRepeated(old: unknown, value: unknown): unknown {
  if (Array.isArray(old) && Array.isArray(value)) return [...(old as unknown[]), ...(value as unknown[])];
  if (typeof old === 'object' && old !== null && typeof value === 'object') return { ...old, ...value };
  return value;
}

function descriptionOf(spec: FlagTable[string]): string {
  const fallback = flagDefaultText(spec);
  return fallback === '' ? spec.description : `${spec.description} (default ${fallback})`;
}

/** Returns the default of a flag as a user would type it, or an empty string if it has none. */
export function flagDefaultText(spec: FlagTable[string]): string {
  if (spec.default === undefined) return '';
  return spec.type === 'duration' ? `${Number(spec.default) / 1000}s` : formatDefault(spec.default, spec.separator);
}

function formatDefault(value: unknown, separator = '='): string {
  if (value === undefined || value === '') return '';
  if (Array.isArray(value)) return value.join(',');
  if (typeof value !== 'object' || value === null) return String(value as string | number | boolean);
  return Object.entries(value)
    .map(([key, entry]) => `${key}${separator}${String(entry)}`)
    .join(',');
}

async function parseConfigFile<F>(
  path: string,
  readFile: (path: string) => string,
  table: FlagTable,
  readConfiguration: ReadConfiguration<F> | undefined,
): Promise<Record<string, unknown>> {
  const { parse } = await import('yaml');
  let document: unknown;
  try {
    document = parse(readFile(path), { maxAliasCount: 100 }) ?? {};
  } catch (error) {
    throw new FlagError(`config file ${JSON.stringify(path)}: ${(error as Error).message}`, { cause: error });
  }
  if (typeof document !== 'object' || Array.isArray(document)) {
    throw new FlagError(`config file ${JSON.stringify(path)}: expected a mapping of flag names to values`);
  }
  const fields = document as object;
  if (readConfiguration !== undefined && ('kind' in fields || 'apiVersion' in fields)) {
    try {
      const { flags, ...rest } = readConfiguration(document, path);
      return { ...flags, ...rest };
    } catch (error) {
      throw new FlagError(`config file ${JSON.stringify(path)}: ${(error as Error).message}`, { cause: error });
    }
  }
  const values: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(fields)) {
    const spec = key === 'config' || !Object.hasOwn(table, key) ? undefined : table[key];
    if (spec === undefined)
      throw new FlagError(`config file ${JSON.stringify(path)}: unknown key ${JSON.stringify(key)}`);
    try {
      values[key] = parseFlagValue(spec, value);
    } catch (error) {
      throw new FlagError(`config file ${JSON.stringify(path)}: ${key}: ${(error as Error).message}`, { cause: error });
    }
  }
  return values;
}
