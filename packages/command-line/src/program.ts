import { Command, Option } from 'commander';
import { type CommandEntry, type CommandSpec, type Invocation, subcommandNamed } from './command.ts';
import { CliError, UsageError } from './errors.ts';
import { explainError } from './explain-error.ts';
import { firstOperand, FlagError, type Flags, type SplitArguments, parseFlagValue, splitArguments } from './flags.ts';
import { globalFlags } from './global-flags.ts';
import { commandHelp, flagsHelp, programHelp, withTypedName } from './help.ts';
import type { Io } from './io.ts';
import type { AppliedKuberc } from './kuberc/apply-kuberc.ts';
import { findKuberc } from './kuberc/location.ts';
import { Session } from './session.ts';

/**
 * Runs a command line and returns the exit code. Only the module of the requested command is loaded. The arguments are
 * parsed by the rules of pflag, like in kubectl. The package `commander` then runs the command.
 */
export async function runProgram(argv: readonly string[], entries: readonly CommandEntry[], io: Io): Promise<number> {
  let path = 'wherry';
  let session: Session | undefined;
  let flagValues: Invocation['flags'] = {};
  try {
    const at = firstOperand(argv, globalFlags);
    const name = argv[at];
    if (name === undefined || name === 'help') {
      const help = await helpFor(name === 'help' ? argv.slice(at + 1) : [], entries);
      io.stdout.write(withTypedName(help, entries, io));
      return 0;
    }
    if (name === 'options') {
      io.stdout.write(`The following options can be passed to any command:\n\n${flagsHelp(globalFlags)}`);
      return 0;
    }
    const kuberc = await loadKuberc(argv, at, entries, io);
    const words = kuberc?.argv ?? argv;
    const entry = entries.find((e) => e.name === words[at]);
    if (!entry) {
      const { handleUnknownCommand } = await import('./unknown-command.ts');
      return await handleUnknownCommand(argv, name, entries, io);
    }
    const found = findSubcommand(await entry.load(), words.toSpliced(at, 1));
    path = ['wherry', ...found.path].join(' ');
    if (wantsHelp(found.rest) || !found.spec.run) {
      io.stdout.write(withTypedName(commandHelp(found.spec, path), entries, io));
      return 0;
    }
    const flags: Flags = { ...globalFlags, ...found.spec.flags };
    const typed = splitArguments(found.rest, flags);
    const split = kuberc?.addFlags(found.path, flags, typed) ?? typed;
    const connection = { ...parseGlobalFlags(split, flags), pluginPolicy: kuberc?.pluginPolicy };
    session = new Session(connection, io, entry.defaultKubeconfig);
    const { deferredErrors } = session;
    const context = { io, session, path, argv, commands: entries };
    await dispatch(found.path, flags, split, context, async (invocation) => {
      flagValues = invocation.flags;
      found.spec.checkArguments?.(invocation);
      await found.spec.run?.(invocation);
    }).catch((error: unknown) => deferredErrors.push(error));
    session.finish();
    return 0;
  } catch (error) {
    // The user has pressed Ctrl+C, and needs no message about the aborted work.
    if (io.signal.aborted && error instanceof Error && error.name === 'AbortError') return 130;
    const shown = error instanceof FlagError ? new UsageError(error.message) : error;
    const { text, exitCode } = explainError(shown, path, flagValues);
    if (text) io.stderr.write(withTypedName(text, entries, io));
    return exitCode;
  } finally {
    await session?.[Symbol.asyncDispose]();
  }
}

/** Applies the kuberc to the commands that use it, and to unknown names, which may be aliases. */
async function loadKuberc(
  argv: readonly string[],
  at: number,
  entries: readonly CommandEntry[],
  io: Io,
): Promise<AppliedKuberc | undefined> {
  if (entries.some(({ name, usesKuberc }) => name === argv[at] && !usesKuberc)) return undefined;
  const location = findKuberc(argv, io.env);
  if (location === undefined) return undefined;
  const { applyKuberc } = await import('./kuberc/apply-kuberc.ts');
  return await applyKuberc(location, { argv, at }, entries, io);
}

function parseGlobalFlags(split: SplitArguments, flags: Flags): Record<string, unknown> {
  const values: Record<string, unknown> = {};
  for (const [name, text] of split.given) {
    const flag = flags[name];
    // A command's own flag takes precedence: in `create rolebinding --user`, the flag is not the kubeconfig's user.
    if (flag && flag === (globalFlags as Flags)[name]) values[name] = parseFlagValue(name, flag, text, values[name]);
  }
  return values;
}

type CommandContext = Pick<Invocation, 'io' | 'session' | 'path' | 'argv' | 'commands'>;

async function dispatch(
  names: readonly string[],
  flags: Flags,
  split: SplitArguments,
  context: CommandContext,
  run: (invocation: Invocation) => Promise<void>,
): Promise<void> {
  const program = new Command('wherry').exitOverride();
  let command = program;
  for (const arg of names) command = command.command(arg);
  const changed = new Set(split.given.map(([name]) => name));
  for (const [name, flag] of Object.entries(flags)) {
    const option = new Option(`--${name} <value>`, flag.help).default(flag.initial);
    option.attributeName = () => name;
    let first = true;
    option.argParser((text, previous) => {
      const value = parseFlagValue(name, flag, text, first ? undefined : previous);
      first = false;
      return value;
    });
    command.addOption(option);
  }
  command.argument('[operands...]').action(async (args: string[], values: Record<string, unknown>) => {
    await run({
      flags: values,
      changed: (name) => changed.has(name),
      args,
      argsBeforeDash: split.operandsBeforeDash,
      out: (text) => void context.io.stdout.write(text),
      err: (text) => void context.io.stderr.write(withTypedName(text, context.commands, context.io)),
      ...context,
    });
  });
  const normalized = split.given.map(([name, text]) => `--${name}=${text}`);
  await program.parseAsync([...names, ...normalized, '--', ...split.operands], { from: 'user' });
}

/** Finds the subcommand that the arguments name. Flags may stand between the names. */
function findSubcommand(
  root: CommandSpec,
  argv: readonly string[],
): { spec: CommandSpec; path: string[]; rest: string[] } {
  let spec = root;
  const path = [root.name];
  let rest = [...argv];
  while (spec.subcommands) {
    if (wantsHelp(rest) && firstOperand(rest, globalFlags) === rest.length) break;
    const at = firstOperand(rest, { ...globalFlags, ...spec.flags });
    const name = rest[at];
    const next = subcommandNamed(spec, name ?? '');
    if (!next) {
      if (name !== undefined && !spec.run) {
        const names = ['wherry', ...path].join(' ');
        throw new CliError(`unknown command ${JSON.stringify(name)}\nSee '${names} -h' for help and examples`);
      }
      break;
    }
    rest = [...rest.slice(0, at), ...rest.slice(at + 1)];
    spec = next;
    path.push(next.name);
  }
  return { spec, path, rest };
}

function wantsHelp(argv: readonly string[]): boolean {
  const dash = argv.indexOf('--');
  return argv.slice(0, dash < 0 ? undefined : dash).some((arg) => arg === '--help' || arg === '-h');
}

async function helpFor(names: readonly string[], entries: readonly CommandEntry[]): Promise<string> {
  const entry = entries.find((e) => e.name === names[0]);
  if (!entry) return programHelp(entries);
  const found = findSubcommand(await entry.load(), names.slice(1));
  return commandHelp(found.spec, ['wherry', ...found.path].join(' '));
}
