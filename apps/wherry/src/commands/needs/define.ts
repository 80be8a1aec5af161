import {
  CliError,
  type CommandSpec,
  defineCommand,
  type Flags,
  globalFlags,
  type Invocation,
  isBug,
  SilentExit,
  statusOf,
  type TypedCommand,
  UnprefixedError,
  UsageError,
} from '@wherry/command-line';
import { MultipleErrors } from '@wherry/command-line/errors';
import type { Need, NeedsDeclaration } from './needs.ts';

/**
 * Defines one of Wherry's own commands. Its `run` starts only when the arguments are right and all needs are met.
 *
 * @example
 * defineClusterCommand({ name: 'stop', summary, usage, flags: homeFlag, needs: ['host', 'root'], run });
 */
export function defineClusterCommand<F extends Flags>(spec: TypedCommand<F> & NeedsDeclaration<F>): CommandSpec {
  return withNeeds(defineCommand(spec), spec as NeedsDeclaration);
}

/** Adds the checks to a command of another package, and to its subcommands. */
export function withNeedsOfAll(spec: CommandSpec, needs: readonly Need[]): CommandSpec {
  if (spec.subcommands === undefined) return withNeeds(spec, { needs });
  return { ...spec, subcommands: spec.subcommands.map((subcommand) => withNeedsOfAll(subcommand, needs)) };
}

function withNeeds(spec: CommandSpec, declaration: NeedsDeclaration): CommandSpec & NeedsDeclaration {
  const checkArguments = (invocation: Invocation): void => {
    rejectSingleDash(invocation, spec.flags);
    spec.checkArguments?.(invocation);
  };
  const run = async (invocation: Invocation): Promise<void> => {
    const needs = typeof declaration.needs === 'function' ? declaration.needs(invocation) : declaration.needs;
    warnOfUnusedNamespace(invocation, needs);
    // `wherry down | head -1` must not stop half-way. Only `trace` prints without an end, and changes nothing.
    if (spec.name !== 'trace') invocation.io.outliveReader?.();
    // A command that needs nothing starts faster, and also on other systems than Linux.
    if (needs.length === 0) return await spec.run?.(invocation);
    const { checkNeeds } = await import('./check-needs.ts');
    await using replacement = await checkNeeds(invocation, needs, declaration.onNamedCluster);
    await spec.run?.({ ...invocation, session: replacement ?? invocation.session });
    replacement?.finish();
  };
  return { ...spec, ...declaration, checkArguments, run: (invocation) => run(invocation).catch(throwWithOwnMessage) };
}

/** The parser reads `-name=dev` as `-n ame=dev`, as kubectl does. `down -name=dev` would remove the host's cluster. */
function rejectSingleDash({ argv }: Invocation, flags: Flags): void {
  const end = argv.includes('--') ? argv.indexOf('--') : argv.length;
  for (const word of argv.slice(0, end)) {
    const name = /^-([a-z][a-z-]+)(=|$)/.exec(word)?.[1];
    if (name !== undefined && Object.hasOwn({ ...globalFlags, ...flags }, name))
      throw new UsageError(`the flag -${name} needs two dashes: --${name}`);
  }
}

const needsWithSession: readonly Need[] = ['api', 'admin-api', 'joinable-api', 'host-files-or-context'];

/** All commands accept -n, which people also take for the short form of --nodes or --name. */
function warnOfUnusedNamespace({ session, path, err }: Invocation, needs: readonly Need[]): void {
  if (session.flags.namespace === undefined || needs.some((need) => needsWithSession.includes(need))) return;
  err(`Warning: -n is short for --namespace, which has no effect on "${path}"\n`);
}

/** Keeps the message of an error, which says what has failed. kubectl's commands print only its root cause. */
function throwWithOwnMessage(error: unknown): never {
  const hasOwnForm = [CliError, UnprefixedError, SilentExit, MultipleErrors].some((kind) => error instanceof kind);
  if (hasOwnForm || isBug(error) || statusOf(error) !== undefined || (error as Error).name === 'AbortError')
    throw error;
  throw new CliError((error as Error).message);
}
